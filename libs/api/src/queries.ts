import type { Labels } from './labels';

/** Data of `GET /api/v1/query`. */
export type InstantQueryData =
  | { readonly resultType: 'vector'; readonly result: readonly VectorSeries[] }
  | { readonly resultType: 'scalar' | 'string'; readonly result: SampleText }
  | RangeQueryData;

/** Data of `GET /api/v1/query_range`. */
export interface RangeQueryData {
  readonly resultType: 'matrix';
  readonly result: readonly MatrixSeries[];
}

/** Time (unix seconds) and value, such as `"0.5"`, `"NaN"` or `"+Inf"`. */
export type SampleText = readonly [time: number, value: string];

export interface VectorSeries {
  readonly metric: Labels;
  /** Absent if the series is a native histogram. */
  readonly value?: SampleText;
}

/** One series of a range query's result, in the format of Prometheus's HTTP API. */
export interface MatrixSeries {
  readonly metric: Labels;
  /** Absent if the series is a native histogram. */
  readonly values?: readonly SampleText[];
}
