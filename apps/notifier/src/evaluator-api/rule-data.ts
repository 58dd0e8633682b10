// Checks whether a rule has data to evaluate. A rule such as "disk is full" returns nothing both when the disk has
// space and when its exporter is down, so the rule's own result can't tell these cases apart.
import { findMax } from '@tocsin/common/collections';
import { filterEntries } from '@tocsin/common/records';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { Expression, LabelMatcher, VectorSelector } from '@tocsin/promql/ast';
import { findComparedValue } from '@tocsin/promql/compared-value';
import { replaceSelectors } from '@tocsin/promql/expressions';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { type ExpressionInput, listInputs } from '@tocsin/promql/expression-inputs';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { printExpression } from '@tocsin/promql/print-expression';
import type { EvaluatedRule } from './rule-lookup';

/** What the datasource has for a rule's selectors, or why it couldn't be queried. */
export type RuleData =
  | {
      readonly kind: 'data';
      /** Selectors without any series. */
      readonly missing: readonly string[];
      readonly down: DownTargets;
      /** Why the expression can never have a result, as a clause. Null if no mistake was found. */
      readonly mistake: string | null;
      /** The lowest and highest value that the rule compares with its threshold. Empty if unknown. */
      readonly values: readonly number[];
      readonly threshold: number | null;
      /** Labels of the series with these values. */
      readonly series: readonly Labels[];
    }
  | { readonly kind: 'failed'; readonly reason: string };

/** The targets that are down and may have a rule's series. */
interface DownTargets {
  /** The first few names. */
  readonly names: readonly string[];
  readonly count: number;
  /** False if the rule's series haven't existed recently, so that any target might be the one that provides them. */
  readonly isRelated: boolean;
}

/** One series in the result of an instant query. */
export interface Series {
  readonly labels: Labels;
  readonly value: number;
}

/** The instant queries that check a rule's data. Each returns only a few series, however many the rule reads. */
export interface DataQueries {
  /** The rule's selectors, narrowed to the alert's labels. */
  readonly selectors: readonly VectorSelector[];
  /** The rule's expression with these selectors. */
  readonly expression: Expression;
  /** A query for the down targets whose job has the rule's series, or that had these series themselves recently. */
  readonly relatedDown: string;
  /** A query for the targets that have been down for as long as a selector has had no series, which is an hour. */
  readonly otherDown: string;
  /** A query for the lowest and highest compared value. Null if the rule has no comparison. */
  readonly values: string | null;
  readonly threshold: number | null;
}

const MAX_INPUTS = 5;
const MAX_TARGETS = 3;

/**
 * Builds the queries for the series behind an alert with these labels. Null if the rule has no selectors or isn't
 * PromQL.
 */
export function buildDataQueries(rule: EvaluatedRule, labels: Labels): DataQueries | null {
  const parsed = parseExpression(rule.query, ALL_FEATURES);
  if (!parsed.ok) return null;
  const ofSeries = Object.entries(listSeriesLabels(rule, labels)).map(([name, value]): LabelMatcher => ({
    name,
    operator: '=',
    value,
  }));
  const narrowed = new Map(listInputs(parsed.expression).map((input) => [input.selector, narrow(input, ofSeries)]));
  const distinct = new Map(Array.from(narrowed.values(), (one) => [printExpression(one), one]));
  const selectors = [...distinct.values()].slice(0, MAX_INPUTS);
  if (selectors.length === 0) return null;
  const narrowAll = (node: Expression): Expression => replaceSelectors(node, (one) => narrowed.get(one) ?? one);
  const compared = findComparedValue(parsed.expression);
  const value = compared && printExpression(narrowAll(compared.value));
  return {
    selectors,
    expression: narrowAll(parsed.expression),
    relatedDown: limitTargets(selectors.map(buildRelatedDownQuery)),
    otherDown: limitTargets(selectors.map(buildOtherDownQuery)),
    values: value && `bottomk(1, ${value}) or topk(1, ${value})`,
    threshold: compared?.threshold ?? null,
  };
}

/** Returns the alert's labels that come from its series, not from the rule or the external labels. */
export function listSeriesLabels({ labels: own, sentLabels = {} }: EvaluatedRule, labels: Labels): Labels {
  const isFromSeries = (name: string, value: string): boolean =>
    name !== 'alertname' && !Object.hasOwn(own, name) && sentLabels[name] !== value;
  return filterEntries(labels, isFromSeries);
}

function narrow({ selector, shares }: ExpressionInput, labels: readonly LabelMatcher[]): VectorSelector {
  const isNew = ({ name, value }: LabelMatcher): boolean =>
    !selector.matchers.some((one) => one.name === name && one.operator === '=' && one.value === value);
  return { ...selector, matchers: [...labels.filter((one) => shares(one.name) && isNew(one)), ...selector.matchers] };
}

/** Returns the matchers of a selector that choose targets. */
function listTargetMatchers({ matchers }: VectorSelector): LabelMatcher[] {
  return matchers.filter(({ name }) => name === 'job' || name === 'instance');
}

function selectDown(selector: VectorSelector): string {
  return `${printExpression({ ...selector, name: 'up', matchers: listTargetMatchers(selector), edges: null })} == 0`;
}

function selectRecent(selector: VectorSelector): string {
  return `${printExpression(selector)}[1h]`;
}

function buildRelatedDownQuery(selector: VectorSelector): string {
  const down = selectDown(selector);
  if (listTargetMatchers(selector).some(({ operator }) => operator === '=')) return down;
  const hadSeries = `${down} and on (job, instance) last_over_time(${selectRecent(selector)})`;
  return `${down} and on (job) ${printExpression(selector)} or ${hadSeries}`;
}

/** A target that was up while the series were missing isn't the reason that they are. */
function buildOtherDownQuery(selector: VectorSelector): string {
  const wasUp = 'max_over_time(up[1h]) > 0';
  return `${selectDown(selector)} and on () absent_over_time(${selectRecent(selector)}) unless ${wasUp}`;
}

/** Combines queries for targets into one for the first few and their count. */
function limitTargets(queries: readonly string[]): string {
  const all = queries.join(' or ');
  return `topk(${MAX_TARGETS}, ${all}) or count(${all})`;
}

/** Reads the result of `relatedDown` or `otherDown`: the targets with the value 0, and their count as one more series. */
export function readDownTargets(result: readonly Series[], isRelated: boolean): DownTargets {
  const names = result.flatMap(({ labels }) => labelValue(labels, 'instance') ?? labelValue(labels, 'job') ?? []);
  return { names: names.sort(), count: findMax(result, ({ value }) => value), isRelated };
}
