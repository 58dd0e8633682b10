import type { ValueMap } from '@tocsin/go/maps';
import { markdownText, teamsText } from '../field-rules';
import { httpUrl, urlPart } from '../links';
import { HTML, type Markup, slackText } from '../markup';
import { formatInZone } from './date-format';
import {
  DATE_FORMAT,
  HbsDuration,
  HbsHtml,
  HbsTime,
  isEmpty,
  toNumber,
  listPairs,
  toLimitedJson,
  toText,
} from './hbs-values';

/**
 * A template helper. `this` holds its named arguments, such as `format="HH:mm"`. It throws if an argument is invalid.
 */
export type Helper = (this: Options, ...values: readonly unknown[]) => unknown;

type Options = ValueMap;
/** The named arguments that helpers accept. Only `date` uses them. */
export const OPTIONS: readonly string[] = ['format', 'zone'];

/** The helpers that Tocsin adds to Handlebars, by name. Templates must pass every parameter that has no default. */
export const HELPERS: Readonly<Record<string, Helper>> = {
  upper: (text) => toText(text).toUpperCase(),
  lower: (text) => toText(text).toLowerCase(),
  trim: (text) => toText(text).trim(),
  truncate: (text, length) => truncated(toText(text), requireNumber(length, 'truncate')),
  replace: (text, from, to) => toText(text).replaceAll(toText(from), () => toText(to)),
  concat: (...parts) => parts.map(toText).join(''),
  default: (value, other) => (isEmpty(value) ? other : value),
  join: (list, separator = ', ') => requireList(list, 'join').map(toText).join(toText(separator)),
  json: toLimitedJson,

  count: (list) => requireList(list, 'count').length,
  take: (list, length) => requireList(list, 'take').slice(0, requireNumber(length, 'take')),
  minus: (a, b) => requireNumber(a, 'minus') - requireNumber(b, 'minus'),
  /** Name and value of each label: `alertname` first, then by name. */
  pairs: (labels) => listPairs(labels ?? {}),

  eq: (a, b) => isEqual(a, b),
  ne: (a, b) => !isEqual(a, b),
  lt: (a, b) => requireNumber(a, 'lt') < requireNumber(b, 'lt'),
  le: (a, b) => requireNumber(a, 'le') <= requireNumber(b, 'le'),
  gt: (a, b) => requireNumber(a, 'gt') > requireNumber(b, 'gt'),
  ge: (a, b) => requireNumber(a, 'ge') >= requireNumber(b, 'ge'),
  and: (...values) => values.every((value) => !isEmpty(value)),
  or: (...values) => values.some((value) => !isEmpty(value)),
  not: (value) => isEmpty(value),
  contains: (text, part) => toText(text).includes(toText(part)),

  /** An HTTP URL, escaped for links; '' for other texts. */
  httpUrl: (text) => httpUrl(toText(text)),
  urlEncode: (text) => urlPart(toText(text).toWellFormed()),
  /** These three helpers escape plain text for a chat service's markup. */
  markdownText: (text) => markdownText(toText(text)),
  slackText: (text) => slackText(toText(text)),
  teamsText: (text) => teamsText(toText(text)),

  date(this: Options, time, format = this['format'] ?? DATE_FORMAT, zone = this['zone'] ?? 'UTC') {
    return isAbsent(time) ? '' : formatInZone(toEpochMs(time), toText(format), toText(zone));
  },
  duration: (ms) => (isAbsent(ms) ? '' : new HbsDuration(requireNumber(ms, 'duration')).toString()),
};

/** Creates the helpers that escape a text and format it in the markup of the field that is being rendered. */
export function createMarkupHelpers(getMarkup: () => Markup): Record<string, Helper> {
  const escape = (text: unknown): string => getMarkup().escape(toText(text));
  const finish = (text: string): unknown => (getMarkup() === HTML ? new HbsHtml(text) : text);
  return {
    escape: (text) => finish(escape(text)),
    bold: (text) => finish(getMarkup().bold(escape(text))),
    link(label, target) {
      const url = httpUrl(toText(target));
      return finish(url === '' ? escape(label) : getMarkup().link(escape(label), url));
    },
  };
}

function isAbsent(value: unknown): boolean {
  return value == null || value === '';
}

/** Compares two values. Label values are strings, so a numeric string equals the same number. */
function isEqual(a: unknown, b: unknown): boolean {
  if (typeof a === typeof b && typeof a !== 'object') return a === b;
  const number = toNumber(a);
  return a === b || (number !== null && number === toNumber(b));
}

/**
 * Timestamps below this value are read as seconds instead of milliseconds, such as results of PromQL's `timestamp()`.
 */
const FIRST_MS = 1e11;

/** Converts a time, a number, or a date string to epoch milliseconds. Throws if the value isn't a valid time. */
function toEpochMs(value: unknown): number {
  const number = toNumber(value) ?? (typeof value === 'string' ? Date.parse(value) : Number.NaN);
  const isInSeconds = !(value instanceof HbsTime) && Math.abs(number) < FIRST_MS && toNumber(value) !== null;
  const ms = isInSeconds ? number * 1000 : number;
  if (!(Math.abs(ms) <= 8.64e15)) throw new Error(`date needs a time, got ${shown(value)}`);
  return ms;
}

function requireNumber(value: unknown, helper: string): number {
  const number = toNumber(value);
  if (number === null) throw new Error(`${helper} needs a number, got ${shown(value)}`);
  return number;
}

function requireList(value: unknown, helper: string): readonly unknown[] {
  if (value == null) return [];
  if (!Array.isArray(value)) throw new Error(`${helper} needs a list, got ${shown(value)}`);
  return value;
}

function shown(value: unknown): string {
  if (value == null) return 'nothing';
  return typeof value === 'object' ? (Array.isArray(value) ? 'a list' : 'an object') : JSON.stringify(value);
}

function truncated(text: string, length: number): string {
  // A code point has at most two units, so the rest of a long text needn't be split.
  const runes = [...text.slice(0, 2 * Math.max(0, length) + 1)];
  return runes.length <= length ? text : `${runes.slice(0, Math.max(0, length - 1)).join('')}…`;
}
