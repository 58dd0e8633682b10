import type { DurationOperand, EvaluationTime, TimeSpan } from '@tocsin/promql/ast';
import { ARITHMETIC, larger, smaller } from '../numbers/arithmetic';
import { EvaluationError } from '../query-result';

/**
 * The start, end, and step of a query, which expressions such as `@ start()` and `step()` refer to. In an instant
 * query, the start equals the end, and the step is 0.
 */
export interface QueryTimes {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** The fixed time of the modifier `@`, epoch ms; null without one. */
export function fixedTime(at: EvaluationTime, { startMs, endMs }: QueryTimes): number | null {
  if (at === null) return null;
  return at === 'start' ? startMs : at === 'end' ? endMs : at.timestampMs;
}

/** Evaluates the duration of an `offset` modifier, which may be an expression, to whole ms. */
export function offsetMs(span: TimeSpan, times: QueryTimes): number {
  return typeof span === 'number' ? Math.trunc(span) : computeSpan(span, times);
}

/** Returns the length of a range or step in whole ms. Throws if a duration expression isn't positive. */
export function lengthMs(span: TimeSpan, times: QueryTimes): number {
  if (typeof span === 'number') return Math.trunc(span);
  const length = computeSpan(span, times);
  if (length <= 0) throw spanError(span, 'duration must be greater than 0');
  return length;
}

function computeSpan(span: Exclude<TimeSpan, number>, times: QueryTimes): number {
  const seconds = evaluateSeconds(span, times);
  if (!Number.isFinite(seconds)) throw spanError(span, 'duration is NaN or infinite');
  if (Math.abs(seconds) > 2 ** 63 / 1e9) throw spanError(span, 'duration is out of range');
  return Math.trunc(seconds * 1000);
}

function spanError({ start, end }: DurationOperand, problem: string): EvaluationError {
  return new EvaluationError(`${start}:${end}: ${problem}`);
}

function evaluateSeconds(span: DurationOperand, times: QueryTimes): number {
  switch (span.kind) {
    case 'number':
      return span.value;
    case 'durationParentheses':
      return evaluateSeconds(span.inner, times);
    case 'durationNegation':
      return -evaluateSeconds(span.operand, times);
    case 'queryDuration':
      return (span.name === 'step' ? times.stepMs : times.endMs - times.startMs) / 1000;
    case 'durationExtreme': {
      const left = evaluateSeconds(span.left, times);
      const right = evaluateSeconds(span.right, times);
      return span.name === 'max_of' ? larger(left, right) : smaller(left, right);
    }
    case 'durationArithmetic': {
      const left = evaluateSeconds(span.left, times);
      const right = evaluateSeconds(span.right, times);
      if (right === 0 && span.operator === '/') throw spanError(span, 'division by zero');
      if (right === 0 && span.operator === '%') throw spanError(span, 'modulo by zero');
      return ARITHMETIC[span.operator](left, right);
    }
  }
}
