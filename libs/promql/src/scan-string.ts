import { ParseFailure } from './parse-error';

/** Finds the end of a quoted text, after the closing quote. Throws if the text is invalid. Source: Prometheus
 *  `promql/parser/lex.go`, `lexString`, `lexRawString`, `lexEscape`. */
export function scanString(text: string, start: number): number {
  const mark = text.charAt(start);
  const fail = (message: string): never => {
    throw new ParseFailure(start, text.length, message);
  };
  const isRaw = mark === '`';
  for (let at = start + 1; ; at++) {
    const code = text.codePointAt(at);
    if (code === undefined) return fail(isRaw ? 'unterminated raw string' : 'unterminated quoted string');
    if (code === 0xfffd || (code >= 0xd800 && code < 0xe000)) return fail('invalid UTF-8 rune');
    if (code > 0xffff) at++;
    if (text.charAt(at) === mark) return at + 1;
    if (isRaw) continue;
    if (code === NEWLINE) return fail('unterminated quoted string');
    if (code === BACKSLASH) at = escapeEnd(text, at + 1, mark, fail) - 1;
  }
}

const NEWLINE = 0x0a;
const BACKSLASH = 0x5c;

interface NumericEscape {
  readonly digits: number;
  readonly base: 8 | 16;
  readonly max: number;
}

const octal: NumericEscape = { digits: 3, base: 8, max: 255 };
const numericEscapes: Readonly<Record<string, NumericEscape>> = {
  x: { digits: 2, base: 16, max: 255 },
  u: { digits: 4, base: 16, max: 0x10ffff },
  U: { digits: 8, base: 16, max: 0x10ffff },
};

/** The index after an escape. `at` is the index after its backslash. */
function escapeEnd(text: string, at: number, mark: string, fail: (message: string) => never): number {
  const kind = text.charAt(at);
  if (kind === '') return fail('escape sequence not terminated');
  if (`abfnrtv\\${mark}`.includes(kind)) return at + 1;
  const isOctal = kind >= '0' && kind <= '7';
  const escape = isOctal ? octal : numericEscapes[kind];
  if (escape === undefined) return fail(`unknown escape sequence ${unicodeName(text, at)}`);
  const start = isOctal ? at : at + 1;
  const end = start + escape.digits;
  for (let index = start; index < end; index++) {
    if (index >= text.length) return fail('escape sequence not terminated');
    if (Number.isNaN(Number.parseInt(text.charAt(index), escape.base)))
      return fail(`illegal character ${unicodeName(text, index)} in escape sequence`);
  }
  const code = Number.parseInt(text.slice(start, end), escape.base);
  const isCharacter = code <= escape.max && (code < 0xd800 || code >= 0xe000);
  return isCharacter ? end : fail('escape sequence is an invalid Unicode code point');
}

/** Formats a character as `U+0071 'q'`, like Go's `%#U`. */
function unicodeName(text: string, at: number): string {
  const code = text.codePointAt(at) ?? 0;
  const name = `U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
  const char = String.fromCodePoint(code);
  return /[\p{L}\p{M}\p{N}\p{P}\p{S} ]/u.test(char) ? `${name} '${char}'` : name;
}
