/** Settings of the engine. The defaults are those of Prometheus. */
export interface QueryOptions {
  /** How old the sample of an instant selector may be. Defaults to 5 minutes. */
  readonly lookbackMs: number;
  /** The step of subqueries without one: the global evaluation interval. Defaults to 1 minute. */
  readonly subqueryStepMs: number;
  /** The most samples that a query may hold in memory. Defaults to 50 million. */
  readonly maxSamples: number;
  /**
   * Removes metric names at the end of the query instead of in each function. Source: Prometheus, feature
   * `promql-delayed-name-removal`. Defaults to false.
   */
  readonly delayedNameRemoval: boolean;
}

export const DEFAULT_QUERY_OPTIONS: QueryOptions = {
  lookbackMs: 300_000,
  subqueryStepMs: 60_000,
  maxSamples: 50_000_000,
  delayedNameRemoval: false,
};
