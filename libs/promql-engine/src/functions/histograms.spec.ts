import { describe, expect, it } from 'vitest';
import { minutely, resultAt } from '../testing/evaluate-text';

/** A histogram with these cumulative counts by upper bound. */
function buckets(counts: Readonly<Record<string, number>>): readonly string[] {
  return Object.entries(counts).map(([bound, count]) => `b_bucket{le="${bound}"} ${count}`);
}

describe('histogram_quantile', () => {
  it.each([
    ['interpolates inside a bucket', 0.5, { 1: 10, 2: 20, '+Inf': 20 }, 1],
    ['interpolates inside a higher bucket', 0.75, { 1: 10, 2: 20, '+Inf': 20 }, 1.5],
    ['starts the first bucket at 0', 0.25, { 1: 10, 2: 20, '+Inf': 20 }, 0.5],
    ['returns a first bound that is not positive', 0.25, { '-1': 10, 2: 20, '+Inf': 20 }, -1],
    ['returns the second highest bound in the last bucket', 0.9, { 1: 10, 2: 10, '+Inf': 20 }, 2],
    ['adds buckets with equal bounds', 0.5, { 1: 5, '1.0': 5, 2: 20, '+Inf': 20 }, 1],
    ['is NaN without the last bucket', 0.5, { 1: 10, 2: 20 }, NaN],
    ['is NaN with one bucket', 0.5, { '+Inf': 20 }, NaN],
    ['is NaN without observations', 0.5, { 1: 0, '+Inf': 0 }, NaN],
    ['lifts counts that fall', 0.5, { 1: 10, 2: 8, 3: 20, '+Inf': 20 }, 1],
    ['is -Inf below 0', -1, { 1: 10, '+Inf': 20 }, -Infinity],
    ['is +Inf above 1', 2, { 1: 10, '+Inf': 20 }, Infinity],
  ])('%s', (_, phi, counts, expected) => {
    const series = minutely(...buckets(counts as unknown as Record<string, number>));
    expect(resultAt(series, `histogram_quantile(${phi}, b_bucket)`, 0)).toEqual([`{} ${expected}`]);
  });

  it('computes a quantile for each histogram', () => {
    const series = minutely('b{le="1",x="1"} 1', 'b{le="+Inf",x="1"} 1', 'b{le="3",x="2"} 1', 'b{le="+Inf",x="2"} 1');
    expect(resultAt(series, 'histogram_quantile(1, b)', 0)).toEqual(['{x="1"} 1', '{x="2"} 3']);
  });
});

describe('histogram_fraction', () => {
  it.each([
    [0, 1, 0.5],
    [0.5, 1.5, 0.5],
    [-Infinity, Infinity, 1],
    [2, 1, 0],
    [1, NaN, NaN],
  ])('of observations between %d and %d is %d', (lower, upper, expected) => {
    const series = minutely(...buckets({ 1: 10, 2: 20, '+Inf': 20 }));
    const shown = (value: number): string => String(value).replace('Infinity', 'Inf');
    const text = `histogram_fraction(${shown(lower)}, ${shown(upper)}, b_bucket)`;
    expect(resultAt(series, text, 0)).toEqual([`{} ${expected}`]);
  });
});
