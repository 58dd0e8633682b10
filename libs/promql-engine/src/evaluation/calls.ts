import type { Sliced } from '@tocsin/common/time/slices';
import { quote } from '@tocsin/go/text/quote';
import type { Call, Expression, SourceRange } from '@tocsin/promql/ast';
import { getArgument, getStringValue, getValueType, withoutParentheses } from '@tocsin/promql/expressions';
import { runInBatches } from '../budget';
import { EXTENDED_FUNCTIONS } from '../functions/extended-rates';
import type { RangeFunction } from '../functions/over-range';
import { KEEPS_NAME, RANGE_FUNCTIONS } from '../functions/range-functions';
import { absent, joinLabels, replaceLabel, sortByLabelValues, sortByValue } from '../functions/series-functions';
import { DATE_FUNCTIONS, mapValues, MATH_FUNCTIONS, type ValueFunction } from '../functions/value-functions';
import { EvaluationError } from '../query-result';
import { METRIC_NAME } from '../vectors/series-labels';
import { StepVector, vectorOfScalar } from '../vectors/step-vector';
import { computeStepSeconds, type Steps } from '../vectors/steps';
import { dropMetadata } from '../vectors/vector-builder';
import { type Context, INTEGRAL_STRATEGY, QUANTILE, warnAboutParameters } from './context';
import { histogramFraction, histogramQuantile, histogramQuantiles } from './histograms';
import { evaluateInfo } from './info';
import { evaluateWindows, selectInstant } from './selectors';

/**
 * Evaluates a function that returns an instant vector. Throws an `EvaluationError` if the function isn't supported or
 * rejects its arguments.
 */
export function* evaluateCall(context: Context, call: Call, steps: Steps): Sliced<StepVector> {
  const overRange = RANGE_FUNCTIONS.get(call.name);
  if (overRange !== undefined) return yield* callOverRange(context, call, overRange, steps);
  const compute = MATH_FUNCTIONS.get(call.name) ?? DATE_FUNCTIONS.get(call.name);
  if (compute !== undefined) return yield* callOverValues(context, call, compute, steps);
  const arg = (index: number): Expression => withoutParentheses(getArgument(call, index));
  switch (call.name) {
    case 'absent':
      return yield* absent(yield* context.vector(arg(0), steps), arg(0));
    case 'absent_over_time':
      return yield* absentOverTime(context, call, arg(0), steps);
    case 'histogram_avg':
    case 'histogram_count':
    case 'histogram_stddev':
    case 'histogram_stdvar':
    case 'histogram_sum':
      // These functions apply only to native histograms. This engine handles only float samples, so the result is
      // empty.
      yield* context.vector(arg(0), steps);
      return new StepVector(context, steps.count, 0);
    case 'histogram_fraction':
      return yield* histogramFraction(context, arg(0), arg(1), arg(2), steps);
    case 'histogram_quantile':
      return yield* histogramQuantile(context, arg(0), arg(1), steps);
    case 'histogram_quantiles':
      return yield* histogramQuantiles(context, call, steps);
    case 'info':
      return yield* evaluateInfo(context, arg(0), call.args.length > 1 ? arg(1) : undefined, steps);
    case 'label_join':
      return yield* joinLabels(yield* context.vector(arg(0), steps), call.args.slice(1).map(getStringValue));
    case 'label_replace':
      return yield* replaceLabel(yield* context.vector(arg(0), steps), call.args.slice(1).map(getStringValue));
    case 'sort':
    case 'sort_by_label':
    case 'sort_by_label_desc':
    case 'sort_desc':
      return yield* sort(context, call, steps);
    case 'timestamp':
      return yield* timestamp(context, arg(0), steps);
    case 'vector':
      return vectorOfScalar(context, yield* context.scalar(arg(0), steps));
    default:
      throw new EvaluationError(`function ${call.name}() is not supported`);
  }
}

/** The default value of the optional scalar argument, by function name. */
const DEFAULT_ARGUMENTS: ReadonlyMap<string, number> = new Map([
  ['integral', 2],
  ['round', 1],
]);

function* evaluateScalarArgs(context: Context, call: Call, steps: Steps): Sliced<Float64Array[]> {
  const scalars: Float64Array[] = [];
  for (const arg of call.args) if (getValueType(arg) === 'scalar') scalars.push(yield* context.scalar(arg, steps));
  const preset = DEFAULT_ARGUMENTS.get(call.name);
  if (preset !== undefined && scalars.length === 0) scalars.push(new Float64Array(steps.count).fill(preset));
  return scalars;
}

/** The range functions that add a warning to the result if their scalar parameter is invalid, with the check to use. */
const PARAMETERS = new Map([
  ['integral', INTEGRAL_STRATEGY],
  ['quantile_over_time', QUANTILE],
]);

