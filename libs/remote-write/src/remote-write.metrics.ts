import { counter, gauge, histogram } from '@tocsin/common/metrics/metric-definition';
import { type MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import { displayUrl } from '@tocsin/http/client/http-result';
import type { RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';

const REMOTE = ['remote_name', 'url'] as const;

/** Names, types and labels are those of Prometheus. */
export const remoteWriteMetrics = {
  samples: counter(
    'prometheus_remote_storage_samples_total',
    'Samples accepted or rejected by the remote write target.',
    REMOTE,
  ),
  bytes: counter('prometheus_remote_storage_bytes_total', 'Compressed bytes sent.', REMOTE),
  failed: counter(
    'prometheus_remote_storage_samples_failed_total',
    'Samples rejected by the remote write target.',
    REMOTE,
  ),
  retried: counter(
    'prometheus_remote_storage_samples_retried_total',
    'Samples in failed requests that are retried.',
    REMOTE,
  ),
  dropped: counter(
    'prometheus_remote_storage_samples_dropped_total',
    'Samples that were not sent: dropped by relabelling (`dropped_series`), replaced by newer ones (`queue_full`), or older than `sample_age_limit` (`too_old`).',
    [...REMOTE, 'reason'],
  ),
  pending: gauge('prometheus_remote_storage_samples_pending', 'Samples waiting to be sent.', REMOTE),
  duration: histogram(
    'prometheus_remote_storage_sent_batch_duration_seconds',
    'Duration of requests with samples.',
    [0.005, 0.025, 0.1, 0.5, 1, 5, 25, 60],
    REMOTE,
  ),
  highest: gauge('prometheus_remote_storage_highest_timestamp_in_seconds', 'Time of the newest sample to send.'),
  highestToSend: gauge(
    'prometheus_remote_storage_queue_highest_timestamp_seconds',
    'Time of the newest sample to send to the remote write target.',
    REMOTE,
  ),
  highestSent: gauge(
    'prometheus_remote_storage_queue_highest_sent_timestamp_seconds',
    'Time of the newest sample accepted by the remote write target.',
    REMOTE,
  ),
} as const;

type Remote = Pick<RemoteWriteConfig, 'name' | 'url'>;
type DropReason = 'dropped_series' | 'queue_full' | 'too_old';
const DROP_REASONS: readonly DropReason[] = ['dropped_series', 'queue_full', 'too_old'];

/** Maintains the `prometheus_remote_storage_*` metrics for all remote write targets. */
export class RemoteWriteMetrics {
  private readonly metrics;
  private highestMs = 0;
  /** By the name of the target. */
  private readonly highestToSendMs = new Map<string, number>();
  private readonly highestSentMs = new Map<string, number>();

  constructor(registry: MetricsRegistry) {
    this.metrics = registerMetrics(registry, remoteWriteMetrics);
  }

  /** Creates the series of a target. */
  targetAdded(remote: Remote): void {
    const labels = toRemoteLabels(remote);
    const { samples, bytes, failed, retried, dropped } = this.metrics;
    for (const each of [samples, bytes, failed, retried]) each.inc(labels, 0);
    for (const reason of DROP_REASONS) dropped.inc({ ...labels, reason }, 0);
    // Start the timestamps at 0, so that alerts also notice a target that has never been available.
    this.toWrite(remote, 0);
    this.raise('highestSent', remote, 0);
  }

  targetRemoved(remote: Remote): void {
    const labels = toRemoteLabels(remote);
    const { samples, bytes, failed, retried, dropped, pending, duration, highestToSend, highestSent } = this.metrics;
    for (const each of [samples, bytes, failed, retried, pending, duration, highestToSend, highestSent])
      each.remove(labels);
    for (const reason of DROP_REASONS) dropped.remove({ ...labels, reason });
    this.highestToSendMs.delete(remote.name);
    this.highestSentMs.delete(remote.name);
  }

  requested(remote: Remote, { bytes, durationMs }: { readonly bytes: number; readonly durationMs: number }): void {
    this.metrics.bytes.inc(toRemoteLabels(remote), bytes);
    this.metrics.duration.observe(toRemoteLabels(remote), durationMs / 1000);
  }

  waiting(remote: Remote, samples: number): void {
    this.metrics.pending.set(toRemoteLabels(remote), samples);
  }

  /** Records the timestamp of the newest sample that is queued for the target. */
  toWrite(remote: Remote, atMs: number): void {
    this.raise('highestToSend', remote, atMs);
    if (atMs <= this.highestMs) return;
    this.highestMs = atMs;
    this.metrics.highest.set(atMs / 1000);
  }

  written(remote: Remote, samples: number, atMs: number): void {
    this.metrics.samples.inc(toRemoteLabels(remote), samples);
    this.raise('highestSent', remote, atMs);
  }

  rejected(remote: Remote, samples: number): void {
    this.metrics.failed.inc(toRemoteLabels(remote), samples);
    // Count rejected samples in the total too, because the `PrometheusRemoteStorageFailures` alert divides by it.
    this.metrics.samples.inc(toRemoteLabels(remote), samples);
  }

  retried(remote: Remote, samples: number): void {
    this.metrics.retried.inc(toRemoteLabels(remote), samples);
  }

  dropped(remote: Remote, samples: number, reason: DropReason): void {
    if (samples > 0) this.metrics.dropped.inc({ ...toRemoteLabels(remote), reason }, samples);
  }

  private raise(metric: 'highestToSend' | 'highestSent', remote: Remote, atMs: number): void {
    const known = metric === 'highestSent' ? this.highestSentMs : this.highestToSendMs;
    if (atMs <= (known.get(remote.name) ?? -1)) return;
    known.set(remote.name, atMs);
    this.metrics[metric].set(toRemoteLabels(remote), atMs / 1000);
  }
}

function toRemoteLabels({ name, url }: Remote): { remote_name: string; url: string } {
  return { remote_name: name, url: displayUrl(url) };
}
