import type { Labels } from '@tocsin/labels/label-set';

/** The result of a query. `error` is the text that Prometheus gives, such as `Parameter value is NaN`. */
export type QueryResult =
  | { readonly ok: true; readonly value: QueryValue; readonly annotations: Annotations }
  | { readonly ok: false; readonly error: string; readonly reason: FailureReason };

/**
 * Why a query failed: the request is `invalid`, its `execution` failed or hit the sample limit, or the caller stopped
 * it (`timeout`, `canceled`). Prometheus's API responds with 400, 422, 503, and 499, respectively.
 */
export type FailureReason = 'invalid' | 'execution' | 'timeout' | 'canceled';

/** A result's warnings and infos, deduplicated and in order of appearance, such as `PromQL info: … (1:6)`. */
export interface Annotations {
  readonly warnings: readonly string[];
  readonly infos: readonly string[];
}

/** The value of a PromQL query, in one of PromQL's four result types. */
export type QueryValue = ScalarResult | StringResult | VectorResult | MatrixResult;

interface ScalarResult {
  readonly type: 'scalar';
  readonly timeMs: number;
  readonly value: number;
}

interface StringResult {
  readonly type: 'string';
  readonly timeMs: number;
  readonly value: string;
}

/**
 * One value for each series, all at the time of the evaluation. The order is meaningful after `sort`, `topk` and the
 * like.
 */
export interface VectorResult {
  readonly type: 'vector';
  readonly timeMs: number;
  readonly labels: readonly Labels[];
  /** `values[i]` belongs to `labels[i]`. */
  readonly values: Float64Array;
}

/** Series ordered by their labels. The result of range queries, and of instant queries for range vectors. */
export interface MatrixResult {
  readonly type: 'matrix';
  readonly series: readonly MatrixSeries[];
}

export interface MatrixSeries {
  readonly labels: Labels;
  /** Epoch ms, ascending. Series with a value at each step of a range query share this array. */
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
}

/** Thrown when a query cannot be evaluated; caught in `evaluate-query.ts`. */
export class EvaluationError extends Error {
  constructor(
    message: string,
    readonly reason: FailureReason = 'execution',
  ) {
    super(message);
  }
}

/** The query would hold more than `maxSamples`. */
export class TooManySamples extends EvaluationError {
  constructor() {
    super('query processing would load too many samples into memory in query execution');
  }
}
