import { memoize } from '@tocsin/common/collections';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { type Evaluation, startInstant } from '@tocsin/promql-engine/evaluate-query';
import type { QueryContext } from './query-context';

/** Enough for the rules of large installations. */
const MAX_PARSED = 20_000;

/** Evaluates the expressions of rules, and remembers their syntax trees. */
export class RuleExpressions {
  /** Rule files were checked when they were read, with the features that the operator allows. */
  private readonly parse = memoize(MAX_PARSED, (text: string) => parseExpression(text, ALL_FEATURES));

  /** Evaluates an expression at `atMs`. Nothing runs, not even parsing, until the generator is first advanced. */
  *evaluate(
    text: string,
    isCached: boolean,
    atMs: number,
    { source, options }: Pick<QueryContext, 'source' | 'options'>,
  ): Evaluation {
    const parsed = isCached ? this.parse(text) : parseExpression(text, ALL_FEATURES);
    if (!parsed.ok) return { ok: false, reason: 'invalid', error: parsed.error };
    return yield* startInstant({ text, expression: parsed.expression }, source, atMs, options);
  }
}
