import type { ArithmeticOperator, BinaryOperator, ComparisonOperator } from '@tocsin/promql/ast';
import { COMPARISONS } from '@tocsin/promql/operands-of';
import { ARITHMETIC } from '../numbers/arithmetic';

export function isArithmetic(operator: BinaryOperator): operator is ArithmeticOperator {
  return Object.hasOwn(ARITHMETIC, operator);
}

/** Computes the result of an operator for two numbers; null if a comparison removes the series. */
export type PairFunction = (left: number, right: number) => number | null;

/** `returnsBool`: comparisons give 0 or 1. Otherwise they give the left value where they are true. */
export function pairFunction(operator: ArithmeticOperator | ComparisonOperator, returnsBool: boolean): PairFunction {
  if (isArithmetic(operator)) return ARITHMETIC[operator];
  const holds = COMPARISONS[operator];
  if (returnsBool) return (left, right) => (holds(left, right) ? 1 : 0);
  return (left, right) => (holds(left, right) ? left : null);
}
