import type { TimeMute } from '../notifications/suppression';
import type { Route } from '../routing/route';
import type { Range, TimeInterval, TimeIntervals } from './time-interval';
import { daysInMonth, type LocalTime, localTime, weekdayOf } from './zone';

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
