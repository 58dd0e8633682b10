import { type Result, toFailure } from '../failure';
import { quote } from '../text/quote';

/** A parsed number, or Go's error text. */
export type ParsedNumberResult = Result<{ value: number }>;

/**
 * Reads a float: decimal or hexadecimal, with underscores between digits, `Inf`, `NaN`. Source: Go
 * `strconv.ParseFloat`.
 */
export function parseFloat64(text: string): ParsedNumberResult {
  const value = special(text) ?? decimalFloat(text) ?? hexFloat(text);
  if (value === null) return failed('ParseFloat', text, 'invalid syntax');
  if (!Number.isFinite(value) && /\d/.test(text)) return failed('ParseFloat', text, 'value out of range');
  return { ok: true, value };
}

/** Reads a decimal integer. Source: Go `strconv.Atoi`, for numbers that are exact in JavaScript. */
export function parseInteger(text: string): ParsedNumberResult {
  if (!/^[-+]?[0-9]+$/.test(text)) return failed('Atoi', text, 'invalid syntax');
  const value = Number(text);
  return Number.isSafeInteger(value) ? { ok: true, value } : failed('Atoi', text, 'value out of range');
}

const MAX_UINT64 = 2n ** 64n - 1n;

/**
 * Parses an integer literal such as `-1_000`, `0x1f`, `0o17`, `017`, or `0b1`, or returns null if it is malformed. A
 * literal of more than 100 digits returns 2^64. Source: Go's `strconv.ParseInt` with base 0.
 */
export function parseIntegerLiteral(text: string): bigint | null {
  if (!hasValidUnderscores(text)) return null;
  const [, sign, body = ''] = /^([-+]?)(.*)$/s.exec(text.replaceAll('_', '')) ?? [];
  const digits = /^0[0-7]+$/.test(body) ? `0o${body.slice(1)}` : body.toLowerCase();
  if (!/^(?:0|[1-9][0-9]*|0x[0-9a-f]+|0o[0-7]+|0b[01]+)$/.test(digits)) return null;
  // BigInt is slow for very long texts.
  if (digits.length > 100) return MAX_UINT64 + 1n;
  return sign === '-' ? -BigInt(digits) : BigInt(digits);
}

function failed(caller: string, text: string, reason: string): ParsedNumberResult {
  return toFailure(`strconv.${caller}: parsing ${quote(text)}: ${reason}`);
}

function special(text: string): number | null {
  if (/^nan$/i.test(text)) return NaN;
  if (!/^[-+]?inf(?:inity)?$/i.test(text)) return null;
  return text.startsWith('-') ? -Infinity : Infinity;
}

function decimalFloat(text: string): number | null {
  if (!hasValidUnderscores(text)) return null;
  const plain = text.replaceAll('_', '');
  return /^[-+]?(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][-+]?[0-9]+)?$/.test(plain) ? Number(plain) : null;
}

function hexFloat(text: string): number | null {
  if (!hasValidUnderscores(text)) return null;
  const parts = /^([-+]?)0x([0-9a-f]*)(?:\.([0-9a-f]*))?p([-+]?[0-9]+)$/i.exec(text.replaceAll('_', ''));
  const [, sign, whole = '', fraction = '', exponent = ''] = parts ?? [];
  if (whole + fraction === '') return null;
  const size = nearestFloat(BigInt(`0x${whole}${fraction}`), Number(exponent) - 4 * fraction.length);
  return sign === '-' ? -size : size;
}

/** Whether each underscore is between digits, or between a prefix such as `0x` and a digit. Source: Go `strconv`. */
function hasValidUnderscores(text: string): boolean {
  if (!text.includes('_')) return true;
  const isHex = /^[-+]?0x/i.test(text);
  return !(isHex ? /(?<![0-9a-fx])_|_(?![0-9a-f])/i : /(?<![0-9]|^[-+]?0[bo])_|_(?![0-9])/i).test(text);
}

/** The float nearest to mantissa × 2^power, ties to even. */
function nearestFloat(mantissa: bigint, power: number): number {
  if (mantissa === 0n) return 0;
  const top = mantissa.toString(2).length + power;
  if (top > 1024) return Infinity;
  if (top < -1075) return 0;
  const dropped = Math.max(top - 53, -1074) - power;
  if (dropped <= 0) return scaled(mantissa, power);
  const bits = BigInt(dropped);
  const rest = mantissa & ((1n << bits) - 1n);
  const half = 1n << (bits - 1n);
  const kept = mantissa >> bits;
  const isRaised = rest > half || (rest === half && kept % 2n === 1n);
  return scaled(isRaised ? kept + 1n : kept, power + dropped);
}

/** Multiplies by 2^power in two steps, because 2 ** power on its own may underflow. */
function scaled(mantissa: bigint, power: number): number {
  return Number(mantissa) * 2 ** Math.max(power, -1022) * 2 ** Math.min(power + 1022, 0);
}
