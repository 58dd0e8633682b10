import { type Log, createLoggedAttempt, nullLog } from '../log/log';
import type { Clock, Timer } from './clock';

export interface PeriodicTaskOptions {
  readonly clock: Clock;
  /** Returns the time from the end of one round to the start of the next. */
  readonly delayMs: () => number;
  readonly round: () => void | Promise<void>;
  /** The messages to log when a round throws and when one succeeds again. Omit it if rounds log their own errors. */
  readonly report?: { readonly log: Log; readonly failed: string; readonly recovered: string };
}

/** Repeats work in the background until it is stopped, even if a round throws. */
export class PeriodicTask {
  /** Whether `stop` has been called. Long-running work should check this and return early. */
  isStopped = false;
  private timer: Timer | null = null;
  private running: Promise<void> = Promise.resolve();
  private readonly attempt;

  constructor(private readonly options: PeriodicTaskOptions) {
    const { log = nullLog, failed = '', recovered = '' } = options.report ?? {};
    this.attempt = createLoggedAttempt(log, failed, recovered);
  }

  /** Schedules the first round, which runs after one delay. */
  start(): void {
    if (this.isStopped) return;
    const { clock, delayMs } = this.options;
    this.timer = clock.setTimer(delayMs(), () => this.startNow());
  }

  /** Like `start`, but begins the first round immediately. */
  startNow(): void {
    this.running = this.attempt(async () => this.options.round()).then(() => this.start());
  }

  /** Resolves when the current round has finished. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.timer?.cancel();
    await this.running;
  }
}
