import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { describe, expect, it } from 'vitest';
import { RemoteWriteMetrics, remoteWriteMetrics } from './remote-write.metrics';

describe('remote write metrics', () => {
  it('are documented in docs/reference/metrics.md', () => {
    expect(documentedMetrics('Evaluator, remote write')).toEqual(Object.values(remoteWriteMetrics).map(toMetricDocRow));
  });

  it('exist while the target is configured, without its credentials', async () => {
    const registry = new MetricsRegistry(false);
    const metrics = new RemoteWriteMetrics(registry);
    const remote = { name: 'a', url: 'http://user:pass@store/write?token=x' };
    metrics.targetAdded(remote);
    const text = await registry.metrics();
    expect(text).toContain('prometheus_remote_storage_samples_total{remote_name="a",url="http://store/write"} 0');
    expect(text).toContain('url="http://store/write",reason="queue_full"} 0');
    const highest = async () => {
      const lines = (await registry.metrics()).matchAll(/_queue_highest_(?:sent_)?timestamp_seconds\{.*\} (.*)$/gm);
      return Array.from(lines, ([, value]) => Number(value));
    };
    expect(await highest()).toEqual([0, 0]);
    metrics.toWrite(remote, 9_000);
    metrics.written(remote, 1, 5_000);
    metrics.targetAdded(remote);
    expect(await highest()).toEqual([9, 5]);
    metrics.targetRemoved(remote);
    expect(await registry.metrics()).not.toContain('store');
  });

  it('count rejected samples among all', async () => {
    const registry = new MetricsRegistry(false);
    const metrics = new RemoteWriteMetrics(registry);
    const remote = { name: 'a', url: 'http://store/write' };
    metrics.written(remote, 3, 5_000);
    metrics.rejected(remote, 1);
    const text = await registry.metrics();
    expect(text).toMatch(/_samples_total\{.*\} 4$/m);
    expect(text).toMatch(/_samples_failed_total\{.*\} 1$/m);
  });
});
