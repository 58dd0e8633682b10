import { Injectable } from '@nestjs/common';
import { faultMetrics, MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import { PublishedHealth } from './replica-health';

/** Reports on each scrape whether this evaluator has a fault. */
@Injectable()
export class ClusterMetrics {
  constructor(published: PublishedHealth, registry: MetricsRegistry) {
    const { failing } = registerMetrics(registry, faultMetrics);
    registry.beforeScrape(() => failing.set({ component: 'evaluator' }, Number(published.fault !== null)));
  }
}
