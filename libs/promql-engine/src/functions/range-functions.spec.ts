import { describe, expect, it } from 'vitest';
import { minutely, resultAt, resultOver } from '../testing/evaluate-text';

/** The only value of an expression at the time of the last of these samples, which are a minute apart. */
function valueOf(values: string, text: string): number | undefined {
  const last = values.split(' ').length - 1;
  const [result] = resultAt(minutely(`x_total ${values}`), text, last);
  return result === undefined ? undefined : Number(result.replace(/^\S+ /, ''));
}

describe('functions over time', () => {
  it.each([
    ['sum_over_time', '1 2 4', 7],
    ['sum_over_time', '1e100 1 -1e100', 1],
    ['avg_over_time', '1 2 6', 3],
    ['avg_over_time', '1e308 1e308 1e308', 1e308],
    ['avg_over_time', 'Inf 1', Infinity],
    ['avg_over_time', 'Inf -Inf', NaN],
    ['integral', '1 3 NaN 1', 60 * (2 + 1.5 + 0.5)],
    ['integral', '1e308 1e308', 60e308],
    ['integral', '5', 0],
    ['min_over_time', '3 NaN 1 2', 1],
    ['min_over_time', 'NaN NaN', NaN],
    ['max_over_time', 'NaN 3 1', 3],
    ['count_over_time', '1 NaN _ 1', 3],
    ['present_over_time', '0 0', 1],
    ['first_over_time', '4 5 6', 4],
    ['last_over_time', '4 5 6', 6],
    ['stdvar_over_time', '2 4 4 4 5 5 7 9', 4],
    ['stddev_over_time', '2 4 4 4 5 5 7 9', 2],
    ['mad_over_time', '4 6 2 1 999 1 2', 1],
    ['ts_of_first_over_time', '_ 1 1 1', 60],
    ['ts_of_last_over_time', '1 1 1 _', 120],
    ['ts_of_max_over_time', '1 3 3 2', 120],
    ['ts_of_min_over_time', '1 1 3 2', 60],
  ])('%s of %s is %d', (name, values, expected) => expect(valueOf(values, `${name}(x_total[1h])`)).toBe(expected));

  it.each([
    [0, 1],
    [0.5, 2.5],
    [1, 4],
    [-1, -Infinity],
    [2, Infinity],
    [NaN, NaN],
  ])('quantile %d of 1 to 4 is %d', (phi, expected) => {
    expect(valueOf('4 1 3 2', `quantile_over_time(${phi}, x_total[1h])`)).toBe(expected);
  });

  it.each([
    [0, 240],
    [1, 300],
    [2, 270],
  ])('integral with strategy %d of 1 to 3 and back is %d', (strategy, expected) => {
    expect(valueOf('1 3 2', `integral(x_total[1h], ${strategy})`)).toBe(expected);
  });

  it('takes the value at an exact rank, also next to an infinite one', () => {
    expect(valueOf('1 2 Inf', 'quantile_over_time(0.5, x_total[1h])')).toBe(2);
    expect(valueOf('1 Inf', 'quantile_over_time(1, x_total[1h])')).toBe(Infinity);
  });

  it('ranks NaN lowest', () => expect(valueOf('NaN 1 2', 'quantile_over_time(0.5, x_total[1h])')).toBe(1));
});

describe('rates', () => {
  // The samples in the range cover 4 of its 5 minutes. The first minute counts, because it is as long as their
  // distance.
  it.each([
    ['increase', '0+60x5', 300],
    ['rate', '0+60x5', 1],
    ['delta', '0+60x5', 300],
    ['delta', '300-60x5', -300],
    // Grows by 120, 60 and 60. It was 0 at the first sample, so it did not grow before.
    ['increase', '5 0 60 120 60 120', 240],
  ])('%s over all samples: %s', (name, values, expected) => {
    expect(resultAt(minutely(`x_total ${values}`), `${name}(x_total[5m])`, 5)).toEqual([`{} ${expected}`]);
  });

  it('counts half the mean distance towards a far end of the range', () => {
    // 3 minutes between the samples, 30 s at each end: 180 · 4/3.
    expect(resultAt(minutely('x_total 60 120 180 240'), 'delta(x_total[20m])', 10)).toEqual(['{} 240']);
  });

  it('does not extend a counter below 0', () => {
    // A straight line through the samples is at 0 15 s before the first one.
    expect(resultAt(minutely('x_total 15 75 135 195'), 'increase(x_total[20m])', 10)).toEqual(['{} 225']);
  });

  it.each([
    ['irate', '1 0 60', 1],
    ['irate', '1 90 60', 1],
    ['idelta', '1 90 60', -30],
    ['resets', '3 2 4 1', 2],
    ['changes', '1 1 NaN NaN 2', 2],
  ])('%s of %s is %d', (name, values, expected) => expect(valueOf(values, `${name}(x_total[1h])`)).toBe(expected));

  it.each(['rate', 'increase', 'delta', 'irate', 'idelta', 'deriv'])('%s needs two samples', (name) => {
    expect(valueOf('1', `${name}(x_total[1h])`)).toBeUndefined();
  });
});

describe('trends', () => {
  it.each([
    ['deriv(x_total[1h])', '0 60 120', 1],
    ['deriv(x_total[1h])', '5 5 5', 0],
    ['predict_linear(x_total[1h], 60)', '0 60 120', 180],
    ['predict_linear(x_total[1h] offset 1m, 0)', '0 60 120', 120],
    ['double_exponential_smoothing(x_total[1h], 0.5, 0.5)', '1 2 3 4', 4],
  ])('%s of %s is %d', (text, values, expected) => expect(valueOf(values, text)).toBe(expected));

  it('rejects factors that are not between 0 and 1', () => {
    const text = 'double_exponential_smoothing(x_total[1h], 1, 0.5)';
    const expected = 'execution: invalid smoothing factor. Expected: 0 < sf < 1, got: 1.000000';
    expect(resultAt(minutely('x_total 1 2'), text, 1)).toEqual([expected]);
  });
});

describe('range functions in range queries', () => {
  it('take the samples of the window of each step', () => {
    const series = minutely('x 1 2 4 _ _ _ 8');
    expect(resultOver(series, 'sum_over_time(x[2m])', [0, 7, 1])).toEqual(['{} 1@0 3@1 6@2 4@3 8@6 8@7']);
  });

  it('take scalar arguments of each step', () => {
    const series = minutely('x 0 1 2 3 4');
    expect(resultOver(series, 'quantile_over_time(time() / 240, x[1h])', [0, 4, 2])).toEqual(['{} 0@0 1@2 4@4']);
  });
});
