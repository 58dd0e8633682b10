import type { Sample } from './datasource';

/** The label that tells which expression in a joined query produced a series. */
const MARK = '__tocsin_rule__';

/**
 * Joins several expressions into one query with `or`. Each expression's series get a different `MARK` label, which
 * stops `or` from dropping series that have the same labels as an earlier one.
 */
export function joinExpressions(expressions: readonly string[]): string {
  return expressions.map((expr, at) => `label_replace((${expr}), "${MARK}", "${at}", "", ".*")`).join(' or ');
}

/** Returns an upper bound for the number of characters that an expression adds to a joined query. */
export function joinedLength(expression: string): number {
  return expression.length + 60;
}

/**
 * Splits the result of a joined query into one list of samples per expression, and removes the `MARK` label.
 *
 * Returns null if a series has no valid `MARK`, for example because a proxy removed the label.
 */
export function splitSamples(samples: readonly Sample[], count: number): readonly (readonly Sample[])[] | null {
  const split = Array.from({ length: count }, (): Sample[] => []);
  for (const { labels, value } of samples) {
    const { [MARK]: mark = Number.NaN, ...own } = labels;
    const ofRule = split[Number(mark)];
    if (ofRule === undefined) return null;
    ofRule.push({ labels: own, value });
  }
  return split;
}

/** How long `JoinLimits` remembers that an expression was part of a failed joined query, or must be queried alone. */
const REMEMBERED_MS = 3_600_000;

/** A joined query that failed. The states of all its expressions point to the same object. */
interface FailedQuery {
  readonly count: number;
  /** How many of its expressions also failed, or were too slow or too large, when queried separately. */
  causes: number;
}

/**
 * What is known about joining an expression. After a joined query fails, each expression is a `suspect` until a
 * separate query shows whether it was the `cause`. The state is `alone` if the expression's result is too large to
 * join.
 */
type JoinState =
  | { readonly kind: 'suspect' | 'cause' | 'innocent'; readonly failed: FailedQuery; readonly sinceMs: number }
  | { readonly kind: 'alone'; readonly sinceMs: number };

/**
 * What querying an expression by itself showed: that it was the `cause` of a joined query's failure, or that it was
 * `innocent`. The outcome is `unknown` if the datasource was unavailable.
 */
export type SeparateQueryOutcome = 'cause' | 'innocent' | 'unknown';

/** Tracks which expressions make joined queries fail, and limits how many others they are joined with. */
export class JoinLimits {
  private readonly states = new Map<string, JoinState>();

  /**
   * Returns the most expressions that a query containing this one may have. 1 means that it must be queried separately.
   */
  maxJoined(expression: string, nowMs: number): number {
    const state = this.getState(expression, nowMs);
    if (state === null) return Infinity;
    if (state.kind === 'alone' || state.kind === 'suspect') return 1;
    const { count, causes } = state.failed;
    // If no expression stands out as the cause, the query was too heavy as a whole, so join half as many expressions.
    if (causes === 0 || causes > count / 2) return Math.ceil(count / 2);
    return state.kind === 'cause' ? 1 : count;
  }

  /** Marks the expressions to be queried separately next time, which reveals the cause of the failure. */
  onJoinedQueryFailed(expressions: readonly string[], nowMs: number): void {
    const failed = { count: expressions.length, causes: 0 };
    for (const expression of expressions) {
      this.states.set(expression, { kind: 'suspect', failed, sinceMs: nowMs });
    }
    // Purge expired entries here, because the expressions of edited rules are never looked up again.
    for (const expression of this.states.keys()) this.getState(expression, nowMs);
  }

  onQueriedSeparately(expression: string, outcome: SeparateQueryOutcome, nowMs: number): void {
    const state = this.getState(expression, nowMs);
    if (state?.kind !== 'suspect') return;
    if (outcome === 'unknown') return void this.states.delete(expression);
    if (outcome === 'cause') state.failed.causes++;
    this.states.set(expression, { ...state, kind: outcome });
  }

  excludeFromJoins(expression: string, nowMs: number): void {
    this.states.set(expression, { kind: 'alone', sinceMs: nowMs });
  }

  /** Number of expressions with a limit. */
  get size(): number {
    return this.states.size;
  }

  private getState(expression: string, nowMs: number): JoinState | null {
    const state = this.states.get(expression);
    if (state === undefined) return null;
    // The difference can be negative, because groups with a `query_offset` pass an earlier time.
    if (Math.abs(nowMs - state.sinceMs) < REMEMBERED_MS) return state;
    this.states.delete(expression);
    return null;
  }
}
