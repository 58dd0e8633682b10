import { type Result, toFailure } from '../failure';
import { quoteTime } from '../text/quote';
import { daysInMonth, isLeapYear, monthNames, weekdayNames } from './civil';
import { isFraction, splitLayout } from './format-time';
import { type Instant, instantFromWallTime, type WallTime } from './instant';
import { fixedZone, UTC, type Zone } from './zone';

type ParsedTime = Result<{ instant: Instant }>;

/** Parses a time with a layout. Without a zone it is UTC. Errors read as in Go. Source: Go `time.ParseInLocation`. */
export function parseTime(layout: string, text: string): ParsedTime {
  const parts = splitLayout(layout);
  let fields: TimeFields = {};
  let rest = text;
  for (const [place, part] of parts.entries()) {
    const skipped = skipText(rest, part.prefix);
    rest = skipped.rest;
    if (!skipped.ok) return cannotParse(text, layout, rest, part.prefix);
    if (part.element === '') break;
    const read = readElement(part.element, rest, parts[place + 1]?.element ?? '');
    if (read === null) return cannotParse(text, layout, rest, part.element);
    if ('outOfRange' in read) return createParseError(text, `${read.outOfRange} out of range`);
    fields = { ...fields, ...read.fields };
    rest = read.rest;
  }
  if (rest !== '') return createParseError(text, `extra text: ${quoteTime(rest)}`);
  const made = instantFromFields(fields);
  return 'error' in made ? createParseError(text, made.error) : { ok: true, instant: made.instant };
}

function cannotParse(text: string, layout: string, at: string, element: string): ParsedTime {
  const what = `parsing time ${quoteTime(text)} as ${quoteTime(layout)}`;
  return toFailure(`${what}: cannot parse ${quoteTime(at)} as ${quoteTime(element)}`);
}

function createParseError(text: string, why: string): ParsedTime {
  return toFailure(`parsing time ${quoteTime(text)}: ${why}`);
}

/** Skips the layout's literal text `prefix` at the start of `text`. A run of spaces matches a run of any length. */
function skipText(text: string, prefix: string): { ok: boolean; rest: string } {
  let rest = text;
  for (const [piece] of prefix.matchAll(/ +|[^ ]/gu)) {
    if (piece.startsWith(' ')) {
      if (rest !== '' && !rest.startsWith(' ')) return { ok: false, rest };
      rest = rest.replace(/^ +/, '');
    } else {
      if (!rest.startsWith(piece)) return { ok: false, rest };
      rest = rest.slice(piece.length);
    }
  }
  return { ok: true, rest };
}

/**
 * The result of parsing one layout element: its time fields, or which field is out of range. Null if it doesn't match.
 */
type ElementRead = { fields: TimeFields; rest: string } | { outOfRange: string } | null;

/**
 * How to parse a numeric layout element: the field that it sets, its range of digit counts, and its range of values.
 */
type NumberForm = readonly [field: keyof TimeFields, fewest: number, most: number, lowest: number, highest: number];

/** The numeric layout elements. Days accept any value here, and are validated later, once the month is known. */
const NUMBERS: Readonly<Record<string, NumberForm>> = {
  '1': ['month', 1, 2, 1, 12],
  '01': ['month', 2, 2, 1, 12],
  '2': ['day', 1, 2, 0, 99],
  '02': ['day', 2, 2, 0, 99],
  '002': ['yearDay', 3, 3, 0, 999],
  '15': ['hour', 1, 2, 0, 23],
  '3': ['hour', 1, 2, 0, 12],
  '03': ['hour', 2, 2, 0, 12],
  '4': ['minute', 1, 2, 0, 59],
  '04': ['minute', 2, 2, 0, 59],
};

/** Reads one layout element from the start of `rest`. `next` is the element that follows it in the layout. */
function readElement(element: string, rest: string, next: string): ElementRead {
  const form = NUMBERS[element];
  if (form !== undefined) return readNumber(rest, form);
  switch (element) {
    case 'January':
    case 'Jan':
      return readName(rest, element === 'Jan' ? shortNames(monthNames) : monthNames, (place) => ({ month: place + 1 }));
    case 'Monday':
    case 'Mon':
      return readName(rest, element === 'Mon' ? shortNames(weekdayNames) : weekdayNames, () => ({}));
    case '_2':
      return readNumber(rest.replace(/^ /, ''), ['day', 1, 2, 0, 99]);
    case '__2':
      return readNumber(rest.replace(/^ {1,2}/, ''), ['yearDay', 1, 3, 0, 999]);
    case '5':
    case '05':
      return readSecond(rest, element.length, next);
    case '2006':
      return readDigits(rest, /^\d{4}/, (digits) => ({ year: Number(digits) }));
    case '06':
      return readDigits(rest, /^(?:\d{2}|[+-]\d)/, (digits) => ({ year: yearOfTwoDigits(Number(digits)) }));
    case 'PM':
    case 'pm':
      return readDigits(rest, element === 'PM' ? /^[AP]M/ : /^[ap]m/, (half) => ({ isAfternoon: half === element }));
    case 'MST':
      return readZone(rest);
  }
  if (!isFraction(element)) return readOffset(rest, element);
  return readFraction(rest, element.endsWith('0') ? element.length : (/^[.,]\d+/.exec(rest)?.[0].length ?? 0));
}

