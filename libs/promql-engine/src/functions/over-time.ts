import { Maximum, Mean, Minimum, PreciseVariance, quantile, Sum } from '../numbers/accumulators';
import type { Window } from './range-function';

// Each function has a loop of its own, which the compiler can optimise for its accumulator.

/** `sum_over_time`: the sum of the values. */
export function sumOverTime({ values, from, to }: Window): number {
  const sum = new Sum();
  for (let at = from; at < to; at++) sum.add(values[at]!);
  return sum.result();
}

/** `avg_over_time`: the mean of the values. */
export function averageOverTime({ values, from, to }: Window): number {
  const mean = new Mean();
  for (let at = from; at < to; at++) mean.add(values[at]!);
  return mean.result();
}

/** `min_over_time`: the smallest value; NaN only if there are no numbers. */
export function minimumOverTime({ values, from, to }: Window): number {
  const minimum = new Minimum();
  for (let at = from; at < to; at++) minimum.add(values[at]!);
  return minimum.result();
}

/** `max_over_time`: the largest value; NaN only if there are no numbers. */
export function maximumOverTime({ values, from, to }: Window): number {
  const maximum = new Maximum();
  for (let at = from; at < to; at++) maximum.add(values[at]!);
  return maximum.result();
}

/** `stdvar_over_time`: the population variance of the values. */
export function varianceOverTime({ values, from, to }: Window): number {
  const variance = new PreciseVariance();
  for (let at = from; at < to; at++) variance.add(values[at]!);
  return variance.result();
}

/** `quantile_over_time(phi, …)`: a quantile of the values. */
export function quantileOverTime({ values, from, to }: Window, phi: number): number {
  return quantile(phi, values.slice(from, to));
}

/** `mad_over_time`: the median distance from the median. NaN if one of the values is. */
export function medianDeviationOverTime({ values, from, to }: Window): number {
  const sorted = values.slice(from, to);
  if (sorted.some(Number.isNaN)) return NaN;
  const median = quantile(0.5, sorted);
  return quantile(
    0.5,
    sorted.map((value) => Math.abs(value - median)),
  );
}

/** `integral(…, strategy)`: the area below the values, in seconds times their unit. Between two samples counts the value of the
 *  first one (strategy 0), of the second one (1), or their mean. NaN counts as 0. */
export function integral({ timesMs, values, from, to }: Window, strategy: number): number {
  const area = new Sum();
  for (let at = from + 1; at < to; at++) {
    const seconds = (timesMs[at]! - timesMs[at - 1]!) / 1000;
    const first = values[at - 1]! || 0;
    const second = values[at]! || 0;
    if (strategy === 0) area.add(first * seconds);
    else if (strategy === 1) area.add(second * seconds);
    else addMean(area, first, second, seconds);
  }
  return area.result();
}

/** Adds halves, because the sum of two large values may be infinite. */
function addMean(area: Sum, first: number, second: number, seconds: number): void {
  const mean = new Sum();
  mean.add(first / 2);
  mean.add(second / 2);
  area.error += mean.error * seconds;
  area.add(mean.total * seconds);
}

/** `ts_of_min_over_time`: the time of the last of the smallest values in seconds. */
export function timeOfMinimum({ timesMs, values, from, to }: Window): number {
  let best = from;
  for (let at = from; at < to; at++) if (values[at]! <= values[best]! || Number.isNaN(values[best])) best = at;
  return timesMs[best]! / 1000;
}

/** `ts_of_max_over_time`: the time of the last of the largest values in seconds. */
export function timeOfMaximum({ timesMs, values, from, to }: Window): number {
  let best = from;
  for (let at = from; at < to; at++) if (values[at]! >= values[best]! || Number.isNaN(values[best])) best = at;
  return timesMs[best]! / 1000;
}
