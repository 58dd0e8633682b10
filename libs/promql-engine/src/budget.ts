import type { Sliced } from '@tocsin/common/time/slices';

/** The resources that a query may use: memory for samples, and time until it must yield. */
export interface Budget {
  /** Counts this many values toward the query's limit on samples in memory. Throws if the limit is exceeded. */
  hold(values: number): void;
  /**
   * Records how much work the query just did, measured in sample reads. Returns true if the query has run long enough
   * that it should yield, so that other work on the thread can run.
   */
  needsPause(samples: number): boolean;
}

/** How many samples a query processes before it yields to other work. This many take less than a millisecond. */
export const SAMPLES_BETWEEN_PAUSES = 20_000;

/** The estimated cost of processing one series' labels, as the number of samples that could be read in that time. */
export const LABELS_COST = 40;

const NO_PAUSE: readonly void[] = [];
const ONE_PAUSE: readonly void[] = [undefined];

/**
 * Processes `count` items in batches, yielding between them; use it with `yield*`. `work` gets each batch as `from` to
 * `to` (exclusive). `cost` is the time that one item takes, measured in sample reads.
 */
export function runInBatches(
  budget: Budget,
  count: number,
  work: (from: number, to: number) => void,
  cost = 1,
): Iterable<void> {
  const length = Math.max(1, Math.floor(SAMPLES_BETWEEN_PAUSES / cost));
  if (count > length) return severalParts(budget, count, work, cost, length);
  // Most rules have so few series that creating a generator would take longer than processing them right away.
  if (count > 0) work(0, count);
  return budget.needsPause(count * cost) ? ONE_PAUSE : NO_PAUSE;
}

function* severalParts(
  budget: Budget,
  count: number,
  work: (from: number, to: number) => void,
  cost: number,
  length: number,
): Sliced<void> {
  for (let from = 0; from < count; from += length) {
    const to = Math.min(from + length, count);
    work(from, to);
    if (budget.needsPause((to - from) * cost)) yield;
  }
}
