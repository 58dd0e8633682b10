import { getOrAdd } from '@tocsin/common/collections';
import type { Labels } from '@tocsin/labels/label-set';
import type { Expression } from '@tocsin/promql/ast';
import { isComparison, isSetOperator, getValueType } from '@tocsin/promql/expressions';
import { toSampleNumber } from '@tocsin/promql/native-histogram';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { printExpression } from '@tocsin/promql/print-expression';
import type { Datasource } from '../../datasource/datasource';
import type { AlertingRule } from '../../rules/rule-group';
import { toLabelsKey, type RuleAlerts } from '../../state/alert-state';
import { NEVER_ABORTED } from '../never-aborted';
import type { ConditionHistory, MissingAlertReason } from './compare-results';
import type { AlertTexts } from './rule-test.schema';

/** The times and the datasource of a rule test, which `explainMissingAlert` needs to look up recent values. */
interface ExplanationContext {
  readonly startMs: number;
  /** The last evaluation, epoch ms. */
  readonly atMs: number;
  readonly intervalMs: number;
  readonly datasource: Datasource;
}

/** How many evaluations and series are shown. */
const MAX_TIMES = 10;
const MAX_SERIES = 5;

/** Collects why an expected alert isn't firing: whether it is pending, and the recent values that its rule compares. */
export async function explainMissingAlert(
  { labels }: AlertTexts,
  rule: AlertingRule,
  alerts: RuleAlerts,
  context: ExplanationContext,
): Promise<MissingAlertReason> {
  const { startMs, atMs, intervalMs } = context;
  const count = Math.min(MAX_TIMES, Math.floor((atMs - startMs) / intervalMs) + 1);
  const times = Array.from({ length: count }, (_, at) => atMs - (count - 1 - at) * intervalMs);
  const parsed = parseExpression(rule.expr);
  const conditions = parsed.ok ? listConditions(parsed.expression) : [];
  const isRelevant = (series: Labels): boolean => {
    return Object.keys(series).every(
      (name) => name === '__name__' || name in rule.labels || labels[name] === series[name],
    );
  };
  const histories = conditions.map(async ({ text, compared }): Promise<ConditionHistory> => {
    const all = await queryHistory(compared, times, context.datasource);
    const relevant = all.filter((one) => isRelevant(one.labels));
    return { text, series: (relevant.length > 0 ? relevant : all).slice(0, MAX_SERIES) };
  });
  const state = alerts.get(toLabelsKey(labels))?.state;
  return {
    alert: labels,
    pending: state?.phase === 'pending' ? { sinceMs: state.activeAtMs - startMs, forMs: rule.forMs } : null,
    timesMs: times.map((timeMs) => timeMs - startMs),
    conditions: await Promise.all(histories),
  };
}

async function queryHistory(
  expression: Expression,
  times: readonly number[],
  datasource: Datasource,
): Promise<ConditionHistory['series']> {
  const series = new Map<string, { labels: Labels; values: (number | null)[] }>();
  for (const [at, timeMs] of times.entries()) {
    const result = await datasource.query(printExpression(expression), timeMs, NEVER_ABORTED);
    for (const { labels, value } of result.kind === 'vector' ? result.samples : []) {
      const one = getOrAdd(series, toLabelsKey(labels), () => ({ labels, values: times.map(() => null) }));
      one.values[at] = toSampleNumber(value);
    }
  }
  return [...series.values()];
}

/** A part of an expression that decides whether it has a result. */
interface Condition {
  /** Such as `disk_free < 10`. */
  readonly text: string;
  /** The operand that is compared, such as `disk_free`. The whole condition if it isn't a comparison. */
  readonly compared: Expression;
}

/** Splits an expression at `and`, `or`, and `unless`, and returns the parts in the order they are written. */
export function listConditions(expression: Expression): Condition[] {
  if (expression.kind === 'parentheses') return listConditions(expression.inner);
  const text = printExpression(expression);
  if (expression.kind !== 'binary') return [{ text, compared: expression }];
  const { operator, left, right } = expression;
  if (isSetOperator(operator)) return [...listConditions(left), ...listConditions(right)];
  if (!isComparison(operator)) return [{ text, compared: expression }];
  return [{ text, compared: getValueType(left) === 'scalar' ? right : left }];
}