function readName(rest: string, names: readonly string[], fieldsOf: (place: number) => TimeFields): ElementRead {
  const place = names.findIndex((name) => rest.slice(0, name.length).toLowerCase() === name.toLowerCase());
  return place === -1 ? null : { fields: fieldsOf(place), rest: rest.slice(names[place]?.length) };
}

function shortNames(names: readonly string[]): readonly string[] {
  return names.map((name) => name.slice(0, 3));
}

function readNumber(rest: string, [field, fewest, most, lowest, highest]: NumberForm): ElementRead {
  const digits = /^\d+/.exec(rest.slice(0, most))?.[0] ?? '';
  if (digits.length < fewest) return null;
  const value = Number(digits);
  if (value < lowest || value > highest) return { outOfRange: field };
  return { fields: { [field]: value }, rest: rest.slice(digits.length) };
}

function readDigits(rest: string, form: RegExp, fieldsOf: (text: string) => TimeFields): ElementRead {
  const met = form.exec(rest)?.[0];
  return met === undefined ? null : { fields: fieldsOf(met), rest: rest.slice(met.length) };
}

/** Years from 69 belong to the last century: in some time zones the Unix epoch started in 1969. */
function yearOfTwoDigits(year: number): number {
  return year + (year >= 69 ? 1900 : 2000);
}

/** Reads the seconds. As in Go, a fraction after them is accepted even if the layout doesn't have one. */
function readSecond(rest: string, fewest: number, next: string): ElementRead {
  const read = readNumber(rest, ['second', fewest, 2, 0, 59]);
  if (read === null || 'outOfRange' in read) return read;
  const fraction = /^[.,]\d+/.exec(read.rest)?.[0];
  if (fraction === undefined || isFraction(next)) return read;
  const both = readFraction(read.rest, fraction.length);
  return both === null || 'outOfRange' in both ? both : { ...both, fields: { ...read.fields, ...both.fields } };
}

/** Reads a separator and digits, `length` characters in total. Digits beyond ns are ignored. */
function readFraction(rest: string, length: number): ElementRead {
  if (length === 0) return { fields: {}, rest };
  const text = rest.slice(0, length);
  if (text.length < length || !/^[.,](?:[+-]\d*|\d+)$/.test(text)) return null;
  const digits = text.slice(1, 10);
  const value = Number(digits.replace(/^[+-]$/, ''));
  if (value < 0) return { outOfRange: 'fractional second' };
  return { fields: { nanosecond: value * 10 ** (9 - digits.length) }, rest: rest.slice(length) };
}

function readZone(rest: string): ElementRead {
  if (rest.startsWith('UTC')) return { fields: { isUtc: true }, rest: rest.slice(3) };
  const zoneName = readZoneName(rest);
  return zoneName === null ? null : { fields: { zoneName }, rest: rest.slice(zoneName.length) };
}

/** Reads an offset in the format of a layout element such as `-07:00` or `Z070000`; null if it is invalid. */
function readOffset(text: string, element: string): ElementRead {
  if (element.startsWith('Z') && text.startsWith('Z')) return { fields: { isUtc: true }, rest: text.slice(1) };
  const written = text.slice(0, element.length);
  if (written.length < element.length) return null;
  const digits = [...written].filter((_, place) => place > 0 && element.charAt(place) !== ':').join('');
  if ([...element].some((char, place) => char === ':' && written.charAt(place) !== ':')) return null;
  const [hours = 0, minutes = 0, seconds = 0] = parseDigitPairs(digits);
  // Go checks ranges before it checks for invalid digits.
  if (hours > 24) return { outOfRange: 'time zone offset hour' };
  if (minutes > 60) return { outOfRange: 'time zone offset minute' };
  if (seconds > 60) return { outOfRange: 'time zone offset second' };
  const sign = written.charAt(0);
  if (!/^[+-]$/.test(sign) || !/^\d+$/.test(digits)) return null;
  const size = hours * 3600 + minutes * 60 + seconds;
  return { fields: { offsetSec: sign === '-' ? -size : size }, rest: text.slice(element.length) };
}

