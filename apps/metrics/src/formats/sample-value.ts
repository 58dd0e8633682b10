import { formatFloat } from '@tocsin/go/number/format-float';
import { parseFloat64 } from '@tocsin/go/number/parse-number';

const PLUS = 43;
const MINUS = 45;
const POINT = 46;
const ZERO = 48;
const SMALL_E = 101;

/** The powers of ten that are exact as floats. */
const POWERS_OF_TEN = Float64Array.from({ length: 23 }, (_, power) => Number(`1e${power}`));

/**
 * Parses a sample value, or returns null if the bytes are not a number. Source: Go's `strconv.ParseFloat`, but without
 * hex floats and underscores, as in Prometheus's `textparse`.
 */
export function readValue(bytes: Uint8Array, start: number, end: number): number | null {
  // Fast path for nearly all values: a number with up to 15 digits and a small exponent is the product or quotient of
  // two exact floats, so it is rounded only once, which is correct.
  let at = start;
  const isNegative = bytes[at] === MINUS;
  if (isNegative || bytes[at] === PLUS) at++;
  const firstDigit = at;
  let digits = 0;
  let power = 0;
  let digit: number;
  for (; at < end && (digit = bytes[at]! - ZERO) >= 0 && digit <= 9; at++) digits = digits * 10 + digit;
  let count = at - firstDigit;
  if (at < end && bytes[at] === POINT) {
    const point = at++;
    for (; at < end && (digit = bytes[at]! - ZERO) >= 0 && digit <= 9; at++) digits = digits * 10 + digit;
    power = point + 1 - at;
    count -= power;
  }
  if (at < end && (bytes[at]! | 32) === SMALL_E) {
    at++;
    const isSmall = bytes[at] === MINUS;
    if (isSmall || bytes[at] === PLUS) at++;
    const firstOfExponent = at;
    let exponent = 0;
    for (; at < end && (digit = bytes[at]! - ZERO) >= 0 && digit <= 9; at++) exponent = exponent * 10 + digit;
    if (at === firstOfExponent) return null;
    power += isSmall ? -exponent : exponent;
  }
  if (at < end || count === 0 || count > 15 || power < -22 || power > 22) return readAnyValue(bytes, start, end);
  const size = power < 0 ? digits / POWERS_OF_TEN[-power]! : digits * POWERS_OF_TEN[power]!;
  return isNegative ? -size : size;
}

function readAnyValue(bytes: Uint8Array, start: number, end: number): number | null {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
  if (/[pP_]/.test(text)) return null;
  const read = parseFloat64(text);
  return read.ok ? read.value : null;
}

/**
 * Normalizes an `le` or `quantile` value as OpenMetrics does (`1` to `1.0`, `0.50` to `0.5`), so that all targets
 * produce the same series. Non-numeric values are returned unchanged.
 */
export function normalizeFloatLabel(text: string): string {
  const read = parseFloat64(text);
  if (!read.ok) return text;
  // Adding 0 makes -0 positive.
  const float = formatFloat(read.value + 0);
  return /[.eIN]/.test(float) ? float : `${float}.0`;
}
