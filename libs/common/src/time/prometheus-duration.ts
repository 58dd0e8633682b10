import { type Result, toFailure } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from './units';

type ParsedPrometheusDuration = Result<{ ms: number }>;

/**
 * The units from largest to smallest, which is the only valid order. A unit with `isWhole` is printed only if it
 * divides the duration evenly.
 */
const units = [
  { name: 'y', ms: 365 * DAY_MS, isWhole: true },
  { name: 'w', ms: 7 * DAY_MS, isWhole: true },
  { name: 'd', ms: DAY_MS, isWhole: false },
  { name: 'h', ms: HOUR_MS, isWhole: false },
  { name: 'm', ms: MINUTE_MS, isWhole: false },
  { name: 's', ms: SECOND_MS, isWhole: false },
  { name: 'ms', ms: 1, isWhole: false },
] as const;

/** The longest duration that Go can represent as int64 nanoseconds. */
const MAX_MS = 9_223_372_036_854;

/**
 * Parses a Prometheus duration such as `1h30m` into ms. Never throws; errors have Prometheus's text. Source:
 * Prometheus's `model.ParseDuration`.
 */
export function parsePrometheusDuration(text: string): ParsedPrometheusDuration {
  if (text === '') return toFailure('empty duration string');
  if (text === '0') return { ok: true, ms: 0 };
  const invalid = toFailure(`not a valid duration string: ${quote(text)}`);
  let totalMs = 0;
  let lastUnit = -1;
  for (let rest = text; rest !== '';) {
    const [term, digits = '', name = ''] = /^([0-9]+)([^0-9]+)/.exec(rest) ?? [];
    if (term === undefined || !isUint64(digits)) return invalid;
    const at = units.findIndex((unit) => unit.name === name);
    const unit = units[at];
    if (unit === undefined) return toFailure(`unknown unit ${quote(name)} in duration ${quote(text)}`);
    if (at <= lastUnit) return invalid;
    lastUnit = at;
    totalMs += Number(digits) * unit.ms;
    if (totalMs > MAX_MS) return toFailure('duration out of range');
    rest = rest.slice(term.length);
  }
  return { ok: true, ms: totalMs };
}

function isUint64(digits: string): boolean {
  return digits.length < 20 || BigInt(digits) < 2n ** 64n;
}

/** Parses a Prometheus duration that may be negative. Source: Prometheus's `model.ParseDurationAllowNegative`. */
export function parseSignedPrometheusDuration(text: string): ParsedPrometheusDuration {
  if (!text.startsWith('-')) return parsePrometheusDuration(text);
  const read = parsePrometheusDuration(text.slice(1));
  return read.ok ? { ok: true, ms: 0 - read.ms } : read;
}

/** Formats a duration such as `1m30s`, `1w`, or `0s`. Source: Prometheus's `model.Duration.String`. */
export function formatPrometheusDuration(ms: number): string {
  let text = '';
  let rest = ms;
  for (const unit of units) {
    if (unit.isWhole && rest % unit.ms !== 0) continue;
    const count = Math.floor(rest / unit.ms);
    if (count > 0) text += `${count}${unit.name}`;
    rest -= count * unit.ms;
  }
  return text || '0s';
}
