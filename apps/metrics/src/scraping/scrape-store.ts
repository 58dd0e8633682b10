import type { ScrapeConfig } from '@tocsin/prometheus-config/scrape-config';
import type { SampleBatch, SeriesSink } from '@tocsin/series-store/series-sink';
import type { MetadataSink } from '../formats/exposition-parser';
import type { ScrapeTarget } from './target-labels';

/** Where scrapes are stored. All targets share it. */
export interface ScrapeStore {
  readonly sink: SeriesSink;
  /** A buffer that is reused for every scrape. */
  readonly batch: SampleBatch;
  readonly metadata: MetadataSink;
}

/** The values of the series that describe a scrape, such as `up`. */
interface ScrapeReport {
  readonly isUp: boolean;
  readonly durationMs: number;
  /** The number of samples in the response. */
  readonly scraped: number;
  /** The number of samples left after relabeling. */
  readonly kept: number;
  /** The number of series that the previous scrape did not have. */
  readonly added: number;
  /** The size of the decompressed response. 0 if there was none, and -1 if it exceeded the limit. */
  readonly bytes: number;
}

/** The series about the scrapes of a target, such as `up`. Source: Prometheus `scrapeLoop.report`. */
export class ReportSeries {
  private readonly series = new Map<string, number>();

  constructor(private readonly store: Pick<ScrapeStore, 'sink' | 'batch'>) {}

  /** Whether no report series have been created yet. */
  get isEmpty(): boolean {
    return this.series.size === 0;
  }

  /** Adds `up` and the `scrape_*` samples for one scrape to the batch. */
  add(report: ScrapeReport, { labels, timeoutMs }: ScrapeTarget, settings: ScrapeConfig, timeMs: number): void {
    const values = {
      up: report.isUp ? 1 : 0,
      scrape_duration_seconds: report.durationMs / 1_000,
      scrape_samples_scraped: report.scraped,
      scrape_samples_post_metric_relabeling: report.kept,
      scrape_series_added: report.added,
      ...(settings.extraMetrics && {
        scrape_timeout_seconds: timeoutMs / 1_000,
        scrape_sample_limit: settings.sampleLimit,
        scrape_body_size_bytes: report.bytes,
      }),
    };
    for (const [name, value] of Object.entries(values)) {
      const series = this.seriesOf(name, labels);
      if (series !== null) this.store.batch.add(series, timeMs, value);
    }
  }

  /** Adds stale markers to the batch. */
  end(timeMs: number): void {
    const { batch, sink } = this.store;
    for (const series of this.series.values()) if (sink.has(series)) batch.addStale(series, timeMs);
  }

  /**
   * Returns the series ID. Null only if the store has run out of IDs, because these series are exempt from its limits.
   */
  private seriesOf(name: string, labels: ScrapeTarget['labels']): number | null {
    const { sink } = this.store;
    const known = this.series.get(name);
    if (known !== undefined && sink.has(known)) return known;
    const series = sink.getOrCreateSeries({ ...labels, __name__: name }, true);
    if (series !== null) this.series.set(name, series);
    return series;
  }
}
