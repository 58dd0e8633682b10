import { getOrAdd } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { parseFloat64 } from '@tocsin/go/number/parse-number';
import { quote } from '@tocsin/go/text/quote';
import { runInBatches, LABELS_COST } from '../budget';
import { compareNumbers } from '../numbers/arithmetic';
import type { SeriesLabels } from '../vectors/series-labels';
import { StepVector } from '../vectors/step-vector';

/** The buckets of a classic histogram at one step. `counts[i]` is the number of observations up to `bounds[i]`. */
interface Buckets {
  /** The upper bounds (`le`) in ascending order, without duplicates. */
  readonly bounds: readonly number[];
  readonly counts: number[];
}

/** Which buckets `makeMonotonic` had to raise because their count was below the previous bucket's, and by how much. */
export interface Correction {
  readonly lowestBound: number;
  readonly highestBound: number;
  readonly largestDifference: number;
}

/** Two bucket counts whose relative difference is below this are treated as equal, to allow for rounding errors. */
const TOLERANCE = 1e-12;

/**
 * Returns the phi-quantile of a classic histogram, interpolating linearly within a bucket. The first bucket starts at 0
 * if its bound is positive. In the `+Inf` bucket, the result is the previous bound.
 *
 * Returns NaN if there are no observations, fewer than two buckets, or no `+Inf` bucket. Source: Prometheus's
 * `BucketQuantile`.
 */
export function bucketQuantile(phi: number, { bounds, counts }: Buckets): number {
  if (Number.isNaN(phi)) return NaN;
  if (phi < 0) return -Infinity;
  if (phi > 1) return Infinity;
  const last = bounds.length - 1;
  if (last < 1 || bounds[last] !== Infinity || counts[last] === 0) return NaN;
  const rank = phi * counts[last]!;
  const found = counts.findIndex((count) => count >= rank);
  const bucket = found === -1 ? last : found;
  const end = bounds[bucket]!;
  if (bucket === last) return bounds[last - 1]!;
  if (bucket === 0) return end <= 0 ? end : end * (rank / counts[0]!);
  const start = bounds[bucket - 1]!;
  const below = counts[bucket - 1]!;
  return start + (end - start) * ((rank - below) / (counts[bucket]! - below));
}

/** Returns the fraction of observations between two values. Source: Prometheus's `BucketFraction`. */
export function bucketFraction(lower: number, upper: number, buckets: Buckets): number {
  const { bounds, counts } = buckets;
  const total = counts.at(-1)!;
  if (bounds.at(-1) !== Infinity || total === 0 || Number.isNaN(lower) || Number.isNaN(upper)) return NaN;
  if (lower >= upper) return 0;
  return (observationsBelow(upper, buckets) - observationsBelow(lower, buckets)) / total;
}

function observationsBelow(value: number, { bounds, counts }: Buckets): number {
  const total = counts.at(-1)!;
  const bucket = bounds.findIndex((bound) => value < bound);
  if (bucket === -1) return total;
  const end = bounds[bucket]!;
  const start = bucket > 0 ? bounds[bucket - 1]! : end > 0 ? 0 : -Infinity;
  const below = bucket > 0 ? counts[bucket - 1]! : 0;
  if (value <= start) return Math.min(below, total);
  if (start === -Infinity) return Math.min(counts[bucket]!, total);
  return Math.min(below + ((counts[bucket]! - below) * (value - start)) / (end - start), total);
}

/**
 * Raises counts that are lower than the previous bucket's, in place. Returns null if only rounding errors were fixed.
 */
export function makeMonotonic({ bounds, counts }: Buckets): Correction | null {
  let lowestBound = Infinity;
  let highestBound = -Infinity;
  let largestDifference = 0;
  let highest = counts[0]!;
  for (let bucket = 1; bucket < counts.length; bucket++) {
    const count = counts[bucket]!;
    const isSame = isAlmostEqual(highest, count);
    if (!isSame && !(count < highest)) {
      highest = count;
      continue;
    }
    counts[bucket] = highest;
    if (isSame) continue;
    lowestBound = Math.min(lowestBound, bounds[bucket]!);
    highestBound = Math.max(highestBound, bounds[bucket]!);
    largestDifference = Math.max(largestDifference, highest - count);
  }
  return lowestBound > highestBound ? null : { lowestBound, highestBound, largestDifference };
}

