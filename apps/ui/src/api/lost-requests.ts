import type { Query, QueryClient } from '@tanstack/react-query';
import { NoResponseError, RequestError } from './request';

/** After this many lost requests in a row, only the user can repeat a query. */
const MAX_LOSSES = 2;

/** The statuses with which a proxy, or a notifier that asked its evaluator, reports a lost connection or a timeout. */
const GATEWAY_STATUSES = [502, 504];

/** The lost requests of one query since its last success. */
interface Losses {
  readonly count: number;
  readonly lastError: Error;
  /** Whether the user has asked for another attempt. */
  isRetryAllowed: boolean;
}

/**
 * Keeps the web UI from repeating a query that has timed out or lost its connection twice in a row. The query may be
 * what hangs the server, and would then hang it again after each restart (ADR 48).
 */
export class LostRequests {
  private readonly lossesByQuery = new WeakMap<Query, Losses>();

  /** `isDisconnected` returns whether the live stream has lost its connection. */
  constructor(private readonly isDisconnected: () => boolean) {}

  /**
   * Calls `send`, or throws the query's last error if the query must not be repeated. Intervals, retries, and
   * invalidations all pass through here.
   */
  async send<Result>(query: Query, send: () => Result | Promise<Result>): Promise<Result> {
    const losses = this.lossesByQuery.get(query);
    // The second attempt waits for the live stream, so that an ordinary restart doesn't use it up.
    const mustWait = losses !== undefined && (losses.count >= MAX_LOSSES || this.isDisconnected());
    if (mustWait && !losses.isRetryAllowed) throw losses.lastError;
    try {
      const result = await send();
      this.lossesByQuery.delete(query);
      return result;
    } catch (error) {
      // Other errors don't reset the count, because a proxy responds with 503 between two hangs.
      const count = (losses?.count ?? 0) + 1;
      if (isLoss(error)) this.lossesByQuery.set(query, { count, lastError: error, isRetryAllowed: false });
      throw error;
    }
  }

  /** Returns whether the screen shows a query that waits for the user to retry it. */
  hasStoppedQuery(client: QueryClient): boolean {
    return listActiveQueries(client).some((query) => {
      const losses = this.lossesByQuery.get(query);
      return losses !== undefined && losses.count >= MAX_LOSSES && !losses.isRetryAllowed;
    });
  }

  /**
   * Gives each query on the screen whose last request was lost one more attempt, and resolves when these have ended.
   * `refetch` may repeat a query for other reasons. If it repeats one of these, that query is still sent only once.
   */
  async retry(client: QueryClient, refetch?: () => unknown): Promise<void> {
    for (const query of listActiveQueries(client)) {
      const losses = this.lossesByQuery.get(query);
      if (losses !== undefined) losses.isRetryAllowed = true;
    }
    const predicate = (query: Query): boolean => this.lossesByQuery.has(query);
    await Promise.all([refetch?.(), client.refetchQueries({ type: 'active', predicate }, { cancelRefetch: false })]);
  }
}

function listActiveQueries(client: QueryClient): Query[] {
  return client.getQueryCache().findAll({ type: 'active' });
}

function isLoss(error: unknown): error is Error {
  return error instanceof NoResponseError || (error instanceof RequestError && GATEWAY_STATUSES.includes(error.status));
}
