import { reportUnhandled } from '../errors/isolate';
import { createFailureLog, type Log, nullLog } from '../log/log';
import { findCallSite } from '../log/stack';
import type { Clock, Timer } from './clock';

/** The messages to log when a task fails, and when it succeeds again. */
interface FailureReport {
  readonly log: Log;
  readonly failed: string;
  readonly recovered: string;
}

/** The `report` of a task whose failures are expected and harmless, or are logged elsewhere. */
export const IGNORE_FAILURES: FailureReport = { log: nullLog, failed: '', recovered: '' };

interface PeriodicTaskOptions {
  readonly clock: Clock;
  /** Returns the time from the end of one round to the start of the next. */
  readonly delayMs: () => number;
  readonly round: () => void | Promise<void>;
  /** How to log an exception from `round` or `delayMs`. Without it, an exception goes to `reportUnhandled`. */
  readonly report?: FailureReport;
}

/** The time until the next round if `delayMs` throws. */
const FALLBACK_DELAY_MS = 5_000;

/** Repeats work in the background until it is stopped, even if its callbacks throw. */
export class PeriodicTask {
  /** Whether `stop` has been called. Long-running work should check this and return early. */
  isStopped = false;
  private timer: Timer | null = null;
  private running: Promise<void> = Promise.resolve();
  private readonly failure;

  constructor(private readonly options: PeriodicTaskOptions) {
    this.failure = createFailureLog(options.report?.log ?? nullLog, findCallSite(PeriodicTask));
  }

  /** Schedules the first round, which runs after one delay. */
  start(): void {
    this.schedule();
  }

  /** Like `start`, but begins the first round immediately. */
  startNow(): void {
    this.running = this.runRound();
  }

  /** Resolves when the current round has finished. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    await this.running;
  }

  private async runRound(): Promise<void> {
    const hasRun = await this.tryRound();
    const hasDelay = this.schedule();
    const { report } = this.options;
    if (hasRun && hasDelay && report !== undefined) this.failure.recovered(report.recovered);
  }

  private async tryRound(): Promise<boolean> {
    try {
      await this.options.round();
      return true;
    } catch (error) {
      this.reportFailure(error);
      return false;
    }
  }

  /** Schedules the next round unless the task is stopped. Returns false if it had to use the fallback delay. */
  private schedule(): boolean {
    if (this.isStopped) return true;
    const delayMs = this.tryDelayMs();
    this.timer = this.options.clock.setTimer(delayMs ?? FALLBACK_DELAY_MS, () => this.startNow());
    return delayMs !== null;
  }

  private tryDelayMs(): number | null {
    try {
      return this.options.delayMs();
    } catch (error) {
      this.reportFailure(error);
      return null;
    }
  }

  private reportFailure(error: unknown): void {
    const { report } = this.options;
    if (report === undefined) reportUnhandled(error);
    else this.failure.failed(report.failed, error);
  }
}
