import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import { parseRelabelConfigs } from '../testing/relabel-configs';
import { toWaitingAlerts } from './alert-backlog';
import { applyLabeling } from './alerts-to-send';
import { endRelabeled, relabelForAlertmanager } from './changed-labels';
import { decodeLabeling, encodeLabeling } from './labeling';

const NOW_MS = 1_000;
const firing = (labels: Labels) => ({ labels, annotations: {}, startsAtMs: 0, endsAtMs: 9_000, generatorURL: '' });

describe('the relabeling of one Alertmanager', () => {
  const send = (alerts: ReturnType<typeof firing>[], now: string, before: string) => {
    const waiting = toWaitingAlerts({ v: 1, ruleGroupId: 'group', slotMs: NOW_MS, alerts }, false, NOW_MS);
    const sent = relabelForAlertmanager(waiting, parseRelabelConfigs(now), [parseRelabelConfigs(before)]);
    return sent.map(({ alert }) => [alert.labels, alert.endsAtMs > NOW_MS || alert.resolution?.continuedBy]);
  };

  it('ends the alert that it produced before it was changed', () => {
    expect(send([firing({ a: '1' })], '[{ target_label: a, replacement: "2" }]', '[]')).toEqual([
      [{ a: '2' }, true],
      [{ a: '1' }, { a: '2' }],
    ]);
  });

  it('ends nothing if it drops the external label that has changed', () => {
    const current = firing({ a: '1', region: 'west' });
    const ended = endRelabeled(firing({ a: '1', region: 'east' }), current.labels, NOW_MS);
    const configs = '[{ action: labeldrop, regex: region }]';
    expect(send([current, ended], configs, configs)).toEqual([[{ a: '1' }, true]]);
  });
});

describe('a stored labeling', () => {
  it('gives an alert and its successor the same labels as the original', () => {
    const relabelConfigs = parseRelabelConfigs(
      '[{ source_labels: [a], regex: "(?P<n>.)", target_label: b, replacement: "x${n}" }]',
    );
    const text = encodeLabeling({ externalLabels: { c: '3' }, relabelConfigs, alertmanagerRelabelConfigs: {} });
    const [sent] = applyLabeling([endRelabeled(firing({ a: '1' }), { a: '2' }, NOW_MS)], decodeLabeling(text)!);
    expect(sent?.labels).toEqual({ a: '1', b: 'x1', c: '3' });
    expect(sent?.resolution?.continuedBy).toEqual({ a: '2', b: 'x2', c: '3' });
  });

  it('is ignored if it is corrupt', () => {
    expect(decodeLabeling('{"externalLabels":1}')).toBeNull();
  });
});
