import { unique } from '@tocsin/common/collections';
import type { HistogramBucket, NativeHistogram } from '@tocsin/promql/native-histogram';
import { encodeBytesField, encodeDoubleField, encodeIntegerField } from './protobuf-fields';

/** Protobuf tags of `prometheus.Histogram` and its spans. */
const COUNT = 0x11;
const SUM = 0x19;
const SCHEMA = 0x20;
const ZERO_THRESHOLD = 0x29;
const ZERO_COUNT = 0x39;
const NEGATIVE = { spans: 0x42, counts: 0x52 };
const POSITIVE = { spans: 0x5a, counts: 0x6a };
const RESET_HINT = 0x70;
const TIMESTAMP = 0x78;
const CUSTOM_VALUES = 0x82;
const OFFSET = 0x08;
const LENGTH = 0x10;

const GAUGE_HINT = 3;
const CUSTOM_SCHEMA = -53;

/** Encodes a `prometheus.Histogram`. Its buckets are custom if it says so, or if no exponential schema fits. */
export function encodeHistogram(histogram: NativeHistogram, atMs: number): Uint8Array {
  const exponential = histogram.customBounds === undefined ? toExponentialBuckets(histogram) : null;
  return Buffer.concat([
    encodeDoubleField(COUNT, histogram.count),
    encodeDoubleField(SUM, histogram.sum),
    ...(exponential === null ? encodeCustomBuckets(histogram) : encodeExponentialBuckets(exponential)),
    ...(histogram.isGauge ? [encodeIntegerField(RESET_HINT, GAUGE_HINT)] : []),
    encodeIntegerField(TIMESTAMP, atMs),
  ]);
}

function encodeExponentialBuckets(buckets: ExponentialBuckets): Uint8Array[] {
  return [
    encodeIntegerField(SCHEMA, zigzag(buckets.schema)),
    encodeDoubleField(ZERO_THRESHOLD, buckets.zeroThreshold),
    encodeDoubleField(ZERO_COUNT, buckets.zeroCount),
    ...side(NEGATIVE, buckets.negative),
    ...side(POSITIVE, buckets.positive),
  ];
}

/** A custom bucket's index is that of its upper bound. The bucket after the last bound ends at infinity. */
function encodeCustomBuckets({ buckets, customBounds = [] }: NativeHistogram): Uint8Array[] {
  const splitsBucket = (bound: number): boolean => buckets.some(({ lower, upper }) => lower < bound && bound < upper);
  const bounds = unique([...listFiniteBounds(buckets), ...customBounds.filter((bound) => !splitsBucket(bound))]);
  bounds.sort((a, b) => a - b);
  const indexByBound = new Map(bounds.map((bound, index) => [bound, index]));
  const counts = buckets.map(({ upper, count }) => [indexByBound.get(upper) ?? bounds.length, count] as const);
  return [
    encodeIntegerField(SCHEMA, zigzag(CUSTOM_SCHEMA)),
    encodeDoubleField(ZERO_COUNT, 0),
    ...side(POSITIVE, counts),
    encodeDoubles(CUSTOM_VALUES, bounds),
  ];
}

/** Lists the lower and upper bound of each bucket, except for infinite ones. Adjacent buckets repeat a bound. */
export function listFiniteBounds(buckets: readonly HistogramBucket[]): number[] {
  return buckets.flatMap(({ lower, upper }) => [lower, upper]).filter(Number.isFinite);
}

function encodeDoubles(tag: number, values: readonly number[]): Uint8Array {
  const bytes = Buffer.alloc(values.length * 8);
  values.forEach((value, at) => bytes.writeDoubleLE(value, at * 8));
  return encodeBytesField(tag, bytes);
}

