import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MachineClock } from '@tocsin/common/time/clock';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { DiskDueQueue } from '@tocsin/state/due-queue/disk-due-queue';
import { describe, expect, it } from 'vitest';
import { memoryStore } from '../../testing/memory-store';
import { DiskSampleQueue } from './disk-sample-queue';
import { SAMPLES_QUEUE } from './sample-queue';
import { sampleQueueContract } from './sample-queue.contract';

const clock = new MachineClock();

function open(store: DiskStore) {
  const due = new DiskDueQueue({ queue: SAMPLES_QUEUE, store: new MemoryStore(), clock });
  return { due, queue: new DiskSampleQueue({ store, due, clock, maxBytes: 1_000 }) };
}

sampleQueueContract('DiskSampleQueue', async () => {
  const path = await mkdtemp(join(tmpdir(), 'tocsin-samples-'));
  let disk = await DiskStore.open(path);
  return {
    ...open(disk),
    reopen: async () => {
      await disk.close();
      disk = await DiskStore.open(path);
      return open(disk).queue;
    },
    tearDown: async () => {
      await disk.close();
      await rm(path, { recursive: true });
    },
  };
});

const addition = { remote: 'r', groupId: 'g', text: 'a', samples: 1 };

describe('DiskSampleQueue', () => {
  it('removes the queues of targets that are not configured any more', async () => {
    const disk = memoryStore();
    const { queue } = open(disk);
    await queue.add([addition, { ...addition, remote: 'old' }]);
    await open(disk).queue.keepOnly(['r']);
    const later = open(disk).queue;
    expect([await later.waiting('r'), await later.waiting('old')]).toEqual([1, 0]);
  });

  it('returns records from memory if the disk is full', async () => {
    const disk = memoryStore();
    disk.failing = true;
    disk.textTable = ((of) => (name: string) => ({ ...of(name), get: () => undefined }))(disk.textTable.bind(disk));
    const { queue } = open(disk);
    await queue.add([addition]);
    expect(await queue.oldest('r', 'g', 1)).toMatchObject([{ text: 'a' }]);
  });
});
