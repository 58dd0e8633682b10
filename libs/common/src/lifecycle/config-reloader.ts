import { type Failure, toFailure } from '@tocsin/go/failure';
import { describeError } from '../log/log';
import { type Backoff, getBackoffMs } from '../time/backoff';
import type { Clock, Timer } from '../time/clock';

const RETRY_BACKOFF: Backoff = { firstMs: 5_000, maxMs: 5 * 60_000 };

/** Runs configuration reloads one at a time, and retries failed ones with exponential backoff on request. */
export class ConfigReloader<Result extends { readonly ok: boolean }> {
  private running: Promise<Result> | null = null;
  private next: Promise<Result | Failure> | null = null;
  private repetition: Timer | null = null;
  private isStopped = false;

  constructor(
    private readonly reloadOnce: () => Promise<Result>,
    private readonly clock: Clock,
  ) {}

  /**
   * Starts a reload. Calls that arrive during a reload share one follow-up reload, because the running one may have
   * read the files before they changed.
   */
  reload(): Promise<Result | Failure> {
    if (this.isStopped) return Promise.resolve(toFailure('not reloaded: shutting down'));
    if (this.running === null) return this.start();
    const ended = this.running.catch(() => undefined);
    this.next ??= ended.then(() => {
      this.next = null;
      return this.running ?? this.reload();
    });
    return this.next;
  }

  /**
   * Reloads, and keeps retrying in the background until a reload succeeds. Returns the result of the first attempt. Use
   * it for changes that Tocsin detects by itself, where no operator would retry.
   */
  reloadUntilDone(): Promise<Result | Failure> {
    return this.reloadOrRepeat(0);
  }

  /** Schedules a reload after this many failed ones in a row, and retries with backoff until one succeeds. */
  repeatLater(failures = 1): void {
    this.repetition?.cancel();
    if (this.isStopped) return;
    this.repetition = this.clock.setTimer(getBackoffMs(failures, RETRY_BACKOFF), () => {
      void this.reloadOrRepeat(failures);
    });
  }

  /** Prevents further reloads, and resolves when the current one has finished. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.repetition?.cancel();
    await this.running?.catch(() => undefined);
  }

  private async reloadOrRepeat(earlierFailures: number): Promise<Result | Failure> {
    const result = await this.reload().catch((error: unknown) => toFailure(describeError(error)));
    if (!result.ok) this.repeatLater(earlierFailures + 1);
    return result;
  }

  private async start(): Promise<Result> {
    this.running = this.reloadOnce().finally(() => {
      this.running = null;
    });
    const result = await this.running;
    if (result.ok) this.repetition?.cancel();
    return result;
  }
}
