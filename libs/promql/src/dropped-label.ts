import type { Aggregation, BinaryOperation, Call, Expression } from './ast';
import { SELECTING_AGGREGATIONS } from './expression-inputs';
import { getValueType, listOperands, withoutParentheses } from './expressions';

/**
 * Finds the operation that keeps a label of the selected series out of an expression's result. Returns a short form of
 * it, such as `sum by (job)`, `on (instance)`, or `absent(…)`. Null if the result can have the label.
 */
export function findDroppingOperation(node: Expression, label: string): string | null {
  if (node.kind === 'aggregation') return findInAggregation(node, label);
  if (node.kind === 'binary') return findInBinaryOperation(node, label);
  if (node.kind === 'call') return findInCall(node, label);
  return findInOperands(node, label);
}

/** Searches the first operand that has series, because the result gets its labels from that operand. */
function findInOperands(node: Expression, label: string): string | null {
  const operand = listOperands(node).find((one) => ['vector', 'matrix'].includes(getValueType(one)));
  return operand === undefined ? null : findDroppingOperation(operand, label);
}

function findInAggregation({ operator, grouping, labels, body }: Aggregation, label: string): string | null {
  const keepsLabel = SELECTING_AGGREGATIONS.has(operator) || labels.includes(label) === (grouping === 'by');
  if (keepsLabel) return findDroppingOperation(body, label);
  return labels.length === 0 ? `${operator}(…)` : `${operator} ${grouping} (${labels.join(', ')})`;
}

function findInBinaryOperation(node: BinaryOperation, label: string): string | null {
  const { operator, left, right, matching } = node;
  // The result of `or` lacks the label only if both sides drop it.
  if (operator === 'or') return findDroppingOperation(right, label) && findDroppingOperation(left, label);
  if (matching === null || operator === 'and' || operator === 'unless') return findInOperands(node, label);
  const { by, labels, group } = matching;
  if (group !== null) {
    const [many, one] = group.many === 'left' ? [left, right] : [right, left];
    return findDroppingOperation(group.include.includes(label) ? one : many, label);
  }
  const keepsLabel = labels.includes(label) === (by === 'on');
  return keepsLabel ? findDroppingOperation(left, label) : `${by} (${labels.join(', ')})`;
}

function findInCall(node: Call, label: string): string | null {
  const { name, args } = node;
  const [first, second] = args.map(withoutParentheses);
  // `label_replace` and `label_join` set the label that their second argument names.
  if (name.startsWith('label_') && second?.kind === 'string' && second.value === label) return null;
  if (!name.startsWith('absent')) return findInOperands(node, label);
  // The result of `absent` has only the labels that its selector sets with `=`.
  const selector = first?.kind === 'matrixSelector' ? first.selector : first;
  const matchers = selector?.kind === 'vectorSelector' ? selector.matchers : [];
  return matchers.some((one) => one.name === label && one.operator === '=') ? null : `${name}(…)`;
}
