import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { ValueMap } from '@tocsin/go/maps';
import { compareBytes } from '@tocsin/go/text/strings';
import { formatRfc3339Nano } from '@tocsin/go/time/rfc3339';
import type { Labels } from '@tocsin/labels/label-set';
import { formatInZone } from './date-format';

export const DATE_FORMAT = 'YYYY-MM-DD HH:mm:ss ZZ';

/** The maximum number of characters in a template's result. */
export const MAX_LENGTH = 4_000_000;

/** Encodes a value as JSON. Throws as soon as its names and texts exceed `MAX_LENGTH`, without encoding the rest. */
export function toLimitedJson(value: unknown): string {
  let length = 0;
  return JSON.stringify(value ?? null, function (this: unknown, name, member: unknown) {
    length += (Array.isArray(this) ? 1 : name.length) + (typeof member === 'string' ? member.length : 0);
    if (length > MAX_LENGTH) throw new HbsLimitError(`exceeded ${MAX_LENGTH} characters`);
    return member;
  });
}

/** A time in template data. It renders in a readable format, and as RFC 3339 in JSON. */
export class HbsTime {
  constructor(readonly ms: number) {}

  toString(): string {
    return formatInZone(this.ms, DATE_FORMAT, 'UTC');
  }

  toJSON(): string {
    return formatRfc3339Nano(this.ms);
  }
}

/** A duration: `10m 22s` as text, `10m22s` in JSON. */
export class HbsDuration {
  constructor(readonly ms: number) {}

  /** Shows only the two largest units. */
  toString(): string {
    return (this.toJSON().match(/(?<!\d)\d+\D+/g) ?? []).slice(0, 2).join(' ');
  }

  toJSON(): string {
    const { ms } = this;
    return formatPrometheusDuration(ms < 1000 ? Math.round(ms) : Math.floor(ms / 1000) * 1000);
  }
}

/** HTML that a helper has built. Handlebars doesn't escape a value that has `toHTML`. */
export class HbsHtml {
  constructor(private readonly html: string) {}

  toHTML(): string {
    return this.html;
  }

  toString(): string {
    return this.html;
  }
}

/** A key that only label sets wrapped by `emptyIfMissing` appear to have. Templates may look up any name in them. */
const HAS_ALL_NAMES = Symbol('has all names');

/** Wraps labels so that a template renders a missing one as empty instead of failing. */
export function emptyIfMissing(labels: Labels): Labels {
  return new Proxy(labels, { has: () => true });
}

/** Returns whether a template may look up this name in the object. Every name is allowed in labels. */
export function hasName(value: object, name: string): boolean {
  return HAS_ALL_NAMES in value || Object.hasOwn(value, name);
}

/** Returns whether `{{#if}}` treats the value as false. */
export function isEmpty(value: unknown): boolean {
  if (Array.isArray(value)) return value.length === 0;
  return value == null || value === false || value === '' || value === 0;
}

/** Converts a value to the text that a template shows: labels become `name=value`, and alerts become their titles. */
export function toText(value: unknown): string {
  if (value == null) return '';
  if (typeof value !== 'object') return String(value);
  if (value instanceof HbsTime || value instanceof HbsDuration || value instanceof HbsHtml) return value.toString();
  if (Array.isArray(value)) return value.map(toText).join(', ');
  if (HAS_ALL_NAMES in value) return listPairs(value).map(toText).join(', ');
  const { name, value: own, title } = value as ValueMap;
  if (typeof title === 'string') return title;
  return typeof name === 'string' && typeof own === 'string' ? `${name}=${own}` : JSON.stringify(value);
}

/** Converts a number or numeric string to a number, and a time or duration to milliseconds. Null for anything else. */
export function toNumber(value: unknown): number | null {
  if (value instanceof HbsTime || value instanceof HbsDuration) return value.ms;
  const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
  return typeof number === 'number' && Number.isFinite(number) ? number : null;
}

export interface Pair {
  readonly name: string;
  readonly value: unknown;
}

/** Lists labels as name-value pairs, with `alertname` first and the rest sorted by name. */
export function listPairs(labels: object): Pair[] {
  const rank = (name: string): number => (name === 'alertname' ? 0 : 1);
  return Object.entries(labels)
    .map(([name, value]) => ({ name, value: value as unknown }))
    .sort((a, b) => rank(a.name) - rank(b.name) || compareBytes(a.name, b.name));
}

/** The error for a template that has exceeded a limit on its work or output. */
export class HbsLimitError extends Error {}
