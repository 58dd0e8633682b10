import { getOrAdd } from '@tocsin/common/collections';
import { formatClockTime, parseDateTimeInput, formatDateTimeInput, type Zone } from './format-time';

/** The time from `fromMs` until `toMs`. */
export interface TimeSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Returns `days + 1` consecutive midnights in epoch ms, starting with the day of `ms`. They are 23 or 25 hours apart
 * when daylight saving time changes.
 */
export function midnights(ms: number, zone: Zone, days: number): number[] {
  const date = new Date(ms);
  return Array.from({ length: days + 1 }, (_, day) =>
    zone === 'utc'
      ? Date.UTC(date.getUTCFullYear(), date.getUTCMonth(), date.getUTCDate() + day)
      : new Date(date.getFullYear(), date.getMonth(), date.getDate() + day).getTime(),
  );
}

/** Returns the position of a time in days, where 1.5 is noon of the second day, clamped to the given midnights. */
export function getDayPosition(midnightsMs: readonly number[], ms: number): number {
  const day = midnightsMs.findLastIndex((startMs) => startMs <= ms);
  const startMs = midnightsMs[day];
  const endMs = midnightsMs[day + 1];
  if (startMs === undefined) return 0;
  return endMs === undefined ? midnightsMs.length - 1 : day + (ms - startMs) / (endMs - startMs);
}

/** Returns the day of the week, where 0 is Sunday. */
export function getWeekday(ms: number, zone: Zone): number {
  return zone === 'utc' ? new Date(ms).getUTCDay() : new Date(ms).getDay();
}

/** Returns the day of the month, starting at 1. */
export function getDayOfMonth(ms: number, zone: Zone): number {
  return zone === 'utc' ? new Date(ms).getUTCDate() : new Date(ms).getDate();
}

/** Formats a date as `Mon 28 Dec`, or with only the given `parts`. */
export function formatDay(ms: number, zone: Zone, parts: Intl.DateTimeFormatOptions = WHOLE_DAY): string {
  const options = { ...parts, ...(zone === 'utc' && { timeZone: 'UTC' }) };
  const format = getOrAdd(formatsByOptions, JSON.stringify(options), () => new Intl.DateTimeFormat(undefined, options));
  return format.format(ms).replace(',', '');
}

/** Creating a format takes much longer than using it, and a calendar formats thousands of dates. */
const formatsByOptions = new Map<string, Intl.DateTimeFormat>();

/** The parts of a date such as `Mon 28 Dec`. */
export const WHOLE_DAY = { weekday: 'short', day: 'numeric', month: 'short' } as const;

/**
 * Formats a time as `09:00` if it is today, `Mon 09:00` within a week, and `Mon 4 Jan 09:00` otherwise. It never says
 * "tomorrow", because that word is ambiguous to someone reading it after midnight.
 */
export function formatDayAndTime(ms: number, nowMs: number, zone: Zone): string {
  const day = midnights(nowMs, zone, 7).findLastIndex((startMs) => startMs <= ms);
  const date = day === 0 ? '' : formatDay(ms, zone, day > 0 && day < 7 ? { weekday: 'short' } : WHOLE_DAY);
  return `${date} ${formatClockTime(ms, ms, zone)}`.trim();
}

/** Returns the period from 18:00 yesterday to 08:00 today. */
export function getLastNight(nowMs: number, zone: Zone): TimeSpan {
  const today = formatDateTimeInput(nowMs, zone).slice(0, 10);
  const yesterday = formatDateTimeInput(Date.parse(today) - 86_400_000, 'utc').slice(0, 10);
  return { fromMs: parseDateTimeInput(`${yesterday}T18:00`, zone)!, toMs: parseDateTimeInput(`${today}T08:00`, zone)! };
}
