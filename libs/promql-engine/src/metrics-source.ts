import type { CallResult } from '@tocsin/common/worker/channel.client';
import type { ApiRequest, ApiResponse } from '@tocsin/http/server/api-handler';
import type { Labels } from '@tocsin/labels/label-set';
import type { QueryResult } from './query-result';

/** The built-in metrics source: stores what is scraped, pushed and written, and evaluates queries over it. It runs in
 *  another thread; `unavailable` means that this thread is starting again. */
export interface MetricsSource {
  /** Since when its data have no gap, epoch ms. */
  readonly completeSinceMs: number;
  /** How long samples are kept, ms. */
  readonly retentionMs: number;
  /** How old the latest sample of a series may be in a query, ms. */
  readonly lookbackMs: number;
  /** How much older than the newest sample of all series late samples may be, ms. */
  readonly lateMs: number;
  /** The text of the configuration file that it uses; '' without a file. */
  readonly configText: string;
  /** Evaluates expressions at an instant (epoch ms). The results are in the same order. Null: an expression has found
   *  nothing, in less than a millisecond, and nothing is missing. `isOfClient`: the only expression has the limits of a query. */
  queryAll(
    expressions: readonly string[],
    atMs: number,
    signal: AbortSignal,
    isOfClient?: boolean,
  ): Promise<CallResult<readonly (RuleResult | null)[]>>;
  /** The targets that are down; none while the thread is starting again. */
  scrapeFailures(): Promise<readonly ScrapeFailure[]>;
  /** Stores samples of rules. Returns why some were not stored, by index. */
  write(samples: readonly RuleSample[]): Promise<CallResult<ReadonlyMap<number, string>>>;
  /** Answers an HTTP request. The body is handed over: do not use it any more. */
  handle(request: ApiRequest, signal?: AbortSignal): Promise<ApiResponse>;
  /** Uses a new text of the configuration file. Returns an error; null if there is none. */
  reload(configText: string): Promise<string | null>;
  /** Its metrics in the text format. */
  metrics(): Promise<string>;
}

/** The result of a rule's expression. */
export interface RuleResult {
  readonly result: QueryResult;
  readonly durationMs: number;
  /** Whether series may be missing, because some targets have not been scraped twice since the start. */
  readonly isPartial: boolean;
}

export interface ScrapeFailure {
  /** The labels of the target. */
  readonly labels: Labels;
  /** Such as "connection refused". */
  readonly reason: string;
}

/** A sample that a rule recorded, or of `ALERTS`. */
export interface RuleSample {
  /** Including `__name__`. */
  readonly labels: Labels;
  /** `stale`: the series ends. */
  readonly value: number | 'stale';
  readonly atMs: number;
}
