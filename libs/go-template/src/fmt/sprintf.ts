import { decodeSplitUtf8 } from '@tocsin/go/text/strings';
import { getGoType } from '../basic-types';
import type { Budget } from '../budget';
import { unwrapScalar, type Value } from '../value';
import { PLAIN, type Spec } from './format-verbs';
import { printArg } from './print-value';

/** Largest width and precision; larger ones are errors. */
const MAX_NUMBER = 1_000_000;

/** Go's `fmt.Sprintf`. */
export function sprintf(format: string, args: readonly Value[], budget: Budget): string {
  return decodeSplitUtf8(new Formatting(format, args, budget).text());
}

class Formatting {
  private at = 0;
  private arg = 0;
  private isGoodArg = true;
  private isAfterIndex = false;
  private isReordered = false;
  private out = '';

  constructor(
    readonly format: string,
    readonly args: readonly Value[],
    readonly budget: Budget,
  ) {}

  text(): string {
    const { format } = this;
    while (this.at < format.length) {
      const next = format.indexOf('%', this.at);
      this.write(format.slice(this.at, next < 0 ? undefined : next));
      if (next < 0) break;
      this.at = next + 1;
      this.isGoodArg = true;
      this.budget.spend(1);
      this.write(this.directive());
    }
    if (!this.isReordered && this.arg < this.args.length) this.write(this.extra());
    return this.out;
  }

  private write(text: string): void {
    this.out += text;
    this.budget.checkLength(this.out.length);
    this.budget.spend(text.length >> 6);
  }

  private directive(): string {
    const flags = this.flags();
    this.isAfterIndex = this.argNumber();
    let problems = '';
    let width: number | null = null;
    let { minus, zero } = flags;
    if (this.format[this.at] === '*') {
      this.at++;
      width = this.intArg();
      if (width === null) problems += '%!(BADWIDTH)';
      if (width !== null && width < 0) {
        width = -width;
        minus = true;
        zero = false;
      }
      this.isAfterIndex = false;
    } else {
      width = this.number();
      if (this.isAfterIndex && width !== null) this.isGoodArg = false;
    }
    const { precision, problem } = this.precision();
    if (!this.isAfterIndex) this.isAfterIndex = this.argNumber();
    const code = this.format.codePointAt(this.at);
    if (code === undefined) return `${problems}${problem}%!(NOVERB)`;
    const verb = String.fromCodePoint(code);
    this.at += verb.length;
    this.budget.allowLength((width ?? 0) + (precision ?? 0));
    return problems + problem + this.verb(verb, { ...flags, minus, zero, width, precision });
  }

  private verb(found: string, spec: Spec): string {
    const verb = /[\ud800-\udfff]/u.test(found) ? '\ufffd' : found;
    if (verb === '%') return '%';
    if (!this.isGoodArg) return `%!${verb}(BADINDEX)`;
    const arg = this.args[this.arg];
    if (arg === undefined) return `%!${verb}(MISSING)`;
    this.arg++;
    if (verb !== 'v' && verb !== 'w') return printArg(arg, verb, spec, this.budget);
    const asSource = { ...spec, sharpV: spec.sharp, sharp: false, plusV: spec.plus, plus: false };
    return printArg(arg, verb, asSource, this.budget);
  }

  private flags(): Spec {
    const start = this.at;
    while (this.at < this.format.length && '#0+- '.includes(this.format.charAt(this.at))) this.at++;
    const flags = this.format.slice(start, this.at);
    const has = (flag: string): boolean => flags.includes(flag);
    return { ...PLAIN, plus: has('+'), minus: has('-'), sharp: has('#'), space: has(' '), zero: has('0') };
  }

  private precision(): { precision: number | null; problem: string } {
    const { format } = this;
    if (format[this.at] !== '.' || this.at + 1 >= format.length) return { precision: null, problem: '' };
    this.at++;
    if (this.isAfterIndex) this.isGoodArg = false;
    this.isAfterIndex = this.argNumber();
    if (format[this.at] !== '*') return { precision: this.number() ?? 0, problem: '' };
    this.at++;
    this.isAfterIndex = false;
    const given = this.intArg();
    const precision = given !== null && given >= 0 ? given : null;
    return { precision, problem: precision === null ? '%!(BADPREC)' : '' };
  }

  /** Reads a decimal number. If it is far too large, the rest of the format is skipped, as in Go. */
  private number(): number | null {
    const start = this.at;
    let number = 0;
    for (; isDigit(this.format[this.at]); this.at++) {
      if (number > MAX_NUMBER) {
        this.at = this.format.length;
        return null;
      }
      number = number * 10 + Number(this.format[this.at]);
    }
    return this.at > start ? number : null;
  }

  /** Consumes the next argument as the width or precision for a `*`, as in `%*d`. Null if it isn't a valid integer. */
  private intArg(): number | null {
    const arg = this.args[this.arg];
    if (arg === undefined) return null;
    this.arg++;
    const value = unwrapScalar(arg);
    if (typeof value !== 'bigint' || value > MAX_NUMBER || value < -MAX_NUMBER) return null;
    return Number(value);
  }

  /**
   * Reads an explicit argument index, such as the `[2]` in `%[2]d`. Returns false if there is none or it is malformed.
   */
  private argNumber(): boolean {
    if (this.format[this.at] !== '[') return false;
    this.isReordered = true;
    const close = this.format.indexOf(']', this.at);
    const start = this.at + 1;
    this.budget.spend(((close < 0 ? this.format.length : close) - start) >> 6);
    if (close < 0) {
      this.at = start;
      this.isGoodArg = false;
      return false;
    }
    this.at = close + 1;
    const digits = this.format.slice(start, close);
    const isNumber = /^[0-9]+$/.test(digits) && Number(digits.slice(0, -1)) <= MAX_NUMBER;
    const index = Number(digits) - 1;
    if (isNumber && index >= 0 && index < this.args.length) {
      this.arg = index;
      return true;
    }
    this.isGoodArg = false;
    return isNumber;
  }

  private extra(): string {
    const rest = this.args.slice(this.arg).map((arg) => {
      if (arg === null) return '<nil>';
      return `${getGoType(arg).name}=${printArg(arg, 'v', PLAIN, this.budget)}`;
    });
    return `%!(EXTRA ${rest.join(', ')})`;
  }
}

function isDigit(char: string | undefined): boolean {
  return char !== undefined && char >= '0' && char <= '9';
}

/** Go's `fmt.Sprint`: puts a space between two operands if neither is a string. */
export function sprint(args: readonly Value[], budget: Budget): string {
  const [first] = args;
  if (args.length === 1 && typeof first === 'string') return first;
  return decodeSplitUtf8(printAll(args, budget, (place) => !isText(args[place]) && !isText(args[place - 1])));
}

/** Go's `fmt.Sprintln`: puts spaces between all operands and a newline at the end. */
export function sprintln(args: readonly Value[], budget: Budget): string {
  return decodeSplitUtf8(`${printAll(args, budget, () => true)}\n`);
}

function printAll(args: readonly Value[], budget: Budget, hasSpaceBefore: (place: number) => boolean): string {
  let text = '';
  args.forEach((arg, place) => {
    text += (place > 0 && hasSpaceBefore(place) ? ' ' : '') + printArg(arg, 'v', PLAIN, budget);
    budget.spend(1);
    budget.checkLength(text.length);
  });
  budget.spend(text.length >> 6);
  return text;
}

function isText(value: Value | undefined): boolean {
  return typeof unwrapScalar(value) === 'string';
}
