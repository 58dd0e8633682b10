import { unique } from '@tocsin/common/collections';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { BinaryOperation, Expression, VectorSelector } from '@tocsin/promql/ast';
import { listInputs } from '@tocsin/promql/expression-inputs';
import { getValueType, isSetOperator, listOperands } from '@tocsin/promql/expressions';
import { printExpression } from '@tocsin/promql/print-expression';
import {
  describeUnknownMatcher,
  findSelectorMistake,
  type ListLabelValues,
} from '@tocsin/promql/selector-mistake.service';
import { type DataQueries, readDownTargets, type RuleData, type Series } from './rule-data';

/** A datasource at one point in time. The first two functions reject if the request fails. */
interface DatasourceAt {
  readonly query: (query: string) => Promise<readonly Series[]>;
  readonly listLabelValues: ListLabelValues;
  /** Returns the scrape jobs whose `metric_relabel_configs` drop a metric, as far as the evaluator knows. */
  readonly listDroppingJobs: (metric: string) => Promise<readonly string[]>;
}

/** Runs the queries for a rule's data, and looks for the reason if data is missing. Rejects if a query fails. */
export async function checkRuleData(queries: DataQueries, datasource: DatasourceAt): Promise<RuleData> {
  const { query } = datasource;
  const [values, related, ...counts] = await Promise.all([
    // This query evaluates the whole expression and may time out. The result then simply has no values.
    queries.values === null ? [] : query(queries.values).catch(() => []),
    query(queries.relatedDown),
    ...queries.selectors.map((selector) => query(`count(${printExpression(selector)})`)),
  ]);
  const missing = queries.selectors.filter((_, index) => counts[index]?.length === 0);
  const [firstMissing] = missing;
  const findMistake = (): Promise<string | null> =>
    firstMissing ? explainEmptySelector(firstMissing, datasource) : findEmptyOperation(queries.expression, datasource);
  const isTargetDown = related.length > 0 && missing.length > 0;
  const mistake = isTargetDown ? null : await findMistake().catch(() => null);
  // With no better explanation for missing series, any target that is down may be the cause.
  const isUnexplained = missing.length > 0 && !isTargetDown && mistake === null;
  return {
    kind: 'data',
    missing: missing.map((selector) => printExpression(selector)),
    down: isUnexplained ? readDownTargets(await query(queries.otherDown), false) : readDownTargets(related, true),
    mistake,
    values: unique(values.map(({ value }) => value)).sort((a, b) => a - b),
    series: values.map(({ labels }) => labels),
    threshold: queries.threshold,
  };
}

/**
 * Looks for a misspelling or a dropped metric in a selector that matches nothing. Returns a clause, such as
 * `there is no metric disk_available, but there is disk_available_bytes`, or null if the selector looks right.
 */
async function explainEmptySelector(selector: VectorSelector, datasource: DatasourceAt): Promise<string | null> {
  const mistake = await findSelectorMistake(selector, datasource.listLabelValues);
  if (mistake?.kind === 'matcher') return describeUnknownMatcher(mistake);
  if (mistake === null) return null;
  const unknown = `there is no metric ${mistake.name}`;
  if (mistake.similar !== null) return `${unknown}, but there is ${mistake.similar}`;
  const wantedJob = selector.matchers.find(({ name, operator }) => name === 'job' && operator === '=')?.value;
  const jobs = await datasource.listDroppingJobs(mistake.name);
  const job = jobs.find((name) => wantedJob === undefined || name === wantedJob);
  return job === undefined ? null : `${unknown}, and the metric_relabel_configs of job ${job} drop that name`;
}

/** Limits the number of queries for one expression. */
const MAX_CHECKS = 2;

/**
 * Looks for a reason why an expression can never have a result, although all its series exist: a range that is too short,
 * or operands whose labels don't match. Returns a clause, or null if there is no such reason.
 */
async function findEmptyOperation(expression: Expression, datasource: DatasourceAt): Promise<string | null> {
  return (await findShortRange(expression, datasource)) ?? findLabelMismatch(expression, datasource);
}

/** The functions that return nothing unless their range has two samples. */
const NEEDS_TWO_SAMPLES = new Set(['rate', 'irate', 'increase', 'delta', 'idelta', 'deriv', 'predict_linear']);

async function findShortRange(expression: Expression, { query }: DatasourceAt): Promise<string | null> {
  const calls = listNodes(expression).filter((node) => node.kind === 'call' && NEEDS_TWO_SAMPLES.has(node.name));
  for (const { selector, rangeMs } of calls.flatMap(listInputs).slice(0, MAX_CHECKS)) {
    if (rangeMs === 0) continue;
    const range = `${printExpression(selector)}[${formatPrometheusDuration(rangeMs)}]`;
    const sufficient = await query(`count(count_over_time(${range}) > 1)`);
    if (sufficient.length === 0) return `the range of ${range} is too short to hold the two samples that it needs`;
  }
  return null;
}

async function findLabelMismatch(expression: Expression, { query }: DatasourceAt): Promise<string | null> {
  for (const operation of listNodes(expression).filter(joinsVectors).slice(0, MAX_CHECKS)) {
    // Unlike a comparison, a sum has a result for every pair of matching series.
    const pairs = await query(`count(${printExpression({ ...operation, operator: '+', returnsBool: false })})`);
    if (pairs.length > 0) continue;
    const sides = [operation.left, operation.right].map((side) => query(`topk(1, ${printExpression(side)})`));
    const [[left] = [], [right] = []] = await Promise.all(sides);
    if (left === undefined || right === undefined) continue;
    const names = listDifferingNames(left.labels, right.labels, operation);
    const which = names.length === 0 ? '' : ` (they differ in ${names.join(', ')})`;
    return `no series on the two sides of "${operation.operator}" have the same labels${which}`;
  }
  return null;
}

function joinsVectors(node: Expression): node is BinaryOperation {
  if (node.kind !== 'binary' || isSetOperator(node.operator)) return false;
  return getValueType(node.left) === 'vector' && getValueType(node.right) === 'vector';
}

function listDifferingNames(left: Labels, right: Labels, { matching }: BinaryOperation): string[] {
  const isCompared = (name: string): boolean =>
    matching === null || matching.labels.includes(name) === (matching.by === 'on');
  const names = unique([...Object.keys(left), ...Object.keys(right)]).filter(isCompared);
  // The two sample series may come from different targets, so prefer the labels that only one side has.
  const oneSided = names.filter((name) => !Object.hasOwn(left, name) || !Object.hasOwn(right, name));
  return oneSided.length > 0 ? oneSided : names.filter((name) => labelValue(left, name) !== labelValue(right, name));
}

/** Lists an expression and everything inside it, innermost first. */
function listNodes(expression: Expression): Expression[] {
  return [...listOperands(expression).flatMap(listNodes), expression];
}
