import { civilFromDays, daySec, daysInMonth, getWeekday, getYearDay } from '@tocsin/go/time/civil';
import { runInBatches } from '../budget';
import { larger, smaller } from '../numbers/arithmetic';
import type { StepVector } from '../vectors/step-vector';

/**
 * A function such as `abs` or `clamp` that maps one sample value to a new one, or to null to drop the sample. `first`
 * and `second` are the function's scalar arguments.
 */
export type ValueFunction = (value: number, first: number, second: number) => number | null;

/** The functions that compute each value of an instant vector from the old value, by name. */
export const MATH_FUNCTIONS: ReadonlyMap<string, ValueFunction> = new Map<string, ValueFunction>([
  ['abs', Math.abs],
  ['acos', Math.acos],
  ['acosh', Math.acosh],
  ['asin', Math.asin],
  ['asinh', Math.asinh],
  ['atan', Math.atan],
  ['atanh', Math.atanh],
  ['ceil', Math.ceil],
  ['clamp', clamp],
  ['clamp_max', (value, maximum) => clamp(value, -Infinity, maximum)],
  ['clamp_min', (value, minimum) => clamp(value, minimum, Infinity)],
  ['cos', Math.cos],
  ['cosh', Math.cosh],
  ['deg', (value) => value * (180 / Math.PI)],
  ['exp', Math.exp],
  ['floor', Math.floor],
  ['ln', Math.log],
  ['log10', Math.log10],
  ['log2', Math.log2],
  ['rad', (value) => value * (Math.PI / 180)],
  ['round', round],
  ['sgn', (value) => (value < 0 ? -1 : value > 0 ? 1 : value)],
  ['sin', Math.sin],
  ['sinh', Math.sinh],
  ['sqrt', Math.sqrt],
  ['tan', Math.tan],
  ['tanh', Math.tanh],
]);

/** Implements `clamp`: limits a value to the bounds. Returns null, which drops the sample, if `maximum < minimum`. */
function clamp(value: number, minimum: number, maximum: number): number | null {
  return maximum < minimum ? null : larger(minimum, smaller(maximum, value));
}

/** Implements `round`: the nearest multiple of `to`, rounding ties up, with the same arithmetic as Prometheus. */
function round(value: number, to: number): number {
  const inverse = 1 / to;
  return Math.floor(value * inverse + 0.5) / inverse;
}

/**
 * The PromQL functions that extract a UTC calendar field from a Unix time in seconds, by name. Without an argument,
 * they use the evaluation time.
 */
export const DATE_FUNCTIONS: ReadonlyMap<string, ValueFunction> = new Map<string, ValueFunction>([
  ['day_of_month', ofDay((days) => civilFromDays(days).day)],
  ['day_of_week', ofDay(getWeekday)],
  ['day_of_year', ofDay(getYearDay)],
  ['days_in_month', ofDay((days) => daysInMonth(civilFromDays(days).year, civilFromDays(days).month))],
  ['hour', ofSecond((second) => Math.floor(second / 3600))],
  ['minute', ofSecond((second) => Math.floor(second / 60) % 60)],
  ['month', ofDay((days) => civilFromDays(days).month)],
  ['year', ofDay((days) => civilFromDays(days).year)],
]);

/** Creates a date function from `compute`, which receives the number of whole days since 1970. */
function ofDay(compute: (days: number) => number): ValueFunction {
  return (seconds) => whenExact(seconds, (whole) => compute(Math.floor(whole / daySec)));
}

/** Creates a time-of-day function from `compute`, which receives the number of seconds since midnight UTC. */
function ofSecond(compute: (second: number) => number): ValueFunction {
  return (seconds) => whenExact(seconds, (whole) => compute(whole - Math.floor(whole / daySec) * daySec));
}

/** Calls `compute` with the whole seconds, or returns NaN if the value is infinite, too large, or NaN. */
function whenExact(seconds: number, compute: (whole: number) => number): number {
  const whole = Math.trunc(seconds);
  return Number.isSafeInteger(whole) ? compute(whole) : NaN;
}

/**
 * Replaces each value of a vector. `first` and `second` are the scalar arguments at each step. A result of null removes
 * the value. Use it with `yield*`.
 */
export function mapValues(
  vector: StepVector,
  compute: ValueFunction,
  first?: Float64Array,
  second?: Float64Array,
): Iterable<void> {
  const { length, steps, values, present } = vector;
  const mapPart = (from: number, to: number): void => {
    for (let at = from, step = from % steps; at < to; at++) {
      if (present[at] === 1) {
        const value = compute(
          values[at]!,
          first === undefined ? 0 : first[step]!,
          second === undefined ? 0 : second[step]!,
        );
        if (value === null) present[at] = 0;
        else values[at] = value;
      }
      if (++step === steps) step = 0;
    }
  };
  return runInBatches(vector.budget, length * steps, mapPart);
}
