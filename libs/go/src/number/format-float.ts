/** The formats of `strconv.FormatFloat`, and `F`, which `fmt` treats like `f`. */
export type FloatVerb = 'e' | 'E' | 'f' | 'F' | 'g' | 'G' | 'b' | 'x' | 'X';

/**
 * Formats a float. A negative precision means the fewest digits that identify the number. Source: Go
 * `strconv.FormatFloat`.
 */
export function formatFloat(value: number, verb: FloatVerb = 'g', precision = -1): string {
  if (Number.isNaN(value)) return 'NaN';
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  const size = Math.abs(value);
  if (size === Infinity) return sign === '-' ? '-Inf' : '+Inf';
  return sign + formatSize(size, verb, precision);
}

function formatSize(size: number, verb: FloatVerb, precision: number): string {
  switch (verb) {
    case 'b':
      return binaryForm(size);
    case 'x':
      return hexForm(size, precision);
    case 'X':
      return hexForm(size, precision).toUpperCase();
    case 'e':
    case 'E': {
      const decimal = precision < 0 ? shortest(size) : roundedDigits(size, precision + 1);
      return exponentForm(decimal, precision < 0 ? decimal.digits.length - 1 : precision, verb);
    }
    case 'f':
    case 'F': {
      if (precision < 0) {
        const decimal = shortest(size);
        return pointForm(decimal, Math.max(decimal.digits.length - decimal.point, 0));
      }
      return pointForm(roundAtPoint(exactDecimal(size), precision), precision);
    }
    case 'g':
    case 'G':
      return generalForm(size, verb === 'g' ? 'e' : 'E', precision);
  }
}

/** The number 0.DIGITS × 10^point. The digits have no zeros at either end, and are empty for 0. */
interface Decimal {
  readonly digits: string;
  readonly point: number;
}

const zero: Decimal = { digits: '', point: 0 };

function generalForm(size: number, letter: 'e' | 'E', precision: number): string {
  const isShortest = precision < 0;
  const wanted = precision === 0 ? 1 : precision;
  const decimal = isShortest ? shortest(size) : roundedDigits(size, wanted);
  const count = decimal.digits.length;
  const exponent = count === 0 ? -1 : decimal.point - 1;
  // Like Go's `%g`, use exponent notation if the exponent is below -4 or at least the precision (6 if none is given).
  let limit = isShortest ? 6 : wanted;
  if (!isShortest && limit > count && count >= decimal.point) limit = count;
  if (exponent < -4 || exponent >= limit) return exponentForm(decimal, Math.max(count, 1) - 1, letter);
  return pointForm(decimal, Math.max(count - decimal.point, 0));
}

function exponentForm({ digits, point }: Decimal, precision: number, letter: string): string {
  const exponent = digits === '' ? 0 : point - 1;
  const fraction = digits.slice(1, precision + 1).padEnd(precision, '0');
  const size = String(Math.abs(exponent)).padStart(2, '0');
  return `${digits.charAt(0) || '0'}${precision > 0 ? `.${fraction}` : ''}${letter}${exponent < 0 ? '-' : '+'}${size}`;
}

function pointForm({ digits, point }: Decimal, precision: number): string {
  const whole = point > 0 ? digits.slice(0, point).padEnd(point, '0') : '0';
  if (precision <= 0) return whole;
  const fraction = point >= 0 ? digits.slice(point) : '0'.repeat(Math.min(-point, precision)) + digits;
  return `${whole}.${fraction.slice(0, precision).padEnd(precision, '0')}`;
}

function shortest(size: number): Decimal {
  return size === 0 ? zero : fromExponential(size.toExponential());
}

function fromExponential(text: string): Decimal {
  const [digits = '', exponent = '0'] = text.split('e');
  return { digits: trimZeros(digits.replace('.', '')), point: Number(exponent) + 1 };
}

function roundedDigits(size: number, count: number): Decimal {
  if (size === 0) return zero;
  // JavaScript rounds ties up, but Go rounds them to even, so the fast built-in is used only if there can be no tie.
  if (count <= 17) {
    const fast = size.toExponential(count - 1);
    if (!mayBeTie(size, count)) return fromExponential(fast);
  }
  const exact = exactDecimal(size);
  return roundAtPoint(exact, count - exact.point);
}

