import { counter } from '@tocsin/common/metrics/metric-definition';
import { type MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import type { Discovery } from './target-group';

/** The service discovery metric. It keeps Prometheus's name, because existing alerts use it. */
export const discoveryMetrics = {
  failures: counter(
    'prometheus_sd_refresh_failures_total',
    'Failed refreshes of service discovery. The last known targets stay in use.',
    ['mechanism', 'config'],
  ),
} as const;

/** One use of a service discovery mechanism, such as by a scrape job. Its fields are the failure metric's labels. */
export interface DiscoveryUse {
  readonly mechanism: Discovery['kind'];
  /** The value of the `config` label, such as a job name. */
  readonly config: string;
}

/** Counts failed service discovery refreshes, by mechanism and configuration. */
export class DiscoveryMetrics {
  private readonly metrics;
  private uses: readonly DiscoveryUse[] = [];

  constructor(registry: MetricsRegistry) {
    this.metrics = registerMetrics(registry, discoveryMetrics);
  }

  /** Initializes a failure counter for each mechanism and configuration in `uses`, and removes all other counters. */
  configured(uses: readonly DiscoveryUse[]): void {
    const isSame = (a: DiscoveryUse, b: DiscoveryUse) => a.config === b.config && a.mechanism === b.mechanism;
    const gone = this.uses.filter((before) => !uses.some((use) => isSame(before, use)));
    for (const use of gone) this.metrics.failures.remove(use);
    for (const use of uses) this.metrics.failures.inc(use, 0);
    this.uses = uses;
  }

  failed(uses: readonly DiscoveryUse[]): void {
    for (const use of uses) this.metrics.failures.inc(use);
  }
}
