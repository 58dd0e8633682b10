import type { TimeMute } from '../notifications/suppression';
import type { Route } from '../routing/route';

/** Includes both ends. */
export interface Range {
  readonly begin: number;
  readonly end: number;
}

/** An element of a named interval. It contains a time if each field that is not null does. Source: Alertmanager
 *  `timeinterval.TimeInterval`. */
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
  /** IANA name, `UTC` or `Local`; null: UTC. */
  readonly location: string | null;
}

/** The elements of each named interval. The interval contains a time if one of its elements does. */
export type TimeIntervals = ReadonlyMap<string, readonly TimeInterval[]>;

/** Index 0 is Sunday. */
export const WEEKDAYS: readonly string[] = [
  'sunday',
  'monday',
  'tuesday',
  'wednesday',
  'thursday',
  'friday',
  'saturday',
];

/** Index 0 is January. */
export const MONTHS: readonly string[] = [
  'january',
  'february',
  'march',
  'april',
  'may',
  'june',
  'july',
  'august',
  'september',
  'october',
  'november',
  'december',
];

/** Whether the time is in one range of each field that is not null. */
export function containsTime(interval: TimeInterval, nowMs: number): boolean {
  const { times, weekdays, daysOfMonth, months, years, location } = interval;
  const time = localTime(nowMs, location ?? 'UTC');
  return (
    isInOne(times, ({ begin, end }) => time.minute >= begin && time.minute < end) &&
    isInOne(daysOfMonth, (range) => containsDay(range, time)) &&
    isInOne(months, containing(time.month)) &&
    isInOne(weekdays, (range) => containsWeekday(range, weekdayOf(time))) &&
    isInOne(years, containing(time.year))
  );
}

/** Null contains every value, an empty list none. */
function isInOne(ranges: readonly Range[] | null, contains: (range: Range) => boolean): boolean {
  return ranges === null || ranges.some(contains);
}

function containing(value: number): (range: Range) => boolean {
  return ({ begin, end }) => value >= begin && value <= end;
}

/** A range that begins after its end goes beyond the end of the week. */
function containsWeekday({ begin, end }: Range, day: number): boolean {
  return begin <= end ? day >= begin && day <= end : day >= begin || day <= end;
}

/** Negative days count from the end of the month. */
function containsDay({ begin, end }: Range, time: LocalTime): boolean {
  const length = daysInMonth(time);
  const inMonth = (day: number): number => (day < 0 ? length + day + 1 : day);
  return time.day >= inMonth(begin) && time.day <= inMonth(end);
}

/** The names of intervals that contain the time. As in Alertmanager, a name is repeated for each element that contains it. */
export function intervalsContaining(names: readonly string[], intervals: TimeIntervals, nowMs: number): string[] {
  return names.flatMap((name) =>
    (intervals.get(name) ?? []).filter((interval) => containsTime(interval, nowMs)).map(() => name),
  );
}

/** Null: the route is not muted at this time. Active intervals are checked before mute intervals. Source: Alertmanager, stages
 *  TimeActive and TimeMute. */
export function timeMute(
  route: Pick<Route, 'activeTimeIntervals' | 'muteTimeIntervals'>,
  intervals: TimeIntervals,
  nowMs: number,
): TimeMute | null {
  const { activeTimeIntervals: active, muteTimeIntervals: mute } = route;
  if (active.length > 0 && intervalsContaining(active, intervals, nowMs).length === 0) {
    return { kind: 'active_time_interval', names: active };
  }
  const names = intervalsContaining(mute, intervals, nowMs);
  return names.length > 0 ? { kind: 'mute_time_interval', names } : null;
}

interface LocalTime {
  readonly year: number;
  /** 1 … 12. */
  readonly month: number;
  readonly day: number;
  /** Minutes since midnight. */
  readonly minute: number;
}

const minuteMs = 60_000;

interface ZoneClock {
  readonly format: Intl.DateTimeFormat;
  /** The last result: groups that are due together need the same minute. */
  last: { readonly minuteMs: number; readonly time: LocalTime };
}

const clocks = new Map<string, ZoneClock>();

/** The local time in an IANA zone, `UTC` or `Local`, to the minute. */
function localTime(nowMs: number, zone: string): LocalTime {
  const startMs = Math.floor(nowMs / minuteMs) * minuteMs;
  if (zone === 'UTC') return utcTime(startMs);
  let clock = clocks.get(zone);
  if (clock?.last.minuteMs === startMs) return clock.last.time;
  const format = clock?.format ?? formatOf(zone);
  clock = { format, last: { minuteMs: startMs, time: read(format, startMs) } };
  clocks.set(zone, clock);
  return clock.last.time;
}

function utcTime(ms: number): LocalTime {
  const date = new Date(ms);
  return {
    year: date.getUTCFullYear(),
    month: date.getUTCMonth() + 1,
    day: date.getUTCDate(),
    minute: date.getUTCHours() * 60 + date.getUTCMinutes(),
  };
}

function formatOf(zone: string): Intl.DateTimeFormat {
  return new Intl.DateTimeFormat('en-US', {
    ...(zone !== 'Local' && { timeZone: zone }),
    calendar: 'gregory',
    numberingSystem: 'latn',
    hourCycle: 'h23',
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
  });
}

function read(format: Intl.DateTimeFormat, ms: number): LocalTime {
  const parts = new Map(format.formatToParts(ms).map(({ type, value }) => [type, Number(value)]));
  const part = (type: Intl.DateTimeFormatPartTypes): number => parts.get(type) ?? 0;
  return { year: part('year'), month: part('month'), day: part('day'), minute: part('hour') * 60 + part('minute') };
}

/** 28 … 31. */
function daysInMonth({ year, month }: Pick<LocalTime, 'year' | 'month'>): number {
  return new Date(Date.UTC(year, month, 0)).getUTCDate();
}

/** 0 is Sunday. */
function weekdayOf({ year, month, day }: LocalTime): number {
  return new Date(Date.UTC(year, month - 1, day)).getUTCDay();
}
