import { formatFloat } from '@tocsin/go/number/format-float';
import { Maximum, Mean, Minimum, PreciseVariance, quantile, Sum } from '../numbers/accumulators';
import { EvaluationError } from '../query-result';
import type { RangeFunction, Window } from './over-range';
import { changes, delta, increase, instantDelta, instantRate, rate, resets } from './rates';

/** All functions over range vectors by name, except `absent_over_time`. */
export const RANGE_FUNCTIONS: ReadonlyMap<string, RangeFunction> = new Map<string, RangeFunction>([
  ['avg_over_time', averageOverTime],
  ['changes', changes],
  ['count_over_time', ({ from, to }) => to - from],
  ['delta', delta],
  ['deriv', derivative],
  ['double_exponential_smoothing', smoothExponentially],
  ['first_over_time', ({ values, from }) => values[from]!],
  ['idelta', instantDelta],
  ['increase', increase],
  ['integral', integral],
  ['irate', instantRate],
  ['last_over_time', ({ values, to }) => values[to - 1]!],
  ['mad_over_time', medianDeviationOverTime],
  ['max_over_time', maximumOverTime],
  ['min_over_time', minimumOverTime],
  ['predict_linear', predictLinear],
  ['present_over_time', () => 1],
  ['quantile_over_time', quantileOverTime],
  ['rate', rate],
  ['resets', resets],
  ['stddev_over_time', (window) => Math.sqrt(varianceOverTime(window))],
  ['stdvar_over_time', varianceOverTime],
  ['sum_over_time', sumOverTime],
  ['ts_of_first_over_time', ({ timesMs, from }) => timesMs[from]! / 1000],
  ['ts_of_last_over_time', ({ timesMs, to }) => timesMs[to - 1]! / 1000],
  ['ts_of_max_over_time', (window) => timeOfExtreme(window, 1)],
  ['ts_of_min_over_time', (window) => timeOfExtreme(window, -1)],
]);

/** The range functions that keep the metric name, because they return one of the series' samples unchanged. */
export const KEEPS_NAME: ReadonlySet<string> = new Set(['first_over_time', 'last_over_time']);

// The functions below repeat the same loop on purpose: V8 optimizes a loop best if it sees only one accumulator class.

/** `sum_over_time`: the sum of the values. */
function sumOverTime({ values, from, to }: Window): number {
  const sum = new Sum();
  for (let at = from; at < to; at++) sum.add(values[at]!);
  return sum.result();
}

/** `avg_over_time`: the mean of the values. */
function averageOverTime({ values, from, to }: Window): number {
  const mean = new Mean();
  for (let at = from; at < to; at++) mean.add(values[at]!);
  return mean.result();
}

/** `min_over_time`: the smallest value; NaN only if there are no numbers. */
function minimumOverTime({ values, from, to }: Window): number {
  const minimum = new Minimum();
  for (let at = from; at < to; at++) minimum.add(values[at]!);
  return minimum.result();
}

/** `max_over_time`: the largest value; NaN only if there are no numbers. */
function maximumOverTime({ values, from, to }: Window): number {
  const maximum = new Maximum();
  for (let at = from; at < to; at++) maximum.add(values[at]!);
  return maximum.result();
}

/** `stdvar_over_time`: the population variance of the values. */
function varianceOverTime({ values, from, to }: Window): number {
  const variance = new PreciseVariance();
  for (let at = from; at < to; at++) variance.add(values[at]!);
  return variance.result();
}

/** `quantile_over_time(phi, …)`: a quantile of the values. */
function quantileOverTime({ values, from, to }: Window, phi: number): number {
  return quantile(phi, values.slice(from, to));
}

/** Implements `mad_over_time`: the median absolute deviation. Returns NaN if any value is NaN. */
function medianDeviationOverTime({ values, from, to }: Window): number {
  const sorted = values.slice(from, to);
  if (sorted.some(Number.isNaN)) return NaN;
  const median = quantile(0.5, sorted);
  return quantile(
    0.5,
    sorted.map((value) => Math.abs(value - median)),
  );
}

/**
 * Implements `integral`: the area under the values, in value-seconds. Each interval uses its first value (strategy 0),
 * its second value (1), or their mean. NaN counts as 0.
 */
function integral({ timesMs, values, from, to }: Window, strategy: number): number {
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

/** Adds the mean of two values times `seconds` to `area`. Halves each value first, because their sum could overflow. */
function addMean(area: Sum, first: number, second: number, seconds: number): void {
  const mean = new Sum();
  mean.add(first / 2);
  mean.add(second / 2);
  area.error += mean.error * seconds;
  area.add(mean.total * seconds);
}

/** Returns the Unix time of the largest value, or of the smallest if `sign` is -1, in seconds. In a tie, the latest wins. */
function timeOfExtreme({ timesMs, values, from, to }: Window, sign: number): number {
  let best = from;
  for (let at = from; at < to; at++)
    if (sign * values[at]! >= sign * values[best]! || Number.isNaN(values[best])) best = at;
  return timesMs[best]! / 1000;
}

/** `deriv`: the slope per second of the regression line. */
function derivative(window: Window): number | null {
  // Use an origin near the samples, which loses less precision.
  return window.to - window.from < 2 ? null : regressionLine(window, window.timesMs[window.from]!).slope;
}

/** `predict_linear(…, seconds)`: the value of the regression line this long after the evaluation time. */
function predictLinear(window: Window, seconds: number): number | null {
  if (window.to - window.from < 2) return null;
  const { slope, intercept } = regressionLine(window, window.evaluationMs);
  return slope * seconds + intercept;
}

/** The least-squares line through the samples, and its value at `originMs`. Source: Prometheus `linearRegression`. */
function regressionLine({ timesMs, values, from, to }: Window, originMs: number): { slope: number; intercept: number } {
  const sumX = new Sum();
  const sumY = new Sum();
  const sumXY = new Sum();
  const sumXX = new Sum();
  const first = values[from]!;
  let isConstant = true;
  for (let at = from; at < to; at++) {
    const x = (timesMs[at]! - originMs) / 1000;
    const y = values[at]!;
    if (at > from && y !== first) isConstant = false;
    sumX.add(x);
    sumY.add(y);
    sumXY.add(x * y);
    sumXX.add(x * x);
  }
  if (isConstant) return Math.abs(first) === Infinity ? { slope: NaN, intercept: NaN } : { slope: 0, intercept: first };
  const count = to - from;
  const x = sumX.result();
  const y = sumY.result();
  const slope = (sumXY.result() - (x * y) / count) / (sumXX.result() - (x * x) / count);
  return { slope, intercept: y / count - (slope * x) / count };
}

/**
 * `double_exponential_smoothing(…, smoothing, trend)`: a moving average in which older samples count less, and which
 * follows trends. Higher factors, between 0 and 1, follow changes faster.
 */
function smoothExponentially({ values, from, to }: Window, smoothing: number, trend: number): number | null {
  checkFactor('smoothing', 'sf', smoothing);
  checkFactor('trend', 'tf', trend);
  if (to - from < 2) return null;
  let level = values[from]!;
  let slope = values[from + 1]! - level;
  for (let at = from + 1; at < to; at++) {
    const previous = level;
    level = smoothing * values[at]! + (1 - smoothing) * (level + slope);
    slope = trend * (level - previous) + (1 - trend) * slope;
  }
  return level;
}

function checkFactor(name: string, symbol: string, value: number): void {
  if (value > 0 && value < 1) return;
  const written = formatFloat(value, 'f', 6);
  throw new EvaluationError(`invalid ${name} factor. Expected: 0 < ${symbol} < 1, got: ${written}`);
}
