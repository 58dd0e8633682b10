import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import { planOriginalLabelsSearch } from './original-labels';
import { CONFIG } from './prometheus.schema';
import type { EvaluatedRule } from './rule-lookup';

const RULE = { name: 'Disk', query: 'disk > 80', labels: {} } as EvaluatedRule;

/** Plans the search for a server that writes `instance` without its port to the label `target`. */
function plan(target: string, labels: Labels) {
  const yaml = `alerting: { alert_relabel_configs: [{ source_labels: [instance], regex: '(.*):.*', target_label: ${target} }] }`;
  return planOriginalLabelsSearch(RULE, labels, CONFIG.parse({ yaml }));
}

describe('planOriginalLabelsSearch', () => {
  it.each<[target: string, notified: Labels, original: Labels]>([
    ['instance', { instance: 'db1', job: 'node' }, { instance: 'db1:9100', job: 'node' }],
    ['host', { host: 'db1' }, { instance: 'db1:9100' }],
    ['instance', { instance: 'db1:9100' }, { instance: 'db1:9100' }],
    ['instance', { instance: 'db2' }, { instance: 'db2' }],
  ])('undoes the relabeling of %s in %j', (target, notified, original) => {
    expect(plan(target, notified)?.choose([{ instance: 'db10:9100' }, { instance: 'db1:9100' }])).toEqual(original);
  });

  it('selects by the labels that relabeling leaves alone, and needs no query if there are no others', () => {
    expect(plan('instance', { instance: 'db1', job: 'node' })?.query).toContain('disk{job="node"}');
    expect(plan('instance', { job: 'node' })).toBeNull();
  });
});