/** Pairs of digits up to the first invalid one. */
function parseDigitPairs(digits: string): number[] {
  const read: number[] = [];
  for (const [pair] of digits.matchAll(/../gs)) {
    if (!/^\d\d$/.test(pair)) break;
    read.push(Number(pair));
  }
  return read;
}

/**
 * The zone abbreviation at the start of a text: three to five capitals, `GMT+3` or `+03`; null if there is none.
 * Source: Go `time.Parse`.
 */
function readZoneName(text: string): string | null {
  if (text.length < 3) return null;
  const special = /^(?:ChST|MeST)/.exec(text)?.[0];
  if (special !== undefined) return special;
  if (text.startsWith('GMT')) return `GMT${signedHours(text.slice(3))}`;
  if (/^[+-]/.test(text)) return signedHours(text) || null;
  const capitals = /^[A-Z]{0,6}/.exec(text)?.[0] ?? '';
  switch (capitals.length) {
    case 3:
      return capitals;
    case 4:
      return capitals.endsWith('T') || capitals === 'WITA' ? capitals : null;
    case 5:
      return capitals.endsWith('T') ? capitals : null;
    default:
      return null;
  }
}

/** A number from -23 to +23 with its sign; '' if there is none. */
function signedHours(text: string): string {
  const [written = '', digits = ''] = /^[+-](\d+)/.exec(text) ?? [];
  return Number(digits) <= 23 ? written : '';
}

/** The fields of a parsed time. */
interface TimeFields extends Partial<Omit<WallTime, 'weekday'>> {
  /** Set if `hour` is on a 12-hour clock. */
  readonly isAfternoon?: boolean;
  readonly isUtc?: boolean;
  readonly offsetSec?: number;
  readonly zoneName?: string;
}

/**
 * The instant of parsed fields, or why they contradict each other. Missing fields are those of 0000-01-01 00:00:00 UTC.
 */
function instantFromFields(fields: TimeFields): { instant: Instant } | { error: string } {
  const { year = 0, minute = 0, second = 0, nanosecond = 0 } = fields;
  const date = fields.yearDay === undefined ? fields : monthAndDay(fields, year, fields.yearDay);
  if ('error' in date) return date;
  const { month = 1, day = 1 } = date;
  if (day < 1 || day > daysInMonth(year, month)) return { error: 'day out of range' };
  const { zone, offsetSec } = resolveZone(fields);
  const wall = { year, month, day, hour: resolveHour(fields), minute, second, nanosecond };
  const instant = instantFromWallTime(wall, UTC);
  return { instant: { ...instant, epochSec: instant.epochSec - offsetSec, zone } };
}

function resolveHour({ hour = 0, isAfternoon }: TimeFields): number {
  if (isAfternoon === undefined) return hour;
  return isAfternoon ? (hour < 12 ? hour + 12 : hour) : hour === 12 ? 0 : hour;
}

function monthAndDay(
  fields: TimeFields,
  year: number,
  yearDay: number,
): { month: number; day: number } | { error: string } {
  if (yearDay < 1 || yearDay > (isLeapYear(year) ? 366 : 365)) return { error: 'day-of-year out of range' };
  let month = 1;
  let day = yearDay;
  while (day > daysInMonth(year, month)) day -= daysInMonth(year, month++);
  if (fields.month !== undefined && fields.month !== month) return { error: 'day-of-year does not match month' };
  if (fields.day !== undefined && fields.day !== day) return { error: 'day-of-year does not match day' };
  return { month, day };
}

/** The time zone, and the offset of the parsed wall time. */
function resolveZone({ isUtc, offsetSec, zoneName }: TimeFields): { zone: Zone; offsetSec: number } {
  if (isUtc === true) return { zone: UTC, offsetSec: 0 };
  if (offsetSec !== undefined) {
    const isKnown = offsetSec === 0 && (zoneName === undefined || zoneName === 'UTC');
    return { zone: isKnown ? UTC : fixedZone(zoneName ?? '', offsetSec), offsetSec };
  }
  if (zoneName === undefined) return { zone: UTC, offsetSec: 0 };
  // Only names such as `GMT+3` contain an offset. Others are treated as UTC.
  const hours = zoneName.startsWith('GMT') ? Number(zoneName.slice(3)) : 0;
  return { zone: fixedZone(zoneName, hours * 3600), offsetSec: 0 };
}
