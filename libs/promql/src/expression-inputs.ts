import type { Expression, TimeModifiers, TimeSpan, VectorMatching, VectorSelector } from './ast';
import { listOperands, getValueType } from './expressions';

/** A selector that an expression reads its data from, and how the selected series relate to the expression's result. */
export interface ExpressionInput {
  readonly selector: VectorSelector;
  /** How far back the expression reads the series. 0 if it reads only the newest sample. */
  readonly rangeMs: number;
  /**
   * Returns whether a label passes unchanged from the selected series to the result, as `job` does in `sum by (job)`.
   */
  readonly shares: (label: string) => boolean;
  /**
   * Whether the expression can have a result even if this selector matches nothing, because it is an operand of `or`.
   */
  readonly isOptional: boolean;
}

/** The aggregations that return some of their series unchanged. */
export const SELECTING_AGGREGATIONS: ReadonlySet<string> = new Set(['topk', 'bottomk', 'limitk', 'limit_ratio']);

/**
 * Returns the selectors that must have data for an expression's result to be trusted. It leaves out selectors for other
 * times (`offset`, `@`) and those whose absence is tested (`absent`, the right side of `unless`).
 */
export function listInputs(expression: Expression): readonly ExpressionInput[] {
  return collectInputs(expression, OUTERMOST).filter(({ selector }) => isAtQueryTime(selector));
}

const OUTERMOST = { shares: () => true, rangeMs: 0, isOptional: false };

/** Returns whether a selector or subquery reads at the evaluation time, meaning that it has no `offset` or `@`. */
export function isAtQueryTime({ offset, at }: TimeModifiers): boolean {
  return offset === 0 && at === null;
}

function collectInputs(node: Expression, context: Omit<ExpressionInput, 'selector'>): readonly ExpressionInput[] {
  const of = (
    inner: Expression,
    also: ExpressionInput['shares'] = () => true,
    rangeMs = 0,
  ): readonly ExpressionInput[] => {
    const shares = (label: string) => context.shares(label) && also(label);
    return collectInputs(inner, { ...context, shares, rangeMs: context.rangeMs + rangeMs });
  };
  switch (node.kind) {
    case 'number':
    case 'string':
      return [];
    case 'vectorSelector':
      return [{ ...context, selector: node }];
    case 'matrixSelector':
      return of(node.selector, undefined, getSpanMs(node.range));
    case 'subquery':
      return isAtQueryTime(node) ? of(node.inner, undefined, getSpanMs(node.range)) : [];
    case 'parentheses':
      return of(node.inner);
    case 'unary':
      return of(node.operand);
    case 'aggregation': {
      const { operator, grouping, labels, parameter, body } = node;
      if (SELECTING_AGGREGATIONS.has(operator)) return of(body);
      const counted = operator === 'count_values' && parameter?.kind === 'string' ? parameter.value : null;
      return of(body, (label) => label !== counted && labels.includes(label) === (grouping === 'by'));
    }
    case 'call': {
      const { name, args } = node;
      if (name === 'absent' || name === 'absent_over_time') return [];
      const written = name.startsWith('label_') && args[1]?.kind === 'string' ? args[1].value : null;
      const losesLabels = name === 'info' || name === 'scalar' || name === 'vector';
      return args.flatMap((arg) => of(arg, (label) => label !== written && !losesLabels));
    }
    case 'binary': {
      const { operator, left, right, matching } = node;
      if (operator === 'unless') return of(left);
      if (operator === 'or') return [...of(left), ...of(right)].map((input) => ({ ...input, isOptional: true }));
      const isLeftScalar = getValueType(left) === 'scalar';
      const isRightScalar = getValueType(right) === 'scalar';
      if (isLeftScalar || isRightScalar) return [...of(left, () => !isLeftScalar), ...of(right, () => !isRightScalar)];
      if (operator === 'and') return [...of(left), ...of(right, matchedBy(matching))];
      return [...of(left, sharedWith('left', matching)), ...of(right, sharedWith('right', matching))];
    }
  }
}

/** Returns a test for whether a label passes unchanged from one operand of a binary operation to the result. */
function sharedWith(side: 'left' | 'right', matching: VectorMatching | null): ExpressionInput['shares'] {
  const matched = matchedBy(matching);
  const group = matching?.group ?? null;
  if (group === null) return matched;
  const isCopied = (label: string) => group.include.includes(label);
  // The "many" side keeps its labels, and gets those of `group_left (…)` from the other one.
  return group.many === side ? (label) => !isCopied(label) : (label) => matched(label) || isCopied(label);
}

function matchedBy(matching: VectorMatching | null): ExpressionInput['shares'] {
  return (label) => matching === null || matching.labels.includes(label) === (matching.by === 'on');
}

/** Returns a time span in ms, or 0 if it is a duration expression. */
export function getSpanMs(span: TimeSpan): number {
  return typeof span === 'number' ? span : 0;
}

/**
 * How old the sample of an instant selector may be by default, in milliseconds. Source: Prometheus,
 * `--query.lookback-delta`.
 */
export const DEFAULT_LOOKBACK_MS = 300_000;

/**
 * Returns how far back an expression reads, in ms: its offsets plus its longest range. Duration expressions count as 0.
 * Returns -Infinity if it reads no samples, or only those at fixed times.
 *
 * Ranges inside a subquery are not added to the subquery's range, because only its first points would be incomplete.
 * `subqueryMs` is the longest range of the enclosing subqueries.
 */
export function getLookbackMs(expression: Expression, subqueryMs = 0): number {
  switch (expression.kind) {
    case 'vectorSelector':
      // Without an offset, a selector usually needs only the newest sample.
      return getOffsetMs(expression) + Math.max(subqueryMs, expression.offset === 0 ? 0 : DEFAULT_LOOKBACK_MS);
    case 'matrixSelector':
      return getOffsetMs(expression.selector) + Math.max(subqueryMs, getSpanMs(expression.range));
    case 'subquery':
      return (
        getOffsetMs(expression) + getLookbackMs(expression.inner, Math.max(subqueryMs, getSpanMs(expression.range)))
      );
    default:
      return Math.max(...listOperands(expression).map((operand) => getLookbackMs(operand, subqueryMs)));
  }
}

function getOffsetMs({ at, offset }: TimeModifiers): number {
  return typeof at === 'object' && at !== null ? -Infinity : getSpanMs(offset);
}
