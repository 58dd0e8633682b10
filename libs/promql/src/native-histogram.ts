import { formatFloat } from '@tocsin/go/number/format-float';

/** A native histogram as the query API returns it, without empty buckets. */
export interface NativeHistogram {
  readonly count: number;
  readonly sum: number;
  /** In ascending order. */
  readonly buckets: readonly HistogramBucket[];
  /**
   * Set if the histogram is known to have custom buckets, which the query API doesn't say. It lists finite bounds that
   * the histogram may have besides those of `buckets`.
   */
  readonly customBounds?: readonly number[];
  /** Set if the counts are known to go up and down, as in the result of `rate`. The query API omits that, too. */
  readonly isGauge?: true;
}

/** A bucket of a native histogram. `hasLower` and `hasUpper` say whether it includes each bound. */
export interface HistogramBucket {
  readonly lower: number;
  readonly upper: number;
  readonly hasLower: boolean;
  readonly hasUpper: boolean;
  readonly count: number;
}

/** Returns a sample's value as a number. A histogram counts as 0, as in Prometheus. */
export function toSampleNumber(value: number | NativeHistogram): number {
  return typeof value === 'number' ? value : 0;
}

/** Formats a histogram as Prometheus does: `{count:3, sum:2.5, (0.5,1]:3}`. */
export function formatHistogram({ count, sum, buckets }: NativeHistogram): string {
  const parts = buckets.map(({ lower, upper, hasLower, hasUpper, count: inside }) => {
    return `${hasLower ? '[' : '('}${formatFloat(lower)},${formatFloat(upper)}${hasUpper ? ']' : ')'}:${formatFloat(inside)}`;
  });
  return `{${[`count:${formatFloat(count)}`, `sum:${formatFloat(sum)}`, ...parts].join(', ')}}`;
}

/**
 * Reads `{"count":…,"sum":…,"buckets":[[bounds,"lower","upper","count"],…]}` of the query API; null if it is invalid.
 */
export function parseHistogram(value: unknown, numberIn: (text: unknown) => number | null): NativeHistogram | null {
  if (typeof value !== 'object' || value === null) return null;
  const { count, sum, buckets = [] } = value as Partial<Record<string, unknown>>;
  const numbers = [numberIn(count), numberIn(sum)];
  const read = Array.isArray(buckets) ? buckets.map((bucket) => parseBucket(bucket, numberIn)) : [null];
  if (numbers.includes(null) || read.includes(null)) return null;
  return { count: numbers[0]!, sum: numbers[1]!, buckets: read as HistogramBucket[] };
}

function parseBucket(value: unknown, numberIn: (text: unknown) => number | null): HistogramBucket | null {
  if (!Array.isArray(value) || value.length !== 4) return null;
  const [bounds, ...texts] = value as unknown[];
  const [lower = null, upper = null, count = null] = texts.map(numberIn);
  if (lower === null || upper === null || count === null) return null;
  // In Prometheus's HTTP API, `bounds` says which bounds the bucket includes: 0 for only the upper one, 1 for only the
  // lower one, 2 for neither, and 3 for both.
  return { lower, upper, hasLower: bounds === 1 || bounds === 3, hasUpper: bounds === 0 || bounds === 3, count };
}
