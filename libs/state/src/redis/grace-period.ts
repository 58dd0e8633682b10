import { clamp } from '@tocsin/common/order';

/** How long Redis must work before a recovery counts. That is enough to reconnect and send the waiting notifications. */
export const STEADY_MS = 10_000;

/** The most time that one failure adds to the wait. More means that the process was suspended or the clock has jumped. */
const MAX_STEP_MS = 3_500;

/** If the timeout of a check fires this late, the process was suspended or busy, and may have missed the response. */
const LATE_TIMEOUT_MS = 500;

/** The outcome of a health check of Redis. */
interface Check {
  readonly hasPassed: boolean;
  readonly startedAtMs: number;
  readonly timeoutMs: number;
}

/** A run of failures, including the short recoveries between them. */
interface Failures {
  /** The time from the first failure to the latest one. */
  readonly lastedMs: number;
  /** How long Redis has worked since the latest failure. Null if it hasn't yet. */
  readonly workedMs: number | null;
  readonly hasRelapsed: boolean;
  /** When the latest result was recorded, epoch ms. */
  readonly updatedAtMs: number;
}

/**
 * Measures how long Redis has been failing, so that a notifier or an evaluator can decide on outage mode (ADR 59).
 *
 * A short recovery doesn't restart the period. It restarts once Redis has worked for as long as it had been failing.
 * That time is capped at `graceMs`, but is never less than `STEADY_MS`.
 */
export class GracePeriod {
  private failures: Failures | null = null;
  private hasPassedLastCheck = true;

  constructor(private readonly graceMs: number) {}

  /** Whether Redis has failed and hasn't recovered for long enough since. */
  get hasBegun(): boolean {
    return this.failures !== null;
  }

  /**
   * Whether an instance that can't use Redis right now should stop waiting for it. After a relapse, it stays true until
   * Redis has worked for `STEADY_MS`.
   */
  get isOver(): boolean {
    const { failures } = this;
    if (failures === null || failures.lastedMs < this.graceMs) return false;
    return failures.workedMs === null || (failures.hasRelapsed && failures.workedMs < STEADY_MS);
  }

  /** How much of the period was left at the latest failure. */
  get leftMs(): number {
    return this.graceMs - (this.failures?.lastedMs ?? 0);
  }

  /** Whether Redis counts as unavailable even if it passes a check, because it keeps failing again. */
  get isRelapsing(): boolean {
    return this.isOver && this.failures?.hasRelapsed === true;
  }

  /** Records a check. A single late timeout is ignored, so that a busy process doesn't blame Redis. */
  recordCheck({ hasPassed, startedAtMs, timeoutMs }: Check, nowMs: number): void {
    const tookMs = nowMs - startedAtMs;
    const isLate = tookMs >= timeoutMs + LATE_TIMEOUT_MS;
    if (hasPassed) this.recordSuccess(nowMs);
    else if (!isLate || !this.hasPassedLastCheck) this.recordFailure(nowMs, tookMs);
    this.hasPassedLastCheck = hasPassed;
  }

  /** Records a failed command, which had waited `tookMs` for a response. */
  recordFailure(nowMs: number, tookMs = 0): void {
    const first = { lastedMs: 0, workedMs: null, hasRelapsed: false, updatedAtMs: nowMs - tookMs };
    const { lastedMs, workedMs, hasRelapsed, updatedAtMs } = this.failures ?? first;
    this.failures = {
      lastedMs: lastedMs + (workedMs ?? 0) + clamp(nowMs - updatedAtMs, 0, MAX_STEP_MS),
      workedMs: null,
      hasRelapsed: hasRelapsed || workedMs !== null,
      updatedAtMs: nowMs,
    };
  }

  private recordSuccess(nowMs: number): void {
    const { failures } = this;
    if (failures === null) return;
    const workedMs = (failures.workedMs ?? 0) + Math.max(0, nowMs - failures.updatedAtMs);
    const neededMs = Math.max(STEADY_MS, Math.min(failures.lastedMs, this.graceMs));
    this.failures = workedMs >= neededMs ? null : { ...failures, workedMs, updatedAtMs: nowMs };
  }
}
