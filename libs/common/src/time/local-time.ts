import type { Zone } from '@tocsin/go/time/zone';
import { DAY_MS } from './units';

/**
 * Converts epoch ms to local time: ms since 1970-01-01 00:00 on the zone's wall clock, where every day has 24 hours.
 */
export function toLocalMs(atMs: number, zone: Zone): number {
  return atMs + getOffsetMs(atMs, zone);
}

/** Returns how far the zone's clocks are ahead of UTC at a time in epoch ms. */
export function getOffsetMs(atMs: number, zone: Zone): number {
  return zone.at(Math.floor(atMs / 1000)).offsetSec * 1000;
}

/**
 * Converts a local time to epoch ms. A time that occurs twice maps to its first occurrence. A time that daylight saving
 * skips moves forward, so 02:30 becomes 03:30.
 */
export function localToEpochMs(localMs: number, zone: Zone): number {
  const beforeMs = getOffsetMs(localMs - DAY_MS, zone);
  const atMs = localMs - beforeMs;
  const nowMs = getOffsetMs(atMs, zone);
  const laterMs = localMs - nowMs;
  return nowMs !== beforeMs && getOffsetMs(laterMs, zone) === nowMs ? laterMs : atMs;
}
