import { createFailureLog, type Log } from '../log/log';
import { formatStack } from '../log/stack';
import { callListeners } from './isolate';

/** The log message for an unhandled error. */
export const UNHANDLED_ERROR_MESSAGE = 'Unhandled error in background work; restart Tocsin';

/**
 * Logs and counts the errors that nothing in this process has caught. Notifications continue after such an error, but
 * the work that threw it may have stopped, so only a restart resets the count (ADR 48).
 */
export class UnhandledErrors {
  private recorded = 0;
  private readonly listeners: (() => void)[] = [];
  private readonly failure;

  constructor(log: Log) {
    this.failure = createFailureLog(log);
  }

  get count(): number {
    return this.recorded;
  }

  /** Counts the error, and logs it with its stack unless it repeats the previous one. */
  record(error: unknown): void {
    this.recorded++;
    this.failure.failed(UNHANDLED_ERROR_MESSAGE, error, { stack: formatStack(error) });
    if (this.recorded === 1) callListeners(this.listeners);
  }

  /** Calls `listener` when the first error is recorded. */
  onFirst(listener: () => void): void {
    this.listeners.push(listener);
  }
}
