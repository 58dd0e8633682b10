import { counter } from '@tocsin/common/metrics/metric-definition';
import { type MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import { type RequestRejections, REJECTION_REASONS } from './request-rejections';

export const remoteWriteReceiverMetrics = {
  stored: counter('tocsin_remote_write_samples_stored_total', 'Samples received by remote write and stored.'),
  rejected: counter(
    'tocsin_remote_write_samples_rejected_total',
    'Samples and native histograms received by remote write and not stored, by reason.',
    ['reason'],
  ),
} as const;

/** Counts the samples that arrive by remote write. */
export class RemoteWriteReceiverMetrics {
  private readonly metrics;

  constructor(registry: MetricsRegistry) {
    this.metrics = registerMetrics(registry, remoteWriteReceiverMetrics);
    for (const reason of REJECTION_REASONS) this.metrics.rejected.inc({ reason }, 0);
  }

  written(stored: number, rejections: RequestRejections): void {
    this.metrics.stored.inc(stored);
    for (const [reason, count] of rejections.counts) this.metrics.rejected.inc({ reason }, count);
  }
}
