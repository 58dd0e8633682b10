import type { Alert, Group } from '@tocsin/api/live-events';
import { createMatcher, type MatchOp } from '@tocsin/labels/matchers/matcher';
import { describe, expect, it } from 'vitest';
import { previewSilence, listSilenceWarnings } from './preview';

const groups = new Map<string, Group>(
  ['ops', 'pager'].map((receiver) => [receiver, { id: receiver, route: 'r', receiver, labels: {} }]),
);
const alerts: Alert[] = Array.from({ length: 20 }, (_, index) => ({
  fingerprint: String(index),
  labels: { alertname: index < 15 ? 'a' : 'b' },
  annotations: {},
  startsAt: 0,
  groups: index < 15 ? ['ops'] : ['ops', 'pager'],
}));
const matcher = (name: string, op: MatchOp, value: string) => {
  const created = createMatcher(name, op, value);
  if (!created.ok) throw new Error(created.error);
  return created.matcher;
};

describe('previewSilence', () => {
  it('names receivers that get no more notifications, and those that get fewer', () => {
    const preview = previewSilence([matcher('alertname', '=', 'b')], alerts, groups);
    expect(preview.alerts).toHaveLength(5);
    expect(preview.silencedReceivers).toEqual(['pager']);
    expect(preview.affectedReceivers).toEqual(['ops']);
  });
});

describe('listSilenceWarnings', () => {
  const HOUR_MS = 3_600_000;

  it.each([
    ['does not warn about few alerts', [matcher('alertname', '=', 'b')], HOUR_MS, []],
    ['warns about most alerts', [matcher('alertname', '=', 'a')], HOUR_MS, [/more than half/]],
    ['warns about all alerts', [matcher('alertname', '=~', 'a|b')], HOUR_MS, [/all firing/]],
    ['warns about absent labels', [matcher('team', '!=', 'x')], HOUR_MS, [/do not have these labels/, /all firing/]],
    [
      'warns about contradictions',
      [matcher('alertname', '=', 'a'), matcher('alertname', '=', 'b')],
      HOUR_MS,
      [/^No alert can match: .* contradict each other\.$/],
    ],
    [
      'warns about unknown labels',
      [matcher('alert_name', '=', 'a')],
      HOUR_MS,
      [/has the label "alert_name", did you mean "alertname"\?$/],
    ],
    ['warns about a long duration', [matcher('alertname', '=', 'b')], 960 * HOUR_MS, [/month/]],
  ])('%s', (_, matchers, durationMs, warnings) => {
    const found = listSilenceWarnings(previewSilence(matchers, alerts, groups), matchers, alerts, durationMs);
    expect(found).toEqual(warnings.map((warning) => expect.stringMatching(warning) as string));
  });
});