function isAlmostEqual(a: number, b: number): boolean {
  if (a === b) return true;
  if (a === 0 || b === 0) return false;
  return Math.abs(a - b) / Math.min(Math.abs(a) + Math.abs(b), Number.MAX_VALUE) < TOLERANCE;
}

const UPPER_BOUND = 'le';

/** The series of one classic histogram: all labels are equal except `le`. */
interface Histogram {
  readonly labels: SeriesLabels;
  /** Each bucket's series, as its index in the vector, with its upper bound. Sorted by bound. */
  readonly buckets: { readonly row: number; readonly bound: number }[];
}

/**
 * Computes a value for each classic histogram at each step. `warn` is called for series whose label `le` is not a
 * number; they are left out.
 */
export function* overHistograms(
  vector: StepVector,
  compute: (buckets: Buckets, step: number, labels: SeriesLabels) => number,
  warn: (message: string, labels: SeriesLabels) => void,
): Sliced<StepVector> {
  const { budget, steps } = vector;
  const histograms = yield* findHistograms(vector, warn);
  const result = new StepVector(budget, steps, histograms.length);
  const computePart = (from: number, to: number): void => {
    for (let at = from; at < to; at++) {
      const step = at % steps;
      const histogram = histograms[Math.floor(at / steps)]!;
      if (step === 0) result.add(histogram.labels);
      const buckets = bucketsAt(vector, histogram, step);
      if (buckets.bounds.length > 0) result.set(result.length - 1, step, compute(buckets, step, histogram.labels));
    }
  };
  const bucketsOfEach = Math.ceil(vector.length / Math.max(1, histograms.length));
  yield* runInBatches(budget, histograms.length * steps, computePart, 10 * bucketsOfEach);
  return result;
}

function* findHistograms(
  { budget, list, steps, present }: StepVector,
  warn: (message: string, labels: SeriesLabels) => void,
): Sliced<readonly Histogram[]> {
  const byKey = new Map<string, Histogram>();
  const addPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) {
      const series = list.get(row);
      const written = series.get(UPPER_BOUND);
      const bound = parseFloat64(written);
      if (!bound.ok || Number.isNaN(bound.value)) {
        const isUsed = present.subarray(row * steps, (row + 1) * steps).includes(1);
        if (isUsed) warn(`bucket label "le" is missing or has a malformed value of ${quote(written)}`, series);
        continue;
      }
      const labels = series.without([UPPER_BOUND]);
      getOrAdd(byKey, labels.key, () => ({ labels, buckets: [] })).buckets.push({ row, bound: bound.value });
    }
  };
  yield* runInBatches(budget, list.length, addPart, LABELS_COST);
  const histograms = [...byKey.values()];
  const sortPart = (from: number, to: number): void => {
    for (const { buckets } of histograms.slice(from, to)) buckets.sort((a, b) => compareNumbers(a.bound, b.bound, 1));
  };
  yield* runInBatches(budget, histograms.length, sortPart, LABELS_COST);
  return histograms;
}

/** Returns a histogram's buckets at one step, summing those with equal bounds, such as `1` and `1.0`. */
function bucketsAt(vector: StepVector, { buckets }: Histogram, step: number): Buckets {
  const bounds: number[] = [];
  const counts: number[] = [];
  for (const { row, bound } of buckets) {
    if (!vector.has(row, step)) continue;
    const last = bounds.length - 1;
    if (bounds[last] === bound) {
      counts[last]! += vector.get(row, step);
      continue;
    }
    bounds.push(bound);
    counts.push(vector.get(row, step));
  }
  return { bounds, counts };
}
