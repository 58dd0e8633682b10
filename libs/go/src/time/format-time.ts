import { quote } from '../text/quote';
import { monthNames, weekdayNames } from './civil';
import { type Instant, type WallTime, wallTimeOf } from './instant';
import { isFraction, layoutParts } from './layout';
import type { ZoneReading } from './zone';

/** Source: Go `time.RFC3339Nano`. */
export const RFC3339_NANO = '2006-01-02T15:04:05.999999999Z07:00';

/** Formats an instant in its time zone with a layout such as `Mon, 02 Jan 2006 15:04:05 MST`. Source: Go `Time.Format`. */
export function formatTime(instant: Instant, layout: string): string {
  const wall = wallTimeOf(instant);
  const zone = instant.zone.at(instant.epochSec);
  let text = '';
  for (const { prefix, element } of layoutParts(layout)) text += prefix + elementText(element, wall, zone);
  return text;
}

/** `2015-06-23 13:19:44.128 +0000 UTC`. Source: Go `Time.String`. */
export function timeString(instant: Instant): string {
  return formatTime(instant, '2006-01-02 15:04:05.999999999 -0700 MST');
}

/** `time.Date(2015, time.June, 23, 13, 19, 44, 128000000, time.UTC)`. Source: Go `Time.GoString`. */
export function timeGoString(instant: Instant): string {
  const { year, month, day, hour, minute, second, nanosecond } = wallTimeOf(instant);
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

function elementText(element: string, wall: WallTime, zone: ZoneReading): string {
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

/** `form`: an element such as `-07:00`. */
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
