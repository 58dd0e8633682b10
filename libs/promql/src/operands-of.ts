import type { ComparisonOperator, Expression, SetOperator, VectorSelector } from './ast';

/** The expressions directly inside an expression, in written order. */
export function operandsOf(expression: Expression): readonly Expression[] {
  switch (expression.kind) {
    case 'number':
    case 'string':
    case 'vectorSelector':
      return [];
    case 'matrixSelector':
      return [expression.selector];
    case 'parentheses':
    case 'subquery':
      return [expression.inner];
    case 'unary':
      return [expression.operand];
    case 'binary':
      return [expression.left, expression.right];
    case 'aggregation':
      return expression.parameter === null ? [expression.body] : [expression.parameter, expression.body];
    case 'call':
      return expression.args;
  }
}

export function withoutParentheses(expression: Expression): Expression {
  return expression.kind === 'parentheses' ? withoutParentheses(expression.inner) : expression;
}

/** All selectors of an expression in written order, including those inside range selectors. */
export function selectorsOf(expression: Expression): readonly VectorSelector[] {
  return expression.kind === 'vectorSelector' ? [expression] : operandsOf(expression).flatMap(selectorsOf);
}

export const COMPARISONS: Readonly<Record<ComparisonOperator, (left: number, right: number) => boolean>> = {
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
};

export function isComparison(operator: string): operator is ComparisonOperator {
  return Object.hasOwn(COMPARISONS, operator);
}

export function isSetOperator(operator: string): operator is SetOperator {
  return operator === 'and' || operator === 'or' || operator === 'unless';
}
