import { markdownText, slackText, teamsText } from '../field-rules';
import { httpUrl } from '../links';
import { formatInZone } from './date-format';
import { DATE_FORMAT, HbsDuration, HbsTime, isEmpty, numberIn, pairsOf, textOf } from './hbs-values';

/**
 * A template helper. `this` holds its named arguments, such as `format="HH:mm"`. It throws if an argument is invalid.
 */
export type Helper = (this: Options, ...values: readonly unknown[]) => unknown;

type Options = Readonly<Record<string, unknown>>;
/** The named arguments that helpers accept. Only `date` uses them. */
export const OPTIONS: readonly string[] = ['format', 'zone'];

/** All helpers except those of Handlebars itself. A parameter without a default must be given. */
export const HELPERS: Readonly<Record<string, Helper>> = {
  upper: (text) => textOf(text).toUpperCase(),
  lower: (text) => textOf(text).toLowerCase(),
  trim: (text) => textOf(text).trim(),
  truncate: (text, length) => truncated(textOf(text), numberOf(length, 'truncate')),
  replace: (text, from, to) => textOf(text).replaceAll(textOf(from), textOf(to)),
  concat: (...parts) => parts.map(textOf).join(''),
  default: (value, other) => (isEmpty(value) ? other : value),
  join: (list, separator = ', ') => listOf(list, 'join').map(textOf).join(textOf(separator)),
  json: (value) => JSON.stringify(value ?? null),

  count: (list) => listOf(list, 'count').length,
  take: (list, length) => listOf(list, 'take').slice(0, numberOf(length, 'take')),
  minus: (a, b) => numberOf(a, 'minus') - numberOf(b, 'minus'),
  /** Name and value of each label: `alertname` first, then by name. */
  pairs: (labels) => pairsOf(labels ?? {}),

  eq: (a, b) => isEqual(a, b),
  ne: (a, b) => !isEqual(a, b),
  lt: (a, b) => numberOf(a, 'lt') < numberOf(b, 'lt'),
  le: (a, b) => numberOf(a, 'le') <= numberOf(b, 'le'),
  gt: (a, b) => numberOf(a, 'gt') > numberOf(b, 'gt'),
  ge: (a, b) => numberOf(a, 'ge') >= numberOf(b, 'ge'),
  and: (...values) => values.every((value) => !isEmpty(value)),
  or: (...values) => values.some((value) => !isEmpty(value)),
  not: (value) => isEmpty(value),
  contains: (text, part) => textOf(text).includes(textOf(part)),

  /** An HTTP URL, escaped for links; '' for other texts. */
  httpUrl: (text) => httpUrl(textOf(text)),
  /** Write plain text in the markup of a chat. */
  markdownText: (text) => markdownText(textOf(text)),
  slackText: (text) => slackText(textOf(text)),
  teamsText: (text) => teamsText(textOf(text)),

  date(this: Options, time, format = this['format'] ?? DATE_FORMAT, zone = this['zone'] ?? 'UTC') {
    return isAbsent(time) ? '' : formatInZone(timeOf(time), textOf(format), textOf(zone));
  },
  duration: (ms) => (isAbsent(ms) ? '' : new HbsDuration(numberOf(ms, 'duration')).toString()),
};

function isAbsent(value: unknown): boolean {
  return value === undefined || value === null || value === '';
}

/** Compares two values. Label values are strings, so a numeric string equals the same number. */
function isEqual(a: unknown, b: unknown): boolean {
  if (typeof a === typeof b && typeof a !== 'object') return a === b;
  const number = numberIn(a);
  return a === b || (number !== null && number === numberIn(b));
}

/** Smaller numbers are seconds, as in annotations with the value of `timestamp()`. */
const FIRST_MS = 1e11;

/** Converts a time, a number, or a date string to epoch milliseconds. Throws if the value isn't a valid time. */
function timeOf(value: unknown): number {
  const number = numberIn(value) ?? (typeof value === 'string' ? Date.parse(value) : Number.NaN);
  const isInSeconds = !(value instanceof HbsTime) && Math.abs(number) < FIRST_MS && numberIn(value) !== null;
  const ms = isInSeconds ? number * 1000 : number;
  if (!(Math.abs(ms) <= 8.64e15)) throw new Error(`date needs a time, got ${shown(value)}`);
  return ms;
}

function numberOf(value: unknown, helper: string): number {
  const number = numberIn(value);
  if (number === null) throw new Error(`${helper} needs a number, got ${shown(value)}`);
  return number;
}

function listOf(value: unknown, helper: string): readonly unknown[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw new Error(`${helper} needs a list, got ${shown(value)}`);
  return value;
}

function shown(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  return typeof value === 'object' ? (Array.isArray(value) ? 'a list' : 'an object') : JSON.stringify(value);
}

function truncated(text: string, length: number): string {
  const runes = [...text];
  return runes.length <= length ? text : `${runes.slice(0, Math.max(0, length - 1)).join('')}…`;
}
