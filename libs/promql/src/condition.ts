import type { Labels } from '@tocsin/api/labels';
import { countIf } from '@tocsin/common/collections';
import { filterEntries } from '@tocsin/common/records';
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

/** What goes between "Fires" and the threshold. */
export const OPERATOR_WORDS = {
  '>': 'above',
  '>=': 'at or above',
  '<': 'below',
  '<=': 'at or below',
  '==': 'at',
  '!=': 'unless it is',
};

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
 * Finds the series that caused an alert: the one that has the most of the alert's labels, and contradicts none.
 * `ruleLabels` are the templates with which the rule replaces labels. Null if no series fits, or several fit equally.
 */
export function findAlertSeries<Series extends { readonly metric: Labels }>(
  all: readonly Series[],
  alert: Labels,
  ruleLabels: Labels,
): Series | null {
  const fixed = Object.entries(ruleLabels).filter(([, template]) => !template.includes('{{'));
  const candidates = all.flatMap((series) => {
    const kept = Object.entries(pickKeptLabels(series.metric, ruleLabels));
    if (kept.some(([name, value]) => alert[name] !== value)) return [];
    // Thanos reports each server's external labels as labels of its rules, so they can tell series apart.
    const fixedCount = countIf(fixed, ([name, value]) => series.metric[name] === value);
    return [{ series, keptCount: kept.length, fixedCount }];
  });
  const [best, second] = candidates.sort((a, b) => b.keptCount - a.keptCount || b.fixedCount - a.fixedCount);
  if (best === undefined) return null;
  return best.keptCount === second?.keptCount && best.fixedCount === second.fixedCount ? null : best.series;
}

/** Matches a template that only copies a label, and captures the label's name. */
const COPIED_LABEL = /^\{\{-? *(?:\$labels|\.Labels)\.(\w+) *-?\}\}$/;

/** Returns the labels of a series that its alert has unchanged, because the rule doesn't replace them. */
export function pickKeptLabels(series: Labels, ruleLabels: Labels): Labels {
  return filterEntries(series, (name) => {
    if (name === '__name__' || name === 'alertname') return false;
    return !Object.hasOwn(ruleLabels, name) || COPIED_LABEL.exec(ruleLabels[name] ?? '')?.[1] === name;
  });
}

/** Returns an expression that selects only the series of `expr` that have these labels, apart from a name. */
export function restrictToSeries(expr: string, { __name__: _, ...labels }: Labels): string {
  const series = Object.entries(labels).reduce(
    (vector, [name, value]) =>
      `label_replace(${vector}, ${JSON.stringify(name)}, ${JSON.stringify(value.replaceAll('$', '$$$$'))}, "", "")`,
    'vector(1)',
  );
  // The line break keeps a trailing `#` comment in `expr` from swallowing the rest of the query.
  return `(${expr}\n) and on (${formatLabelNames(Object.keys(labels))}) ${series}`;
}

/** Joins label names for `on (…)` or `by (…)`. It quotes only those that need it, because Prometheus 2 rejects quotes. */
export function formatLabelNames(names: readonly string[]): string {
  return names.map((name) => (/^[a-z_]\w*$/i.test(name) ? name : JSON.stringify(name))).join(', ');
}
