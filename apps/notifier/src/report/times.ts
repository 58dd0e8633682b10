// Searches and summarizes lists of times and durations, which are whole milliseconds.

/** Returns how many items are at or before `atMs`, by binary search. The list must be ordered oldest first. */
export function countUpTo<Item>(sorted: readonly Item[], atMs: number, getTimeMs: (item: Item) => number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (getTimeMs(sorted[middle] as Item) <= atMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns how many items are before `atMs`, which is also the index of the first one at or after `atMs`. */
export function countBefore<Item>(sorted: readonly Item[], atMs: number, getTimeMs: (item: Item) => number): number {
  return countUpTo(sorted, atMs - 1, getTimeMs);
}

/** Returns the middle value, or the mean of the two middle ones. Null if there are no values. */
export function findMedian(values: readonly number[]): number | null {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  const low = sorted[Math.floor(middle)];
  const high = sorted[Math.ceil(middle)];
  return low === undefined || high === undefined ? null : (low + high) / 2;
}
