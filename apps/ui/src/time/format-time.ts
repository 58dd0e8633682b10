import { getOrAdd } from '@tocsin/common/collections';

/** The time zone in which the web UI shows times: the browser's own, or UTC. */
export type Zone = 'browser' | 'utc';

/** Returns the IANA name of a time zone setting, such as `Europe/Berlin`. */
export function getTimeZoneName(zone: Zone): string {
  return zone === 'utc' ? 'UTC' : new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** Formats epoch ms as `2027-01-05T02:00:00.000Z`, for requests and URLs. */
export function toIsoTime(ms: number): string {
  return new Date(ms).toISOString();
}

const formats = new Map<string, Intl.DateTimeFormat>();

/** How much of the date precedes the time. */
type DateParts = 'none' | 'day' | 'year';

function format(zone: Zone, date: DateParts, withSeconds: boolean): Intl.DateTimeFormat {
  return getOrAdd(
    formats,
    `${zone} ${date} ${withSeconds}`,
    () =>
      new Intl.DateTimeFormat(undefined, {
        hour: '2-digit',
        minute: '2-digit',
        ...(withSeconds && { second: '2-digit' }),
        hourCycle: 'h23',
        ...(date !== 'none' && { month: 'short', day: 'numeric' }),
        ...(date === 'year' && { year: 'numeric' }),
        ...(zone === 'utc' && { timeZone: 'UTC' }),
      }),
  );
}

/** Formats a time as `14:03`, adding the date unless it is today and the year unless it is this year. */
export function formatClockTime(ms: number, nowMs: number, zone: Zone, withSeconds = false): string {
  const day = toDayKey(ms, zone);
  const today = toDayKey(nowMs, zone);
  const date = day === today ? 'none' : day.slice(0, 4) === today.slice(0, 4) ? 'day' : 'year';
  return format(zone, date, withSeconds).format(ms);
}

/** Formats a time as `2026-01-31 14:03:05 UTC`. */
export function formatUtcTime(ms: number): string {
  return `${toIsoTime(ms).slice(0, 19).replace('T', ' ')} UTC`;
}

/** Replaces the UTC times in a text from the notifier, such as `2026-01-31T14:03:05Z` or `2026-01-31 14:03 UTC`. */
export function localizeTimes(text: string, formatTime: (ms: number) => string): string {
  const utcTimes = /(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(?::\d\d(?:\.\d+)?)?(?:Z| UTC)/g;
  return text.replace(utcTimes, (whole, date: string, clock: string) => {
    const ms = Date.parse(`${date}T${clock}Z`);
    return Number.isNaN(ms) ? whole : formatTime(ms);
  });
}

/**
 * Rewrites the times without a time zone in a text, such as `2026-01-31 14:03`, in the format of `formatClockTime`. They
 * stay in their own time zone, and always keep their date.
 */
export function reformatLocalTimes(text: string, nowMs: number): string {
  return text.replace(
    /(?<!["\w])(\d{4})(-\d\d-\d\d) (\d\d:\d\d)(?!:\d)/g,
    (whole, year: string, day: string, clock: string) => {
      const ms = parseDateTimeInput(`${year}${day}T${clock}`, 'utc');
      const date = Number(year) === new Date(nowMs).getFullYear() ? 'day' : 'year';
      return ms === null ? whole : format('utc', date, false).format(ms);
    },
  );
}

function toDayKey(ms: number, zone: Zone): string {
  const date = new Date(ms);
  return zone === 'utc'
    ? date.toISOString().slice(0, 10)
    : `${date.getFullYear()} ${date.getMonth()} ${date.getDate()}`;
}

const units = [
  ['w', 604_800_000],
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
] as const;

/** Formats a duration with its two largest units, omitting seconds from one minute on: `2h 5m`, `1m`, `12s`. */
export function formatShortDuration(ms: number): string {
  const rest = Math.max(0, ms);
  const at = units.findIndex(([, size]) => rest >= size);
  const unit = units[at];
  if (unit === undefined) return '0s';
  const [name, size] = unit;
  const first = `${Math.floor(rest / size)}${name}`;
  const next = units[at + 1];
  const second = next === undefined || name === 'm' ? 0 : Math.floor((rest % size) / next[1]);
  return second === 0 || next === undefined ? first : `${first} ${second}${next[0]}`;
}

/** Formats a time as the value of a `TimeField`, such as `2026-01-31T14:03`. */
export function formatDateTimeInput(ms: number, zone: Zone): string {
  const shiftMs = zone === 'utc' ? 0 : new Date(ms).getTimezoneOffset() * 60_000;
  return toIsoTime(ms - shiftMs).slice(0, 16);
}

/** Parses the value of a `TimeField` into epoch ms. Returns null if it is incomplete, or if there is no such date. */
export function parseDateTimeInput(text: string, zone: Zone): number | null {
  const utcMs = Date.parse(`${text}Z`);
  // `Date.parse` guesses at other formats, and turns February 30 into a day in March.
  if (Number.isNaN(utcMs) || formatDateTimeInput(utcMs, 'utc') !== text) return null;
  return zone === 'utc' ? utcMs : Date.parse(text);
}

/** Returns the next occurrence of a time of day such as `09:00`, allowing for daylight saving changes. */
export function findNextClockTimeMs(clock: string, nowMs: number, zone: Zone): number {
  const days = [0, 22, 44].map((hours) => formatDateTimeInput(nowMs + hours * 3_600_000, zone).slice(0, 10));
  return days.map((day) => parseDateTimeInput(`${day}T${clock}`, zone)!).find((ms) => ms > nowMs)!;
}

const DAY_S = 86_400;

/**
 * Formats an axis label as `14:03`, or as a date at midnight. `time` is in Unix seconds, and `stepSeconds` is the
 * distance between labels.
 */
export function formatAxisTime(time: number, stepSeconds: number, zone: Zone): string {
  const clock = formatClockTime(time * 1_000, time * 1_000, zone, stepSeconds < 60);
  if (stepSeconds < DAY_S && !/^00:00(:00)?$/.test(clock)) return clock;
  return new Intl.DateTimeFormat(undefined, {
    month: 'short',
    day: 'numeric',
    ...(zone === 'utc' && { timeZone: 'UTC' }),
  }).format(time * 1_000);
}
