import { Injectable } from '@nestjs/common';
import { counter } from '@tocsin/common/metrics/metric-definition';
import { MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';

const OUTCOMES = ['loaded', 'unsuitable', 'not_found', 'too_costly', 'limited', 'timeout', 'failed'] as const;

/** How the load of a trend ended, or why it didn't start. `docs/reference/messages.md` explains each value. */
export type TrendOutcome = (typeof OUTCOMES)[number];

export const trendMetrics = {
  loads: counter('tocsin_trend_loads_total', 'Loads of trends for notifications, including skipped ones.', ['outcome']),
} as const;

@Injectable()
export class TrendMetrics {
  private readonly metrics;

  constructor(registry: MetricsRegistry) {
    this.metrics = registerMetrics(registry, trendMetrics);
    for (const outcome of OUTCOMES) this.metrics.loads.inc({ outcome }, 0);
  }

  count(outcome: TrendOutcome): void {
    this.metrics.loads.inc({ outcome });
  }
}
