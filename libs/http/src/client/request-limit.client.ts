import type { Clock, Timer } from '@tocsin/common/time/clock';
import type { HttpFailure } from './http-result';

/** Ends a request after a timeout or when its caller aborts it. Much cheaper than `AbortSignal.any`, and every notification needs
 *  one. */
export class RequestLimit {
  private why: HttpFailure | null = null;
  private isSent = false;
  private status: number | null = null;
  private readonly timer: Timer | null;
  private resolve: ((failure: HttpFailure) => void) | null = null;
  /** Stops the current step of the request. */
  private stop: (() => void) | null = null;

  constructor(
    clock: Clock,
    timeoutMs: number | undefined,
    private readonly caller: AbortSignal | undefined,
  ) {
    this.timer =
      timeoutMs === undefined
        ? null
        : clock.setTimer(timeoutMs, () => this.end('timeout', `timed out after ${timeoutMs} ms`));
    caller?.addEventListener('abort', this.aborted);
    if (caller?.aborted) this.aborted();
  }

  /** The reason why the request ended; null if it may continue. */
  get reached(): HttpFailure | null {
    return this.why;
  }

  /** Starts a step of the request, with a function that stops it; null: the step is done. */
  onReached(stop: (() => void) | null): void {
    this.stop = stop;
    this.status = null;
  }

  /** The server may receive the request from now on. */
  sending(): void {
    this.isSent = true;
  }

  /** A response has started. */
  answering(status: number): void {
    this.status = status;
  }

  /** The result of the work, or the reason why it ended earlier. `work` must not reject. */
  race<T>(work: Promise<T>): Promise<T | HttpFailure> {
    if (this.why) return Promise.resolve(this.why);
    return new Promise((resolve) => {
      this.resolve = resolve;
      void work.then(resolve);
    });
  }

  clear(): void {
    this.timer?.cancel();
    this.caller?.removeEventListener('abort', this.aborted);
  }

  private readonly aborted = (): void => {
    const reason: unknown = this.caller?.reason;
    if (reason instanceof Error && reason.name === 'TimeoutError') this.end('timeout', reason.message);
    else this.end('aborted', 'aborted');
  };

  private end(code: HttpFailure['code'], message: string): void {
    if (this.why) return;
    this.why = {
      kind: 'error',
      code,
      message,
      isSent: this.isSent,
      ...(this.status !== null && { status: this.status }),
    };
    this.stop?.();
    this.resolve?.(this.why);
  }
}
