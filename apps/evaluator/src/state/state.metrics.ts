import { Injectable } from '@nestjs/common';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { OutageMode } from '../cluster/outage-mode';
import { EvaluatorMetrics } from '../rules/metrics/evaluator.metrics';

/** Reports unreadable rows and outage mode on each scrape. */
@Injectable()
export class StateMetrics {
  constructor(unreadable: UnreadableRows, outage: OutageMode, registry: MetricsRegistry, metrics: EvaluatorMetrics) {
    registry.beforeScrape(() => {
      metrics.all.unreadableRows.set(unreadable.count);
      metrics.all.outageMode.set(Number(outage.isInOutageMode));
    });
  }
}
