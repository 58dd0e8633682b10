import { gauge } from '@tocsin/common/metrics/metric-definition';
import { type MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import type { QueueStatus } from './queue-status';

export const queueMetrics = {
  depth: gauge('tocsin_alerts_queue_depth', 'Jobs in the alerts queue that no notifier has finished processing.'),
  oldestAge: gauge(
    'tocsin_alerts_queue_oldest_job_age_seconds',
    'Age of the oldest unfinished job. A job inherits the age of the job that it replaces.',
  ),
  failed: gauge('tocsin_alerts_queue_failed_jobs', 'Jobs that failed their last attempt within the past hour.'),
} as const;

/** What a notifier without Redis reports, so that the same dashboards and rules work for it. */
export const EMPTY_QUEUE: QueueStatus = { depth: 0, oldestAgeMs: 0, failed: 0 };

/**
 * Reports the status of the queue `alerts` at every scrape. The metrics have no samples while `readStatus` returns
 * null.
 */
export function observeAlertsQueue(registry: MetricsRegistry, readStatus: () => Promise<QueueStatus | null>): void {
  const metrics = registerMetrics(registry, queueMetrics);
  registry.beforeScrape(async () => {
    const status = await readStatus();
    if (status === null) {
      for (const metric of Object.values(metrics)) metric.remove();
      return;
    }
    metrics.depth.set(status.depth);
    metrics.oldestAge.set(status.oldestAgeMs / 1_000);
    metrics.failed.set(status.failed);
  });
}
