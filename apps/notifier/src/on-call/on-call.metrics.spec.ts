import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { toMetricDocRow, documentedMetrics } from '@tocsin/common/testing/metrics-doc';
import { describe, expect, it } from 'vitest';
import { type FailedNotificationEntry, PEOPLE_ON_CALL } from '../storage/notifications/notification-log';
import {
  AcknowledgementsMetrics,
  acknowledgementsMetrics,
  buttonMetrics,
  observeOnCall,
  onCallMetrics,
} from './on-call.metrics';
import { aSchedule } from './testing/a-schedule';

describe('onCallMetrics', () => {
  it('match docs/reference/metrics.md', () => {
    const metrics = Object.values({ ...onCallMetrics, ...buttonMetrics });
    expect(documentedMetrics('Notifier, on call')).toEqual(metrics.map(toMetricDocRow));
  });

  it('say in which schedules of the running configuration no one is on call', async () => {
    const registry = new MetricsRegistry(false);
    const active = { config: { schedules: [aSchedule('db', { startLocalMs: 1_000 }), aSchedule('web')] } };
    let nowMs = 999;
    const entries = [{ integration: PEOPLE_ON_CALL } as FailedNotificationEntry];
    const records = { failedNotifications: async () => ({ entries, next: null }) };
    observeOnCall({ registry, active, records, clock: { nowMs: () => nowMs } });
    expect(await registry.metrics()).toContain('tocsin_oncall_unreachable 1');
    const values = async () => (await registry.metrics()).match(/(?<=\{schedule=).*/g);
    expect(await values()).toEqual(['"db"} 1', '"web"} 0']);
    nowMs = 1_000;
    expect(await values()).toEqual(['"db"} 0', '"web"} 0']);
    active.config = { schedules: active.config.schedules.slice(1) };
    expect(await values()).toEqual(['"web"} 0']);
  });
});

describe('acknowledgementsMetrics', () => {
  it('match docs/reference/metrics.md', () => {
    const documented = documentedMetrics('Notifier, acknowledgements');
    expect(documented).toEqual(Object.values(acknowledgementsMetrics).map(toMetricDocRow));
  });

  it('are exported from the start', async () => {
    const registry = new MetricsRegistry(false);
    const metrics = new AcknowledgementsMetrics(registry);
    metrics.observe(async () => 3);
    metrics.changed('acknowledged');
    const lines = (await registry.metrics()).split('\n').filter((line) => /^tocsin_/.test(line));
    expect(lines).toEqual([
      'tocsin_acknowledgements 3',
      'tocsin_acknowledgement_changes_total{action="acknowledged"} 1',
      'tocsin_acknowledgement_changes_total{action="unacknowledged"} 0',
    ]);
  });
});
