import type { Call, ComparisonOperator, Expression, SetOperator, ValueType, VectorSelector } from './ast';
import { FUNCTIONS } from './functions';

/** The expressions directly inside an expression, in written order. */
export function listOperands(expression: Expression): readonly Expression[] {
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

/** Returns the expression inside any enclosing parentheses. */
export function withoutParentheses(expression: Expression): Expression {
  return expression.kind === 'parentheses' ? withoutParentheses(expression.inner) : expression;
}

/** All selectors of an expression in written order, including those inside range selectors. */
export function listSelectors(expression: Expression): readonly VectorSelector[] {
  return expression.kind === 'vectorSelector' ? [expression] : listOperands(expression).flatMap(listSelectors);
}

export const COMPARISONS: Readonly<Record<ComparisonOperator, (left: number, right: number) => boolean>> = {
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
};

/** Returns whether an operator is one of `==`, `!=`, `<`, `<=`, `>`, and `>=`. */
export function isComparison(operator: string): operator is ComparisonOperator {
  return Object.hasOwn(COMPARISONS, operator);
}

/** Returns whether an operator is `and`, `or`, or `unless`. */
export function isSetOperator(operator: string): operator is SetOperator {
  return operator === 'and' || operator === 'or' || operator === 'unless';
}

/**
 * Returns a copy of a node with `map` applied to its direct operands. A range selector's operand must stay a selector.
 */
export function mapOperands(node: Expression, map: (operand: Expression) => Expression): Expression {
  switch (node.kind) {
    case 'number':
    case 'string':
    case 'vectorSelector':
      return node;
    case 'matrixSelector':
      return { ...node, selector: map(node.selector) as VectorSelector };
    case 'parentheses':
    case 'subquery':
      return { ...node, inner: map(node.inner) };
    case 'unary':
      return { ...node, operand: map(node.operand) };
    case 'binary':
      return { ...node, left: map(node.left), right: map(node.right) };
    case 'aggregation':
      return { ...node, parameter: node.parameter && map(node.parameter), body: map(node.body) };
    case 'call':
      return { ...node, args: node.args.map(map) };
  }
}

/** Returns a copy of an expression with `replace` applied to every selector. */
export function replaceSelectors(node: Expression, replace: (selector: VectorSelector) => VectorSelector): Expression {
  if (node.kind === 'vectorSelector') return replace(node);
  return mapOperands(node, (operand) => replaceSelectors(operand, replace));
}

/** The type of the result of a parsed expression. */
export function getValueType(expression: Expression): ValueType {
  switch (expression.kind) {
    case 'aggregation':
    case 'vectorSelector':
      return 'vector';
    case 'matrixSelector':
    case 'subquery':
      return 'matrix';
    case 'number':
      return 'scalar';
    case 'string':
      return 'string';
    case 'parentheses':
      return getValueType(expression.inner);
    case 'unary':
      return getValueType(expression.operand);
    case 'binary': {
      const areScalars = getValueType(expression.left) === 'scalar' && getValueType(expression.right) === 'scalar';
      return areScalars ? 'scalar' : 'vector';
    }
    case 'call':
      return FUNCTIONS.get(expression.name)?.returns ?? 'vector';
  }
}

/** The name of a type in Prometheus's documentation and errors. */
export function describeValueType(type: ValueType): string {
  return type === 'vector' ? 'instant vector' : type === 'matrix' ? 'range vector' : type;
}

/** Returns a required argument of a function call. Throws if it is missing, which the parser has already ruled out. */
export function getArgument(call: Call, index: number): Expression {
  const argument = call.args[index];
  if (argument === undefined) throw new Error(`${call.name}() has no argument ${index + 1}`);
  return argument;
}

/** Returns the value of a string literal, which may be in parentheses, or '' for any other expression. */
export function getStringValue(expression: Expression): string {
  const inner = withoutParentheses(expression);
  return inner.kind === 'string' ? inner.value : '';
}
