/**
 * Reports an error that no caller can handle, as an unhandled rejection. A server logs and counts it and keeps running
 * (see `UnhandledErrors`). A test fails, and a command or worker thread exits.
 */
export function reportUnhandled(error: unknown): void {
  void Promise.reject(error);
}

/** Calls `callback`, and passes its exception to `reportUnhandled` instead of to the caller. */
export function callIsolated<Args extends unknown[]>(callback: (...args: Args) => void, ...args: Args): void {
  try {
    callback(...args);
  } catch (error) {
    reportUnhandled(error);
  }
}

/** Calls all listeners in order. A listener that throws affects neither the other listeners nor the caller. */
export function callListeners<Args extends unknown[]>(
  listeners: Iterable<(...args: Args) => void>,
  ...args: Args
): void {
  for (const listener of listeners) callIsolated(listener, ...args);
}
