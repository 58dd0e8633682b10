import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { FaultyDisk } from '@tocsin/state/testing/faulty-disk';
import { describe, expect, it } from 'vitest';
import { DiskNotificationLog } from './disk-notification-log.store';
import { describeNotificationLog, RETENTION_MS } from './notification-log.contract';
import { NO_RECORD } from './notification-record';
import { ESCALATION_ROW } from './record-rows';

async function openLog(path: string, clock: FakeClock, position: () => number) {
  const disk = new FaultyDisk();
  const store = await DiskStore.open(path, nullLog, disk);
  const flushQueue = new DiskDueQueue({ queue: 'groups', store, clock });
  const deliveryQueue = new DiskDueQueue({ queue: 'deliveries', store, clock });
  return {
    disk,
    store,
    flushQueue,
    deliveryQueue,
    log: new DiskNotificationLog({
      ...{ store, clock, flushQueue, deliveryQueue, position },
      retentionMs: RETENTION_MS,
    }),
  };
}

describeNotificationLog('embedded', async () => {
  const path = await mkdtemp(join(tmpdir(), 'tocsin-log-'));
  const clock = new FakeClock();
  let position = 3;
  let opened = await openLog(path, clock, () => position);
  return {
    a: opened.log,
    b: opened.log,
    flushQueue: opened.flushQueue,
    deliveryQueue: opened.deliveryQueue,
    clock,
    appendChange: async () => ++position,
    elapse: (ms) => clock.advance(ms),
    async reopen() {
      await opened.store.close();
      opened = await openLog(path, clock, () => position);
      return opened.log;
    },
    async close() {
      await opened.store.close();
      await rm(path, { recursive: true });
    },
  };
});

describe('DiskNotificationLog', () => {
  it('continues in memory when the disk is full, so that flushes are not repeated', async () => {
    const path = await mkdtemp(join(tmpdir(), 'tocsin-log-'));
    const clock = new FakeClock();
    const store = await DiskStore.open(path, nullLog, new FaultyDisk({ isFull: true }));
    const flushQueue = new DiskDueQueue({ queue: 'groups', store, clock });
    const deliveryQueue = new DiskDueQueue({ queue: 'deliveries', store, clock });
    const log = new DiskNotificationLog({ store, clock, flushQueue, deliveryQueue, position: () => 0 });
    flushQueue.armNow([{ partition: 'l', id: 'g', dueMs: clock.nowMs(), mode: 'keep' }]);
    await expect(store.committed()).rejects.toThrow();
    const [claim] = (await flushQueue.claim([{ partition: 'l', max: 1 }], 4_000)).claims;
    if (!claim) throw new Error('expected a claim');
    const change = { integration: 'i', expectedRevision: 0, record: { ...NO_RECORD, sequence: 7 } };
    const next = { unchanged: clock.nowMs() + 60_000, changed: 0 };
    const fence = { queue: 'groups' as const, claim, next };
    expect(await log.write([{ groupId: 'g', fence, changes: [change], arms: [] }])).toEqual(['written']);
    expect(await flushQueue.dueTimes('l', ['g'])).toEqual([next.unchanged]);
    expect((await log.load(['g'])).records.get('g')?.byIntegration.get('i')?.sequence).toBe(7);
    await store.close();
    await rm(path, { recursive: true });
  });

  it('resolves a write without a claim, such as deleting a failed notification, when it is on disk', async () => {
    const path = await mkdtemp(join(tmpdir(), 'tocsin-log-'));
    const { disk, store, log } = await openLog(path, new FakeClock(), () => 0);
    const changes = [{ integration: 'x', expectedRevision: 0, record: NO_RECORD }];
    await log.write([{ groupId: 'g', fence: null, changes, arms: [] }]);
    expect(disk.committed.listEntries('notification-log')).toHaveLength(1);
    await store.close();
    await rm(path, { recursive: true });
  });

  it('removes expired records from the disk, even if they are never loaded', async () => {
    const path = await mkdtemp(join(tmpdir(), 'tocsin-log-'));
    const clock = new FakeClock();
    const { disk, store, log } = await openLog(path, clock, () => 0);
    const write = (groupId: string) =>
      log.write([
        { groupId, fence: null, changes: [{ integration: 'x', expectedRevision: 0, record: NO_RECORD }], arms: [] },
      ]);
    const ids = Array.from({ length: 20 }, (_, index) => `g${index}`);
    for (const id of ids) await write(id);
    await log.expire(ids.map((groupId) => ({ groupId, expiresAtMs: clock.nowMs() + 1_000 })));
    await clock.advance(1_000);
    for (const id of ['later1', 'later2', 'later3']) await write(id);
    await store.committed();
    const lines = disk.committed.listEntries('notification-log').flatMap(({ value }) => value.split('\n'));
    expect(lines.map((line) => line.split(' ')[0])).toEqual(['6:later1x', '6:later2x', '6:later3x']);
    expect(disk.committed.listEntries('notification-expiry')).toHaveLength(0);
    await store.close();
    await rm(path, { recursive: true });
  });
});

