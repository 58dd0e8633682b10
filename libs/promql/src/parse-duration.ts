import type { DurationArithmetic, DurationOperand, NumberLiteral, SourceRange, TimeSpan } from './ast';
import { numberLiteral, roundHalfAway } from './literals';
import type { TokenStream } from './token-stream';
import type { Token } from './tokens';

/** The longest duration in seconds that fits in Go's `time.Duration`, an int64 of nanoseconds. */
const MAX_SECONDS = 2 ** 63 / 1e9;

const precedences: ReadonlyMap<string, number> = new Map([
  ['+', 1],
  ['-', 1],
  ['*', 2],
  ['/', 2],
  ['%', 2],
  ['^', 3],
]);
const POWER = 3;

/** Parses a duration in brackets. */
export function parseRange(tokens: TokenStream): TimeSpan {
  const duration = new DurationParser(tokens).parse(0);
  if (duration.kind === 'number' && duration.value <= 0) tokens.fail(duration, 'duration must be greater than 0');
  return timeSpan(duration);
}

/**
 * Parses the duration after `offset`. In `x offset 5m + 1`, the `+` belongs to the surrounding expression. Operators
 * are part of the duration only if it starts with a parenthesis, as in `offset (5m + 1)`, or with two signs.
 */
export function parseOffset(tokens: TokenStream): TimeSpan {
  return timeSpan(new DurationParser(tokens).parseOffset());
}

function timeSpan(duration: DurationOperand): TimeSpan {
  if (duration.kind !== 'number') return duration;
  const ms = roundHalfAway(duration.value * 1e9) / 1e6;
  const whole = Math.round(ms);
  // Long durations in seconds are not exact to the ns. Round to the ms if the difference is less than 1 µs.
  return whole !== 0 && Math.abs(ms - whole) < 1e-3 ? whole : ms;
}

class DurationParser {
  constructor(readonly tokens: TokenStream) {}

  parse(minPrecedence: number): DurationOperand {
    const depth = this.tokens.descend();
    const duration = this.operators(this.operand(), minPrecedence);
    this.tokens.ascendTo(depth);
    return duration;
  }

  parseOffset(): DurationOperand {
    const first = this.tokens.peek();
    if (first.kind === '(') return this.operators(this.operand(), 0);
    if (first.kind !== '+' && first.kind !== '-') return this.operand();
    const sign = this.tokens.take();
    const next = this.tokens.peek().kind;
    if (next !== '+' && next !== '-') return this.signed(sign, this.operand(sign));
    return this.operators(this.signed(sign, this.parse(POWER)), 0);
  }

  private operators(first: DurationOperand, minPrecedence: number): DurationOperand {
    let left = first;
    for (;;) {
      const { kind } = this.tokens.peek();
      const precedence = precedences.get(kind);
      if (precedence === undefined || precedence < minPrecedence || !isArithmetic(kind)) return left;
      const operator = this.tokens.take();
      this.tokens.descend(1);
      const right = this.parse(precedence === POWER ? POWER : precedence + 1);
      if ((kind === '/' || kind === '%') && right.kind === 'number' && right.value === 0)
        this.tokens.fail(operator, kind === '/' ? 'division by zero' : 'modulo by zero');
      left = { kind: 'durationArithmetic', operator: kind, left, right, start: left.start, end: right.end };
    }
  }

  /**
   * Parses a number, a function, or parentheses. `sign` is the preceding `+` or `-`, if any; an out-of-range error then
   * points at the sign instead of the number.
   */
  private operand(sign: Token | null = null): DurationOperand {
    const token = this.tokens.peek();
    switch (token.kind) {
      case 'number':
      case 'duration':
        return this.inBounds(numberLiteral(this.tokens, this.tokens.take()), sign ?? token);
      case '+':
      case '-':
        return this.signed(this.tokens.take(), this.parse(POWER));
      case 'step':
      case 'range': {
        const { start } = this.tokens.take();
        this.tokens.expect('(');
        const { end } = this.tokens.expect(')');
        return { kind: 'queryDuration', name: token.kind, start, end };
      }
      case 'max_of':
      case 'min_of': {
        const { start } = this.tokens.take();
        this.tokens.expect('(');
        const left = this.parse(0);
        this.tokens.expect(',');
        const right = this.parse(0);
        const { end } = this.tokens.expect(')');
        return { kind: 'durationExtreme', name: token.kind, left, right, start, end };
      }
      case '(': {
        const open = this.tokens.take();
        const inner = this.parse(0);
        return parenthesised(inner, open, this.tokens.expect(')'));
      }
      default:
        return this.tokens.unexpected();
    }
  }

  private signed(sign: Token, operand: DurationOperand): DurationOperand {
    if (operand.kind === 'number') {
      const value = sign.kind === '-' ? -operand.value : operand.value;
      return this.inBounds({ ...operand, value, start: sign.start }, sign);
    }
    if (sign.kind === '+') return operand;
    return { kind: 'durationNegation', operand, start: sign.start, end: operand.end };
  }

  private inBounds(literal: NumberLiteral, place: SourceRange): NumberLiteral {
    if (!(Math.abs(literal.value) <= MAX_SECONDS)) this.tokens.fail(place, 'duration out of range');
    return literal;
  }
}

function isArithmetic(kind: string): kind is DurationArithmetic['operator'] {
  return precedences.has(kind);
}

/** Creates a parentheses node; double parentheses become one. */
function parenthesised(inner: DurationOperand, { start }: SourceRange, { end }: SourceRange): DurationOperand {
  return inner.kind === 'durationParentheses' ? inner : { kind: 'durationParentheses', inner, start, end };
}
