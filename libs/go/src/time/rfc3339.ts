import { type Result, toFailure } from '../failure';
import { daysFromCivil, daysInMonth } from './civil';
import { parseTime } from './parse-time';

/** The result of parsing an RFC 3339 timestamp. `ms` is milliseconds since the Unix epoch. */
export type ParsedTimestamp =
  /** `offsetMin` is the UTC offset that the time was written with. API responses use the same offset. */
  Result<{ ms: number; offsetMin: number }>;

/** Go's zero time, 0001-01-01T00:00:00Z, which means "no time" in JSON of Go programs. */
export const GO_ZERO_TIME_MS = -62_135_596_800_000;

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

// Fast path for the UTC format that nearly all clients send, which `Date.parse` reads three times as fast. It covers
// only days 1 to 28, so the day never has to be checked against the month.
const commonForm = /^\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,9})?Z$/;

// Matches a date with an optional time, seconds, fraction, and zone. `parseRfc3339` checks which combinations are
// valid.
const isoTime =
  /^(\d{4})-(\d{2})-(\d{2})(?:([T ])(\d{1,2}):(\d{2})(?::(\d{2})(?:[.,](\d+))?)?(Z|([+-])(\d{2})(:?)(\d{2}))?)?$/;

/**
 * Parses a timestamp as Alertmanager's API does. Besides RFC 3339, it accepts ISO 8601 forms that omit the zone
 * (meaning UTC), the seconds, or the whole time. `''` is the Unix epoch. Source: go-openapi's `strfmt.ParseDateTime`.
 */
export function parseRfc3339(text: string): ParsedTimestamp {
  if (commonForm.test(text)) return { ok: true, ms: Date.parse(text), offsetMin: 0 };
  if (text === '') return { ok: true, ms: 0, offsetMin: 0 };
  const parts = isoTime.exec(text);
  if (parts === null) return invalidTime(text);
  const [, year = '', month = '', day = '', separator, hour = '0', minute = '0', second, fraction = ''] = parts;
  const [zone, sign, offsetHour = '0', colon, offsetMinute = '0'] = parts.slice(9);
  const isFormValid =
    (separator !== ' ' || (second !== undefined && zone === undefined)) &&
    (second !== undefined || sign === undefined) &&
    (sign === undefined || colon === ':' || fraction.length === 3 || fraction.length === 6);
  const isInRange =
    +month >= 1 &&
    +month <= 12 &&
    +day >= 1 &&
    +day <= daysInMonth(+year, +month) &&
    +hour < 24 &&
    +minute < 60 &&
    +(second ?? 0) < 60 &&
    +offsetHour <= 24 &&
    +offsetMinute <= 60;
  if (!isFormValid || !isInRange) return invalidTime(text);
  const offsetMin = (sign === '-' ? -1 : 1) * (+offsetHour * 60 + +offsetMinute) || 0;
  const minutes = +hour * 60 + +minute - offsetMin;
  const ms = daysFromCivil(+year, +month, +day) * DAY_MS + minutes * MINUTE_MS + +(second ?? 0) * 1000;
  return { ok: true, ms: ms + +fraction.slice(0, 3).padEnd(3, '0'), offsetMin };
}

/** Returns the error of the last format that go-openapi tries, which is a date without a time. */
function invalidTime(text: string): ParsedTimestamp {
  const read = parseTime('2006-01-02', text);
  return toFailure(read.ok ? 'invalid time' : read.error);
}

/** Formats epoch ms as `2006-01-02T15:04:05.000Z07:00`, the format of API responses. */
export function formatRfc3339Millis(ms: number, offsetMin = 0): string {
  const utc = new Date(ms + offsetMin * MINUTE_MS).toISOString();
  return offsetMin === 0 ? utc : utc.slice(0, -1) + offsetText(offsetMin);
}

/**
 * Formats epoch ms as RFC 3339 without trailing zeros in the fraction, as in webhooks. Source: Go's `time.RFC3339Nano`.
 */
export function formatRfc3339Nano(ms: number, offsetMin = 0): string {
  const text = formatRfc3339Millis(ms, offsetMin);
  return text.slice(0, 19) + text.slice(19, 23).replace(/\.?0+$/, '') + text.slice(23);
}

function offsetText(offsetMin: number): string {
  const size = Math.abs(offsetMin);
  const two = (value: number): string => String(value).padStart(2, '0');
  return `${offsetMin < 0 ? '-' : '+'}${two(Math.floor(size / 60))}:${two(size % 60)}`;
}
