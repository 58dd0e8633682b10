import { findMax, getOrAdd, indexBy } from '@tocsin/common/collections';
import { quote, quoteMeta } from '@tocsin/go/text/quote';
import { type Labels, createLabels, labelValue } from '@tocsin/labels/label-set';
import { compileSeriesMatcher } from '@tocsin/promql-engine/series-source';
import type { Expression, LabelMatcher, VectorSelector } from '@tocsin/promql/ast';
import { type ComparedValue, findComparedValue } from '@tocsin/promql/compared-value';
import { type ExpressionInput, listInputs, isAtQueryTime, getSpanMs } from '@tocsin/promql/expression-inputs';
import { mapOperands, listOperands, replaceSelectors } from '@tocsin/promql/expressions';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { printExpression } from '@tocsin/promql/print-expression';
import { abortsOnPartialResponse } from '../../datasource/partial-response';
import { ALERT_SERIES, type Rule, type RuleGroup } from '../../rules/rule-group';

/** The series that an alerting rule selects, and what its expression does with them. */
export interface RuleInputs {
  /** The rule's expression, in which each recorded series is replaced by the expression of its recording rule. */
  readonly expression: Expression;
  /** Null if no recorded series was replaced. */
  readonly recorded: RecordedInputs | null;
  readonly inputs: readonly ExpressionInput[];
  /** The labels of the results that `absent` gives. */
  readonly absentLabels: readonly Labels[];
  readonly compared: ComparedValue | null;
  /** The longest range selector. 0 if the rule has only instant selectors. */
  readonly rangeMs: number;
  /** Whether the rule combines series, so that it has a result while some of them are missing. */
  readonly isAggregated: boolean;
}

/** What a check needs to know about a rule on recorded series, which may have been relabeled since they were computed. */
export interface RecordedInputs {
  /** The rule with the recorded series themselves as its inputs. */
  readonly asWritten: RuleInputs;
  /** The rule with its recording rules inlined, where a matcher on a recorded series also accepts a missing label. */
  readonly lenient: RuleInputs;
  /** Whether one of the recording rules is in a group that rejects partial responses. */
  readonly abortsOnPartial: boolean;
}

/** A recording rule is inlined only if the result looks back no further than this. Longer ranges are too expensive. */
const MAX_FOLLOWED_RANGE_MS = 6 * 3_600_000;

/** Checking a selector costs queries, so recording rules aren't inlined if the rule would get more selectors. */
const MAX_INPUTS = 32;

/** Works out which series each rule selects (its `RuleInputs`), and caches the result for one set of rule groups. */
export class RuleInputsCache {
  private readonly recordings: ReadonlyMap<string, readonly Rule[]>;
  /** The rules of the groups that reject partial responses. */
  private readonly aborting: ReadonlySet<Rule>;
  private readonly known = new WeakMap<Rule, RuleInputs | null>();

  /** `externalLabels` are the labels that remote write adds to recorded series. */
  constructor(
    readonly groups: readonly RuleGroup[],
    private readonly externalLabels: Labels,
  ) {
    const rules = groups.flatMap(({ rules }) => rules.filter(({ kind, isVector }) => kind === 'recording' && isVector));
    this.recordings = Map.groupBy(rules, ({ name }) => name);
    this.aborting = new Set(groups.flatMap((group) => (abortsOnPartialResponse(group.queryExtras) ? group.rules : [])));
  }

  /** Returns the series that a rule selects. Null if its expression selects no series or isn't PromQL. */
  of(rule: Rule): RuleInputs | null {
    return getOrAdd(this.known, rule, () => (rule.reads === null ? null : this.read(parsePromql(rule.expr))));
  }

  private read(written: Expression): RuleInputs | null {
    const asWritten = describeInputs(written, written);
    const { inlined, used } = this.inline(written, (matchers) => matchers);
    if (printExpression(inlined) === printExpression(written)) return asWritten.inputs.length === 0 ? null : asWritten;
    const lenient = describeInputs(this.inline(written, acceptMissingLabels).inlined, written);
    const abortsOnPartial = used.some((rule) => this.aborting.has(rule));
    return { ...describeInputs(inlined, written), recorded: { asWritten, lenient, abortsOnPartial } };
  }

