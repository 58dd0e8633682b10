import { toLocalMs } from '@tocsin/common/time/local-time';
import { DAY_MS, MINUTE_MS } from '@tocsin/common/time/units';
import { loadZone, UTC, type Zone } from '@tocsin/go/time/zone';
import type { Route } from '../../routing/route';
import type { TimeMute } from '../suppression';

/** A range of integers that includes both ends. */
export interface Range {
  readonly begin: number;
  readonly end: number;
}

/**
 * One element of a named time interval. A time is inside it if the time matches every field that isn't null. Source:
 * Alertmanager, `timeinterval.TimeInterval`.
 */
export interface TimeInterval {
  /** Minutes since local midnight; excludes the end, which may be 1440. */
  readonly times: readonly Range[] | null;
  /** 0 is Sunday. From Friday to Monday: `{ begin: 5, end: 1 }`. */
  readonly weekdays: readonly Range[] | null;
  /** 1 … 31, or -1 (the last day) … -31. */
  readonly daysOfMonth: readonly Range[] | null;
  /** 1 … 12. */
  readonly months: readonly Range[] | null;
  readonly years: readonly Range[] | null;
  /** An IANA time zone, `UTC`, or `Local`. Null means UTC. */
  readonly location: string | null;
}

/** The configured time intervals by name. An interval is active whenever at least one of its elements matches. */
export type TimeIntervals = ReadonlyMap<string, readonly TimeInterval[]>;

/** Returns whether the time matches every field of the interval that is set. */
export function containsTime(interval: TimeInterval, nowMs: number): boolean {
  const localMs = toLocalMs(nowMs, getZone(interval.location));
  const minute = (localMs - Math.floor(localMs / DAY_MS) * DAY_MS) / MINUTE_MS;
  const isInTimes = isInOne(interval.times, ({ begin, end }) => minute >= begin && minute < end);
  return isInTimes && containsDate(interval, toLocalDate(localMs));
}

/** A day in the calendar, with the same numbers as in `TimeInterval`. */
interface LocalDate {
  readonly year: number;
  readonly month: number;
  readonly day: number;
  readonly weekday: number;
  readonly daysInMonth: number;
}

/** Returns the day of a local time (see `toLocalMs`). */
export function toLocalDate(localMs: number): LocalDate {
  const date = new Date(localMs);
  const year = date.getUTCFullYear();
  const month = date.getUTCMonth() + 1;
  const daysInMonth = new Date(Date.UTC(year, month, 0)).getUTCDate();
  return { year, month, day: date.getUTCDate(), weekday: date.getUTCDay(), daysInMonth };
}

/** Returns whether the day matches every field of the interval that is set, apart from `times`. */
export function containsDate({ weekdays, daysOfMonth, months, years }: TimeInterval, date: LocalDate): boolean {
  return (
    isInOne(months, containing(date.month)) &&
    isInOne(daysOfMonth, (range) => containsDay(range, date)) &&
    isInOne(weekdays, (range) => containsWeekday(range, date.weekday)) &&
    isInOne(years, containing(date.year))
  );
}

/** Returns whether any range contains the value. Null matches every value, and an empty list matches none. */
function isInOne(ranges: readonly Range[] | null, contains: (range: Range) => boolean): boolean {
  return ranges === null || ranges.some(contains);
}

function containing(value: number): (range: Range) => boolean {
  return ({ begin, end }) => value >= begin && value <= end;
}

/**
 * Returns whether the range contains the weekday. A range such as Friday to Monday wraps around the end of the week.
 */
function containsWeekday({ begin, end }: Range, day: number): boolean {
  return begin <= end ? day >= begin && day <= end : day >= begin || day <= end;
}

/** Negative days count from the end of the month. */
function containsDay({ begin, end }: Range, { day, daysInMonth }: LocalDate): boolean {
  const inMonth = (number: number): number => (number < 0 ? daysInMonth + number + 1 : number);
  return day >= inMonth(begin) && day <= inMonth(end);
}

/**
 * Returns the names of the intervals that contain the time. As in Alertmanager, a name appears once per matching
 * element.
 */
export function listActiveIntervals(names: readonly string[], intervals: TimeIntervals, nowMs: number): string[] {
  return names.flatMap((name) =>
    (intervals.get(name) ?? []).filter((interval) => containsTime(interval, nowMs)).map(() => name),
  );
}

/**
 * Returns why a route is muted at this time, or null if it isn't. Active intervals are checked before mute intervals.
 * Source: Alertmanager's `TimeActiveStage` and `TimeMuteStage`.
 */
export function findTimeMute(
  route: Pick<Route, 'activeTimeIntervals' | 'muteTimeIntervals'>,
  intervals: TimeIntervals,
  nowMs: number,
): TimeMute | null {
  const { activeTimeIntervals: active, muteTimeIntervals: mute } = route;
  if (active.length > 0 && listActiveIntervals(active, intervals, nowMs).length === 0) {
    return { kind: 'active_time_interval', names: active };
  }
  const names = listActiveIntervals(mute, intervals, nowMs);
  return names.length > 0 ? { kind: 'mute_time_interval', names } : null;
}

/** Returns the time zone with this already validated name, or UTC for null. */
export function getZone(location: string | null): Zone {
  const loaded = loadZone(location ?? '');
  return loaded.ok ? loaded.zone : UTC;
}
