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
export interface Pacing {
  /** Returns monotonic time. */
  nowMs(): number;
  pause(): Promise<void>;
}

const MACHINE: Pacing = { nowMs: () => performance.now(), pause };

/** Runs a long computation, yielding to the event loop about every 10 ms so that requests and timers aren't blocked. */
export async function runInSlices<T>(work: Sliced<T>, pacing: Partial<Pacing> = {}): Promise<T> {
  const { nowMs, pause: rest } = { ...MACHINE, ...pacing };
  let endMs = nowMs() + SLICE_MS;
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    if (nowMs() < endMs) continue;
    await rest();
    endMs = nowMs() + SLICE_MS;
  }
}

/**
 * A token bucket of computation steps, for work that can't yield, such as regex matching. At an assumed 25 ns per step,
 * it limits that work to about 10% of the CPU time and to 15 ms in one burst.
 */
export class StepBudget {
  steps = 0;
  private refilledMs = -Infinity;

  refilled(): this {
    const nowMs = MACHINE.nowMs();
    this.steps = Math.min(600_000, this.steps + 4_000 * Math.max(0, nowMs - this.refilledMs));
    this.refilledMs = nowMs;
    return this;
  }
}

/** The number of items to visit between yields. */
const VISITS = 16;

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
    if (visited >= VISITS) {
      visited = 0;
      yield;
    }
    const item = items[index] as T;
    visit(item);
    visited += getSize?.(item) ?? 1;
  }
}

/** The number of items to sort between yields. */
const PART = 512;
/** The number of items to merge between yields. */
const STEPS = 256;

/** Returns a sorted copy of a long list, using a stable merge sort that yields regularly. */
export function* sortInSlices<T>(items: readonly T[], compare: (a: T, b: T) => number): Sliced<T[]> {
  let parts: T[][] = [];
  for (let start = 0; start < items.length; start += PART) {
    if (start > 0) yield;
    parts.push(items.slice(start, start + PART).sort(compare));
  }
  while (parts.length > 1) {
    const merged: T[][] = [];
    for (let at = 0; at < parts.length; at += 2) merged.push(yield* merge(parts[at]!, parts[at + 1] ?? [], compare));
    parts = merged;
  }
  return parts[0] ?? [];
}

function* merge<T>(left: readonly T[], right: readonly T[], compare: (a: T, b: T) => number): Sliced<T[]> {
  const merged: T[] = [];
  let atLeft = 0;
  let atRight = 0;
  while (atLeft < left.length || atRight < right.length) {
    const isLeft = atRight === right.length || (atLeft < left.length && compare(left[atLeft]!, right[atRight]!) <= 0);
    merged.push(isLeft ? left[atLeft++]! : right[atRight++]!);
    if (merged.length % STEPS === 0) yield;
  }
  return merged;
}
