import { Failure } from '@tocsin/go-template/value';
import { ConcurrencyLimit } from '../datasource/concurrency-limit';
import { NO_QUERY_RESULTS, type TemplateQueryResult, type TemplateQueryResults } from '../rules/expansion';

/** A text ends at its first query without a result, so each round finds one more of its queries. */
const MAX_ROUNDS = 100;
/** Maximum number of concurrent queries for one rule. */
const MAX_QUERIES = 8;

const TOO_MANY_ROUNDS = new Failure(`exceeded ${MAX_ROUNDS} queries in one text`);

/** Repeats a computation with templates until it has the results of all queries in them. Each query is sent once. */
export async function withQueryResults<T extends { readonly unanswered: ReadonlySet<string> }>(
  compute: (results: TemplateQueryResults) => T,
  query: (expression: string) => Promise<TemplateQueryResult>,
  signal: AbortSignal,
): Promise<T> {
  let computed = compute(NO_QUERY_RESULTS);
  const results = new Map<string, TemplateQueryResult>();
  for (let round = 1; computed.unanswered.size > 0 && !signal.aborted; round++) {
    const limit = new ConcurrencyLimit(MAX_QUERIES);
    const queryOne = async (expression: string): Promise<void> => {
      if (!signal.aborted) results.set(expression, await query(expression));
    };
    await Promise.all(Array.from(computed.unanswered, (expression) => limit.run(() => queryOne(expression))));
    const isLast = round >= MAX_ROUNDS;
    computed = compute(isLast ? { get: (expression) => results.get(expression) ?? TOO_MANY_ROUNDS } : results);
  }
  return computed;
}
