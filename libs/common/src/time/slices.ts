/**
 * A long computation that can be interrupted: each `yield` is a point where it may give way to the event loop. Pure
 * functions return this instead of being `async`. Run it with `runInSlices` or `runToCompletion`.
 */
export type Sliced<T> = Generator<void, T, void>;

/** Runs the work synchronously. Use it where blocking the event loop is harmless, such as in tests and CLI commands. */
export function runToCompletion<T>(work: Sliced<T>): T {
  let step = work.next();
  while (step.done !== true) step = work.next();
  return step.value;
}

/**
 * How long a long computation runs before it yields to the event loop. It is short because an HTTP request takes
 * several event loop iterations, and can be delayed by this much in each.
 */
export const SLICE_MS = 10;

/** Yields to the event loop, so that pending I/O and timers can run. */
export function pause(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/** The clock and the pause that `runInSlices` uses. Tests replace them. */
interface Pacing {
  /** Returns monotonic time. */
  nowMs(): number;
  pause(): Promise<void>;
}

const REAL_PACING: Pacing = { nowMs: () => performance.now(), pause };

/** Runs a long computation, yielding to the event loop about every 10 ms so that requests and timers aren't blocked. */
export async function runInSlices<T>(work: Sliced<T>, pacing: Partial<Pacing> = {}): Promise<T> {
  const { nowMs, pause: yieldToEventLoop } = { ...REAL_PACING, ...pacing };
  let endMs = nowMs() + SLICE_MS;
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    if (nowMs() < endMs) continue;
    await yieldToEventLoop();
    endMs = nowMs() + SLICE_MS;
  }
}

const BUDGET_MAX_STEPS = 600_000;
const BUDGET_STEPS_PER_MS = 4_000;

/**
 * A token bucket of computation steps, for work that can't yield, such as regex matching. At an assumed 25 ns per step,
 * it limits that work to about 10% of the CPU time and to 15 ms in one burst.
 */
export class StepBudget {
  /** The steps that are left. The work subtracts those that it uses. */
  steps = 0;
  private refilledMs = -Infinity;

  /** Adds the steps for the time since the last call, and returns this budget. */
  refilled(): this {
    const nowMs = REAL_PACING.nowMs();
    const elapsedMs = Math.max(0, nowMs - this.refilledMs);
    this.steps = Math.min(BUDGET_MAX_STEPS, this.steps + BUDGET_STEPS_PER_MS * elapsedMs);
    this.refilledMs = nowMs;
    return this;
  }
}

/** The number of items to visit between yields. */
const VISITS_PER_YIELD = 16;

/**
 * Calls `visit` for each item, and yields after every 16 items. Use it if an item usually takes only microseconds,
 * because a `yield` for each of them would take a large share of the time. If some items can be much larger than
 * others, `getSize` says how many items each one counts as.
 */
export function* forEachInSlices<T>(
  items: readonly T[],
  visit: (item: T) => void,
  getSize?: (item: T) => number,
): Sliced<void> {
  let visited = 0;
  for (let index = 0; index < items.length; index++) {
    if (visited >= VISITS_PER_YIELD) {
      visited = 0;
      yield;
    }
    const item = items[index] as T;
    visit(item);
    visited += getSize?.(item) ?? 1;
  }
}

/** The number of items to sort between yields. */
const SORTED_PER_YIELD = 512;
/** The number of items to merge between yields. */
const MERGED_PER_YIELD = 256;

/** Returns a sorted copy of a long list, using a stable merge sort that yields regularly. */
export function* sortInSlices<T>(items: readonly T[], compare: (a: T, b: T) => number): Sliced<T[]> {
  let parts: T[][] = [];
  for (let start = 0; start < items.length; start += SORTED_PER_YIELD) {
    if (start > 0) yield;
    parts.push(items.slice(start, start + SORTED_PER_YIELD).sort(compare));
  }
  while (parts.length > 1) {
    const merged: T[][] = [];
    for (let index = 0; index < parts.length; index += 2) {
      merged.push(yield* merge(parts[index] ?? [], parts[index + 1] ?? [], compare));
    }
    parts = merged;
  }
  return parts[0] ?? [];
}

/** Merges two sorted lists. Of two equal items, the one from `left` comes first. */
function* merge<T>(left: readonly T[], right: readonly T[], compare: (a: T, b: T) => number): Sliced<T[]> {
  const merged: T[] = [];
  let atLeft = 0;
  let atRight = 0;
  while (atLeft < left.length || atRight < right.length) {
    const hasLeft = atLeft < left.length;
    const hasRight = atRight < right.length;
    const isLeftNext = hasLeft && (!hasRight || compare(left[atLeft] as T, right[atRight] as T) <= 0);
    const next = isLeftNext ? left[atLeft++] : right[atRight++];
    merged.push(next as T);
    if (merged.length % MERGED_PER_YIELD === 0) yield;
  }
  return merged;
}
