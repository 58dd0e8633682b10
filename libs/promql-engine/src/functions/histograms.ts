import type { Sliced } from '@tocsin/common/time/slices';
import { parseFloat64 } from '@tocsin/go/number/parse-number';
import { quote } from '@tocsin/go/text/quote';
import { inParts, LABELS_COST } from '../budget';
import { compareNumbers } from '../numbers/arithmetic';
import type { SeriesLabels } from '../vectors/series-labels';
import { StepVector } from '../vectors/step-vector';
import type { Buckets } from './classic-histogram';

const UPPER_BOUND = 'le';

/** The series of one classic histogram: all labels are equal except `le`. */
interface Histogram {
  readonly labels: SeriesLabels;
  /** The rows of the buckets, ordered by bound. */
  readonly buckets: { readonly row: number; readonly bound: number }[];
}

/** Computes a value for each classic histogram at each step. `warn` is called for series whose label `le` is not a
 *  number; they are left out. */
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
  yield* inParts(budget, histograms.length * steps, computePart, 10 * bucketsOfEach);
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
      const histogram = byKey.get(labels.key) ?? { labels, buckets: [] };
      histogram.buckets.push({ row, bound: bound.value });
      byKey.set(labels.key, histogram);
    }
  };
  yield* inParts(budget, list.length, addPart, LABELS_COST);
  const histograms = [...byKey.values()];
  const sortPart = (from: number, to: number): void => {
    for (const { buckets } of histograms.slice(from, to)) buckets.sort((a, b) => compareNumbers(a.bound, b.bound, 1));
  };
  yield* inParts(budget, histograms.length, sortPart, LABELS_COST);
  return histograms;
}

/** Buckets with equal bounds, such as `1` and `1.0`, are added. */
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
