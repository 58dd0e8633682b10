/** The wait after a poll is at least this many times as long as the poll, which limits the load on Alertmanager. */
const WAIT_FACTOR = 10;

/**
 * With more alerts than this, Alertmanager is busy for most of a poll. `WAIT_FACTOR` alone would then let the shadow cost
 * it five seconds of CPU time a minute, and `BUSY_WAIT_FACTOR` keeps that below two.
 */
const MANY_ALERTS = 1_000;
const BUSY_WAIT_FACTOR = 30;

/** Limits what `BUSY_WAIT_FACTOR` can add, because alerts time out in the shadow if it misses their refreshes. */
const MAX_BUSY_WAIT_MS = 30_000;

/** Returns the minimum wait after a poll that took `durationMs` to read this many alerts. */
export function getMinWaitMs(durationMs: number, alertCount: number): number {
  const busyWaitMs = alertCount > MANY_ALERTS ? Math.min(BUSY_WAIT_FACTOR * durationMs, MAX_BUSY_WAIT_MS) : 0;
  return Math.max(WAIT_FACTOR * durationMs, busyWaitMs);
}
