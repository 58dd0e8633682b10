import type { Expression, ValueType } from './ast';
import { FUNCTIONS } from './functions';

/** The type of the result of a parsed expression. */
export function valueTypeOf(expression: Expression): ValueType {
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
      return valueTypeOf(expression.inner);
    case 'unary':
      return valueTypeOf(expression.operand);
    case 'binary': {
      const areScalars = valueTypeOf(expression.left) === 'scalar' && valueTypeOf(expression.right) === 'scalar';
      return areScalars ? 'scalar' : 'vector';
    }
    case 'call':
      return FUNCTIONS.get(expression.name)?.returns ?? 'vector';
  }
}

/** The name of a type in Prometheus' documentation and errors. */
export function typeName(type: ValueType): string {
  return type === 'vector' ? 'instant vector' : type === 'matrix' ? 'range vector' : type;
}
