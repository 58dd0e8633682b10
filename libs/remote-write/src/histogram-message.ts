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
const TIMESTAMP = 0x78;
const OFFSET = 0x08;
const LENGTH = 0x10;

/** Encodes a `prometheus.Histogram`. Throws unless its buckets are exponential, the only kind in remote write 1.0. */
export function encodeHistogram(histogram: NativeHistogram, atMs: number): Uint8Array {
  const buckets = toExponentialBuckets(histogram);
  if (buckets === null) throw new Error('native histogram without exponential buckets');
  return Buffer.concat([
    encodeDoubleField(COUNT, histogram.count),
    encodeDoubleField(SUM, histogram.sum),
    encodeIntegerField(SCHEMA, zigzag(buckets.schema)),
    encodeDoubleField(ZERO_THRESHOLD, buckets.zeroThreshold),
    encodeDoubleField(ZERO_COUNT, buckets.zeroCount),
    ...side(NEGATIVE, buckets.negative),
    ...side(POSITIVE, buckets.positive),
    encodeIntegerField(TIMESTAMP, atMs),
  ]);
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
  const numbers = new DataView(new ArrayBuffer(counts.length * 8));
  counts.forEach(([, count], at) => numbers.setFloat64(at * 8, count, true));
  return [
    ...spans.map(({ offset, length }) => {
      return encodeBytesField(
        tags.spans,
        Buffer.concat([encodeIntegerField(OFFSET, zigzag(offset)), encodeIntegerField(LENGTH, length)]),
      );
    }),
    encodeBytesField(tags.counts, new Uint8Array(numbers.buffer)),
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
export interface ExponentialBuckets {
  readonly schema: number;
  /** Values with an absolute value up to this are in the zero bucket. */
  readonly zeroThreshold: number;
  readonly zeroCount: number;
  /** The buckets in ascending order of index, and so of absolute value. */
  readonly negative: readonly IndexedBucketCount[];
  readonly positive: readonly IndexedBucketCount[];
}

/** A bucket of an exponential histogram: its index, and its count of observations. */
export type IndexedBucketCount = readonly [number: number, count: number];

/**
 * Infers a histogram's schema and bucket indexes from its bounds, which are all that the query API returns. Null if no
 * schema fits, as with custom buckets.
 */
export function toExponentialBuckets({ buckets }: NativeHistogram): ExponentialBuckets | null {
  const zero = buckets.find(({ lower, upper }) => lower === -upper);
  const zeroThreshold = zero?.upper ?? 0;
  const others = buckets.filter((bucket) => bucket !== zero);
  const positive = others.filter(({ lower }) => lower >= 0);
  const negative = others.filter(({ upper }) => upper <= 0).map(mirrored);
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
