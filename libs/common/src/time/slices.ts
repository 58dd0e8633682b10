/** Long work that others can interrupt: each `yield` is a place where it may pause. Core functions return it instead of
 *  being `async`. */
export type Sliced<T> = Generator<void, T, void>;

/** Runs the work without pauses, where nothing else has to run meanwhile, as in tests and commands. */
export function runAtOnce<T>(work: Sliced<T>): T {
  let step = work.next();
  while (step.done !== true) step = work.next();
  return step.value;
}

/** Length of a slice, ms. Answering a request takes a few turns of the event loop, and each may wait for a slice. */
export const SLICE_MS = 10;

/** Lets other work run that is due. */
export function pause(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

export interface Pacing {
  /** Monotonic. */
  nowMs(): number;
  pause(): Promise<void>;
}

const MACHINE: Pacing = { nowMs: () => performance.now(), pause };

/** Runs the work in slices of about 10 ms. Requests, flushes and heartbeats run in between. */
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

/** Limits work that cannot pause to about a tenth of the time, and to 15 ms at once. A step takes some 25 ns. */
export class StepReserve {
  steps = 0;
  private refilledMs = -Infinity;

  refilled(): this {
    const nowMs = MACHINE.nowMs();
    this.steps = Math.min(600_000, this.steps + 4_000 * Math.max(0, nowMs - this.refilledMs));
    this.refilledMs = nowMs;
    return this;
  }
}

/** Items sorted at once. */
const PART = 512;
/** Items merged without a pause. */
const STEPS = 256;

/** Sorts a long list: parts of it first, which are then merged. Equal items keep their order. */
export function* sortedInSlices<T>(items: readonly T[], compare: (a: T, b: T) => number): Sliced<T[]> {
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
  let [atLeft, atRight] = [0, 0];
  while (atLeft < left.length || atRight < right.length) {
    const isLeft = atRight === right.length || (atLeft < left.length && compare(left[atLeft]!, right[atRight]!) <= 0);
    merged.push(isLeft ? left[atLeft++]! : right[atRight++]!);
    if (merged.length % STEPS === 0) yield;
  }
  return merged;
}
