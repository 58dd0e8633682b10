import { type FloatVerb, formatFloat } from '@tocsin/go/number/format-float';
import { canBackquote, quote, quoteRune, quoteRuneToAscii, quoteToAscii } from '@tocsin/go/text/quote';
import { firstRunes, runeCount, toBytes } from '@tocsin/go/text/strings';

/** The flags, width and precision between `%` and the verb. */
export interface Spec {
  readonly plus: boolean;
  readonly minus: boolean;
  readonly sharp: boolean;
  readonly space: boolean;
  readonly zero: boolean;
  /** `%+v`: prints structs with field names. */
  readonly plusV: boolean;
  /** `%#v`: prints Go source. */
  readonly sharpV: boolean;
  readonly width: number | null;
  readonly precision: number | null;
}

/** The format options of a bare verb such as `%v`: no flags, width, or precision. */
export const PLAIN: Spec = {
  plus: false,
  minus: false,
  sharp: false,
  space: false,
  zero: false,
  plusV: false,
  sharpV: false,
  width: null,
  precision: null,
};

/** Pads to the width, with zeros if the flag `0` is set. */
export function pad(text: string, spec: Spec): string {
  return fill(text, spec, spec.zero && !spec.minus ? '0' : ' ');
}

/** Pads to the width with spaces. */
function padPlain(text: string, spec: Spec): string {
  return fill(text, spec, ' ');
}

function fill(text: string, { width, minus }: Spec, filler: string): string {
  if (width === null) return text;
  const missing = width - runeCount(text);
  if (missing <= 0) return text;
  return minus ? text + ' '.repeat(missing) : filler.repeat(missing) + text;
}

/** Formats a text for `%s`. */
export function formatText(text: string, spec: Spec): string {
  return pad(truncated(text, spec), spec);
}

/** Formats a text for `%q`. */
export function formatQuoted(text: string, spec: Spec): string {
  const kept = truncated(text, spec);
  if (spec.sharp && canBackquote(kept)) return pad(`\`${kept}\``, spec);
  return pad(spec.plus ? quoteToAscii(kept) : quote(kept), spec);
}

/** Formats the bytes of a text for `%x` and `%X`. */
export function formatHex(text: string, isUpper: boolean, spec: Spec): string {
  const bytes = [...toBytes(text).subarray(0, spec.precision ?? undefined)];
  const digits = bytes.map((byte) => byte.toString(16).padStart(2, '0'));
  const prefix = spec.sharp && bytes.length > 0 ? '0x' : '';
  const hex = spec.space ? digits.map((pair) => prefix + pair).join(' ') : prefix + digits.join('');
  return pad(isUpper ? hex.toUpperCase() : hex, spec);
}

function truncated(text: string, { precision }: Spec): string {
  return precision === null ? text : firstRunes(text, precision);
}

/** Formats an integer in base 2, 8, 10 or 16, with sign, prefix, precision and width. */
export function formatInteger(value: bigint, base: 2 | 8 | 10 | 16, spec: Spec, letter = ''): string {
  const isNegative = value < 0n;
  const sign = isNegative ? '-' : spec.plus ? '+' : spec.space ? ' ' : '';
  const { precision, width } = spec;
  if (precision === 0 && value === 0n) return ' '.repeat(width ?? 0);
  const isZeroPadded = spec.zero && !spec.minus && width !== null;
  const least = precision ?? (isZeroPadded ? width - sign.length : 0);
  let digits = (isNegative ? -value : value).toString(base).padStart(least, '0');
  if (letter === 'X') digits = digits.toUpperCase();
  if (spec.sharp) digits = integerPrefix(base, letter, digits) + digits;
  if (letter === 'O') digits = `0o${digits}`;
  return padPlain(sign + digits, spec);
}

function integerPrefix(base: number, letter: string, digits: string): string {
  if (base === 2) return '0b';
  if (base === 8) return digits.startsWith('0') ? '' : '0';
  return base === 16 ? (letter === 'X' ? '0X' : '0x') : '';
}

/** Formats a code point as `U+0041`; the flag `#` adds the character. */
export function formatUnicode(bits: bigint, spec: Spec): string {
  const digits = bits
    .toString(16)
    .toUpperCase()
    .padStart(Math.max(spec.precision ?? 4, 4), '0');
  const code = Number(bits);
  const quoted = spec.sharp && bits <= 0x10ffffn ? quoteRune(code) : '';
  const isPrinted =
    quoted !== '' && (!quoted.startsWith("'\\") || code === 0x27 || code === 0x5c) && !isSurrogate(code);
  return padPlain(`U+${digits}${isPrinted ? ` '${String.fromCodePoint(code)}'` : ''}`, spec);
}

function isSurrogate(code: number): boolean {
  return code >= 0xd800 && code <= 0xdfff;
}

/** Formats a code point as its character. */
export function formatChar(bits: bigint, spec: Spec): string {
  const code = bits > 0x10ffffn ? 0xfffd : Number(bits);
  return pad(isSurrogate(code) ? '\ufffd' : String.fromCodePoint(code), spec);
}

/** Formats a code point as a quoted character, such as `'a'`. */
export function formatQuotedChar(bits: bigint, spec: Spec): string {
  const code = bits > 0x10ffffn ? 0xfffd : Number(bits);
  return pad(spec.plus ? quoteRuneToAscii(code) : quoteRune(code), spec);
}

/** Formats a float. `usual` is the verb's default precision, which applies unless `spec` has one. */
export function formatFloatVerb(value: number, verb: FloatVerb, usual: number, spec: Spec): string {
  const precision = spec.precision ?? usual;
  const text = formatFloat(value, verb, precision);
  const body = text.replace(/^[-+]/, '');
  const sign = text.startsWith('-') ? '-' : spec.plus ? '+' : spec.space ? ' ' : '';
  if (body === 'Inf') return padPlain((sign || '+') + body, spec);
  if (body === 'NaN') return padPlain(sign + body, spec);
  const digits = spec.sharp && verb !== 'b' ? keepZeros(body, verb, precision) : body;
  // Padding zeros go between the sign and the digits.
  if (sign !== '' && spec.zero && !spec.minus && spec.width !== null) {
    return sign + digits.padStart(spec.width - 1, '0');
  }
  return pad(sign + digits, spec);
}

/** Applies the flag `#`: always a decimal point, and `%g` keeps trailing zeros. */
function keepZeros(body: string, verb: FloatVerb, precision: number): string {
  const isHex = verb === 'x' || verb === 'X';
  const [, number = '', tail = ''] = (isHex ? /^([^pP]*)(.*)$/ : /^([^eEpP]*)(.*)$/).exec(body) ?? [];
  const wanted = verb === 'g' || verb === 'G' || verb === 'x' ? (precision === -1 ? 6 : precision) : 0;
  const significant = number.replace('.', '').replace(/^0+/, '').length;
  const hasPoint = number.includes('.');
  const zeros = wanted - significant - (!hasPoint && number === '0' ? 1 : 0);
  return `${number}${hasPoint ? '' : '.'}${'0'.repeat(Math.max(zeros, 0))}${tail}`;
}