  /** Replaces recorded series by their expressions, unless that would take more than `MAX_INPUTS` selectors. */
  private inline(written: Expression, toInputMatchers: SelectorPath['toInputMatchers']) {
    const used: Rule[] = [];
    const budget = { selectors: MAX_INPUTS };
    const followed = this.followed(written, { names: [], rangeMs: 0, budget, used, toInputMatchers });
    return { inlined: budget.selectors >= 0 ? followed : written, used };
  }

  private followed(node: Expression, way: SelectorPath): Expression {
    if (node.kind === 'vectorSelector') return this.recordedBy(node, way) ?? node;
    if (node.kind !== 'matrixSelector' && node.kind !== 'subquery') {
      return mapOperands(node, (operand) => this.followed(operand, way));
    }
    const inRange = { ...way, rangeMs: way.rangeMs + getSpanMs(node.range) };
    if (node.kind === 'subquery') return { ...node, inner: this.followed(node.inner, inRange) };
    const inner = this.recordedBy(node.selector, inRange);
    const { start, end, range } = node;
    const step = Math.min(60_000, Math.ceil(getSpanMs(range) / 4));
    return inner === null ? node : { kind: 'subquery', start, end, inner, range, step, offset: 0, at: null };
  }

  /**
   * Returns the expression that computes a selector's recorded series. Null if no rule records them or a limit is hit.
   */
  private recordedBy(selector: VectorSelector, way: SelectorPath): Expression | null {
    const { name, matchers } = selector;
    // Skip recording rules that are already being inlined, because a rule may read the series that it records.
    const named = isAtQueryTime(selector) && !way.names.includes(name) ? (this.recordings.get(name) ?? []) : [];
    const rules = named.filter(({ labels }) => {
      return matchers.every((matcher) => {
        const value = labelValue(labels, matcher.name);
        return value === undefined || compileSeriesMatcher(matcher)(value);
      });
    });
    const isTooLong = ({ expr }: Rule) =>
      way.rangeMs + longestRangeMs(listInputs(parsePromql(expr))) > MAX_FOLLOWED_RANGE_MS;
    if (rules.length === 0 || way.budget.selectors < 0 || rules.some(isTooLong)) {
      way.budget.selectors--;
      return null;
    }
    way.used.push(...rules);
    const texts = rules.map(({ expr, labels }) => {
      const inner = this.followed(parsePromql(expr), { ...way, names: [...way.names, name] });
      const others = matchers.filter((matcher) => matcher.name !== '__name__' && !Object.hasOwn(labels, matcher.name));
      const text = printExpression(narrowExpression(inner, way.toInputMatchers(others)));
      return withLabels(withLabels(`(${text})`, labels, '.*'), this.externalLabels, '');
    });
    return parsePromql(`(${texts.join(' or ')})`);
  }
}

/**
 * The state of inlining recording rules: the `names` of the enclosing recording rules, the total length of the
 * enclosing ranges, and how many more selectors are allowed.
 */
interface SelectorPath {
  readonly names: readonly string[];
  readonly rangeMs: number;
  readonly budget: { selectors: number };
  /** Collects the recording rules that were inlined. */
  readonly used: Rule[];
  /** Converts the matchers on a recorded series into those for the inputs of its recording rule. */
  readonly toInputMatchers: (matchers: readonly LabelMatcher[]) => readonly LabelMatcher[];
}

function describeInputs(expression: Expression, written: Expression): RuleInputs {
  // Ignore `ALERTS` series: they end whenever an alert resolves, which doesn't mean that data is missing.
  const inputs = listInputs(expression).filter(({ selector }) => !ALERT_SERIES.has(selector.name));
  return {
    expression,
    recorded: null,
    inputs,
    absentLabels: listAbsentLabels(expression),
    compared: findComparedValue(written),
    rangeMs: longestRangeMs(inputs),
    isAggregated: isAggregated(expression),
  };
}

function acceptMissingLabels(matchers: readonly LabelMatcher[]): LabelMatcher[] {
  return matchers.flatMap((matcher): LabelMatcher[] => {
    const { name, operator, value } = matcher;
    if (compileSeriesMatcher(matcher)('')) return [matcher];
    if (operator === '!=' || operator === '!~') return [];
    return [{ name, operator: '=~', value: `${operator === '=' ? quoteMeta(value) : value}|` }];
  });
}

