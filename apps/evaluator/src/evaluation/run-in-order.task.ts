/** Limits how many rules are evaluated concurrently, over all groups. The first running rule of each group does not
 *  count. Source: Prometheus, flag `--rules.max-concurrent-evals`. */
export class RuleConcurrencyLimit {
  private used = 0;

  constructor(private readonly max: number) {}

  tryAcquire(): boolean {
    if (this.used >= this.max) return false;
    this.used++;
    return true;
  }

  release(): void {
    this.used--;
  }
}

interface RunOptions {
  /** The indexes of the tasks to run, in order. A task that isn't listed counts as already finished. */
  readonly tasks: Iterable<number>;
  /** Maximum number of concurrent tasks. */
  readonly concurrency: number;
  /** Applies to every task that runs concurrently with another one. */
  readonly concurrencyLimit: RuleConcurrencyLimit;
  readonly signal: AbortSignal;
}

/** A task's share of the concurrency limits. */
export interface TaskSlot {
  /** Lets another task start before this one has finished. The tasks that depend on this one still wait. */
  release(): void;
}

/** Runs tasks in order, each after the tasks that `after` lists for it. If a task fails or the signal aborts, no
 *  further task starts, and the promise settles when all running ones have ended. */
export function runInOrder(
  after: readonly (readonly number[])[],
  run: (task: number, slot: TaskSlot) => Promise<void>,
  { tasks, concurrency, concurrencyLimit, signal }: RunOptions,
): Promise<void> {
  const waiting = new Set(tasks);
  const unfinished = new Set(waiting);
  const failures: unknown[] = [];
  let running = 0;
  let usedSlots = 0;
  /** Whether the one task that the group may run without counting toward `concurrencyLimit` is running. */
  let hasUncounted = false;
  const nextReady = (): number | undefined => {
    for (const task of waiting) if (!after[task]?.some((earlier) => unfinished.has(earlier))) return task;
    return undefined;
  };
  return new Promise((resolve, reject) => {
    const start = (task: number, isCounted: boolean): void => {
      waiting.delete(task);
      running++;
      usedSlots++;
      if (!isCounted) hasUncounted = true;
      let holdsSlot = true;
      const freeSlot = (): void => {
        if (!holdsSlot) return;
        holdsSlot = false;
        usedSlots--;
        if (isCounted) concurrencyLimit.release();
        else hasUncounted = false;
      };
      const release = (): void => {
        freeSlot();
        startAll();
      };
      void run(task, { release })
        .catch((error: unknown) => failures.push(error))
        .then(() => {
          unfinished.delete(task);
          running--;
          release();
        });
    };
    const startAll = (): void => {
      while (!signal.aborted && failures.length === 0) {
        const task = nextReady();
        if (task === undefined || usedSlots >= concurrency) break;
        const isCounted = hasUncounted;
        if (isCounted && !concurrencyLimit.tryAcquire()) break;
        start(task, isCounted);
      }
      if (running > 0) return;
      if (failures.length > 0) reject(failures[0]);
      else resolve();
    };
    startAll();
  });
}
