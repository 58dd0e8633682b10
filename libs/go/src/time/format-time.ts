import { quote } from '../text/quote';
import { monthNames, weekdayNames } from './civil';
import { type Instant, type WallTime, toWallTime } from './instant';
import type { ZoneOffset } from './zone';

/** Source: Go `time.RFC3339Nano`. */
export const RFC3339_NANO = '2006-01-02T15:04:05.999999999Z07:00';

/**
 * Formats an instant in its time zone with a layout such as `Mon, 02 Jan 2006 15:04:05 MST`. Source: Go `Time.Format`.
 */
export function formatTime(instant: Instant, layout: string): string {
  const wall = toWallTime(instant);
  const zone = instant.zone.at(instant.epochSec);
  let text = '';
  for (const { prefix, element } of splitLayout(layout)) text += prefix + elementText(element, wall, zone);
  return text;
}

/** Formats an instant as `2015-06-23 13:19:44.128 +0000 UTC`. Source: Go's `Time.String`. */
export function formatTimeString(instant: Instant): string {
  return formatTime(instant, '2006-01-02 15:04:05.999999999 -0700 MST');
}

/** Formats an instant as `time.Date(2015, time.June, 23, 13, 19, 44, 0, time.UTC)`. Source: Go's `Time.GoString`. */
export function formatTimeGoString(instant: Instant): string {
  const { year, month, day, hour, minute, second, nanosecond } = toWallTime(instant);
  const { name } = instant.zone;
  const zone = name === 'UTC' || name === 'Local' ? `time.${name}` : `time.Location(${quote(name)})`;
  const numbers = [day, hour, minute, second, nanosecond].join(', ');
  return `time.Date(${year}, time.${monthNames[month - 1]}, ${numbers}, ${zone})`;
}

const WALL_TEXTS: Readonly<Record<string, (wall: WallTime) => string>> = {
  '': () => '',
  '2006': ({ year }) => padded(year, 4),
  '06': ({ year }) => padded(Math.abs(year) % 100, 2),
  January: ({ month }) => monthNames[month - 1] ?? '',
  Jan: ({ month }) => monthNames[month - 1]?.slice(0, 3) ?? '',
  '1': ({ month }) => String(month),
  '01': ({ month }) => padded(month, 2),
  Monday: ({ weekday }) => weekdayNames[weekday] ?? '',
  Mon: ({ weekday }) => weekdayNames[weekday]?.slice(0, 3) ?? '',
  '2': ({ day }) => String(day),
  _2: ({ day }) => String(day).padStart(2),
  '02': ({ day }) => padded(day, 2),
  __2: ({ yearDay }) => String(yearDay).padStart(3),
  '002': ({ yearDay }) => padded(yearDay, 3),
  '15': ({ hour }) => padded(hour, 2),
  '3': ({ hour }) => String(hour % 12 || 12),
  '03': ({ hour }) => padded(hour % 12 || 12, 2),
  PM: ({ hour }) => (hour >= 12 ? 'PM' : 'AM'),
  pm: ({ hour }) => (hour >= 12 ? 'pm' : 'am'),
  '4': ({ minute }) => String(minute),
  '04': ({ minute }) => padded(minute, 2),
  '5': ({ second }) => String(second),
  '05': ({ second }) => padded(second, 2),
};

function elementText(element: string, wall: WallTime, zone: ZoneOffset): string {
  const textOfWall = WALL_TEXTS[element];
  if (textOfWall !== undefined) return textOfWall(wall);
  if (isFraction(element)) return fractionText(wall.nanosecond, element);
  if (element === 'MST') return zone.abbreviation || offsetText(zone.offsetSec, '-0700');
  return element.startsWith('Z') && zone.offsetSec === 0 ? 'Z' : offsetText(zone.offsetSec, element);
}

/** Pads with zeros. `width` does not include a minus sign. */
function padded(value: number, width: number): string {
  const digits = String(Math.abs(value)).padStart(width, '0');
  return value < 0 ? `-${digits}` : digits;
}

/** Formats a UTC offset in the style of the layout element `form`, such as `-07:00`. */
function offsetText(offsetSec: number, form: string): string {
  const size = Math.abs(offsetSec);
  const minutes = Math.floor(size / 60);
  const fields = [padded(Math.floor(minutes / 60), 2), padded(minutes % 60, 2), padded(size % 60, 2)];
  const colon = form.includes(':') ? ':' : '';
  const count = form.replaceAll(':', '').length >> 1;
  // Go ignores negative offsets of less than a minute.
  return (offsetSec <= -60 ? '-' : '+') + fields.slice(0, count).join(colon);
}

function fractionText(nanosecond: number, form: string): string {
  const separator = form.charAt(0);
  const digits = padded(nanosecond, 9).slice(0, form.length - 1);
  if (form.endsWith('0')) return separator + digits;
  const short = digits.replace(/(?<!0)0+$/, '');
  return short === '' ? '' : separator + short;
}

/** A piece of a Go time layout: literal text followed by a placeholder (`element`) such as `2006` or `Jan`. */
interface LayoutPart {
  readonly prefix: string;
  /** Such as `2006` for the year; '' in the last part. */
  readonly element: string;
}

// Matches layout elements in Go's order of precedence. `Janus` and `Month` don't count as `Jan` and `Mon`.
const elements =
  /January|Jan(?![a-z])|Monday|Mon(?![a-z])|MST|0[1-6]|002|15|1|2006|2|_(?=2006)|_2|__2|3|4|5|PM|pm|[-Z]070000|[-Z]07:00:00|[-Z]0700|[-Z]07:00|[-Z]07|[.,](?:0+|9+)(?![0-9])/g;

/**
 * Splits a Go time layout such as `2006-01-02` into placeholders and the literal text between them. Results are cached.
 */
export function splitLayout(layout: string): readonly LayoutPart[] {
  const known = parsed.get(layout);
  if (known !== undefined) return known;
  const parts = split(layout);
  if (parsed.size >= maxParsed) parsed.clear();
  parsed.set(layout, parts);
  return parts;
}

const maxParsed = 100;
const parsed = new Map<string, readonly LayoutPart[]>();

function split(layout: string): LayoutPart[] {
  const parts: LayoutPart[] = [];
  let start = 0;
  for (const { 0: text, index } of layout.matchAll(elements)) {
    // In `_2006`, the underscore is text.
    if (text === '_') continue;
    parts.push({ prefix: layout.slice(start, index), element: text });
    start = index + text.length;
  }
  parts.push({ prefix: layout.slice(start), element: '' });
  return parts;
}

/** Returns whether a layout element stands for fractional seconds, such as `.000` (fixed width) or `.999` (trimmed). */
export function isFraction(element: string): boolean {
  return element.startsWith('.') || element.startsWith(',');
}
