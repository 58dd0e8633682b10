import { formatFloat } from '@tocsin/go/number/format-float';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { DurationOperand, NumberLiteral, TimeSpan } from './ast';

/** Prints a number without an exponent, or as a duration if it was written as one. */
export function printNumber({ value, isDuration }: NumberLiteral): string {
  if (isDuration) return printMs(Math.trunc(value * 1e9) / 1e6);
  const text = String(value);
  return /^-?[1-9][0-9.]*$/.test(text) ? text : formatFloat(value, 'f');
}

/** Prints a range, step or offset. */
export function printSpan(span: TimeSpan): string {
  return typeof span === 'number' ? printMs(span) : printDuration(span);
}

function printDuration(duration: DurationOperand): string {
  switch (duration.kind) {
    case 'number':
      return printNumber(duration);
    case 'queryDuration':
      return `${duration.name}()`;
    case 'durationExtreme':
      return `${duration.name}(${printDuration(duration.left)}, ${printDuration(duration.right)})`;
    case 'durationNegation':
      return `-${printDuration(duration.operand)}`;
    case 'durationParentheses':
      return `(${printDuration(duration.inner)})`;
    case 'durationArithmetic':
      return `${printDuration(duration.left)} ${duration.operator} ${printDuration(duration.right)}`;
  }
}

/** Prints whole ms; fractions are cut off. */
function printMs(ms: number): string {
  return (ms < 0 ? '-' : '') + formatPrometheusDuration(Math.trunc(Math.abs(ms)));
}
