import { runAtOnce, type Sliced } from '@tocsin/common/time/slices';
import type { Expression } from '@tocsin/promql/ast';
import { withoutParentheses } from '@tocsin/promql/operands-of';
import { typeName, valueTypeOf } from '@tocsin/promql/value-type';
import { EvaluationError } from './evaluation-error';
import { Evaluator } from './evaluation/evaluator';
import { appendWithEnds } from './functions/extended-rates';
import { DEFAULT_QUERY_OPTIONS, type QueryOptions } from './query-options';
import type { QueryResult, QueryValue } from './query-result';
import { matrixOfRange, matrixOfScalar, matrixOfVector, resultOfVector } from './query-value';
import { SampleColumns } from './sample-columns';
import { type RangeVector, windowEnd } from './selectors/range-vector';
import type { QueryTimes } from './selectors/time-spans';
import type { SeriesSource } from './series-source';
import { dropMarkedMetadata } from './vectors/drop-metadata';
import { type Steps, stepsBetween } from './vectors/steps';

/** An expression that `parseExpression` accepted, and its text, from which positions in annotations are computed. */
export interface Query {
  readonly text: string;
  readonly expression: Expression;
}

/** Pauses about once a millisecond, and can be abandoned at any pause. */
export type Evaluation = Sliced<QueryResult>;

/** Evaluates a query at one time (epoch ms). The result has the type of the expression: scalar, string, vector or
 *  matrix. */
export function evaluateInstant(
  query: Query,
  source: SeriesSource,
  atMs: number,
  options: Partial<QueryOptions> = {},
): QueryResult {
  return runAtOnce(startInstant(query, source, atMs, options));
}

/** Like `evaluateInstant`, with pauses. */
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

/** Evaluates a query for a scalar or an instant vector at each step of a time range. Its step is at least 1 ms. The result is always a matrix. */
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
  switch (valueTypeOf(expression)) {
    case 'string':
      return { type: 'string', timeMs: atMs, value: textOf(expression) };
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

function textOf(expression: Expression): string {
  const inner = withoutParentheses(expression);
  return inner.kind === 'string' ? inner.value : '';
}

function* rangeValue(evaluator: Evaluator, expression: Expression, range: QueryTimes): Sliced<QueryValue> {
  const steps = stepsBetween(range.startMs, range.endMs, range.stepMs);
  const type = valueTypeOf(expression);
  if (type === 'scalar') return matrixOfScalar(yield* evaluator.scalar(expression, steps), steps);
  if (type === 'vector') {
    const vector = yield* evaluator.vector(expression, steps);
    return yield* matrixOfVector(vector.list.hasMarked() ? yield* dropMarkedMetadata(vector) : vector, steps);
  }
  const expected = 'must be Scalar or instant Vector';
  throw new EvaluationError(`invalid expression type "${typeName(type)}" for range query, ${expected}`, 'invalid');
}
