import { getOrAdd } from '@tocsin/common/collections';
import { hasEntries } from '@tocsin/common/records';
import { type Labels, toValuesKey } from '@tocsin/labels/label-set';
import type { ScrapeFailure } from '@tocsin/promql-engine/metrics-store';
import { type Datasource, NO_EXTRAS, type QueryExtras, type Sample } from '../../datasource/datasource';
import { abortsOnPartialResponse } from '../../datasource/partial-response';
import type { RejectedSearches } from './rejected-searches';
import type { RemovedJobs } from './removed-jobs';

/** Thrown when a query of a missing-data check fails, or the built-in metrics store is still starting. */
export class CheckQueryError extends Error {}

/** Thrown when the datasource is available, but a query asks too much of it. */
class RejectedQueryError extends CheckQueryError {}

/** The datasource that checks of missing data query, and what is known about its removed jobs. */
export interface CheckSources {
  readonly datasource: Datasource;
  /** Sends the queries. Defaults to `datasource.query`. */
  readonly query?: Datasource['query'];
  readonly scrapePools: RemovedJobs;
  /** Without this, a rejected search is sent again in the next evaluation. */
  readonly rejectedSearches?: RejectedSearches;
}

/**
 * Runs the queries of the missing-data checks in one evaluation. Sends each only once, even if several rules need it.
 */
export class CheckQueries {
  readonly datasource: Datasource;
  readonly scrapePools: RemovedJobs;
  private readonly send: Datasource['query'];
  private readonly rejectedSearches: RejectedSearches | undefined;
  private readonly resultsByQuery = new Map<string, Promise<SeriesByLabels>>();
  private failures: Promise<readonly ScrapeFailure[]> | undefined;

  constructor(
    { datasource, query, scrapePools, rejectedSearches }: CheckSources,
    /** The time of the rules' queries, epoch ms. */
    readonly atMs: number,
    private readonly signal: AbortSignal,
    private readonly extras: QueryExtras = NO_EXTRAS,
  ) {
    this.datasource = datasource;
    this.scrapePools = scrapePools;
    this.rejectedSearches = rejectedSearches;
    this.send = query ?? datasource.query.bind(datasource);
  }

  /** Whether the queries fail while a store of the datasource is unavailable. */
  get abortsOnPartial(): boolean {
    return abortsOnPartialResponse(this.extras, this.datasource.urlParams);
  }

  /**
   * Runs a query, or returns no series for null. Rejects with `CheckQueryError` if the query fails or its result is
   * incomplete.
   */
  async ask(expression: string | null, atMs = this.atMs): Promise<SeriesByLabels> {
    if (expression === null) return NO_SAMPLES;
    const key = `${atMs} ${expression}`;
    return getOrAdd(this.resultsByQuery, key, () => this.query(expression, atMs));
  }

  /** Runs an optional query. Returns null if it fails, or if `expression` is null. */
  async tryQuery(expression: string | null): Promise<SeriesByLabels | null> {
    try {
      return expression === null ? null : await this.ask(expression);
    } catch (error) {
      if (error instanceof CheckQueryError) return null;
      throw error;
    }
  }

  /**
   * Runs a query whose `selector` matches many metric names. Returns null if the datasource rejects it, or has rejected
   * the selector in the last ten minutes. Azure and Google accept only exact names, and other servers limit the series
   * of a query. Rejects with `CheckQueryError` after any other failure.
   */
  async search(selector: string, expression: string): Promise<SeriesByLabels | null> {
    // A limit may apply to only one job or tenant, so a rejection says nothing about the others.
    const { params, headers } = this.extras;
    const key = JSON.stringify([selector, params, headers.map(([name, value]) => [name, value.reveal()])]);
    if (this.rejectedSearches?.has(key)) return null;
    try {
      return await this.ask(expression);
    } catch (error) {
      if (!(error instanceof RejectedQueryError)) throw error;
      this.rejectedSearches?.add(key);
      return null;
    }
  }

  /** Returns false for a server that offers Prometheus's API but has another query language or canned responses. */
  async evaluatesPromql(): Promise<boolean> {
    const { samples } = await this.ask('vector(1)');
    return samples.length === 1 && samples.every(({ labels }) => !hasEntries(labels));
  }

  async scrapeFailures(): Promise<readonly ScrapeFailure[]> {
    return (this.failures ??= this.datasource.scrapeFailures?.()) ?? [];
  }

  private async query(expression: string, atMs: number): Promise<SeriesByLabels> {
    const result = await this.send(expression, atMs, this.signal, this.extras);
    if (result.kind === 'failed') {
      const { reason, rejectedWith, isTooLarge } = result;
      // Thanos also responds with 422 when it aborts because a store is unavailable.
      const isRejected = rejectedWith !== undefined && !(rejectedWith === 422 && this.abortsOnPartial);
      throw isRejected || isTooLarge ? new RejectedQueryError(reason) : new CheckQueryError(reason);
    }
    if (!result.isComplete) throw new CheckQueryError('the datasource returned partial data');
    return new SeriesByLabels(result.samples);
  }
}

/** Finds samples by some of their labels. */
export class SeriesByLabels {
  private readonly indexes = new Map<string, ReadonlyMap<string, readonly Sample[]>>();

  constructor(readonly samples: readonly Sample[]) {}

  /** The samples that have all these labels. An empty value stands for a missing label. */
  find(labels: Labels): readonly Sample[] {
    if (this.samples.length === 0) return [];
    const names = Object.keys(labels);
    const indexKey = JSON.stringify(names);
    const index = getOrAdd(this.indexes, indexKey, () =>
      Map.groupBy(this.samples, ({ labels: own }) => toValuesKey(own, names)),
    );
    return index.get(toValuesKey(labels, names)) ?? [];
  }

  has(labels: Labels): boolean {
    return this.find(labels).length > 0;
  }
}

const NO_SAMPLES = new SeriesByLabels([]);
