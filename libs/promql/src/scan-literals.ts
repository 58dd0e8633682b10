import { ParseFailure } from './parse-error';

interface ScannedNumber {
  /** Null if the text is neither a number nor a duration. `end` is then just past the first invalid character. */
  readonly kind: 'number' | 'duration' | null;
  readonly end: number;
}

const DECIMAL = '0123456789';
const HEXADECIMAL = '0123456789abcdefABCDEF';

/**
 * Finds the end of a number or duration. Its value may still be invalid (`1.2s`, `.1.2`); parsing it reports that.
 * Source: Prometheus `promql/parser/lex.go`, `scanNumber` and `acceptRemainingDuration`.
 */
export function scanNumber(text: string, start: number): ScannedNumber {
  const cursor = new Cursor(text, start);
  if (isNumber(cursor)) return { kind: 'number', end: cursor.at };
  const isDuration = endsAsDuration(cursor);
  return { kind: isDuration ? 'duration' : null, end: cursor.at };
}

class Cursor {
  constructor(
    readonly text: string,
    public at: number,
  ) {}

  get char(): string {
    return this.text.charAt(this.at);
  }

  /** Skips the next character if it is one of `chars`. */
  accept(chars: string): boolean {
    if (this.char === '' || !chars.includes(this.char)) return false;
    this.at++;
    return true;
  }
}

/** The characters that may not directly follow an exponent marker or an underscore in a number. */
const NO_DIGITS = '._eE';

function isNumber(cursor: Cursor): boolean {
  const digits = cursor.accept('0') && cursor.accept('xX') ? HEXADECIMAL : DECIMAL;
  if (digits === HEXADECIMAL) cursor.accept('_');
  cursor.accept('.');
  cursor.accept(digits);
  // A leading point doesn't set `hasPoint`, so `.1.2` is scanned as one number, which the parser then rejects.
  let hasPoint = false;
  let hasExponent = false;
  for (;;) {
    if (cursor.accept('.')) {
      if (hasPoint || cursor.accept('_.') || digits === HEXADECIMAL) return false;
      hasPoint = true;
    } else if (cursor.accept('eE')) {
      // As in Prometheus, this also applies to hexadecimal numbers, where an `e` at this position is read as an
      // exponent.
      if (hasExponent) return false;
      hasExponent = true;
      cursor.accept('+-');
      if (cursor.accept(NO_DIGITS) || cursor.char === '') return false;
    } else if (cursor.accept('_')) {
      if (cursor.accept(NO_DIGITS) || cursor.char === '') return false;
    } else {
      if (!cursor.accept(digits)) return !/^\w/.test(cursor.char);
      while (cursor.accept(digits));
    }
  }
}

/** Whether the text after the first digits makes it a duration. */
function endsAsDuration(cursor: Cursor): boolean {
  // `y` is only allowed as the first unit. Invalid units such as `hs` are detected when the duration is parsed.
  for (let units = 'smhdwy'; ; units = 'smhdw') {
    if (!cursor.accept(units)) return false;
    cursor.accept('s');
    if (!cursor.accept(DECIMAL)) break;
    while (cursor.accept(DECIMAL));
  }
  if (!/^\w/.test(cursor.char)) return true;
  cursor.at++;
  return false;
}

/**
 * Finds the end of a quoted text, after the closing quote. Throws if the text is invalid. Source: Prometheus
 * `promql/parser/lex.go`, `lexString`, `lexRawString`, `lexEscape`.
 */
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
