/** A deviation up to this size doesn't count as a clock jump, because timers run late when the process is busy. */
const MAX_LATE_MS = 600_000;

/** The clock is trusted when it has not jumped for this long, in milliseconds. */
const STEADY_MS = 900_000;

/**
 * The retention window. It moves with the clock, but holds still for a while after the clock jumps, so that a clock
 * that is wrong for a few minutes can't empty the store.
 */
export class RetentionWindow {
  private steadyMs = 0;
  /** The oldest time to keep, in epoch ms. */
  startMs: number;

  /** `nowMs` is when the newest sample arrived. */
  constructor(
    private readonly lengthMs: number,
    private nowMs: number,
  ) {
    this.startMs = nowMs - lengthMs;
  }

  /** The current time in epoch ms. After a clock jump, the earlier of the times before and after the jump. */
  get endMs(): number {
    return Math.min(this.nowMs, this.startMs + this.lengthMs);
  }

  /** Advances the window. `elapsedMs` is the monotonic time since the last call. */
  move(nowMs: number, elapsedMs: number): void {
    const hasJumped = Math.abs(nowMs - this.nowMs - elapsedMs) > MAX_LATE_MS;
    this.nowMs = nowMs;
    this.steadyMs = hasJumped ? 0 : this.steadyMs + elapsedMs;
    if (this.steadyMs >= STEADY_MS) this.startMs = nowMs - this.lengthMs;
  }
}
