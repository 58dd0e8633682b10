import type { AlertingRule } from '@tocsin/api/rules';
import { describe, expect, it } from 'vitest';
import { describeThreshold, formatWorstValue, listFiringPeriods, toFiringHistory } from './rule-summary';

const active = { firing: 2, pending: 0, since: '', lowestValue: '1e+00', highestValue: '9e+03' };
const aRule = (changes: Partial<AlertingRule>) =>
  ({
    type: 'alerting',
    name: 'DiskFull',
    duration: 0,
    labels: {},
    annotations: {},
    active,
    ...changes,
  }) as AlertingRule;

describe('a rule with a threshold', () => {
  it.each([
    [{ query: 'a > 0.5', duration: 300 }, 'Above 0.5 for 5m', '9 k'],
    [{ query: '(a <= 2 * 5) and b' }, 'At most 10', '1'],
    [{ query: '10 > a' }, 'Below 10', '1'],
    [{ query: 'a < 2', annotations: { summary: '{{ $value | humanizePercentage }}' } }, 'Below 200%', '100%'],
    [{ query: 'a > 1 < 5' }, null, null],
    [{ query: 'a > b' }, null, null],
    [{ query: 'absent(a)' }, null, null],
  ])('has the threshold and the worst value of %j', (changes, threshold, value) => {
    expect([describeThreshold(aRule(changes)), formatWorstValue(aRule(changes))]).toEqual([threshold, value]);
  });
});

describe('listFiringPeriods', () => {
  const series = (severity: string, ...times: number[]) => ({
    metric: { alertname: 'DiskFull', severity },
    values: times.map((time) => [time, '1'] as const),
  });
  const history = toFiringHistory([series('warning', 10, 20, 50), series('critical', 20)], 10_000);

  it('joins consecutive samples, and tells rules of the same name apart by severity', () => {
    expect(listFiringPeriods(history, aRule({ labels: { severity: 'warning' } }))).toEqual([
      { startMs: 0, endMs: 20_000 },
      { startMs: 40_000, endMs: 50_000 },
    ]);
  });

  it('takes all severities if the label is a template', () => {
    expect(listFiringPeriods(history, aRule({ labels: { severity: '{{ $labels.level }}' } }))).toHaveLength(3);
  });
});
