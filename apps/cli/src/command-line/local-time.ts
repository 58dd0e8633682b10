import { formatTime } from '@tocsin/go/time/format-time';
import { instantFromMs } from '@tocsin/go/time/instant';
import { localZone } from '@tocsin/go/time/zone';

/** The user's time zone (`TZ`). Its offsets come from `Date`, so no time zone data is loaded. */
const PROCESS_ZONE = localZone(undefined);

/** Returns the weekday, date, and time in the user's time zone, such as `Tue 2027-01-05 03:00:30`. */
export function formatLocalDateTime(ms: number): string {
  return formatInLayout(ms, 'Mon 2006-01-02 15:04:05');
}

/**
 * Returns a time for a sentence: `12:00:30` or `12:00`, with the date in front unless it is the same day as `nowMs`.
 */
export function formatLocalTime(ms: number, nowMs: number): string {
  const clock = formatInLayout(ms, '15:04:05').replace(/:00$/, '');
  const date = formatInLayout(ms, '2006-01-02');
  return date === formatInLayout(nowMs, '2006-01-02') ? clock : `${date} ${clock}`;
}

/** Returns the offset of the user's time zone at that time, such as `UTC+01:00`, or `UTC` if it is zero. */
export function formatLocalOffset(ms: number): string {
  const offset = formatInLayout(ms, '-07:00');
  return offset === '+00:00' ? 'UTC' : `UTC${offset}`;
}

/** Formats a time with a Go layout, such as `15:04`, by default in the user's time zone. */
export function formatInLayout(ms: number, layout: string, zone = PROCESS_ZONE): string {
  return formatTime(instantFromMs(ms, zone), layout);
}
