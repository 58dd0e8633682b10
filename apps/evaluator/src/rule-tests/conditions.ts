import type { Expression } from '@tocsin/promql/ast';
import { valueTypeOf } from '@tocsin/promql/expressions';
import { printExpression } from '@tocsin/promql/print-expression';

/** A part of an expression that decides whether it has a result. */
export interface Condition {
  /** Such as `disk_free < 10`. */
  readonly text: string;
  /** What is compared: `disk_free`. Without a comparison, the whole part. */
  readonly compared: Expression;
}

const COMPARISONS: ReadonlySet<string> = new Set(['==', '!=', '<=', '<', '>=', '>']);
const SET_OPERATORS: ReadonlySet<string> = new Set(['and', 'or', 'unless']);

/** The conditions of a rule, in written order: the operands of `and`, `or` and `unless`. */
export function conditionsOf(expression: Expression): Condition[] {
  if (expression.kind === 'parentheses') return conditionsOf(expression.inner);
  const text = printExpression(expression);
  if (expression.kind !== 'binary') return [{ text, compared: expression }];
  const { operator, left, right } = expression;
  if (SET_OPERATORS.has(operator)) return [...conditionsOf(left), ...conditionsOf(right)];
  if (!COMPARISONS.has(operator)) return [{ text, compared: expression }];
  return [{ text, compared: valueTypeOf(left) === 'scalar' ? right : left }];
}