/** Functions such as `rate(x[5m])`. */
function* callOverRange(context: Context, call: Call, compute: RangeFunction, steps: Steps): Sliced<StepVector> {
  const scalars = yield* evaluateScalarArgs(context, call, steps);
  const argument = withoutParentheses(call.args.find((arg) => getValueType(arg) === 'matrix')!);
  const range = yield* context.range(argument, steps);
  const vector = yield* evaluateWindows(context, range, steps, extendedFunction(call, argument) ?? compute, scalars);
  if (call.name === 'rate' || call.name === 'increase') yield* noteGauges(context, vector, argument);
  const parameter = PARAMETERS.get(call.name);
  const place = call.args.find((arg) => getValueType(arg) === 'scalar');
  if (parameter !== undefined && place !== undefined) {
    const usedSteps = yield* vector.usedSteps();
    yield* warnAboutParameters(context, parameter, scalars[0]!, withoutParentheses(place), usedSteps);
  }
  return KEEPS_NAME.has(call.name) ? vector : yield* dropMetadata(vector, context.removal);
}

function* absentOverTime(context: Context, call: Call, argument: Expression, steps: Steps): Sliced<StepVector> {
  const range = yield* context.range(argument, steps);
  const isPresent = extendedFunction(call, argument) ?? (() => 1);
  return yield* absent(yield* evaluateWindows(context, range, steps, isPresent), argument);
}

/** The version of a function for selectors with `anchored` or `smoothed`; null for other arguments. */
function extendedFunction({ name }: Call, argument: Expression): RangeFunction | null {
  const edges = argument.kind === 'matrixSelector' ? argument.selector.edges : null;
  if (edges === null) return null;
  const functions = EXTENDED_FUNCTIONS[edges];
  const compute = functions.get(name);
  if (compute !== undefined) return compute;
  const allowed = [...functions.keys()].sort().join(', ');
  throw new EvaluationError(`${edges} modifier can only be used with: ${allowed} - not with ${name}`);
}

const COUNTER_NAME = /_(?:total|sum|count|bucket)$/;

/** Adds Prometheus's "metric might not be a counter" note for names without a counter suffix. Use it with `yield*`. */
function noteGauges(context: Context, vector: StepVector, argument: Expression): Iterable<void> {
  let checked = '';
  return runInBatches(context, vector.length, (from, to) => {
    for (let row = from; row < to; row++) {
      const name = vector.list.label(row, METRIC_NAME);
      if (name === checked) continue;
      checked = name;
      if (name === '' || COUNTER_NAME.test(name)) continue;
      const expected = 'name does not end in _total/_sum/_count/_bucket';
      context.annotations.info(`metric might not be a counter, ${expected}: ${quote(name)}`, placeOfRange(argument));
    }
  });
}

/**
 * Returns the position in the query text to report in a note. As in Prometheus, a subquery reports the query's start.
 */
function placeOfRange(argument: Expression): SourceRange {
  return argument.kind === 'subquery' ? { start: 0, end: 0 } : argument;
}

/** Functions such as `abs(v)`. Date functions without argument take the evaluation time. */
function* callOverValues(context: Context, call: Call, compute: ValueFunction, steps: Steps): Sliced<StepVector> {
  const [argument] = call.args;
  if (argument === undefined) {
    const times = vectorOfScalar(context, yield* computeStepSeconds(context, steps));
    yield* mapValues(times, compute);
    return times;
  }
  const vector = yield* context.vector(argument, steps);
  const scalars = yield* evaluateScalarArgs(context, call, steps);
  yield* mapValues(vector, compute, ...scalars);
  return yield* dropMetadata(vector, context.removal);
}

/** The time in seconds of each sample of a selector; for other expressions, the evaluation time. */
function* timestamp(context: Context, argument: Expression, steps: Steps): Sliced<StepVector> {
  if (argument.kind === 'vectorSelector') {
    return yield* dropMetadata(yield* selectInstant(context, argument, steps, 'time'), context.removal);
  }
  const vector = yield* context.vector(argument, steps);
  yield* mapValues(vector, (_, seconds) => seconds, yield* computeStepSeconds(context, steps));
  return yield* dropMetadata(vector, context.removal);
}

function* sort(context: Context, call: Call, steps: Steps): Sliced<StepVector> {
  const vector = yield* context.vector(getArgument(call, 0), steps);
  if (steps.count > 1) {
    const problem = 'sort is ineffective for range queries since results are always ordered by labels';
    context.annotations.warn(problem, call);
    return vector;
  }
  const direction = call.name.endsWith('_desc') ? 'descending' : 'ascending';
  if (!call.name.startsWith('sort_by_label')) return yield* sortByValue(vector, direction);
  return yield* sortByLabelValues(vector, call.args.slice(1).map(getStringValue), direction);
}
