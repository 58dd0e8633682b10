import { counter, gauge } from '@tocsin/common/metrics/metric-definition';
import { type MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import type { ScrapeError } from './scrape.client';
import type { JobTargets } from './target-labels';
import type { ScrapeOutcome } from './target-series';

const JOB = 'scrape_job';

/** The scrape metrics. They keep Prometheus's names, because existing dashboards and alerts use them. */
export const scrapeMetrics = {
  targets: gauge('prometheus_target_scrape_pool_targets', 'Number of targets of a job.', [JOB]),
  discoveredTargets: gauge(
    'prometheus_sd_discovered_targets',
    'Number of targets before relabelling. `config` is the job.',
    ['name', 'config'],
  ),
  invalidTargets: counter(
    'prometheus_target_sync_failed_total',
    'Targets that cannot be scraped, for example because they have no address.',
    [JOB],
  ),
  targetLimit: counter(
    'prometheus_target_scrape_pool_exceeded_target_limit_total',
    'How often a job had more targets than `target_limit` allows.',
  ),
  bodySizeLimit: counter(
    'prometheus_target_scrapes_exceeded_body_size_limit_total',
    'Scrapes that failed because of `body_size_limit`.',
  ),
  sampleLimit: counter(
    'prometheus_target_scrapes_exceeded_sample_limit_total',
    'Scrapes that failed because of `sample_limit`.',
  ),
  labelLimits: counter(
    'prometheus_target_scrape_pool_exceeded_label_limits_total',
    'Scrapes that failed because of a limit for labels.',
  ),
  rejectedSeries: counter(
    'tocsin_scraped_series_dropped_total',
    'Scraped series that were dropped because the built-in metrics store is full.',
  ),
  duplicates: counter(
    'prometheus_target_scrapes_sample_duplicate_timestamp_total',
    'Scraped samples that were dropped because their series has another value at this time.',
  ),
  outOfOrder: counter(
    'prometheus_target_scrapes_sample_out_of_order_total',
    'Scraped samples that were dropped because their series has a later one.',
  ),
  outOfBounds: counter(
    'prometheus_target_scrapes_sample_out_of_bounds_total',
    'Scraped samples that were dropped because they are too old or too far in the future.',
  ),
} as const;

export class ScrapeMetrics {
  private readonly metrics;

  constructor(registry: MetricsRegistry) {
    this.metrics = registerMetrics(registry, scrapeMetrics);
  }

  exceeded(limit: NonNullable<ScrapeError['limit']> | 'targets'): void {
    const { bodySizeLimit, sampleLimit, labelLimits, targetLimit } = this.metrics;
    const counters = { 'body size': bodySizeLimit, samples: sampleLimit, labels: labelLimits, targets: targetLimit };
    counters[limit].inc();
  }

  scraped({ error, rejected, rejectedSeries }: ScrapeOutcome): void {
    const { duplicates, outOfOrder, outOfBounds } = this.metrics;
    const counters = { duplicate: duplicates, out_of_order: outOfOrder, too_old: outOfBounds, too_new: outOfBounds };
    for (const [rejection, count] of rejected) counters[rejection].inc(count);
    if (rejectedSeries > 0) this.metrics.rejectedSeries.inc(rejectedSeries);
    if (error?.limit) this.exceeded(error.limit);
  }

  discovered(job: string, { active, dropped, problems }: Readonly<Record<keyof JobTargets, { length: number }>>): void {
    this.metrics.targets.set({ [JOB]: job }, active.length);
    this.metrics.invalidTargets.inc({ [JOB]: job }, problems.length);
    const all = active.length + dropped.length + problems.length;
    this.metrics.discoveredTargets.set({ name: 'scrape', config: job }, all);
  }

  jobRemoved(job: string): void {
    this.metrics.targets.remove({ [JOB]: job });
    this.metrics.invalidTargets.remove({ [JOB]: job });
    this.metrics.discoveredTargets.remove({ name: 'scrape', config: job });
  }
}
