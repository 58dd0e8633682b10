import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it } from 'vitest';
import type { Notification } from '../../receivers/integration';
import { ComparisonService } from './comparison.service';
import { ComparisonStore } from './comparison.store';

const ALERT = { fingerprint: 'a', labels: { alertname: 'A' }, endsAtMs: 9_000 };

/** Creates a comparison at 1,000 ms for a Tocsin that has one alert, in a group of the receiver `db`. */
function createComparison({ silencedUntilMs = 0 } = {}) {
  const store = new ComparisonStore(new MemoryStore(), 0);
  const active = {
    config: { hash: 1 },
    groups: { listGroupsForAlert: () => [{ route: { receiver: 'db' }, labels: {} }] },
  };
  const service = new ComparisonService(
    store,
    { alerts: new Map([['a', ALERT]]) } as never,
    active as never,
    {
      at: (atMs: number) => ({ silencedBy: () => (atMs < silencedUntilMs ? ['id'] : []), inhibitedBy: () => null }),
    } as never,
    { nowMs: () => 1_000 } as never,
  );
  return { store, service, active };
}

describe('ComparisonService', () => {
  it.each([
    [['web', 'db', 'web', 'db'], 0],
    [['web', 'chat'], 0],
    [['web', 'web'], 1],
    [['web', 'web', 'web', 'db', 'web', 'web'], 1],
  ])('reports the receivers %j in a row as %i differences', async (receivers, count) => {
    const { store, service } = createComparison();
    const alerts = [{ ...ALERT, updatedAt: '', status: { silencedBy: [], inhibitedBy: [] } }];
    for (const name of receivers) await service.compare([{ receiver: { name }, labels: {}, alerts }], 900);
    expect(store.differences).toHaveLength(count);
  });

  it.each([
    ['before Alertmanager was asked', 800, 1],
    ['while Alertmanager was responding', 950, 0],
  ])('compares an alert whose silence ended %s', async (_, silencedUntilMs, count) => {
    const { store, service } = createComparison({ silencedUntilMs });
    const alerts = [{ ...ALERT, updatedAt: '', status: { silencedBy: ['id'], inhibitedBy: [] } }];
    const groups = [{ receiver: { name: 'db' }, labels: {}, alerts }];
    await service.compare(groups, 900);
    await service.compare(groups, 900);
    expect(store.differences).toHaveLength(count);
  });

  it('counts from the last change of the configuration, and finds a difference that remains again', async () => {
    const { store, service, active } = createComparison();
    const alerts = [{ ...ALERT, updatedAt: '', status: { silencedBy: [], inhibitedBy: [] } }];
    const poll = async (reportedText: string) => {
      service.recordConfig({ reportedText, rejection: null });
      await service.compare([{ receiver: { name: 'web' }, labels: {}, alerts }], 900);
      return [store.differences.length, store.totals.hasCompared ?? false];
    };
    expect([await poll('old'), await poll('old')]).toEqual([
      [0, false],
      [1, true],
    ]);
    expect(store.totals.sinceMs).toBe(0);

    expect([await poll('new'), await poll('new')]).toEqual([
      [0, false],
      [1, true],
    ]);
    expect(store.totals).toMatchObject({ sinceMs: 1_000, isSinceConfigChange: true, alerts: 1 });

    active.config.hash = 2;
    expect(await poll('new')).toEqual([0, false]);
  });

  it('has compared nothing while Alertmanager has no alerts', async () => {
    const { store, service } = createComparison();
    await service.compare([], 900);
    expect(store.totals.hasCompared).toBeUndefined();
  });

  it('reports a notification that Alertmanager never sends', () => {
    const { store, service } = createComparison();
    for (const reason of ['all alerts resolved', 'muted by silence']) {
      const notification = { reason, groupLabels: { team: 'db' } } as unknown as Notification;
      service.recordNotification({ kind: 'slack', key: 'db/slack/0' }, notification);
    }
    expect(store.totals.notifications).toEqual({ slack: { alertmanager: 0, tocsin: 2 } });
    expect(store.differences).toMatchObject([
      { subject: '{team="db"}', alertmanager: 'sends nothing', tocsin: expect.stringContaining('muted by silence') },
    ]);
  });
});

describe('ComparisonStore', () => {
  it('keeps the last 1,000 differences over a restart, and counts the others', () => {
    const disk = new MemoryStore();
    const finding = { kind: 'receivers', alertmanager: 'a', tocsin: 'b' } as const;
    const findings = Array.from({ length: 1_002 }, (_, index) => ({ ...finding, subject: String(index) }));
    new ComparisonStore(disk, 0).addDifferences(findings, 0);

    const { differences, totals } = new ComparisonStore(disk, 5);

    expect([differences.length, differences[0]?.subject, totals.omittedDifferences]).toEqual([1_000, '2', 2]);
  });
});
