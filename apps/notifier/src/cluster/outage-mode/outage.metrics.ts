import { Injectable } from '@nestjs/common';
import { counter, gauge } from '@tocsin/common/metrics/metric-definition';
import { MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import type { DiskStore } from '@tocsin/state/disk/disk-store';
import { type UnreadableRows, unreadableRowsGauge } from '@tocsin/state/stored/unreadable-rows';
import type { StateStatus } from '../../storage/connection/state-status';

export const outageMetrics = {
  available: gauge(
    'tocsin_state_available',
    'Whether the disk or Redis that holds the state was available and writable at the last check.',
  ),
  unreadableRows: unreadableRowsGauge,
  outageMode: gauge('tocsin_outage_mode', 'Whether this notifier is in outage mode because Redis is unavailable.'),
  notifications: counter(
    'tocsin_outage_notifications_total',
    'Notifications sent in outage mode. Other notifiers may have sent duplicates.',
  ),
} as const;

@Injectable()
export class OutageMetrics {
  private readonly metrics;

  constructor(private readonly registry: MetricsRegistry) {
    this.metrics = registerMetrics(registry, outageMetrics);
  }

  /** Reports the state of a single notifier as unavailable while it can't be written, such as on a full disk. */
  observeDisk(store: Pick<DiskStore, 'problem'> & { readonly unreadable: Pick<UnreadableRows, 'count'> }): void {
    this.registry.beforeScrape(() => this.metrics.available.set(store.problem === null ? 1 : 0));
    this.observeRows(store.unreadable);
  }

  observeRows(unreadable: Pick<UnreadableRows, 'count'>): void {
    this.registry.beforeScrape(() => this.metrics.unreadableRows.set(unreadable.count));
  }

  stateChanged({ phase, isAvailable }: StateStatus): void {
    this.metrics.available.set(isAvailable ? 1 : 0);
    this.metrics.outageMode.set(phase === 'outage' ? 1 : 0);
  }

  /** Counts notifications that were sent in outage mode. */
  notified(count: number): void {
    this.metrics.notifications.inc(count);
  }
}
