import type { Sample } from './datasource';

/** The label that says which expression of a joined query a series is the result of. */
const MARK = '__tocsin_rule__';

/** One expression for the results of several ones. `or` drops series of its right side that have the labels of one on
 *  its left side; with a mark, none has. */
export function joinExpressions(expressions: readonly string[]): string {
  return expressions.map((expr, at) => `label_replace((${expr}), "${MARK}", "${at}", "", ".*")`).join(' or ');
}

/** The most characters that an expression adds to a joined query. */
export function joinedLength(expression: string): number {
  return expression.length + 60;
}

/** The samples of each expression, without the mark. Null: a series has no valid mark, because a proxy removed it or the
 *  server has another `label_replace`. */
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

/** How long limits are remembered, ms. */
const REMEMBERED_MS = 3_600_000;

/** A joined query that failed. Its expressions share it. */
interface FailedQuery {
  readonly count: number;
  /** How many of its expressions cannot be joined, as querying them alone showed. */
  causes: number;
}

/** `suspect`: it must be queried alone next, because it may be the cause of a failure. `alone`: its result is too
 *  large. */
type JoinState =
  | { readonly kind: 'suspect' | 'cause' | 'innocent'; readonly failed: FailedQuery; readonly sinceMs: number }
  | { readonly kind: 'alone'; readonly sinceMs: number };

/** What querying an expression alone showed. `unknown`: the datasource was unavailable. */
export type AloneOutcome = 'cause' | 'innocent' | 'unknown';

/** Remembers with how many others expressions can be joined in a query, so that a query rarely fails because of them. */
export class JoinLimits {
  private readonly states = new Map<string, JoinState>();

  /** How many expressions a query with this one may have. 1: it must be queried alone. */
  maxJoined(expression: string, nowMs: number): number {
    const state = this.stateOf(expression, nowMs);
    if (state === null) return Infinity;
    if (state.kind === 'alone' || state.kind === 'suspect') return 1;
    const { count, causes } = state.failed;
    // Not single expressions were the cause, but the datasource had too much to do.
    if (causes === 0 || causes > count / 2) return Math.ceil(count / 2);
    return state.kind === 'cause' ? 1 : count;
  }

  /** Its expressions must be queried alone next, which shows the cause. */
  onJoinedQueryFailed(expressions: readonly string[], nowMs: number): void {
    const failed = { count: expressions.length, causes: 0 };
    for (const expression of expressions) {
      this.states.set(expression, { kind: 'suspect', failed, sinceMs: nowMs });
    }
    // Nobody asks for expressions of edited rules any more.
    for (const expression of this.states.keys()) this.stateOf(expression, nowMs);
  }

  onQueriedAlone(expression: string, outcome: AloneOutcome, nowMs: number): void {
    const state = this.stateOf(expression, nowMs);
    if (state?.kind !== 'suspect') return;
    if (outcome === 'unknown') return void this.states.delete(expression);
    if (outcome === 'cause') state.failed.causes++;
    this.states.set(expression, { ...state, kind: outcome });
  }

  keepAlone(expression: string, nowMs: number): void {
    this.states.set(expression, { kind: 'alone', sinceMs: nowMs });
  }

  /** Number of expressions with a limit. */
  get size(): number {
    return this.states.size;
  }

  private stateOf(expression: string, nowMs: number): JoinState | null {
    const state = this.states.get(expression);
    if (state === undefined) return null;
    // It may have been set at a later time: groups with a `query_offset` ask about an earlier one.
    if (Math.abs(nowMs - state.sinceMs) < REMEMBERED_MS) return state;
    this.states.delete(expression);
    return null;
  }
}
