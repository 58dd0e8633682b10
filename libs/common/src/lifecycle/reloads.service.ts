import { reasonOf } from '../log/log';
import type { Clock, Timer } from '../time/clock';

/** `error`: for the operator. */
export type ReloadFailure = { readonly ok: false; readonly error: string };

/** First pause before a failed reload is repeated, ms. It doubles with each further failure. */
const FIRST_PAUSE_MS = 5_000;
const MAX_PAUSE_MS = 5 * 60_000;

/** Runs one reload at a time, because each replaces what is in use. */
export class Reloads<Result extends { readonly ok: boolean }> {
  private running: Promise<Result> | null = null;
  private next: Promise<Result | ReloadFailure> | null = null;
  private repetition: Timer | null = null;
  private isStopped = false;

  constructor(
    private readonly reloadOnce: () => Promise<Result>,
    private readonly clock: Clock,
  ) {}

  /** Calls during a reload share the next one, because the current one may have read the files before they were
   *  changed. */
  reload(): Promise<Result | ReloadFailure> {
    if (this.isStopped) return Promise.resolve({ ok: false, error: 'not reloaded: shutting down' });
    if (this.running === null) return this.start();
    const ended = this.running.catch(() => undefined);
    this.next ??= ended.then(() => {
      this.next = null;
      return this.running ?? this.reload();
    });
    return this.next;
  }

  /** For a change that Tocsin has noticed itself: nobody would repeat a failed reload. Returns the first result. */
  reloadUntilDone(): Promise<Result | ReloadFailure> {
    return this.reloadOrRepeat(FIRST_PAUSE_MS);
  }

  /** Reloads after a pause, and until a reload succeeds. */
  repeatLater(pauseMs = FIRST_PAUSE_MS): void {
    this.repetition?.cancel();
    if (this.isStopped) return;
    this.repetition = this.clock.setTimer(pauseMs, () => {
      void this.reloadOrRepeat(Math.min(2 * pauseMs, MAX_PAUSE_MS));
    });
  }

  /** Resolves when the current reload has finished. No other one starts. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.repetition?.cancel();
    await this.running?.catch(() => undefined);
  }

  private async reloadOrRepeat(pauseMs: number): Promise<Result | ReloadFailure> {
    const result = await this.reload().catch((error: unknown) => ({ ok: false as const, error: reasonOf(error) }));
    if (!result.ok) this.repeatLater(pauseMs);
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
