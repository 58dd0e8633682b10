import { instantOfMs } from '@tocsin/go/time/instant';
import { LOCAL } from '@tocsin/go/time/zone';
import type { Labels } from '@tocsin/labels/label-set';
import type { TemplateAlert, TemplateData } from './template-data';

const commonLabels = numbered('commonlabel');
const commonAnnotations = numbered('commonannotation');

/** The default data of `template render`. Source: `amtool`, which has the same values, even the status `alertstatus`. */
export function amtoolSample(nowMs: number): TemplateData {
  const alert = (at: number, minutes: number, labels: Labels, annotations: Labels): TemplateAlert => ({
    status: STATUS,
    labels: { ...labels, ...commonLabels },
    annotations: { ...annotations, ...commonAnnotations },
    startsAt: instantOfMs(nowMs - minutes * 60_000, LOCAL),
    endsAt: instantOfMs(nowMs, LOCAL),
    generatorURL: 'https://generatorurl.com',
    fingerprint: `fingerprint${at}`,
  });
  return {
    receiver: 'receiver',
    status: STATUS,
    alerts: [
      alert(
        1,
        5,
        { label1: 'value1', label2: 'value2', instance: 'foo.bar:1234' },
        { annotation1: 'value1', annotation2: 'value2' },
      ),
      alert(2, 10, { foo: 'bar', baz: 'qux' }, { aaa: 'bbb', ccc: 'ddd' }),
    ],
    reason: '',
    groupLabels: numbered('grouplabel'),
    commonLabels,
    commonAnnotations,
    routeLabels: {},
    externalUrl: 'https://example.com',
  };
}

const STATUS = 'alertstatus';

function numbered(name: string): Labels {
  return { [`${name}key1`]: `${name}value1`, [`${name}key2`]: `${name}value2` };
}
