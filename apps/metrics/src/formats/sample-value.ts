import { formatFloat } from '@tocsin/go/number/format-float';
import { parseFloat64 } from '@tocsin/go/number/parse-number';

const PLUS = 43;
const MINUS = 45;
const POINT = 46;
const ZERO = 48;
const SMALL_E = 101;

/** The powers of ten that are exact as floats. */
const POWERS_OF_TEN = Float64Array.from({ length: 23 }, (_, power) => Number(`1e${power}`));

/** Reads the value of a sample; null if it is none. Source: Go `strconv.ParseFloat`, without hexadecimal digits and
 *  underscores, as Prometheus' `textparse`. */
export function readValue(bytes: Uint8Array, start: number, end: number): number | null {
  // A number with up to 15 digits and a small exponent is the quotient or the product of two exact floats, so it is
  // rounded only once, as it should be. Nearly all are such.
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

/** Writes a value of `le` or `quantile` as OpenMetrics does: `1` as `1.0`, `0.50` as `0.5`. Otherwise one target has
 *  other series than the next. Other texts stay. */
export function floatLabel(text: string): string {
  const read = parseFloat64(text);
  if (!read.ok) return text;
  // Adding 0 makes -0 positive.
  const float = formatFloat(read.value + 0);
  return /[.eIN]/.test(float) ? float : `${float}.0`;
}
