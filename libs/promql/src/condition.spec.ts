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
  it('finds the series whose labels the alert has', () => {
    const result = ['a', 'b'].map((node) => ({ metric: { __name__: 'up', node } }));
    const alert = { alertname: 'Down', severity: 'critical', node: 'b' };
    expect(findAlertSeries({ resultType: 'vector', result }, alert)).toEqual({ node: 'b' });
    expect(findAlertSeries({ resultType: 'vector', result }, { node: 'c' })).toBeNull();
    expect(findAlertSeries({ resultType: 'scalar', result: [0, '1'] }, alert)).toBeNull();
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
