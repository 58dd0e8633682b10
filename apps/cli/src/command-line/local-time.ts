import { DAY_MS, HOUR_MS, MINUTE_MS } from '@tocsin/common/time/units';
import { formatTime } from '@tocsin/go/time/format-time';
import { instantFromMs } from '@tocsin/go/time/instant';
import { localZone } from '@tocsin/go/time/zone';

/** The user's time zone (`TZ`). Its offsets come from `Date`, so no time zone data is loaded. */
const PROCESS_ZONE = localZone(undefined);

/**
 * Formats a time as all tables show it, such as `Tue 2027-01-05 03:00 UTC`, by default in the user's time zone. `time`
 * is in RFC 3339 format or in epoch ms.
 */
export function formatTableTime(time: string | number, zone = PROCESS_ZONE): string {
  return formatWithZone(new Date(time).getTime(), 'Mon 2006-01-02 15:04', zone);
}

/** Like `formatTableTime`, but with seconds, for events that someone may want to find in a log. */
export function formatEventTime(time: string): string {
  return formatWithZone(Date.parse(time), 'Mon 2006-01-02 15:04:05');
}

/** Appends the abbreviation of the time zone, such as `CET`, or else its offset, such as `UTC+01`. */
function formatWithZone(ms: number, layout: string, zone = PROCESS_ZONE): string {
  return formatInLayout(ms, `${layout} MST`, zone).replace(/ (?=[+-])/, ' UTC');
}

/** Returns how long ago an RFC 3339 time was, in its largest unit, such as `4s` or `12h`. A future time gives `0s`. */
export function formatAge(time: string, nowMs: number): string {
  const ageMs = Math.max(0, nowMs - Date.parse(time));
  if (ageMs >= DAY_MS) return `${Math.floor(ageMs / DAY_MS)}d`;
  if (ageMs >= HOUR_MS) return `${Math.floor(ageMs / HOUR_MS)}h`;
  return ageMs >= MINUTE_MS ? `${Math.floor(ageMs / MINUTE_MS)}m` : `${Math.floor(ageMs / 1_000)}s`;
}

/**
 * Returns a time for a sentence: `12:00:30` or `12:00`, with the date in front unless it is the same day as `nowMs`.
 */
export function formatLocalTime(ms: number, nowMs: number): string {
  const clock = formatInLayout(ms, '15:04:05').replace(/:00$/, '');
  const date = formatInLayout(ms, '2006-01-02');
  return date === formatInLayout(nowMs, '2006-01-02') ? clock : `${date} ${clock}`;
}

/** Formats a time with a Go layout, such as `15:04`, by default in the user's time zone. */
export function formatInLayout(ms: number, layout: string, zone = PROCESS_ZONE): string {
  return formatTime(instantFromMs(ms, zone), layout);
}
