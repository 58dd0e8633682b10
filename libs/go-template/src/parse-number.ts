// Parses numbers in templates. Source: Go `text/template/parse`.
import { integerLiteral, parseFloat64 } from '@tocsin/go/number/parse-number';
import { quote, unquoteRune } from '@tocsin/go/text/quote';

/** A number in all types that can represent it. */
export interface ParsedNumber {
  readonly int: bigint | null;
  readonly float: number | null;
}

export type NumberResult = { ok: true; number: ParsedNumber } | { ok: false; message: string };

const MAX_INT = 2n ** 63n - 1n;
const MAX_UINT = 2n ** 64n - 1n;

export function parseNumber(text: string): NumberResult {
  if (/i$/.test(text)) return wrong(`complex numbers are not supported: ${quote(text)}`);
  const whole = integerLiteral(text);
  if (whole !== null) {
    const isSigned = /^[-+]/.test(text);
    const int = whole <= MAX_INT && whole >= -MAX_INT - 1n ? whole : null;
    // `strconv.ParseUint` does not accept signs.
    if (int !== null || (whole <= MAX_UINT && !isSigned)) return { ok: true, number: { int, float: Number(whole) } };
  }
  const read = parseFloat64(text);
  if (!read.ok) return wrong(`illegal number syntax: ${quote(text)}`);
  const float = read.value;
  if (!/[.eEpP]/.test(text)) return wrong(`integer overflow: ${quote(text)}`);
  const exact = Number.isInteger(float) ? BigInt(float) : null;
  const int = exact !== null && exact <= MAX_INT && exact >= -MAX_INT - 1n ? exact : null;
  return { ok: true, number: { int, float } };
}

/** Parses a character in single quotes, which is also a number. */
export function parseCharConstant(text: string): NumberResult {
  const code = unquoteRune(text);
  if (code !== null) return { ok: true, number: { int: BigInt(code), float: code } };
  const first = firstChar.exec(text)?.[1];
  const isLonger = first !== undefined && unquoteRune(`'${first}'`) !== null;
  return wrong(isLonger ? `malformed character constant: ${text}` : 'invalid syntax');
}

const firstChar = /^'(\\(?:x[\da-fA-F]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|[0-7]{3}|[^xuU0-7])|[^'\\])/u;

function wrong(message: string): NumberResult {
  return { ok: false, message };
}
