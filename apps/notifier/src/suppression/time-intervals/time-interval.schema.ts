import { custom, type Decoder, list, listOrEmpty, object, optional, string, withDefault } from '@tocsin/config/decode';
import { type Result, toFailure } from '@tocsin/go/failure';
import { parseInteger } from '@tocsin/go/number/parse-number';
import { quote } from '@tocsin/go/text/quote';
import { monthNames, weekdayNames } from '@tocsin/go/time/civil';
import { loadZone } from '@tocsin/go/time/zone';
import type { Range, TimeInterval } from './time-interval';

/** A named interval as written in the file. */
export interface NamedInterval {
  readonly name: string;
  readonly elements: readonly TimeInterval[];
}

type Parsed<T> = Result<{ value: T }>;

const clockTime = /^(?:([01][0-9]|2[0-3]):([0-5][0-9])|24:00)$/;

function parseClock(text: string): Parsed<number> {
  const [, hours = '24', minutes = '00'] = clockTime.exec(text) ?? [];
  if (!clockTime.test(text))
    return toFailure(`couldn't parse timestamp ${text}, invalid format: write HH:MM, such as 09:00`);
  return { ok: true, value: Number(hours) * 60 + Number(minutes) };
}

const timeRange: Decoder<Range> = custom(
  object({ start_time: withDefault(string, ''), end_time: withDefault(string, '') }),
  ({ start_time, end_time }, report) => {
    if (start_time === '' || end_time === '') return report('both start and end times must be provided');
    const begin = parseClock(start_time);
    const end = parseClock(end_time);
    if (!begin.ok) report(begin.error, ['start_time']);
    if (!end.ok) report(end.error, ['end_time']);
    if (!begin.ok || !end.ok) return undefined;
    if (begin.value >= end.value) return report('start time cannot be equal or greater than end time');
    return { begin: begin.value, end: end.value };
  },
);

/** Lowercase weekday and month names, starting with Sunday and January. */
const WEEKDAYS = weekdayNames.map((name) => name.toLowerCase());
const MONTHS = monthNames.map((name) => name.toLowerCase());

function parseWeekday(text: string): Parsed<number> {
  const value = WEEKDAYS.indexOf(text);
  return value >= 0 ? { ok: true, value } : toFailure(`${text} is not a valid weekday: write monday, or monday:friday`);
}

function parseMonth(text: string): Parsed<number> {
  const at = MONTHS.indexOf(text);
  const parsed: Parsed<number> = at >= 0 ? { ok: true, value: at + 1 } : parseInteger(text);
  return parsed.ok ? parsed : toFailure(`${text} is not a valid month`);
}

/** Reads `a` or `a:b`, ignoring case. `problem` checks the parsed range. */
function range(parse: (text: string) => Parsed<number>, problem: (range: Range) => string | null): Decoder<Range> {
  return custom(string, (written, report) => {
    const text = written.toLowerCase();
    const [first = '', second = first, ...more] = text.split(':');
    if (more.length > 0) return report(`couldn't parse range ${text}, invalid format`);
    const begin = parse(first);
    const end = parse(second);
    if (!begin.ok) return report(begin.error);
    if (!end.ok) return report(end.error);
    const parsed = { begin: begin.value, end: end.value };
    const found = problem(parsed);
    return found === null ? parsed : report(found);
  });
}

/** Accepts any order, because a range such as `friday:monday` wraps around the end of the week. */
const weekdayRange = range(parseWeekday, () => null);

/** The length of the shortest month. A range of days that is valid in that month is valid in every month. */
const SHORTEST_MONTH = 28;

const dayRange = range(parseInteger, ({ begin, end }) => {
  for (const day of [begin, end]) {
    if (day === 0 || day < -31 || day > 31) return `${day} is not a valid day of the month: out of range`;
  }
  if (begin < 0 && end > 0) return 'end day must be negative if start day is negative';
  const inShortest = (day: number): number => (day < 0 ? SHORTEST_MONTH + day : day);
  return inShortest(begin) > inShortest(end) ? `end day ${end} is always before start day ${begin}` : null;
});

const monthRange = range(parseMonth, ({ begin, end }) => {
  const unknown = [begin, end].find((month) => month < 1 || month > 12);
  if (unknown !== undefined) return `${unknown} is not a valid month: out of range`;
  return begin > end ? `end month ${MONTHS[end - 1]} is before start month ${MONTHS[begin - 1]}` : null;
});

const yearRange = range(parseInteger, ({ begin, end }) =>
  begin > end ? `end year ${end} is before start year ${begin}` : null,
);

/** Decodes the name of a time zone, and suggests a similar one if it is unknown. */
export const location: Decoder<string> = custom(string, (name, report) => {
  const loaded = loadZone(name);
  return loaded.ok ? loaded.zone.name : report(loaded.error + similarZone(name));
});

/** Returns a "did you mean" hint for near misses such as `Berlin` or `europe/berlin`, or ''. */
function similarZone(name: string): string {
  const wanted = `/${name.toLowerCase()}`;
  const found = Intl.supportedValuesOf('timeZone').find((zone) => `/${zone.toLowerCase()}`.endsWith(wanted));
  return found === undefined ? '' : `, did you mean ${quote(found)}?`;
}

const element: Decoder<TimeInterval> = custom(
  object({
    times: optional(list(timeRange)),
    weekdays: optional(list(weekdayRange)),
    days_of_month: optional(list(dayRange)),
    months: optional(list(monthRange)),
    years: optional(list(yearRange)),
    location: optional(location),
  }),
  (raw) => ({
    times: raw.times ?? null,
    weekdays: raw.weekdays ?? null,
    daysOfMonth: raw.days_of_month ?? null,
    months: raw.months ?? null,
    years: raw.years ?? null,
    location: raw.location ?? null,
  }),
);

/** Creates the decoder for an entry of `time_intervals`, or of the older `mute_time_intervals`. */
export function namedInterval(kind: 'time interval' | 'mute time interval'): Decoder<NamedInterval> {
  const name = custom(withDefault(string, ''), (text, report) =>
    text === '' ? report(`missing name in ${kind}`) : text,
  );
  const fields = object({ name, time_intervals: listOrEmpty(element) });
  return custom(fields, (raw) => ({ name: raw.name, elements: raw.time_intervals }));
}

/** Returns an element of a time interval in the format of Alertmanager's status API, where months are numbers. */
export function toIntervalView(interval: TimeInterval): Record<string, unknown> {
  const { times, weekdays, daysOfMonth, months, years, location } = interval;
  return {
    ...(times && { times: times.map(({ begin, end }) => ({ start_time: clock(begin), end_time: clock(end) })) }),
    ...(weekdays && { weekdays: weekdays.map((range) => rangeText(range, (day) => WEEKDAYS[day] ?? '')) }),
    ...(daysOfMonth && { days_of_month: daysOfMonth.map((range) => rangeText(range, String)) }),
    ...(months && { months: months.map((range) => rangeText(range, String)) }),
    ...(years && { years: years.map((range) => rangeText(range, String)) }),
    ...(location !== null && { location }),
  };
}

function clock(minute: number): string {
  const two = (number: number): string => String(number).padStart(2, '0');
  return `${two(Math.floor(minute / 60))}:${two(minute % 60)}`;
}

function rangeText({ begin, end }: Range, text: (value: number) => string): string {
  return begin === end ? text(begin) : `${text(begin)}:${text(end)}`;
}
