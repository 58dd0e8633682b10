import type { Expression, VectorSelector } from './ast';
import { lengthOf } from './inputs-of';
import { operandsOf } from './operands-of';

/** How old the sample of an instant selector may be by default, ms. Source: Prometheus, `--query.lookback-delta`. */
export const DEFAULT_LOOKBACK_MS = 300_000;

/** How old the samples are that an expression needs, ms: its offsets and the longest range. Computed durations count as 0. -Infinity if
 *  it reads none, or only those of fixed times.
 *
 *  The first points of a subquery would need older samples for the ranges in it. Without them, only these points are incomplete.
 *  `subqueryMs`: the longest range of the subqueries around the expression. */
export function lookbackOf(expression: Expression, subqueryMs = 0): number {
  switch (expression.kind) {
    case 'vectorSelector':
      // Without an offset, it usually needs only the newest sample.
      return offsetOf(expression) + Math.max(subqueryMs, expression.offset === 0 ? 0 : DEFAULT_LOOKBACK_MS);
    case 'matrixSelector':
      return offsetOf(expression.selector) + Math.max(subqueryMs, lengthOf(expression.range));
    case 'subquery':
      return offsetOf(expression) + lookbackOf(expression.inner, Math.max(subqueryMs, lengthOf(expression.range)));
    default:
      return Math.max(...operandsOf(expression).map((operand) => lookbackOf(operand, subqueryMs)));
  }
}

function offsetOf({ at, offset }: Pick<VectorSelector, 'at' | 'offset'>): number {
  return typeof at === 'object' && at !== null ? -Infinity : lengthOf(offset);
}
