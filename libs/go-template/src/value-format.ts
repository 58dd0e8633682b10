// Shows the values of an alerting rule in the unit that its annotations use, in messages and in the web UI.
import type { TextMap } from '@tocsin/go/maps';
import { humanize1024, humanizeDuration, humanizePercentage } from './functions/humanize';

/** A function that formats a value of a rule for people. */
export type FormatValue = (value: number) => string;

const FORMATS: Readonly<Record<string, FormatValue>> = { humanizePercentage, humanize1024, humanizeDuration };

/** Matches `{{ $value | humanizePercentage` and `{{ humanizePercentage $value`, and captures the function. */
const HUMANIZED_VALUE = /\{\{-?\s*(?:(?:\$value|\.Value)\s*\|\s*(humanize\w+)|(humanize\w+)\s+(?:\$value|\.Value)\b)/g;

/**
 * Returns the function with which a rule's annotation templates show `$value` as a percentage, a binary size, or a
 * duration. Undefined if they don't.
 */
export function findUnitFormat(annotations: TextMap): FormatValue | undefined {
  const calls = Object.values(annotations).join('\n').matchAll(HUMANIZED_VALUE);
  return Array.from(calls, ([, piped, called]) => FORMATS[piped ?? called ?? '']).find(Boolean);
}

/** Returns the format for a rule's graphs and trends: that of its annotations, or else a number without a unit. */
export function chooseValueFormat(annotations: TextMap): FormatValue {
  return findUnitFormat(annotations) ?? formatShortNumber;
}

/** Formats a number with four significant digits and an SI prefix: `0.125`, `12.5 k`, `3.1 G`. */
export function formatShortNumber(value: number): string {
  const size = Math.abs(value);
  if (size === 0) return '0';
  if (size < 0.00001 || size >= 1e15) return value.toExponential(2);
  const [unit, name] = PREFIXES.find(([least]) => size >= least) ?? [1, ''];
  const number = Number((value / unit).toPrecision(4));
  return name === '' ? String(number) : `${number} ${name}`;
}

const PREFIXES: readonly (readonly [unit: number, name: string])[] = [
  [1e12, 'T'],
  [1e9, 'G'],
  [1e6, 'M'],
  [1e3, 'k'],
];
