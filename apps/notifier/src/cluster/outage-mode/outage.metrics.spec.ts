import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { describe, expect, it } from 'vitest';
import { OutageMetrics, outageMetrics } from './outage.metrics';

const view = { sinceMs: 0, reachedAtMs: 0, epoch: '', replicaLag: 0 };

describe('OutageMetrics', () => {
  it('are the ones in the documentation', () => {
    expect(documentedMetrics('Notifier, shared state')).toEqual(Object.values(outageMetrics).map(toMetricDocRow));
  });

  it.each<[string, (metrics: OutageMetrics) => void, number, number]>([
    ['embedded state', (metrics) => metrics.observeDisk({ problem: null, unreadable: { count: 0 } }), 1, 0],
    [
      'embedded state on a full disk',
      (metrics) => metrics.observeDisk({ problem: 'full', unreadable: { count: 0 } }),
      0,
      0,
    ],
    ['shared state', (metrics) => metrics.stateChanged({ ...view, phase: 'shared', isAvailable: true }), 1, 0],
    ['an unavailable Redis', (metrics) => metrics.stateChanged({ ...view, phase: 'shared', isAvailable: false }), 0, 0],
    [
      'a notifier in outage mode',
      (metrics) => metrics.stateChanged({ ...view, phase: 'outage', isAvailable: false }),
      0,
      1,
    ],
  ])('report %s', async (_, change, available, outageMode) => {
    const registry = new MetricsRegistry();
    change(new OutageMetrics(registry));
    const text = await registry.metrics();
    expect(text).toContain(`tocsin_state_available ${available}`);
    expect(text).toContain(`tocsin_outage_mode ${outageMode}`);
    expect(text).toContain('tocsin_outage_notifications_total 0');
  });

  it('report rows that cannot be read', async () => {
    const registry = new MetricsRegistry();
    new OutageMetrics(registry).observeDisk({ problem: null, unreadable: { count: 3 } });
    expect(await registry.metrics()).toContain('tocsin_state_unreadable_rows 3');
  });
});
