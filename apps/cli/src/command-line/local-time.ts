import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';

/** Returns the time of day in the user's time zone (`TZ`), such as `03:00:30`. */
function formatLocalClock(ms: number): string {
  return new Date(ms).toTimeString().slice(0, 8);
}

/** Returns the date in the user's time zone, such as `2027-01-05`. */
function formatLocalDate(ms: number): string {
  const offsetMs = new Date(ms).getTimezoneOffset() * 60_000;
  return formatRfc3339Millis(ms - offsetMs).slice(0, 10);
}

/** Returns the weekday, date, and time in the user's time zone, such as `Tue 2027-01-05 03:00:30`. */
export function formatLocalDateTime(ms: number): string {
  const weekday = new Date(ms).toDateString().slice(0, 3);
  return `${weekday} ${formatLocalDate(ms)} ${formatLocalClock(ms)}`;
}

/**
 * Returns a time for a sentence: `12:00:30` or `12:00`, with the date in front unless it is the same day as `nowMs`.
 */
export function formatLocalTime(ms: number, nowMs: number): string {
  const clock = formatLocalClock(ms).replace(/:00$/, '');
  const date = formatLocalDate(ms);
  return date === formatLocalDate(nowMs) ? clock : `${date} ${clock}`;
}

/** Returns the offset of the user's time zone at that time, such as `UTC+01:00`, or `UTC` if it is zero. */
export function formatLocalOffset(ms: number): string {
  const eastMin = -new Date(ms).getTimezoneOffset();
  if (eastMin === 0) return 'UTC';
  const hoursAndMinutes = formatRfc3339Millis(Math.abs(eastMin) * 60_000).slice(11, 16);
  return `UTC${eastMin > 0 ? '+' : '-'}${hoursAndMinutes}`;
}