describe('DiskNotificationLog with too many empty groups', () => {
  it.each(['firing', 'open'])('drops records early, unless they list alerts as %s', async (list) => {
    const [store, clock] = [new MemoryStore(), new FakeClock()];
    const queue = new DiskDueQueue({ queue: 'groups', store, clock });
    const queues = { flushQueue: queue, deliveryQueue: queue };
    const log = new DiskNotificationLog({ store, clock, ...queues, position: () => 0, maxEmptyGroups: 3 });
    for (const groupId of ['exists', 'open', ...'abcdefghij']) {
      const lastNotified = { sequence: 1, atMs: 1, firing: [], resolved: [], [list]: groupId === 'open' ? ['a'] : [] };
      const changes = [{ integration: 'i', expectedRevision: 0, record: { ...NO_RECORD, lastNotified } }];
      await log.write([{ groupId, fence: null, changes, arms: [] }]);
      if (groupId !== 'exists') await log.expire([{ groupId, expiresAtMs: clock.nowMs() + 1 }]);
    }
    expect([...log.groupIds()]).toEqual(['exists', 'open', expect.any(String), expect.any(String)]);
  });

  it('drops groups with an escalation last, but limits them too', async () => {
    const [store, clock] = [new MemoryStore(), new FakeClock()];
    const queue = new DiskDueQueue({ queue: 'groups', store, clock });
    const queues = { flushQueue: queue, deliveryQueue: queue };
    const log = new DiskNotificationLog({ store, clock, ...queues, position: () => 0, maxEmptyGroups: 8 });
    const addEmptyGroup = async (groupId: string, integration: string, record = NO_RECORD) => {
      const changes = [{ integration, expectedRevision: 0, record }];
      await log.write([{ groupId, fence: null, changes, arms: [] }]);
      await log.expire([{ groupId, expiresAtMs: clock.nowMs() + 1 }]);
    };

    await addEmptyGroup('paused', ESCALATION_ROW);
    for (let index = 0; index < 100; index++) await addEmptyGroup(`plain ${index}`, 'i');
    const open = { ...NO_RECORD, lastNotified: { sequence: 1, atMs: 1, firing: ['a'], resolved: [] } };
    for (let index = 0; index < 20; index++) await addEmptyGroup(`open ${index}`, 'i', open);
    expect([...log.groupIds()]).toContain('paused');

    for (let index = 0; index < 100; index++) await addEmptyGroup(`escalated ${index}`, ESCALATION_ROW);
    // Each write checks a few groups.
    for (let index = 0; index < 10; index++) await log.write([]);
    const kept = [...log.groupIds()].filter((groupId) => !groupId.startsWith('open'));
    expect(kept).toHaveLength(8);
    expect(kept).toContain('escalated 99');
  });
});
