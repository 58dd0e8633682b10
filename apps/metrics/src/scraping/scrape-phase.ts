import { fnv1a64Hex } from '@tocsin/labels/fingerprint';

/** Samples get the planned time if the real one is at most this far away, ms: equal distances take less memory. */
const TOLERANCE_MS = 2;

/** When in its interval a target is scraped, ms. It never changes, and spreads the targets. `seed`: of the server, so
 *  that two of them scrape at different times. */
export function phaseOf(id: string, intervalMs: number, seed: string): number {
  return Number(BigInt(`0x${fnv1a64Hex(seed + id)}`) % BigInt(intervalMs));
}

/** The first planned time after `nowMs`. */
export function firstScrapeMs(phaseMs: number, intervalMs: number, nowMs: number): number {
  return nowMs + intervalMs - ((((nowMs - phaseMs) % intervalMs) + intervalMs) % intervalMs);
}

/** The planned time after `plannedMs`. A scrape that took longer than the interval is followed by the next one at once,
 *  but no more is made up for. */
export function nextScrapeMs(plannedMs: number, intervalMs: number, nowMs: number): number {
  const nextMs = plannedMs + intervalMs;
  const isLate = nowMs >= nextMs + intervalMs;
  // If the clock was set back, nothing is scraped until then otherwise.
  const isFar = nextMs - nowMs > 2 * intervalMs;
  return isLate || isFar ? firstScrapeMs(plannedMs, intervalMs, nowMs) : nextMs;
}

/** The time that samples get. */
export function sampleTimeMs(plannedMs: number, intervalMs: number, nowMs: number): number {
  const toleranceMs = Math.min(TOLERANCE_MS, intervalMs / 100);
  return Math.abs(nowMs - plannedMs) <= toleranceMs ? plannedMs : nowMs;
}
