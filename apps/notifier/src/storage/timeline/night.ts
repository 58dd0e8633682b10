// Defines the night, for the backtest and the report.
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Zone } from '@tocsin/go/time/zone';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** A night lasts from 22:00 to 08:00 on the wall clock. The end is exclusive. */
const NIGHT_STARTS_MS = 22 * HOUR_MS;
const NIGHT_LASTS_MS = 10 * HOUR_MS;

/** Returns whether a time is between 22:00 and 08:00 in a time zone. */
export function isNight(atMs: number, zone: Zone): boolean {
  return findNight(atMs, zone) !== null;
}

/** Returns the local date on which the night around a time began, such as `2027-01-04`. Null during the day. */
export function findNight(atMs: number, zone: Zone): string | null {
  const localMs = atMs + zone.at(Math.floor(atMs / 1000)).offsetSec * 1000;
  const shiftedMs = localMs - NIGHT_STARTS_MS;
  return shiftedMs % DAY_MS < NIGHT_LASTS_MS ? formatRfc3339Millis(shiftedMs).slice(0, 10) : null;
}
