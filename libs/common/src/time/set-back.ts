/**
 * How far in the future a stored time may be because of clock skew between instances. A time beyond that must have been
 * written before the clock was set back.
 */
export const MAX_AHEAD_MS = 5_000;

/**
 * Returns whether a timestamp is so far in the future that the clock must have been set back since it was recorded. For
 * a deadline, pass the longest legitimate wait as `longestMs`.
 */
export function isImplausiblyInFuture(atMs: number, nowMs: number, longestMs = 0): boolean {
  return atMs > nowMs + longestMs + MAX_AHEAD_MS;
}

/**
 * Returns whether `durationMs` has elapsed since `sinceMs`. Also returns true if the clock was set back to before
 * `sinceMs`, because a wait of seconds could otherwise last for days.
 */
export function hasPassed(durationMs: number, sinceMs: number, nowMs: number): boolean {
  return nowMs >= sinceMs + durationMs || isImplausiblyInFuture(sinceMs, nowMs);
}

/** A period during which the clock was wrong: it had jumped forward and was later set back. */
export interface TimeAhead {
  /** When the period began according to the wrong clock, in epoch ms. */
  readonly fromMs: number;
  readonly byMs: number;
}