function side(tags: typeof NEGATIVE, counts: readonly IndexedBucketCount[]): Uint8Array[] {
  if (counts.length === 0) return [];
  const spans: { offset: number; length: number }[] = [];
  let next = 0;
  for (const [number] of counts) {
    const last = spans.at(-1);
    if (last !== undefined && number === next) last.length++;
    else spans.push({ offset: number - next, length: 1 });
    next = number + 1;
  }
  return [
    ...spans.map(({ offset, length }) => {
      return encodeBytesField(
        tags.spans,
        Buffer.concat([encodeIntegerField(OFFSET, zigzag(offset)), encodeIntegerField(LENGTH, length)]),
      );
    }),
    encodeDoubles(
      tags.counts,
      counts.map(([, count]) => count),
    ),
  ];
}

/** Protobuf's encoding of signed integers. */
function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}

const FINEST_SCHEMA = 8;
const COARSEST_SCHEMA = -4;
/** All finite doubles are below 2^1024. The last finite bucket ends there, and the bucket for infinity begins. */
const LAST_EXPONENT = 1024;

/** A histogram with exponential buckets. They are numbered; schema `s` has 2^s buckets for each power of two. */
interface ExponentialBuckets {
  readonly schema: number;
  /** Values with an absolute value up to this are in the zero bucket. */
  readonly zeroThreshold: number;
  readonly zeroCount: number;
  /** The buckets in ascending order of index, and so of absolute value. */
  readonly negative: readonly IndexedBucketCount[];
  readonly positive: readonly IndexedBucketCount[];
}

/** A bucket of a histogram: its index, and its count of observations. */
type IndexedBucketCount = readonly [number: number, count: number];

/**
 * Infers a histogram's schema and bucket indexes from its bounds, which are all that the query API returns. Null if no
 * schema fits. Custom buckets may fit by chance, if their bounds are powers of two.
 */
export function toExponentialBuckets({ buckets }: NativeHistogram): ExponentialBuckets | null {
  // Custom buckets always include their upper bound and not their lower one, even at and below zero.
  const zero = buckets.find(({ lower, upper, hasLower }) => lower === -upper && hasLower);
  const zeroThreshold = zero?.upper ?? 0;
  const others = buckets.filter((bucket) => bucket !== zero);
  const positive = others.filter(({ lower }) => lower >= 0);
  const negative = others.filter(({ upper, hasUpper }) => upper <= 0 && !hasUpper).map(mirrored);
  if (zeroThreshold === Infinity || positive.length + negative.length < others.length) return null;
  // If several schemas fit, prefer the highest resolution, so that summing this histogram with others loses no detail.
  for (let schema = FINEST_SCHEMA; schema >= COARSEST_SCHEMA; schema--) {
    const [above, below] = [positive, negative].map((side) => numbered(side, schema, zeroThreshold));
    if (!above || !below) continue;
    return { schema, zeroThreshold, zeroCount: zero?.count ?? 0, negative: below.reverse(), positive: above };
  }
  return null;
}

function mirrored({ lower, upper, ...rest }: HistogramBucket): HistogramBucket {
  return { ...rest, lower: -upper, upper: -lower };
}

function numbered(
  buckets: readonly HistogramBucket[],
  schema: number,
  zeroThreshold: number,
): IndexedBucketCount[] | null {
  const counts: IndexedBucketCount[] = [];
  for (const { lower, upper, count } of buckets) {
    const number = getBucketIndex(upper, schema);
    // The zero bucket may overlap the first bucket.
    const begin = Math.max(bound(number - 1, schema), zeroThreshold);
    if (!isNearly(bound(number, schema), upper) || !isNearly(begin, lower)) return null;
    counts.push([number, count]);
  }
  return counts;
}

function getBucketIndex(upper: number, schema: number): number {
  const places = 2 ** schema;
  if (upper === Infinity) return LAST_EXPONENT * places + 1;
  return Math.round(Math.log2(upper) * places);
}

function bound(number: number, schema: number): number {
  const exponent = number / 2 ** schema;
  return exponent === LAST_EXPONENT ? Number.MAX_VALUE : 2 ** exponent;
}

/** Compares two bucket bounds, allowing for rounding. The tolerance is far smaller than the narrowest bucket. */
function isNearly(a: number, b: number): boolean {
  return a === b || Math.abs(a - b) <= 1e-9 * Math.abs(b);
}
