import type { Expression, VectorSelector } from './ast';

/** The expression with other operands: see `operandsOf`. The operand of a range selector stays a selector. */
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

/** The expression with other selectors. */
export function replaceSelectors(node: Expression, replace: (selector: VectorSelector) => VectorSelector): Expression {
  if (node.kind === 'vectorSelector') return replace(node);
  return mapOperands(node, (operand) => replaceSelectors(operand, replace));
}
