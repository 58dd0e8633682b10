import { sumBy } from '@tocsin/common/collections';
import type { Expression } from '@tocsin/promql/ast';
import { listOperands } from '@tocsin/promql/expressions';
import type { NativeHistogram } from '@tocsin/promql/native-histogram';
import { toExponentialBuckets } from '@tocsin/remote-write/histogram-message';

/** What a histogram's bounds reveal about its buckets. Powers of two are `ambiguous`: they fit both kinds. */
export type BucketKind = 'custom' | 'exponential' | 'ambiguous' | 'empty';

/** Returns the kind of a histogram's buckets, as far as their bounds tell. */
export function classifyBuckets(histogram: NativeHistogram): BucketKind {
  if (histogram.buckets.length === 0) return 'empty';
  const exponential = toExponentialBuckets(histogram);
  if (exponential === null) return 'custom';
  const isPositive = exponential.positive.length === histogram.buckets.length;
  return isPositive && exponential.schema <= 0 ? 'ambiguous' : 'exponential';
}

/**
 * Returns the kind of an ambiguous histogram's buckets from the result of `histogram_stdvar`. That function places
 * observations at the arithmetic mean of a custom bucket's bounds, but at the geometric mean of an exponential one's.
 * Source: Prometheus's `histogramVariance`.
 */
export function classifyByVariance({ count, sum, buckets }: NativeHistogram, variance: number): BucketKind {
  const distanceWith = (middle: (lower: number, upper: number) => number): number => {
    const sumOfSquares = sumBy(
      buckets,
      (bucket) => bucket.count * (middle(bucket.lower, bucket.upper) - sum / count) ** 2,
    );
    return Math.abs(sumOfSquares / count - variance);
  };
  const toCustom = distanceWith((lower, upper) => (lower + upper) / 2);
  const toExponential = distanceWith((lower, upper) => Math.sqrt(lower * upper));
  if (toCustom < toExponential) return 'custom';
  return toExponential < toCustom ? 'exponential' : 'ambiguous';
}

const GAUGE_FUNCTIONS: ReadonlySet<string> = new Set(['delta', 'idelta', 'increase', 'irate', 'rate']);

/** Returns whether an expression turns any histogram into a gauge histogram. Source: Prometheus's PromQL engine. */
export function producesGauges(node: Expression): boolean {
  if (node.kind === 'call' && GAUGE_FUNCTIONS.has(node.name)) return true;
  if (node.kind === 'binary' && node.operator === '-') return true;
  const [first] = listOperands(node).filter(({ kind }) => kind !== 'number');
  return first !== undefined && producesGauges(first);
}
