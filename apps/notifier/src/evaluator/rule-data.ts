// Checks whether a rule has data to evaluate. A rule such as "disk is full" returns nothing both when the disk has
// space and when its exporter is down, so the rule's own result can't tell these cases apart.
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { LabelMatcher, VectorSelector } from '@tocsin/promql/ast';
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
      /** The targets that are down and may have the rule's series: the first few names, and the total count. */
      readonly down: { readonly names: readonly string[]; readonly count: number };
      /** The lowest and highest value that the rule compares with its threshold. Empty if unknown. */
      readonly values: readonly number[];
      readonly threshold: number | null;
      /** Labels of the series with these values. */
      readonly series: readonly Labels[];
    }
  | { readonly kind: 'failed'; readonly reason: string };

export interface Series {
  readonly labels: Labels;
  readonly value: number;
}

/** The instant queries that check a rule's data. Each returns only a few series, however many the rule reads. */
export interface DataQueries {
  /** A query for the number of series, by selector. */
  readonly counts: ReadonlyMap<string, string>;
  readonly down: string;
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
  const ofSeries = seriesLabels(rule, labels);
  const narrowed = new Map(listInputs(parsed.expression).map((input) => [input.selector, narrow(input, ofSeries)]));
  const inputs = [...new Map(Array.from(narrowed.values(), (one) => [printExpression(one), one]))].slice(0, MAX_INPUTS);
  if (inputs.length === 0) return null;
  const down = inputs.map(([text, selector]) => downTargets(text, selector)).join(' or ');
  const compared = findComparedValue(parsed.expression);
  const value = compared && printExpression(replaceSelectors(compared.value, (one) => narrowed.get(one) ?? one));
  return {
    counts: new Map(inputs.map(([text]) => [text, `count(${text})`])),
    down: `topk(${MAX_TARGETS}, ${down}) or count(${down})`,
    values: value && `bottomk(1, ${value}) or topk(1, ${value})`,
    threshold: compared?.threshold ?? null,
  };
}

/** Returns matchers for the alert's labels that come from its series, not from the rule or the external labels. */
function seriesLabels({ labels: own, sentLabels = {} }: EvaluatedRule, labels: Labels): LabelMatcher[] {
  return Object.entries(labels)
    .filter(([name, value]) => name !== 'alertname' && !Object.hasOwn(own, name) && sentLabels[name] !== value)
    .map(([name, value]) => ({ name, operator: '=', value }));
}

function narrow({ selector, shares }: ExpressionInput, labels: readonly LabelMatcher[]): VectorSelector {
  const isNew = ({ name, value }: LabelMatcher): boolean =>
    !selector.matchers.some((one) => one.name === name && one.operator === '=' && one.value === value);
  return { ...selector, matchers: [...labels.filter((one) => shares(one.name) && isNew(one)), ...selector.matchers] };
}

/** Builds a query for the down targets of the jobs that have the series, or of all jobs if there is no such series. */
function downTargets(text: string, selector: VectorSelector): string {
  const matchers = selector.matchers.filter(({ name }) => name === 'job' || name === 'instance');
  const down = `${printExpression({ ...selector, name: 'up', matchers, edges: null })} == 0`;
  return `${down} and on (job) ${text} or ${down} and on () absent(${text})`;
}

/** Combines the results of `queries`. `resultOf` returns the result of one query. */
export function readRuleData(queries: DataQueries, resultOf: (query: string) => readonly Series[]): RuleData {
  const down = resultOf(queries.down);
  const names = down.flatMap(({ labels }) => labelValue(labels, 'instance') ?? labelValue(labels, 'job') ?? []);
  const values = queries.values === null ? [] : resultOf(queries.values);
  return {
    kind: 'data',
    missing: [...queries.counts].flatMap(([selector, query]) => (resultOf(query).length === 0 ? [selector] : [])),
    // The result has the targets with the value 0, and their count as one more series.
    down: { names: names.sort(), count: Math.max(0, ...down.map(({ value }) => value)) },
    values: [...new Set(values.map(({ value }) => value))].sort((a, b) => a - b),
    series: values.map(({ labels }) => labels),
    threshold: queries.threshold,
  };
}
