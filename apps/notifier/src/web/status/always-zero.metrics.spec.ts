import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { readMetricsSection } from '@tocsin/common/testing/metrics-doc';
import { describe, expect, it } from 'vitest';
import { alwaysZeroMetrics, registerAlwaysZeroMetrics } from './always-zero.metrics';

describe('Metrics without counterpart', () => {
  it('are the ones in the documentation', () => {
    const names = readMetricsSection('Notifier, kept for dashboards').match(/alertmanager_\w+/g);
    expect(names).toEqual(Object.values(alwaysZeroMetrics).map(({ name }) => name));
  });

  it('are registered with the value 0', async () => {
    const registry = new MetricsRegistry();
    registerAlwaysZeroMetrics(registry);
    const lines = (await registry.metrics()).split('\n').filter((line) => line.startsWith('alertmanager_'));
    for (const { name } of Object.values(alwaysZeroMetrics)) {
      expect(
        lines.filter((line) => line.startsWith(name)),
        name,
      ).not.toHaveLength(0);
    }
    for (const line of lines) expect(line).toMatch(/ 0$/);
    const buckets = lines.filter((line) => /^alertmanager_oversize_gossip.*_bucket.*"sil"/.test(line));
    expect(buckets.map((line) => /le="([^"]+)"/.exec(line)?.[1])).toEqual([
      '0.005',
      '0.01',
      '0.025',
      '0.05',
      '0.1',
      '0.25',
      '0.5',
      '1',
      '2.5',
      '5',
      '10',
      '+Inf',
    ]);
  });
});
