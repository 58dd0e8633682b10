import type { ScrapePools, TargetMetadata, Targets } from '@tocsin/api/targets';
import type { Labels } from '@tocsin/labels/label-set';
import type { QueryOptions } from '@tocsin/promql-engine/query-options';
import type { SeriesSource } from '@tocsin/promql-engine/series-source';
import type { LabelMatcher } from '@tocsin/promql/ast';
import type { Features } from '@tocsin/promql/features';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';

/** The series of the store, and the labels of all of them together, in no order. */
export interface QueriedSeries extends SeriesSource {
  labelNames(): Iterable<string>;
  labelValues(name: string): Iterable<string>;
}

/** What is scraped. */
export interface ScrapedTargets {
  targets(query: { readonly state: string; readonly scrapePool: string; readonly hostname: string }): Targets;
  scrapePools(): ScrapePools;
  targetMetadata(
    source: SeriesSource,
    query: { readonly matchers: readonly LabelMatcher[]; readonly metric: string; readonly limit: number },
  ): readonly TargetMetadata[];
}

/** What requests are answered from. */
export interface QueryContext {
  readonly source: QueriedSeries;
  readonly scraped: ScrapedTargets;
  /** Name of this machine for others. */
  readonly hostname: string;
  readonly metadata: { readonly entries: ReadonlyMap<string, readonly MetadataEntry[]> };
  /** What queries may use, as the expressions of rules. */
  readonly features: Features;
  /** As of the last reload. `subqueryStepMs` is the global evaluation interval. */
  readonly options: Partial<QueryOptions>;
  /** As of the last reload. */
  readonly externalLabels: Labels;
  readonly nowMs: number;
}
