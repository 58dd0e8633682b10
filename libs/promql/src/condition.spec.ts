import type { Labels } from '@tocsin/api/labels';
import { describe, expect, it } from 'vitest';
import { parseCondition, restrictToSeries, findAlertSeries } from './condition';

describe('toCondition', () => {
  it.each<[expr: string, measured: string, ...thresholds: number[]]>([
    ['up == 0', 'up', 0],
    ['(rate(errors[5m]) > 0.05) # five percent', 'rate(errors[5m])', 0.05],
    ['5 * 1024 ^ 3 > free_bytes{disk=">"}', 'free_bytes{disk=">"}', 5 * 1024 ** 3],
    ['a / b > -(1 + 1) and on (job) c > 3', 'a / b', -2],
    ['a > 1 < 10 unless b', 'a', 10, 1],
    // Nothing is compared with a constant, or the result is not the compared value.
    ['a > b', 'a > b'],
    ['a > bool 5', 'a > bool 5'],
    ['a > 5 or b > 3', 'a > 5 or b > 3'],
    ['a and b > 5', 'a and b > 5'],
    ['absent(up)', 'absent(up)'],
    ['not PromQL >', 'not PromQL >'],
  ])('draws %s as %s with thresholds', (expr, measured, ...thresholds) =>
    expect(parseCondition(expr)).toEqual({ measured, thresholds }),
  );
});

describe('findAlertSeries', () => {
  const alert = { alertname: 'Down', node: 'b', disk: 'x' };

  it.each<[what: string, series: Labels[], ruleLabels: Labels, index: number | null]>([
    ['the series whose labels the alert has', [{ node: 'a' }, { __name__: 'up', node: 'b' }], {}, 1],
    ['nothing among other series', [{ node: 'a' }, { node: 'b', zone: 'eu' }], {}, null],
    ['the series, and not a total with fewer labels', [{}, { node: 'b' }, { node: 'b', disk: 'x' }], {}, 2],
    ['a series whose label the rule replaces', [{ node: 'b', disk: 'y' }], { disk: 'x' }, 0],
    ['the series with a fixed label of the rule', [{ disk: 'y' }, { disk: 'x' }], { disk: 'x' }, 1],
    ['the series with a label that the rule copies', [{ node: 'a' }, { node: 'b' }], { node: '{{ $labels.node }}' }, 1],
    ['nothing if only a computed label differs', [{ node: 'a' }, { node: 'b' }], { node: '{{ $value }}' }, null],
  ])('finds %s', (_, series, ruleLabels, index) => {
    const all = series.map((metric, at) => ({ metric, at }));
    expect(findAlertSeries(all, alert, ruleLabels)?.at ?? null).toBe(index);
  });
});

describe('restrictToSeries', () => {
  it('selects by labels, whatever their characters', () => {
    expect(restrictToSeries('a # all', {})).toBe('(a # all\n) and on () vector(1)');
    expect(restrictToSeries('a', { node: '$1"', 'k8s.pod': 'x' })).toBe(
      '(a\n) and on (node, "k8s.pod") label_replace(label_replace(vector(1), "node", "$$1\\"", "", ""), "k8s.pod", "x", "", "")',
    );
  });
});
