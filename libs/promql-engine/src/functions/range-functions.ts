import {
  averageOverTime,
  integral,
  maximumOverTime,
  medianDeviationOverTime,
  minimumOverTime,
  quantileOverTime,
  sumOverTime,
  timeOfMaximum,
  timeOfMinimum,
  varianceOverTime,
} from './over-time';
import type { RangeFunction } from './range-function';
import { changes, delta, increase, instantDelta, instantRate, rate, resets } from './rates';
import { derivative, predictLinear, smoothExponentially } from './trends';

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
  ['ts_of_max_over_time', timeOfMaximum],
  ['ts_of_min_over_time', timeOfMinimum],
]);

/** Functions whose results are values of the same metric, so they keep its name. */
export const KEEPS_NAME: ReadonlySet<string> = new Set(['first_over_time', 'last_over_time']);