/** Returns a test for whether an expression's result can get a label from somewhere other than its inputs. */
export function prepareMayCreateLabel(expression: Expression): (name: string, value: string) => boolean {
  const nodes = listNodes(expression);
  const absentLabels = listAbsentLabels(expression);
  const inputs = listInputs(expression);
  const inputsAtAnyTime = listInputs(withoutTimeModifiers(expression));
  return (name, value) => {
    if (nodes.some((node) => maySetLabel(node, name, value))) return true;
    if (absentLabels.some((labels) => labelValue(labels, name) === value)) return true;
    // A label may come from a selector with `offset` or `@`, which the checks don't treat as an input.
    return inputsAtAnyTime.some(({ shares }) => shares(name)) && !inputs.some(({ shares }) => shares(name));
  };
}

function maySetLabel(node: Expression, name: string, value: string): boolean {
  // The parameter of `count_values` names a new label.
  if (node.kind === 'aggregation') return node.parameter?.kind === 'string' && node.parameter.value === name;
  if (node.kind !== 'call') return false;
  const [, target, replacement = '', , regex] = node.args.map((arg) => (arg.kind === 'string' ? arg.value : ''));
  // `info` can add any label.
  if (target !== name) return node.name === 'info';
  const setsConstant = node.name === 'label_replace' && regex === '.*' && !replacement.includes('$');
  return !setsConstant || replacement === value;
}

function withoutTimeModifiers(node: Expression): Expression {
  if (node.kind === 'subquery') return withoutTimeModifiers(node.inner);
  if (node.kind === 'matrixSelector') return withoutTimeModifiers(node.selector);
  return node.kind === 'vectorSelector' ? { ...node, offset: 0, at: null } : mapOperands(node, withoutTimeModifiers);
}

/** Returns whether an expression may have a result although its selectors find nothing, as `… or vector(0)` does. */
export function mayHaveResultWithoutSeries(expression: Expression): boolean {
  return listNodes(expression).some((node) => node.kind === 'call' && /^(?:vector|scalar|absent)/.test(node.name));
}

function listNodes(node: Expression): Expression[] {
  return [node, ...listOperands(node).flatMap(listNodes)];
}

/** Wraps an expression in `label_replace` calls that set each label if its current value matches regex `replaced`. */
function withLabels(text: string, labels: Labels, replaced: string): string {
  return Object.entries(labels).reduce((inner, [name, value]) => {
    const texts = [name, value.replaceAll('$', '$$$$'), name, replaced].map((one) => quote(one));
    return `label_replace(${inner}, ${texts.join(', ')})`;
  }, text);
}

/** Adds each matcher to the selectors from which the matcher's label reaches the expression's result unchanged. */
export function narrowExpression(expression: Expression, matchers: readonly LabelMatcher[]): Expression {
  const inputs = indexBy(listInputs(expression), 'selector');
  return replaceSelectors(expression, (selector) => {
    return withMatchers(
      selector,
      matchers.filter(({ name }) => inputs.get(selector)?.shares(name)),
    );
  });
}

/** Returns a copy of a selector with additional label matchers. */
export function withMatchers(selector: VectorSelector, matchers: readonly LabelMatcher[]): VectorSelector {
  // Prepend the new matchers, because the `__name__` matcher must stay last.
  return { ...selector, matchers: [...matchers, ...selector.matchers] };
}

/** Formats a selector with additional label matchers. */
export function formatNarrowedSelector(selector: VectorSelector, matchers: readonly LabelMatcher[]): string {
  return printExpression({ ...withMatchers(selector, matchers), edges: null });
}

function listAbsentLabels(node: Expression): Labels[] {
  if (node.kind !== 'call' || !node.name.startsWith('absent')) return listOperands(node).flatMap(listAbsentLabels);
  const [arg] = node.args;
  const selector = arg?.kind === 'matrixSelector' ? arg.selector : arg;
  const matchers = selector?.kind === 'vectorSelector' ? selector.matchers : [];
  const equal = matchers.filter(({ name, operator }) => operator === '=' && name !== '__name__');
  return [createLabels(equal.map(({ name, value }) => [name, value]))];
}

function longestRangeMs(inputs: readonly ExpressionInput[]): number {
  return findMax(inputs, ({ rangeMs }) => rangeMs);
}

function isAggregated(expression: Expression): boolean {
  return expression.kind === 'aggregation' || listOperands(expression).some(isAggregated);
}

/** Throws if the text is not PromQL. */
export function parsePromql(text: string): Expression {
  const result = parseExpression(text, ALL_FEATURES);
  if (!result.ok) throw new Error(`${text}: ${result.error}`);
  return result.expression;
}
