import { quote } from '@tocsin/go/text/quote';
import type { Expression, LabelMatcher, VectorSelector } from '@tocsin/promql/ast';
import { listOperands, listSelectors } from '@tocsin/promql/expressions';
import { getLiteralValues, type SeriesSource } from '@tocsin/promql-engine/series-source';

const CLASSIC_SUFFIXES = ['_bucket', '_count', '_sum'];

/**
 * Returns an error for a rule that selects a histogram in its native form `x`, which the store holds only as
 * `x_bucket`, `x_count`, and `x_sum`. Returns null otherwise. A selector is fine if it finds floats since `fromMs`.
 *
 * The stored series are the only record of a conversion, so the result is the same after a restart or relabeling.
 */
export function findConvertedHistogramError(
  expression: Expression,
  source: Pick<SeriesSource, 'select'>,
  fromMs: number,
  toMs: number,
): string | null {
  for (const selector of listRequiredSelectors(expression)) {
    for (const name of listNames(selector)) {
      const others = selector.matchers.filter((matcher) => matcher.name !== '__name__');
      const buckets = [equal('__name__', `${name}_bucket`), equal('le', '+Inf'), ...others];
      if (source.select(buckets, -Infinity, toMs).length === 0) continue;
      if (source.select([equal('__name__', name), ...others], fromMs, toMs).length === 0) return formatError(name);
    }
  }
  return null;
}

/** Lists an expression's selectors, except those for which an `or` offers the classic form as an alternative. */
function listRequiredSelectors(node: Expression): readonly VectorSelector[] {
  if (node.kind === 'vectorSelector') return [node];
  const selectors = listOperands(node).flatMap(listRequiredSelectors);
  if (node.kind !== 'binary' || node.operator !== 'or') return selectors;
  const left = new Set(listSelectors(node.left).flatMap(listNames));
  const right = new Set(listSelectors(node.right).flatMap(listNames));
  const hasAlternative = (name: string): boolean => {
    const otherSide = left.has(name) ? right : left;
    return CLASSIC_SUFFIXES.some((suffix) => otherSide.has(name + suffix));
  };
  return selectors.filter((selector) => !listNames(selector).some(hasAlternative));
}

/** Lists the metric names that a selector spells out. Empty if it has only a pattern or no name. */
function listNames({ matchers }: VectorSelector): readonly string[] {
  const matcher = matchers.find(({ name }) => name === '__name__');
  return [...((matcher && getLiteralValues(matcher)) ?? [])];
}

function equal(name: string, value: string): LabelMatcher {
  return { name, operator: '=', value };
}

function formatError(name: string): string {
  return (
    `the built-in metrics store converts native histograms to classic ones, so ${quote(name)} selects nothing; ` +
    `use the classic form (${name}_bucket, ${name}_count, ${name}_sum), which is less accurate, ` +
    'or use Prometheus as the datasource with --datasource.url'
  );
}
