import { EvaluationError } from '../evaluation-error';
import { formatFloat } from '@tocsin/go/number/format-float';
import { Sum } from '../numbers/accumulators';
import type { Window } from './range-function';

/** `deriv`: the slope per second of the regression line. */
export function derivative(window: Window): number | null {
  // Times near those of the samples lose fewer digits.
  return window.to - window.from < 2 ? null : regressionLine(window, window.timesMs[window.from]!).slope;
}

/** `predict_linear(…, seconds)`: the value of the regression line this long after the evaluation time. */
export function predictLinear(window: Window, seconds: number): number | null {
  if (window.to - window.from < 2) return null;
  const { slope, intercept } = regressionLine(window, window.evaluationMs);
  return slope * seconds + intercept;
}

/** The least-squares line through the samples, and its value at `originMs`. Source: Prometheus `linearRegression`. */
function regressionLine({ timesMs, values, from, to }: Window, originMs: number): { slope: number; intercept: number } {
  const [sumX, sumY, sumXY, sumXX] = [new Sum(), new Sum(), new Sum(), new Sum()];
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
  const [x, y] = [sumX.result(), sumY.result()];
  const slope = (sumXY.result() - (x * y) / count) / (sumXX.result() - (x * x) / count);
  return { slope, intercept: y / count - (slope * x) / count };
}

/** `double_exponential_smoothing(…, smoothing, trend)`: a moving average in which older samples count less, and which
 *  follows trends. Higher factors, between 0 and 1, follow changes faster. */
export function smoothExponentially({ values, from, to }: Window, smoothing: number, trend: number): number | null {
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
