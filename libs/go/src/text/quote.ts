import { byteChar, getInvalidByte, decodeSplitUtf8, runeCount, toBytes } from './strings';

/**
 * Wraps a string in double quotes with Go's escapes. Which characters count as printable depends on the Unicode version
 * of Node.js. Source: Go's `strconv.Quote`.
 */
export function quote(text: string): string {
  // Testing first is several times as fast for the many texts without escapes.
  if (!needsEscape.test(text)) return `"${text}"`;
  return `"${text.replace(unprintable, (char) => (isReplaced(char) ? '\ufffd' : escapeChar(char)))}"`;
}

/** Like `quote`, with all characters beyond ASCII escaped. Source: Go `strconv.QuoteToASCII`. */
export function quoteToAscii(text: string): string {
  return `"${text.replace(beyondAscii, escapeChar)}"`;
}

/** A code point between single quotes. Source: Go `strconv.QuoteRune`. */
export function quoteRune(code: number): string {
  return quoteChar(toChar(code), unprintable);
}

/** Like `quoteRune`, with characters beyond ASCII escaped. Source: Go `strconv.QuoteRuneToASCII`. */
export function quoteRuneToAscii(code: number): string {
  return quoteChar(toChar(code), beyondAscii);
}

function quoteChar(char: string, escaped: RegExp): string {
  return `'${char === '"' ? char : char === "'" ? "\\'" : char.replace(escaped, escapeChar)}'`;
}

/** Quotes a string as the errors of Go's `time` package do, with an escape for each non-ASCII byte. */
export function quoteTime(text: string): string {
  return `"${text.replace(/["\\]|[^ -\x7f]/gu, (char) => {
    if (char === '"' || char === '\\') return `\\${char}`;
    return Array.from(toBytes(char), (byte) => `\\x${hex(byte, 2)}`).join('');
  })}"`;
}

/** Whether a text can stand between backquotes unchanged. Source: Go `strconv.CanBackquote`. */
export function canBackquote(text: string): boolean {
  return !/[\0-\x08\n-\x1f`\x7f\ufeff\ud800-\udfff]/u.test(text);
}

/** Escapes the characters that have a meaning in a regex. Source: Go `regexp.QuoteMeta`. */
export function quoteMeta(text: string): string {
  return text.replace(/[\\.+*?()|[\]{}^$]/g, '\\$&');
}

/**
 * Returns the value of a Go literal in double, back, or single quotes, or null if it is invalid. Source: Go's
 * `strconv.Unquote`.
 */
export function unquote(quoted: string): string | null {
  const mark = quoted.charAt(0);
  const body = quoted.slice(1, -1);
  if (quoted.length < 2 || !quoted.endsWith(mark)) return null;
  if (mark === '`') return body.includes('`') ? null : body.replaceAll('\r', '');
  if (mark !== '"' && mark !== "'") return null;
  const text = unescape(body.toWellFormed(), mark);
  if (text === null || mark === '"') return text === null ? null : decodeSplitUtf8(text);
  // Go also accepts the empty character ''.
  return runeCount(text) <= 1 ? text : null;
}

/** The code point of a Go literal in single quotes; null if it is invalid. Source: Go `strconv.UnquoteChar`. */
export function unquoteRune(quoted: string): number | null {
  const char = quoted.startsWith("'") ? unquote(quoted) : null;
  return char === null ? null : (getInvalidByte(char) ?? char.codePointAt(0) ?? null);
}

/**
 * Decodes the escapes in the body of a string literal that was quoted with `mark`. Returns null if the body is invalid.
 * Each `\x` or octal escape yields a separate byte; pass the result to `decodeSplitUtf8` to combine them into characters.
 */
export function unescape(body: string, mark: string): string | null {
  if (!/["'\\\n]/.test(body)) return body;
  let isValid = true;
  const text = body.replace(escaped, (found, octal?: string, byte?: string, short?: string, long?: string) => {
    if (octal !== undefined) return byteChar(Number.parseInt(octal, 8));
    if (byte !== undefined) return byteChar(Number.parseInt(byte, 16));
    const code = short ?? long;
    const char = code === undefined ? unescapeChar(found, mark) : fromCode(Number.parseInt(code, 16));
    isValid &&= char !== null;
    return char ?? '';
  });
  return isValid ? text : null;
}

const escaped = /\\(?:([0-3][0-7]{2})|x([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|[^])|["'\\\n]/g;

function fromCode(code: number): string | null {
  return code > 0x10ffff || (code >= 0xd800 && code < 0xe000) ? null : String.fromCodePoint(code);
}

/**
 * Decodes a simple escape such as `\n`, or checks an unescaped quote, backslash, or line break. Null if it is invalid.
 */
function unescapeChar(found: string, mark: string): string | null {
  if (found.length === 1) return found === mark || found === '\\' || found === '\n' ? null : found;
  return found.charAt(1) === mark ? mark : (unescapedChars.get(found) ?? null);
}

const needsEscape = /["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u;
const unprintable = /["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu;
const beyondAscii = /["\\]|[^ -~]/gu;

const shortEscapes: ReadonlyMap<string, string> = new Map([
  ['\x07', '\\a'],
  ['\b', '\\b'],
  ['\f', '\\f'],
  ['\n', '\\n'],
  ['\r', '\\r'],
  ['\t', '\\t'],
  ['\v', '\\v'],
  ['\\', '\\\\'],
]);
const unescapedChars = new Map([...shortEscapes].map(([char, escape]) => [escape, char]));

function escapeChar(char: string): string {
  if (char === '"') return '\\"';
  const short = shortEscapes.get(char);
  if (short !== undefined) return short;
  const byte = getInvalidByte(char);
  if (byte !== null) return `\\x${hex(byte, 2)}`;
  const code = isReplaced(char) ? 0xfffd : (char.codePointAt(0) ?? 0);
  if (code < 0x20 || code === 0x7f) return `\\x${hex(code, 2)}`;
  return code < 0x10000 ? `\\u${hex(code, 4)}` : `\\U${hex(code, 8)}`;
}

/** Returns whether a character must become U+FFFD: it is a lone surrogate that doesn't encode an invalid UTF-8 byte. */
function isReplaced(char: string): boolean {
  return !char.isWellFormed() && getInvalidByte(char) === null;
}

function toChar(code: number): string {
  return code >= 0 && code <= 0x10ffff && (code < 0xd800 || code > 0xdfff) ? String.fromCodePoint(code) : '\ufffd';
}

function hex(code: number, digits: number): string {
  return code.toString(16).padStart(digits, '0');
}
