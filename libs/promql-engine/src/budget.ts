import type { Sliced } from '@tocsin/common/time/slices';

/** The resources that a query may use: memory for samples, and time until it must yield. */
export interface Budget {
  /** Counts values that stay in memory until the node is evaluated. Fails if there are too many. */
  hold(values: number): void;
  /** Records work that took as long as reading this many samples, and returns whether it is time to yield. */
  needsPause(samples: number): boolean;
}

/** Work on this many samples takes less than a millisecond. */
export const SAMPLES_BETWEEN_PAUSES = 20_000;

/** Work on the labels of a series takes as long as reading this many samples. */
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
  // Most rules have few series. Creating a generator would take longer than their work.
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
