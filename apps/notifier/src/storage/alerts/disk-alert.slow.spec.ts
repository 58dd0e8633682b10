import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nullLog } from '@tocsin/common/log/log';
import { useProgram } from '@tocsin/common/testing/child-program';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { FaultyDisk } from '@tocsin/state/testing/faulty-disk';
import { describe, expect, it } from 'vitest';
import { anAlert } from '../../app/testing/an-alert';
import type { AlertWrite } from './alert-store';
import { type AlertStoreHarness, describeAlertStore, forget, store as storeWrite, touch } from './alert-store.contract';
import { DiskAlertStore } from './disk-alert.store';

async function open(path: string, clock: FakeClock) {
  const disk = new FaultyDisk();
  const store = await DiskStore.open(path, nullLog, disk);
  const flushQueue = new DiskDueQueue({ queue: 'groups', store, clock });
  return { disk, store, flushQueue, alertStore: new DiskAlertStore(store, flushQueue, clock) };
}

describeAlertStore('embedded', async (): Promise<AlertStoreHarness> => {
  const path = await mkdtemp(join(tmpdir(), 'tocsin-alerts-'));
  const clock = new FakeClock();
  let opened = await open(path, clock);
  return {
    a: opened.alertStore,
    b: opened.alertStore,
    clock,
    position: async () => opened.alertStore.position,
    dueTimes: (partition, ids) => opened.flushQueue.dueTimes(partition, ids),
    async reopen() {
      await opened.store.close();
      opened = await open(path, clock);
      return opened.alertStore;
    },
    async close() {
      await opened.store.close();
      await rm(path, { recursive: true });
    },
  };
});

