import type { Sliced } from '@tocsin/common/time/slices';
import type { Expression, Subquery, TimeModifiers, VectorSelector } from '@tocsin/promql/ast';
import { smoothedValue } from '../functions/extended-rates';
import { addOverRange, type RangeFunction } from '../functions/over-range';
import {
  addNewest,
  rangeOfSeries,
  rangeOfSubquery,
  type RangeVector,
  type SampleField,
  getSampleTimeRange,
  windowEnd,
  type WindowTimes,
} from '../selectors/range-vector';
import { fixedTime, lengthMs, offsetMs } from '../selectors/time-spans';
import { StepVector } from '../vectors/step-vector';
import { type Steps, stepsBetween, getStepTimeMs } from '../vectors/steps';
import type { Context } from './context';

/** Evaluates an instant selector. */
export function* selectInstant(
  context: Context,
  selector: VectorSelector,
  steps: Steps,
  field: SampleField = 'value',
): Sliced<StepVector> {
  const { source, samples, options } = context;
  if (selector.edges === 'smoothed') {
    return yield* evaluateWindows(context, selectSamples(context, selector, 0, steps), steps, smoothedValue);
  }
  const window = createWindow(context, selector, options.lookbackMs);
  const numbers = matchingSeries(context, selector, window, steps);
  const vector = new StepVector(context, steps.count, numbers.length, source);
  for (let at = 0; at < numbers.length; at++) {
    addNewest(vector, source, numbers[at]!, window, steps, field, samples);
    if (context.needsPause(samples.length + steps.count)) yield;
  }
  return vector;
}

/**
 * Selects the series of a range selector, or evaluates a subquery. The samples are read later, one series at a time.
 * Throws if the expression isn't a range vector, its range is invalid, or the subquery fails.
 */
export function* selectRange(context: Context, expression: Expression, steps: Steps): Sliced<RangeVector> {
  switch (expression.kind) {
    case 'parentheses':
      return yield* selectRange(context, expression.inner, steps);
    case 'matrixSelector':
      return selectSamples(context, expression.selector, lengthMs(expression.range, context.times), steps);
    case 'subquery':
      return yield* evaluateSubquery(context, expression, steps);
    default:
      throw new Error(`${expression.kind} is no range vector`);
  }
}

function selectSamples(context: Context, selector: VectorSelector, rangeMs: number, steps: Steps): RangeVector {
  const { lookbackMs } = context.options;
  const window = {
    ...createWindow(context, selector, rangeMs),
    beforeMs: selector.edges === null ? 0 : lookbackMs,
    afterMs: selector.edges === 'smoothed' ? lookbackMs : 0,
  };
  return rangeOfSeries(context, context.source, matchingSeries(context, selector, window, steps), window, steps);
}

/**
 * Evaluates a subquery. The inner expression is evaluated only once, at every multiple of the subquery's step that any
 * step of the outer query needs.
 */
function* evaluateSubquery(context: Context, subquery: Subquery, steps: Steps): Sliced<RangeVector> {
  const window = createWindow(context, subquery, lengthMs(subquery.range, context.times));
  const stepMs = subquery.step === null ? context.options.subqueryStepMs : lengthMs(subquery.step, context.times);
  const afterMs = windowEnd(window, steps.startMs) - window.rangeMs;
  const firstMs = Math.floor(afterMs / stepMs) * stepMs + stepMs;
  const innerSteps = stepsBetween(firstMs, windowEnd(window, getStepTimeMs(steps, steps.count - 1)), stepMs);
  context.hold(innerSteps.count);
  return rangeOfSubquery(yield* context.vector(subquery.inner, innerSteps), innerSteps, window);
}

function createWindow({ times }: Context, { at, offset }: TimeModifiers, rangeMs: number): WindowTimes {
  return { rangeMs, offsetMs: offsetMs(offset, times), atMs: fixedTime(at, times), beforeMs: 0, afterMs: 0 };
}

function matchingSeries(
  { source }: Context,
  { matchers }: VectorSelector,
  window: WindowTimes,
  steps: Steps,
): ArrayLike<number> {
  const { fromMs, toMs } = getSampleTimeRange(window, steps);
  return source.select(matchers, fromMs, toMs);
}

/** Applies a range function such as `rate` to every series at every step. `first` and `second` are scalar arguments. */
export function* evaluateWindows(
  context: Context,
  range: RangeVector,
  steps: Steps,
  compute: RangeFunction,
  [first, second]: readonly Float64Array[] = [],
): Sliced<StepVector> {
  const vector = new StepVector(context, steps.count, range.series.length, context.source);
  const call = { compute, first, second };
  for (let row = 0; row < range.series.length; row++) {
    const progress = { step: 0, isFound: false };
    while (!addOverRange(vector, range, row, call, steps, context.samples, progress)) yield;
    if (context.needsPause(context.samples.length + steps.count)) yield;
  }
  return vector;
}
