import { civilFromDays, type CivilDate, daysFromCivil, daySec, getWeekday } from './civil';
import { clampDuration } from './duration';
import { UTC, type Zone } from './zone';

/** Go's `time.Time`, without a monotonic reading. */
export interface Instant {
  /** Seconds since 1970, rounded down. */
  readonly epochSec: number;
  /** 0 to 999 999 999. */
  readonly nanosecond: number;
  readonly zone: Zone;
}

const nsPerSec = 1_000_000_000n;
const zeroEpochSec = -62_135_596_800;

/** Go's zero time, 0001-01-01 00:00:00 UTC. */
export const ZERO_TIME: Instant = { epochSec: zeroEpochSec, nanosecond: 0, zone: UTC };

/** Creates an instant from epoch ms, dropping any fraction. Source: Go's `time.UnixMilli`. */
export function instantFromMs(epochMs: number, zone: Zone = UTC): Instant {
  return instantFromNs(BigInt(Math.floor(epochMs)) * 1_000_000n, zone);
}

/** Creates an instant from nanoseconds since 1970. Source: Go's `time.Unix`. */
export function instantFromNs(epochNs: bigint, zone: Zone = UTC): Instant {
  const nanosecond = ((epochNs % nsPerSec) + nsPerSec) % nsPerSec;
  return { epochSec: Number((epochNs - nanosecond) / nsPerSec), nanosecond: Number(nanosecond), zone };
}

/** Returns an instant as nanoseconds since 1970. */
export function toEpochNs({ epochSec, nanosecond }: Instant): bigint {
  return BigInt(epochSec) * nsPerSec + BigInt(nanosecond);
}

/** The same instant in another time zone. Source: Go `Time.In`. */
export function withZone({ epochSec, nanosecond }: Instant, zone: Zone): Instant {
  return { epochSec, nanosecond, zone };
}

/** Date and time in a time zone. */
export interface WallTime extends CivilDate {
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
  readonly nanosecond: number;
  /** 0 for Sunday. */
  readonly weekday: number;
  /** 1 to 366. */
  readonly yearDay: number;
}

/** Returns the calendar date and time of day that an instant has in its time zone. */
export function toWallTime({ epochSec, nanosecond, zone }: Instant): WallTime {
  const wallSec = epochSec + zone.at(epochSec).offsetSec;
  const days = Math.floor(wallSec / daySec);
  const ofDay = wallSec - days * daySec;
  const { year, month, day } = civilFromDays(days);
  return {
    year,
    month,
    day,
    hour: Math.floor(ofDay / 3600),
    minute: Math.floor(ofDay / 60) % 60,
    second: ofDay % 60,
    nanosecond,
    weekday: getWeekday(days),
    yearDay: days - daysFromCivil(year, 1, 1) + 1,
  };
}

type WallFields = Omit<WallTime, 'weekday' | 'yearDay'>;

/**
 * Converts a local date and time in `zone` to an instant. Fields that are out of range roll over. Times that daylight
 * saving time skips or repeats are resolved as in Go. Source: Go's `time.Date`.
 */
export function instantFromWallTime(fields: WallFields, zone: Zone): Instant {
  const { year, month, day, hour, minute, second, nanosecond } = fields;
  const wallSec = daysFromCivil(year, month, day) * daySec + hour * 3600 + minute * 60 + second;
  // The UTC offset depends on the instant, which isn't known yet. Estimate the offset by treating the local time as
  // UTC, and then look it up again at the instant that this estimate gives.
  const guessedSec = zone.at(wallSec).offsetSec;
  const offsetSec = guessedSec === 0 ? 0 : zone.at(wallSec - guessedSec).offsetSec;
  return { epochSec: wallSec - offsetSec, nanosecond, zone };
}

/** Adds nanoseconds to an instant. Source: Go's `Time.Add`. */
export function addDuration(instant: Instant, ns: bigint): Instant {
  return instantFromNs(toEpochNs(instant) + ns, instant.zone);
}

/** Adds calendar units: 31 January plus a month is 2 or 3 March. Source: Go `Time.AddDate`. */
export function addDate(instant: Instant, years: number, months: number, days: number): Instant {
  const wall = toWallTime(instant);
  const moved = { ...wall, year: wall.year + years, month: wall.month + months, day: wall.day + days };
  return instantFromWallTime(moved, instant.zone);
}

/** The difference in ns, limited to `int64`. Source: Go `Time.Sub`. */
export function subtractInstants(instant: Instant, earlier: Instant): bigint {
  return clampDuration(toEpochNs(instant) - toEpochNs(earlier));
}

/** Compares two instants, ignoring their time zones. Source: Go's `Time.Compare`. */
export function compareInstants(left: Instant, right: Instant): -1 | 0 | 1 {
  const difference = left.epochSec - right.epochSec || left.nanosecond - right.nanosecond;
  return difference < 0 ? -1 : difference > 0 ? 1 : 0;
}

/** Returns whether an instant is `ZERO_TIME`. Source: Go's `Time.IsZero`. */
export function isZeroTime({ epochSec, nanosecond }: Instant): boolean {
  return epochSec === zeroEpochSec && nanosecond === 0;
}

/** Rounds down to a multiple of a duration since the zero time. Source: Go `Time.Truncate`. */
export function truncateInstant(instant: Instant, multipleNs: bigint): Instant {
  return multipleNs <= 0n ? instant : addDuration(instant, -getRemainderNs(instant, multipleNs));
}

/** Rounds to the nearest multiple of a duration since the zero time, ties up. Source: Go `Time.Round`. */
export function roundInstant(instant: Instant, multipleNs: bigint): Instant {
  if (multipleNs <= 0n) return instant;
  const rest = getRemainderNs(instant, multipleNs);
  return addDuration(instant, rest + rest < multipleNs ? -rest : multipleNs - rest);
}

function getRemainderNs(instant: Instant, multipleNs: bigint): bigint {
  const sinceZero = toEpochNs(instant) - BigInt(zeroEpochSec) * nsPerSec;
  return ((sinceZero % multipleNs) + multipleNs) % multipleNs;
}
