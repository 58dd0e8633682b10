/** Callbacks that wait for the next turn of the event loop. */
const immediates: (() => void)[] = [];

/** Runs a trace without turns of the event loop, which cost more than most of its steps. `settle` calls what the application
 *  passes to `setImmediate`. The monotonic clock stands still, so that the load of the machine can't decide where a long
 *  computation pauses. */
export async function withoutTurns<T>(play: () => Promise<T>): Promise<T> {
  const { setImmediate } = globalThis;
  globalThis.setImmediate = ((run: () => void) => void immediates.push(run)) as unknown as typeof setImmediate;
  const nowMs = performance.now();
  performance.now = () => nowMs;
  try {
    return await play();
  } finally {
    globalThis.setImmediate = setImmediate;
    Reflect.deleteProperty(performance, 'now');
    immediates.length = 0;
  }
}

/** Waits until all consequences of a step are done: promises, and what waits for the next turn. */
export function settle(): Promise<void> {
  return new Promise((resolve) => {
    // Called when no promise can continue any more.
    const turn = (): void => {
      if (immediates.length === 0) return resolve();
      for (const run of immediates.splice(0)) run();
      process.nextTick(turn);
    };
    process.nextTick(turn);
  });
}
