import { fnv1a64Hex } from '@tocsin/labels/fingerprint';

/**
 * Samples get the scheduled time if the actual time is within this tolerance, because even spacing compresses better.
 */
const TOLERANCE_MS = 2;

/**
 * Returns a target's fixed offset within its interval, in ms, which spreads scrapes over time. Unlike in Prometheus, it
 * is the same on every server, because a rule group can move to another store, which must have seen the same (ADR 58).
 */
export function getScrapeOffsetMs(id: string, intervalMs: number): number {
  return Number(BigInt(`0x${fnv1a64Hex(id)}`) % BigInt(intervalMs));
}

/** Returns the first scheduled scrape time after `nowMs`, for a target whose offset in the interval is `phaseMs`. */
export function firstScrapeMs(phaseMs: number, intervalMs: number, nowMs: number): number {
  return nowMs + intervalMs - ((((nowMs - phaseMs) % intervalMs) + intervalMs) % intervalMs);
}

/**
 * Returns the next scheduled time after `plannedMs`. A scrape that overran its interval is followed by the next one
 * immediately, but further missed scrapes are skipped.
 */
export function nextScrapeMs(plannedMs: number, intervalMs: number, nowMs: number): number {
  const nextMs = plannedMs + intervalMs;
  const isLate = nowMs >= nextMs + intervalMs;
  // If the clock was set back, scraping would otherwise pause until it catches up.
  const isFar = nextMs - nowMs > 2 * intervalMs;
  return isLate || isFar ? firstScrapeMs(plannedMs, intervalMs, nowMs) : nextMs;
}

/** Returns the timestamp for a scrape's samples: the scheduled time if the scrape started on time, or else `nowMs`. */
export function sampleTimeMs(plannedMs: number, intervalMs: number, nowMs: number): number {
  const toleranceMs = Math.min(TOLERANCE_MS, intervalMs / 100);
  return Math.abs(nowMs - plannedMs) <= toleranceMs ? plannedMs : nowMs;
}
