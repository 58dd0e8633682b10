import type { Labels } from '@tocsin/labels/label-set';
import type { QueryOptions } from '@tocsin/promql-engine/query-options';
import type { SeriesSource } from '@tocsin/promql-engine/series-source';
import type { Features } from '@tocsin/promql/features';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import type { ScrapeService } from '../scraping/scrape.service';

/** The stored series, plus unordered lists of all their label names and values. */
export interface QueriedSeries extends SeriesSource {
  labelNames(): Iterable<string>;
  labelValues(name: string): Iterable<string>;
}

/** The scrape state that the targets API reads. */
export type ScrapedTargets = Pick<ScrapeService, 'targets' | 'scrapePools' | 'targetMetadata'>;

/** Everything that the query API needs to serve a request. */
export interface QueryContext {
  readonly source: QueriedSeries;
  readonly scraped: ScrapedTargets;
  /** The host name under which other machines reach this one. */
  readonly hostname: string;
  readonly metadata: { readonly entries: ReadonlyMap<string, readonly MetadataEntry[]> };
  /** The experimental PromQL features that queries may use, which are the same as for rules. */
  readonly features: Features;
  /** The engine options from the last reload. `subqueryStepMs` is the global evaluation interval. */
  readonly options: Partial<QueryOptions>;
  /** The external labels from the last reload. */
  readonly externalLabels: Labels;
  readonly nowMs: number;
}
