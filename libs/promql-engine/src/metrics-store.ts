import type { TargetsHealth } from '@tocsin/api/health';
import type { CallResult } from '@tocsin/common/worker/channel';
import type { ApiRequest, ApiResponse } from '@tocsin/http/server/api-handler';
import type { Labels } from '@tocsin/labels/label-set';
import type { QueryResult } from './query-result';

/**
 * The built-in metrics store, which stores scraped, pushed, and remotely written samples and evaluates queries over
 * them. It runs in another thread; an `unavailable` result means that the thread is restarting.
 */
export interface MetricsStore {
  /** Since when the stored data has had no gap, in epoch ms. */
  readonly completeSinceMs: number;
  /** How long samples are kept, in milliseconds. */
  readonly retentionMs: number;
  /** The lookback delta of queries. */
  readonly lookbackMs: number;
  /** The out-of-order window: how far behind the store's newest sample a sample may be. */
  readonly lateMs: number;
  /** The text of the configuration file that the store is running with, or `''` if there is no file. */
  readonly configText: string;
  /**
   * Evaluates instant queries at `atMs`, and returns their results in the same order. Null stands for a complete, empty
   * result that took less than a millisecond. Set `isClientQuery` for a single query from an API client, as opposed to a
   * rule, so that the limits for client queries apply.
   */
  queryAll(
    expressions: readonly string[],
    atMs: number,
    signal: AbortSignal,
    isClientQuery?: boolean,
  ): Promise<CallResult<readonly (RuleResult | null)[]>>;
  /** Returns the targets that are down. Empty while the thread is restarting. */
  scrapeFailures(): Promise<readonly ScrapeFailure[]>;
  /** Counts the targets that are up and down. Null while the thread is restarting. */
  summarizeTargets(): Promise<TargetsHealth | null>;
  /** Stores the samples of rules. Returns the reason for each rejected sample, keyed by index. */
  write(samples: readonly RuleSample[]): Promise<CallResult<ReadonlyMap<number, string>>>;
  /** Handles an HTTP request. The body's buffer is transferred to the thread, so don't use it afterward. */
  handle(request: ApiRequest, signal?: AbortSignal): Promise<ApiResponse>;
  /** Applies a new configuration text. Returns its errors, or null on success. */
  reload(configText: string): Promise<string | null>;
  /** Returns the store's own metrics in the text format. */
  metrics(): Promise<string>;
}

/** The result of a rule's expression. */
export interface RuleResult {
  /** `ruleError` says why the expression can't work as intended with this store, even though it has a result. */
  readonly result: QueryResult & { readonly ruleError?: string };
  readonly durationMs: number;
  /** Whether series may be missing, because some targets have not been scraped twice since the start. */
  readonly isPartial: boolean;
  /** Set if `result` is an error only because the series wouldn't fit into the evaluator's memory. */
  readonly isTooLarge?: true;
}

/** A target whose last scrape failed. */
export interface ScrapeFailure {
  /** The labels of the target. */
  readonly labels: Labels;
  /** The scrape error, such as "connection refused". */
  readonly reason: string;
}

/** A sample of a recording rule or of the `ALERTS` series. */
export interface RuleSample {
  /** Including `__name__`. */
  readonly labels: Labels;
  /** The value, or `stale` for a stale marker. */
  readonly value: number | 'stale';
  readonly atMs: number;
}
