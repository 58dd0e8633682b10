import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nullLog } from '@tocsin/common/log/log';
import { useProgram } from '@tocsin/common/testing/child-program';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { DiskStore } from '../disk/disk-store';
import { DEFERRED_MS, MemoryStore } from '../disk/disk-table';
import { FaultyDisk } from '../testing/faulty-disk';
import { DiskDueQueue } from './disk-due-queue';
import type { Claim } from './due-queue';
import { dueQueueContract } from './due-queue.contract';

dueQueueContract('DiskDueQueue', async () => {
  const path = mkdtempSync(join(tmpdir(), 'tocsin-due-'));
  const store = await DiskStore.open(path);
  let queue: DiskDueQueue | null = null;
  return {
    open: async (clock) => (queue ??= new DiskDueQueue({ queue: 'q', store, clock })),
    close: async () => {
      await store.close();
      rmSync(path, { recursive: true });
    },
  };
});

describe('DiskDueQueue after a restart', () => {
  const clock = new FakeClock();
  let path: string;
  let store: DiskStore;
  let disk: FaultyDisk;

  beforeEach(async () => {
    path = mkdtempSync(join(tmpdir(), 'tocsin-due-'));
    disk = new FaultyDisk();
    store = await DiskStore.open(path, nullLog, disk);
  });
  afterEach(async () => {
    await store.close();
    rmSync(path, { recursive: true });
  });

  const openQueue = (): DiskDueQueue => new DiskDueQueue({ queue: 'q', store, clock });
  const restart = async (): Promise<DiskDueQueue> => {
    await store.close();
    store = await DiskStore.open(path);
    return openQueue();
  };
  const claimOne = async (queue: DiskDueQueue): Promise<Claim> => {
    const { claims } = await queue.claim([{ partition: 'a', max: 9 }], 4_000);
    if (!claims[0]) throw new Error('expected a claim');
    return claims[0];
  };

  it('moves a member that was already due ahead of the others', async () => {
    const nowMs = clock.nowMs();
    await openQueue().arm([
      { partition: 'a', id: 'backlog', dueMs: nowMs - 2_000, mode: 'keep' },
      { partition: 'a', id: 'page', dueMs: nowMs - 1_000, mode: 'keep' },
    ]);
    const queue = await restart();
    await queue.arm([{ partition: 'a', id: 'page', dueMs: nowMs - 3_000, mode: 'earlier' }]);
    expect((await claimOne(queue)).id).toBe('page');
  });

  it('delays a member by a minute that crashed five processes in a row', async () => {
    let queue = openQueue();
    await queue.arm([{ partition: 'a', id: 'x', dueMs: clock.nowMs(), mode: 'keep' }]);
    for (let kills = 0; kills < 5; kills++) {
      expect((await claimOne(queue)).unfinished).toBe(kills);
      queue = await restart();
    }
    expect((await queue.claim([{ partition: 'a', max: 9 }], 4_000)).claims).toEqual([]);
    await clock.advance(60_000);
    expect((await claimOne(queue)).unfinished).toBe(5);
  });

  it('has the same due times, revisions and unfinished claims, and no leases', async () => {
    const queue = openQueue();
    await queue.arm([
      { partition: 'a', id: 'x', dueMs: clock.nowMs() - 5, mode: 'keep' },
      { partition: 'a', id: 'y', dueMs: clock.nowMs() + 5, mode: 'keep' },
    ]);
    const before = await claimOne(queue);
    await queue.extend([before], 60_000);
    const again = await restart();
    const after = await claimOne(again);
    expect(after).toMatchObject({ id: 'x', dueMs: before.dueMs, revision: before.revision, unfinished: 1 });
    expect(await again.dueTimes('a', ['y'])).toEqual([clock.nowMs() + 5]);
  });

  it('has no removed members, and does not reuse revisions', async () => {
    const queue = openQueue();
    await queue.arm([{ partition: 'a', id: 'x', dueMs: clock.nowMs(), mode: 'keep' }]);
    const before = await claimOne(queue);
    await queue.complete([{ claim: before, unchanged: null, changed: 0 }]);
    await clock.advance(1);
    const again = await restart();
    expect(await again.dueTimes('a', ['x'])).toEqual([null]);
    await again.arm([{ partition: 'a', id: 'x', dueMs: clock.nowMs(), mode: 'keep' }]);
    expect((await claimOne(again)).revision).toBeGreaterThan(before.revision);
  });

  it('arms members in the same transaction as other writes of the turn', async () => {
    const table = store.textTable('work');
    const queue = openQueue();
    table.put('x', 'v');
    queue.armNow([{ partition: 'a', id: 'x', dueMs: 1, mode: 'keep' }]);
    await store.committed();
    expect(table.get('x')).toBe('v');
    expect(disk.committed.listEntries('due-log-q').map(({ value }) => value)).toEqual([
      expect.stringMatching(/^1:ax 1 \d+ 0$/),
    ]);
  });

  it('lets completions wait, but not of a member that may have crashed the last process', async () => {
    const disk = new MemoryStore();
    const delays: (number | undefined)[] = [];
    disk.beforeCommit = (write: () => void, withinMs?: number): void => {
      delays.push(withinMs);
      write();
    };
    const open = () => new DiskDueQueue({ queue: 'q', store: disk, clock, completionsWithinMs: 1_000 });
    const complete = async (queue: DiskDueQueue): Promise<number | undefined> => {
      const claim = await claimOne(queue);
      await queue.complete([{ claim, unchanged: clock.nowMs(), changed: clock.nowMs() }]);
      return delays.at(-1);
    };
    const first = open();
    await first.arm([{ partition: 'a', id: 'x', dueMs: clock.nowMs(), mode: 'keep' }]);
    expect(await complete(first)).toBe(1_000);
    const second = open();
    expect([await complete(second), await complete(second)]).toEqual([DEFERRED_MS, 1_000]);
  });

  it('orders many rescheduled members without growing', async () => {
    const queue = openQueue();
    const arms = Array.from({ length: 500 }, (_, n) => ({
      partition: 'a',
      id: `m${n}`,
      dueMs: (n * 7919) % 1_000,
      mode: 'earlier' as const,
    }));
    for (let round = 0; round < 5; round++) queue.armNow(arms.map((arm) => ({ ...arm, dueMs: arm.dueMs - round })));
    const { claims } = await queue.claim([{ partition: 'a', max: 500 }], 4_000);
    expect(claims.map(({ dueMs }) => dueMs)).toEqual(arms.map(({ dueMs }) => dueMs - 4).sort((a, b) => a - b));
  });

  it('returns members with equal due times in the order in which they were armed', async () => {
    const queue = openQueue();
    const names = Array.from({ length: 20 }, (_, n) => `m${(n * 7) % 20}`);
    queue.armNow(names.map((id) => ({ partition: 'a', id, dueMs: 1, mode: 'keep' })));
    const { claims } = await queue.claim([{ partition: 'a', max: 20 }], 4_000);
    expect(claims.map(({ id }) => id)).toEqual(names);
  });

  const claimAndDie = useProgram(`
    import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
    import { DiskStore } from '@tocsin/state/disk/disk-store';
    import { machineClock as clock } from '@tocsin/common/time/clock';
    const store = await DiskStore.open(process.argv[2]);
    const queue = new DiskDueQueue({ queue: 'q', store, clock });
    await queue.claim([{ partition: 'a', max: 1 }], 4000);
    process.kill(process.pid, 'SIGKILL');
  `);

  it('counts a claim before it returns it, so that a crash is noticed', async () => {
    await openQueue().arm([{ partition: 'a', id: 'x', dueMs: clock.nowMs(), mode: 'keep' }]);
    await store.close();
    await claimAndDie([path]).ended();
    store = await DiskStore.open(path);
    // The other one belongs to the process that armed it, which may have claimed it or not.
    expect((await claimOne(openQueue())).unfinished).toBe(2);
  });
});
