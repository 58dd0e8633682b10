export interface ScannedNumber {
  /** Null if the text is neither. `end` is then after the first invalid character. */
  readonly kind: 'number' | 'duration' | null;
  readonly end: number;
}

const DECIMAL = '0123456789';
const HEXADECIMAL = '0123456789abcdefABCDEF';

/** Finds the end of a number or duration. Its value may still be invalid (`1.2s`, `.1.2`); parsing it reports that.
 *  Source: Prometheus `promql/parser/lex.go`, `scanNumber` and `acceptRemainingDuration`. */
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

/** Not allowed after an exponent or an underscore. */
const NO_DIGITS = '._eE';

function isNumber(cursor: Cursor): boolean {
  const digits = cursor.accept('0') && cursor.accept('xX') ? HEXADECIMAL : DECIMAL;
  if (digits === HEXADECIMAL) cursor.accept('_');
  cursor.accept('.');
  cursor.accept(digits);
  // A point at the start does not count, so `.1.2` is one (invalid) number.
  let hasPoint = false;
  let hasExponent = false;
  for (;;) {
    if (cursor.accept('.')) {
      if (hasPoint || cursor.accept('_.') || digits === HEXADECIMAL) return false;
      hasPoint = true;
    } else if (cursor.accept('eE')) {
      // Also in hexadecimal numbers: an `e` after the first digit, a point or an underscore is read as an exponent.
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
  // Years are only allowed first. Invalid units such as `hs` are detected when the duration is parsed.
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
