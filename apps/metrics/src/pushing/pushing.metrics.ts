import { counter, gauge } from '@tocsin/common/metrics/metric-definition';
import { type MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import type { PushedGroupsService } from './pushed-groups.service';

const PUSH_RESULTS = ['accepted', 'invalid', 'inconsistent', 'series_limit', 'memory_limit', 'not_stored'] as const;
type PushResult = (typeof PUSH_RESULTS)[number];

export const pushingMetrics = {
  pushes: counter('tocsin_pushes_total', 'Pushes of metrics by result.', ['result']),
  groups: gauge('tocsin_pushed_groups', 'Groups of pushed metrics.'),
  unreadable: gauge(
    'tocsin_pushed_groups_unreadable',
    'Stored groups of pushed metrics that were skipped since startup because they are corrupt.',
  ),
} as const;

/** Tocsin's own metrics about its Pushgateway-compatible API. */
export class PushingMetrics {
  private readonly metrics;

  constructor(registry: MetricsRegistry, service: PushedGroupsService) {
    this.metrics = registerMetrics(registry, pushingMetrics);
    for (const result of PUSH_RESULTS) this.metrics.pushes.inc({ result }, 0);
    registry.beforeScrape(() => {
      this.metrics.groups.set(service.size);
      this.metrics.unreadable.set(service.unreadableCount);
    });
  }

  pushed(result: PushResult): void {
    this.metrics.pushes.inc({ result });
  }
}