/**
 * Returns whether rounding to `count` significant digits may be a tie, meaning that exactly one more digit, a 5,
 * follows. Below 15 digits, checking the shortest decimal form is enough, and is much faster than getting more digits.
 */
function mayBeTie(size: number, count: number): boolean {
  const { digits } = count < 15 ? shortest(size) : fromExponential(size.toExponential(count + 20));
  return digits.length === count + 1 && digits.endsWith('5');
}

/** Rounds to a number of decimal places, ties to even. */
function roundAtPoint({ digits, point }: Decimal, places: number): Decimal {
  const kept = point + places;
  if (kept >= digits.length) return { digits, point };
  if (kept < 0) return zero;
  const head = digits.slice(0, kept);
  if (!roundsUp(digits, kept)) return normal(head, point);
  const raised = String(BigInt(head || '0') + 1n).padStart(kept, '0');
  return normal(raised, point + raised.length - kept);
}

function roundsUp(digits: string, kept: number): boolean {
  const next = digits.charAt(kept);
  if (next !== '5' || digits.length > kept + 1) return next >= '5';
  return kept > 0 && Number(digits.charAt(kept - 1)) % 2 === 1;
}

function normal(digits: string, point: number): Decimal {
  const trimmed = trimZeros(digits);
  return trimmed === '' ? zero : { digits: trimmed, point };
}

function trimZeros(digits: string): string {
  return digits.replace(/(?<!0)0+$/, '');
}

/** All decimal digits of a float. */
function exactDecimal(size: number): Decimal {
  if (size === 0) return zero;
  const { mantissa, exponent } = parts(size);
  const digits = String(exponent >= 0 ? mantissa << BigInt(exponent) : mantissa * 5n ** BigInt(-exponent));
  return { digits: trimZeros(digits), point: digits.length + Math.min(exponent, 0) };
}

/** Splits a float into mantissa × 2^exponent. */
function parts(size: number): { readonly mantissa: bigint; readonly exponent: number } {
  const view = new DataView(new ArrayBuffer(8));
  view.setFloat64(0, size);
  const raw = view.getBigUint64(0);
  const biased = Number(raw >> 52n);
  const fraction = raw & ((1n << 52n) - 1n);
  return biased === 0
    ? { mantissa: fraction, exponent: -1074 }
    : { mantissa: fraction | (1n << 52n), exponent: biased - 1075 };
}

function binaryForm(size: number): string {
  const { mantissa, exponent } = parts(size);
  return `${mantissa}p${exponent < 0 ? '' : '+'}${exponent}`;
}

function hexForm(size: number, precision: number): string {
  const { mantissa: raw, exponent: rawExponent } = parts(size);
  let mantissa = raw;
  let exponent = rawExponent;
  if (mantissa !== 0n) {
    // One bit before the point and 60 after it, which are 15 hexadecimal digits.
    const shift = 61 - mantissa.toString(2).length;
    mantissa <<= BigInt(shift);
    exponent += 60 - shift;
  } else {
    exponent = 0;
  }
  if (precision >= 0 && precision < 15) {
    const dropped = BigInt(60 - 4 * precision);
    const extra = mantissa & ((1n << dropped) - 1n);
    const half = 1n << (dropped - 1n);
    mantissa >>= dropped;
    if (extra > half || (extra === half && mantissa % 2n === 1n)) mantissa += 1n;
    mantissa <<= dropped;
    if (mantissa >> 61n !== 0n) {
      mantissa >>= 1n;
      exponent += 1;
    }
  }
  const digits = (mantissa & ((1n << 60n) - 1n)).toString(16).padStart(15, '0');
  const fraction = precision < 0 ? trimZeros(digits) : digits.slice(0, precision).padEnd(precision, '0');
  const sizeOfExponent = String(Math.abs(exponent)).padStart(2, '0');
  return `0x${mantissa >> 60n}${fraction === '' ? '' : `.${fraction}`}p${exponent < 0 ? '-' : '+'}${sizeOfExponent}`;
}
