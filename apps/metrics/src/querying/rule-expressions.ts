import { memoize } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { startInstant } from '@tocsin/promql-engine/evaluate-query';
import type { RuleResult } from '@tocsin/promql-engine/metrics-store';
import { DEFAULT_QUERY_OPTIONS } from '@tocsin/promql-engine/query-options';
import { findConvertedHistogramError } from './converted-histograms';
import type { QueryContext } from './query-context';

/** The most parsed expressions to cache, which is enough for all rules of a large installation. */
const MAX_PARSED = 20_000;

/** Evaluates the expressions of rules, and remembers their syntax trees. */
export class RuleExpressions {
  /**
   * Parses with all experimental features enabled, because disallowed ones were rejected when the rules were loaded.
   */
  private readonly parse = memoize(MAX_PARSED, (text: string) => parseExpression(text, ALL_FEATURES));

  /** Evaluates an expression at `atMs`. Nothing runs, not even parsing, until the generator is first advanced. */
  *evaluate(
    text: string,
    isCached: boolean,
    atMs: number,
    { source, options }: Pick<QueryContext, 'source' | 'options'>,
  ): Sliced<RuleResult['result']> {
    const parsed = isCached ? this.parse(text) : parseExpression(text, ALL_FEATURES);
    if (!parsed.ok) return { ok: false, reason: 'invalid', error: parsed.error };
    const { expression } = parsed;
    const result = yield* startInstant({ text, expression }, source, atMs, options);
    const fromMs = atMs - (options.lookbackMs ?? DEFAULT_QUERY_OPTIONS.lookbackMs);
    const ruleError = findConvertedHistogramError(expression, source, fromMs, atMs);
    return ruleError === null ? result : { ...result, ruleError };
  }
}
