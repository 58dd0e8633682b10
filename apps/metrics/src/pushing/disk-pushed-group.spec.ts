import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it } from 'vitest';
import { DiskPushedGroupStore } from './disk-pushed-group.store';
import { pushedGroupStoreContract, parseRevision } from './pushed-group-store.contract';

pushedGroupStoreContract('DiskPushedGroupStore', async () => {
  const path = await mkdtemp(join(tmpdir(), 'tocsin-pushed-groups-'));
  let disk = await DiskStore.open(path);
  return {
    store: new DiskPushedGroupStore(disk),
    reopen: async () => {
      await disk.close();
      disk = await DiskStore.open(path);
      return new DiskPushedGroupStore(disk);
    },
    tearDown: async () => {
      await disk.close();
      await rm(path, { recursive: true });
    },
  };
});

describe('DiskPushedGroupStore', () => {
  it('skips and reports rows that cannot be read', async () => {
    const disk = new MemoryStore();
    const store = new DiskPushedGroupStore(disk);
    parseRevision(await store.write('good', 0, 'A'));
    parseRevision(await store.write('bad', 0, 'damaged'));
    const check = (text: string): void => {
      if (text === 'damaged') throw new Error('it is damaged');
    };
    const { groups, unreadable } = await new DiskPushedGroupStore(disk, check).read(null);
    expect([groups.map(({ id }) => id), unreadable]).toEqual([['good'], 1]);
    expect(disk.unreadable.count).toBe(1);
  });

  it('says if a group is in memory only', async () => {
    const disk = new MemoryStore();
    disk.committed = () => Promise.reject(new Error('the disk is full'));
    const store = new DiskPushedGroupStore(disk);
    const written = await store.write('a', 0, 'A');
    expect(written).toEqual({ kind: 'written', revision: 1, problem: 'the disk is full' });
    disk.committed = () => Promise.resolve();
    parseRevision(await store.write('a', 1, 'B'));
  });
});