describe('DiskAlertStore', () => {
  // Acknowledged rounds are printed synchronously, so that none is missing in the output when the program is killed.
  const start = useProgram(`
    import { writeSync } from 'node:fs';
    import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
    import { DiskStore } from '@tocsin/state/disk/disk-store';
    import { machineClock as clock } from '@tocsin/common/time/clock';
    import { DiskAlertStore } from './apps/notifier/src/storage/alerts/disk-alert.store';
    import { anAlert } from './apps/notifier/src/app/testing/an-alert';

    const store = await DiskStore.open(process.argv[2]);
    const groups = new DiskDueQueue({ queue: 'groups', store, clock });
    const alertStore = new DiskAlertStore(store, groups, clock);
    for (let round = 1; ; round++) {
      const writes = Array.from({ length: 20 }, (_, index) => {
        const fingerprint = 'f' + ((round * 7 + index) % 50);
        const expected = alertStore.alerts.get(fingerprint) ?? null;
        const end = { endsAtMs: round, updatedAtMs: round };
        if (expected !== null && round % 5 !== 0) return { kind: 'touch', fingerprint, expected, ...end };
        const alert = anAlert(fingerprint, { labels: { alertname: 'A', round: String(round) }, startsAtMs: 0, ...end });
        return { kind: 'store', expected, alert };
      });
      await alertStore.commit({ writes, arms: [{ partition: 'l', id: 'g' + round, dueMs: round, mode: 'keep' }] });
      writeSync(1, round + '\\n');
    }
  `);

  it.each([1, 2, 3])('loses no acknowledged writes when the process is killed (%i)', async (run) => {
    const path = await mkdtemp(join(tmpdir(), 'tocsin-alerts-'));
    const program = start([path]);
    while (program.lines.length < 40 * run * run) await new Promise((resolve) => setTimeout(resolve, 3));
    await program.kill();
    const acknowledged = Number(program.lines.at(-1));

    const { store, flushQueue, alertStore } = await open(path, new FakeClock());
    const alerts = [...alertStore.alerts.values()];
    const lastRound = Math.max(...alerts.map(({ endsAtMs }) => endsAtMs));
    // The unacknowledged commit may have been written, but not partially.
    expect(lastRound - acknowledged).toBeLessThanOrEqual(1);
    expect(lastRound).toBeGreaterThanOrEqual(acknowledged);
    for (const { fingerprint, endsAtMs, labels } of alerts) {
      expect(endsAtMs).toBe(lastRoundOf(Number(fingerprint.slice(1)), lastRound, 1));
      expect(Number(labels['round'])).toBe(lastStoreOf(Number(fingerprint.slice(1)), lastRound));
    }
    expect(alerts).toHaveLength(50);
    const due = await flushQueue.dueTimes(
      'l',
      Array.from({ length: lastRound + 1 }, (_, index) => `g${index + 1}`),
    );
    expect(due).toEqual([...Array.from({ length: lastRound }, (_, index) => index + 1), null]);
    await store.close();
    await rm(path, { recursive: true });
  });

  it('writes new times of many alerts as one record', async () => {
    const store = new MemoryStore();
    const clock = new FakeClock();
    const alertStore = new DiskAlertStore(store, new DiskDueQueue({ queue: 'groups', store, clock }), clock);
    const names = Array.from({ length: 256 }, (_, index) => `f${index}`);
    await alertStore.commit({ writes: names.map((name) => storeWrite(null, anAlert(name))), arms: [] });
    const stored = [...store.textTable('alerts').entries()];
    await alertStore.commit({
      writes: names.map((name) => touch(alertStore.alerts.get(name)!, { endsAtMs: 9 })),
      arms: [],
    });
    expect([...store.textTable('alerts').entries()]).toEqual(stored);
    expect([...store.textTable('alert-touches').entries()]).toHaveLength(1);
  });

  it('removes the touches of deleted alerts', async () => {
    const store = new MemoryStore();
    const clock = new FakeClock();
    const alertStore = new DiskAlertStore(store, new DiskDueQueue({ queue: 'groups', store, clock }), clock);
    const commit = (writes: readonly AlertWrite[]) => alertStore.commit({ writes, arms: [] });
    const names = Array.from({ length: 100 }, (_, index) => `f${index}`);
    const all = () => names.map((name) => alertStore.alerts.get(name)!);
    await commit(['x', ...names].map((name) => storeWrite(null, anAlert(name))));
    await commit(all().map((alert) => touch(alert, { endsAtMs: 9 })));
    await commit(all().map((alert) => forget(alert)));
    await commit([touch(alertStore.alerts.get('x')!, { endsAtMs: 9 })]);
    expect([...store.textTable('alert-touches').entries()].map(({ value }) => value.split('\n').length)).toEqual([1]);
  });

  it('resolves a commit when it is on disk', async () => {
    const path = await mkdtemp(join(tmpdir(), 'tocsin-alerts-'));
    const { disk, store, alertStore } = await open(path, new FakeClock());
    const done = alertStore.commit({ writes: [storeWrite(null, anAlert('x'))], arms: [] });
    expect(disk.committed.listEntries('alerts')).toEqual([]);
    // An empty commit waits until earlier ones are durable.
    await alertStore.commit({ writes: [], arms: [] });
    expect(disk.committed.listEntries('alerts')).toHaveLength(1);
    await done;
    await store.close();
    await rm(path, { recursive: true });
  });
});

/** The last round that wrote this alert: each round writes 20 of the 50 alerts, starting with number 7 × round. */
function lastRoundOf(alert: number, lastRound: number, every: number): number {
  for (let round = lastRound; round > 0; round--) {
    if (round % every === 0 && (((alert - round * 7) % 50) + 50) % 50 < 20) return round;
  }
  return 0;
}

/** The last round that stored this alert. Unknown alerts are stored, known ones only in every fifth round. */
function lastStoreOf(alert: number, lastRound: number): number {
  const first = Array.from({ length: lastRound }, (_, index) => index + 1).find(
    (round) => lastRoundOf(alert, round, 1) === round,
  );
  return lastRoundOf(alert, lastRound, 5) || (first ?? 0);
}
