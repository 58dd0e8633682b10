import { runToCompletion, type Sliced } from '@tocsin/common/time/slices';
import type { Labels } from '@tocsin/labels/label-set';
import type { Expression } from '@tocsin/promql/ast';
import { describeValueType, getStringValue, getValueType, withoutParentheses } from '@tocsin/promql/expressions';
import { type Budget, runInBatches, LABELS_COST } from './budget';
import { Evaluator } from './evaluation/evaluator';
import { appendWithEnds } from './functions/extended-rates';
import { DEFAULT_QUERY_OPTIONS, type QueryOptions } from './query-options';
import {
  EvaluationError,
  type MatrixResult,
  type MatrixSeries,
  type QueryResult,
  type QueryValue,
  type VectorResult,
} from './query-result';
import { SampleColumns } from './sample-columns';
import { type RangeVector, windowEnd } from './selectors/range-vector';
import type { QueryTimes } from './selectors/time-spans';
import type { SeriesSource } from './series-source';
import { sortByLabels } from './vectors/series-labels';
import type { StepVector } from './vectors/step-vector';
import { type Steps, stepsBetween, getStepTimeMs } from './vectors/steps';
import { dropMarkedMetadata } from './vectors/vector-builder';

/** A parsed PromQL query with its source text, which is needed to give warnings a line and column. */
export interface Query {
  readonly text: string;
  readonly expression: Expression;
}

/**
 * A running query, as a generator that returns the result. It yields about once per millisecond so that other work can
 * run, and the caller can cancel it by not resuming it.
 */
export type Evaluation = Sliced<QueryResult>;

/**
 * Evaluates a query at one time (epoch ms). The result has the type of the expression: scalar, string, vector or
 * matrix.
 */
export function evaluateInstant(
  query: Query,
  source: SeriesSource,
  atMs: number,
  options: Partial<QueryOptions> = {},
): QueryResult {
  return runToCompletion(startInstant(query, source, atMs, options));
}

/** Starts an instant query. Unlike `evaluateInstant`, returns a generator that yields regularly to avoid blocking. */
export function startInstant(
  query: Query,
  source: SeriesSource,
  atMs: number,
  options: Partial<QueryOptions> = {},
): Evaluation {
  const times = { startMs: atMs, endMs: atMs, stepMs: 0 };
  const evaluator = new Evaluator(source, times, { ...DEFAULT_QUERY_OPTIONS, ...options });
  return evaluate(query, evaluator, instantValue(evaluator, query.expression, atMs));
}

/**
 * Starts a range query, and returns a generator whose result is always a matrix. The expression must be a scalar or an
 * instant vector, and `range.stepMs` must be at least 1.
 */
export function startRange(
  query: Query,
  source: SeriesSource,
  range: QueryTimes,
  options: Partial<QueryOptions> = {},
): Evaluation {
  const evaluator = new Evaluator(source, range, { ...DEFAULT_QUERY_OPTIONS, ...options });
  return evaluate(query, evaluator, rangeValue(evaluator, query.expression, range));
}

function* evaluate({ text }: Query, evaluator: Evaluator, work: Sliced<QueryValue>): Evaluation {
  try {
    const value = yield* work;
    return { ok: true, value, annotations: evaluator.annotations.describe(text) };
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    return { ok: false, error: error.message, reason: error.reason };
  }
}

function* instantValue(evaluator: Evaluator, expression: Expression, atMs: number): Sliced<QueryValue> {
  const steps: Steps = { startMs: atMs, stepMs: 1, count: 1 };
  switch (getValueType(expression)) {
    case 'string':
      return { type: 'string', timeMs: atMs, value: getStringValue(expression) };
    case 'scalar': {
      const [value = NaN] = yield* evaluator.scalar(expression, steps);
      return { type: 'scalar', timeMs: atMs, value };
    }
    case 'vector': {
      const vector = yield* evaluator.vector(expression, steps);
      return yield* resultOfVector(vector.list.hasMarked() ? yield* dropMarkedMetadata(vector) : vector, atMs);
    }
    case 'matrix': {
      const range = withEnds(yield* evaluator.range(expression, steps), expression, atMs);
      return yield* matrixOfRange(range, evaluator, evaluator.samples);
    }
  }
}

