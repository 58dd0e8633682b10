import type { Labels } from '@tocsin/labels/label-set';
import type { QueryOptions } from '@tocsin/promql-engine/query-options';
import type { SeriesSource } from '@tocsin/promql-engine/series-source';
import type { Features } from '@tocsin/promql/features';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import type { ScrapeService } from '../scraping/scrape.service';

/** The series of the store, and the labels of all of them together, in no order. */
export interface QueriedSeries extends SeriesSource {
  labelNames(): Iterable<string>;
  labelValues(name: string): Iterable<string>;
}

/** What is scraped. */
export type ScrapedTargets = Pick<ScrapeService, 'targets' | 'scrapePools' | 'targetMetadata'>;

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
