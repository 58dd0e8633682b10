import { unique } from '@tocsin/common/collections';
import type { VectorSelector } from '@tocsin/promql/ast';
import { listSelectors } from '@tocsin/promql/expressions';
import { printExpression } from '@tocsin/promql/print-expression';
import type { Datasource } from '../datasource/datasource';
import type { LocatedRule } from './lint-rules';
import { ALERT_SERIES } from './rule-group';

/**
 * Returns a lint error for each selector that matched no series in the last hour, or whose query failed. Skips the
 * series that one of the rules records. `hasFailed` says that a query failed, so the check is incomplete.
 */
export async function findUnknownSeries(
  rules: readonly LocatedRule[],
  datasource: Datasource,
  nowMs: number,
): Promise<{ problems: string[]; hasFailed: boolean }> {
  const recorded = new Set(rules.filter(({ kind }) => kind === 'recording').map(({ name }) => name));
  const known = new Map<string, SelectorProblem | null>();
  const problems: string[] = [];
  for (const { expression, place } of rules) {
    for (const selector of expression === null ? [] : listSelectors(expression)) {
      const name = getMetricName(selector);
      if (recorded.has(name) || ALERT_SERIES.has(name)) continue;
      const text = printExpression({ ...selector, at: null, offset: 0, edges: null });
      if (!known.has(text)) known.set(text, await checkSelector(text, datasource, nowMs));
      const problem = known.get(text) ?? null;
      if (problem !== null) problems.push(`${place}: ${problem.text} (unknown-series)`);
    }
  }
  return { problems: unique(problems), hasFailed: known.values().some((one) => one?.hasFailed) };
}

interface SelectorProblem {
  readonly text: string;
  readonly hasFailed: boolean;
}

async function checkSelector(selector: string, datasource: Datasource, nowMs: number): Promise<SelectorProblem | null> {
  const query = `count(last_over_time(${selector}[1h]))`;
  const result = await datasource.query(query, nowMs, new AbortController().signal);
  if (result.kind === 'failed') {
    return { text: `cannot check series for ${selector}: ${result.reason}`, hasFailed: true };
  }
  return result.samples.length > 0 ? null : { text: `no series for ${selector} in the last hour`, hasFailed: false };
}

function getMetricName({ name, matchers }: VectorSelector): string {
  return name || (matchers.find((matcher) => matcher.name === '__name__' && matcher.operator === '=')?.value ?? '');
}