/** Adds the values at both ends of the range, if the expression is a selector with `anchored` or `smoothed`. */
function withEnds(range: RangeVector, expression: Expression, atMs: number): RangeVector {
  const inner = withoutParentheses(expression);
  const edges = inner.kind === 'matrixSelector' ? inner.selector.edges : null;
  if (edges === null) return range;
  const endMs = windowEnd(range.window, atMs);
  const times = { startMs: endMs - range.window.rangeMs, endMs };
  return {
    ...range,
    read(row, into) {
      const samples = new SampleColumns();
      range.read(row, samples);
      appendWithEnds(into, samples, times, edges);
    },
  };
}

function* rangeValue(evaluator: Evaluator, expression: Expression, range: QueryTimes): Sliced<QueryValue> {
  const steps = stepsBetween(range.startMs, range.endMs, range.stepMs);
  const type = getValueType(expression);
  if (type === 'scalar') return matrixOfScalar(yield* evaluator.scalar(expression, steps), steps);
  if (type === 'vector') {
    const vector = yield* evaluator.vector(expression, steps);
    return yield* matrixOfVector(vector.list.hasMarked() ? yield* dropMarkedMetadata(vector) : vector, steps);
  }
  const expected = 'must be Scalar or instant Vector';
  throw new EvaluationError(
    `invalid expression type "${describeValueType(type)}" for range query, ${expected}`,
    'invalid',
  );
}

/** Converts a vector that was evaluated at a single time into the result of an instant query. */
function* resultOfVector(vector: StepVector, timeMs: number): Sliced<VectorResult> {
  const labels: Labels[] = [];
  const values = new Float64Array(vector.length);
  const add = (row: number, _: number, value: number): void => {
    values[labels.push(vector.list.get(row).toLabels()) - 1] = value;
  };
  yield* vector.forEach(add, LABELS_COST);
  return {
    type: 'vector',
    timeMs,
    labels,
    values: labels.length < values.length ? values.slice(0, labels.length) : values,
  };
}

function matrixOfScalar(values: Float64Array, steps: Steps): MatrixResult {
  return { type: 'matrix', series: [{ labels: {}, timesMs: listStepTimes(steps), values }] };
}

function* matrixOfVector(vector: StepVector, steps: Steps): Sliced<MatrixResult> {
  const allTimes = listStepTimes(steps);
  const series: MatrixSeries[] = [];
  const addPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) {
      const values = vector.values.subarray(row * steps.count, (row + 1) * steps.count);
      const present = vector.present.subarray(row * steps.count, (row + 1) * steps.count);
      const isPresent = (_: number, step: number): boolean => present[step] === 1;
      if (!present.includes(1)) continue;
      const isComplete = !present.includes(0);
      series.push({
        labels: vector.list.get(row).toLabels(),
        timesMs: isComplete ? allTimes : allTimes.filter(isPresent),
        values: isComplete ? values : values.filter(isPresent),
      });
    }
  };
  yield* runInBatches(vector.budget, vector.length, addPart, LABELS_COST + steps.count);
  return { type: 'matrix', series: yield* sortByLabels(series) };
}

function listStepTimes(steps: Steps): Float64Array {
  return Float64Array.from({ length: steps.count }, (_, step) => getStepTimeMs(steps, step));
}

/**
 * Builds the result of an instant query whose whole expression is a range selector or a subquery, such as `up[5m]`.
 * `samples` is a scratch buffer that is reused for each series.
 */
function* matrixOfRange(range: RangeVector, budget: Budget, samples: SampleColumns): Sliced<MatrixResult> {
  const series: MatrixSeries[] = [];
  for (let row = 0; row < range.series.length; row++) {
    samples.clear();
    range.read(row, samples);
    const { length } = samples;
    if (length > 0) {
      budget.hold(length);
      series.push({
        labels: range.series.get(row).toLabels(),
        timesMs: samples.timesMs.slice(0, length),
        values: samples.values.slice(0, length),
      });
    }
    if (budget.needsPause(LABELS_COST + length)) yield;
  }
  return { type: 'matrix', series: yield* sortByLabels(series) };
}
