import type { InstantQueryData } from '@tocsin/api/queries';
import type { Labels } from '@tocsin/api/labels';
import type { ComparisonOperator, Expression } from './ast';
import { isComparison } from './expressions';
import { ALL_FEATURES } from './features';
import { parseExpression } from './parse-expression';

/** An alerting expression split into the part to graph and the threshold lines to draw. */
export interface Condition {
  /** The expression that is compared, such as `a` in `a > 5`. The whole expression if there are no thresholds. */
  readonly measured: string;
  /** The constants that it is compared with. */
  readonly thresholds: readonly number[];
}

/** Splits an alerting expression for graphing: `a > 5 and b` yields `a` with the threshold 5. */
export function parseCondition(expr: string): Condition {
  const { measured, comparisons } = splitCondition(expr);
  return { measured, thresholds: comparisons.map(({ threshold }) => threshold) };
}

/** A comparison with a constant, written as if the constant were on the right. */
export interface Comparison {
  readonly operator: ComparisonOperator;
  readonly threshold: number;
}

/** Returns the comparison of an alerting expression, such as `> 5` for `5 < a`. Null unless it has exactly one. */
export function findComparison(expr: string): Comparison | null {
  const [comparison = null, ...others] = splitCondition(expr).comparisons;
  return others.length === 0 ? comparison : null;
}

function splitCondition(expr: string): { measured: string; comparisons: Comparison[] } {
  const parsed = parseExpression(expr, ALL_FEATURES);
  const comparisons: Comparison[] = [];
  let node = parsed.ok ? parsed.expression : null;
  for (let next = node; next !== null; next = unwrapCondition(next, comparisons)) node = next;
  if (node === null || comparisons.length === 0) return { measured: expr, comparisons };
  return { measured: expr.slice(node.start, node.end), comparisons };
}

const MIRRORED = { '>': '<', '>=': '<=', '<': '>', '<=': '>=', '==': '==', '!=': '!=' } as const;

/**
 * Strips one layer from an alerting expression, such as `(a)`, `a and b`, or `a > 5`, and returns `a`. Appends a
 * comparison with a constant to `comparisons`. Returns null if there is nothing left to strip.
 */
function unwrapCondition(node: Expression, comparisons: Comparison[]): Expression | null {
  if (node.kind === 'parentheses') return node.inner;
  if (node.kind !== 'binary') return null;
  if (node.operator === 'and' || node.operator === 'unless') return node.left;
  if (!isComparison(node.operator) || node.returnsBool) return null;
  const left = evaluateConstant(node.left);
  const right = evaluateConstant(node.right);
  const threshold = left ?? right;
  if (threshold === null || (left !== null && right !== null)) return null;
  comparisons.push({ operator: left === null ? node.operator : MIRRORED[node.operator], threshold });
  return left === null ? node.left : node.right;
}

/** Evaluates a constant expression such as `5 * 1024 ^ 3`. Returns null if the expression is not constant. */
function evaluateConstant(node: Expression): number | null {
  if (node.kind === 'number') return node.value;
  if (node.kind === 'parentheses') return evaluateConstant(node.inner);
  if (node.kind === 'unary') {
    const value = evaluateConstant(node.operand);
    return value !== null && node.operator === '-' ? -value : value;
  }
  if (node.kind !== 'binary') return null;
  const a = evaluateConstant(node.left);
  const b = evaluateConstant(node.right);
  if (a === null || b === null) return null;
  const results: Record<string, number> = { '+': a + b, '-': a - b, '*': a * b, '/': a / b, '%': a % b, '^': a ** b };
  return results[node.operator] ?? null;
}

/**
 * Returns the labels of the series that caused an alert, which are a subset of the alert's labels. Null if there is
 * none.
 */
export function findAlertSeries(data: InstantQueryData, alert: Labels): Labels | null {
  if (data.resultType !== 'vector') return null;
  for (const { metric } of data.result) {
    const { __name__: _, ...labels } = metric;
    if (Object.entries(labels).every(([name, value]) => alert[name] === value)) return labels;
  }
  return null;
}

/** Returns an expression that selects only the series of `expr` that have these labels. */
export function restrictToSeries(expr: string, labels: Labels): string {
  const names = Object.keys(labels).map((name) => (/^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name)));
  const series = Object.entries(labels).reduce(
    (vector, [name, value]) =>
      `label_replace(${vector}, ${JSON.stringify(name)}, ${JSON.stringify(value.replaceAll('$', '$$$$'))}, "", "")`,
    'vector(1)',
  );
  // The line break keeps a trailing `#` comment in `expr` from swallowing the rest of the query.
  return `(${expr}\n) and on (${names.join(', ')}) ${series}`;
}
