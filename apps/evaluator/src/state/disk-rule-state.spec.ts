import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { describe, expect, it, vi } from 'vitest';
import { memoryStore } from '../testing/memory-store';
import { DiskRuleStateStore } from './disk-rule-state.store';
import { ruleStateContract } from './rule-state.contract';
import { GROUP_RETENTION_MS } from './rule-state.store';

ruleStateContract('DiskRuleStateStore', async () => {
  const path = await mkdtemp(join(tmpdir(), 'tocsin-rule-state-'));
  const clock = new FakeClock(0);
  let disk = await DiskStore.open(path);
  return {
    store: new DiskRuleStateStore(disk, clock),
    reopen: async () => {
      await disk.close();
      disk = await DiskStore.open(path);
      return new DiskRuleStateStore(disk, clock);
    },
    tearDown: async () => {
      await disk.close();
      await rm(path, { recursive: true });
    },
  };
});

describe('DiskRuleStateStore', () => {
  it('removes groups at the start that were not evaluated for a week', async () => {
    const disk = memoryStore();
    const clock = new FakeClock(0);
    const store = new DiskRuleStateStore(disk, clock);
    await store.save('old', { evaluationTimeMs: 0, summary: '', written: new Map([['a', 'A']]), removed: [] });
    await store.save('new', { evaluationTimeMs: 1, summary: '', written: new Map([['a', 'A']]), removed: [] });
    clock.set(GROUP_RETENTION_MS + 1);
    const later = new DiskRuleStateStore(disk, clock);
    expect(await later.load('old', null)).toEqual({ kind: 'missing' });
    expect(await later.load('new', null)).toMatchObject({ kind: 'newer' });
    expect([...disk.textTable('rule-state').entries()].map(({ key }) => key)).toEqual(['new', 'new/a']);
  });

  it('does not wait for the disk if only the time of a group changed', async () => {
    const disk = memoryStore();
    const deferred: (() => void)[] = [];
    const committed = vi.fn(async () => {});
    const beforeCommit = (write: () => void): void => void deferred.push(write);
    const busy = { textTable: disk.textTable.bind(disk), beforeCommit, committed };
    const store = new DiskRuleStateStore(busy, new FakeClock(0));
    const nothing = { written: new Map<string, string>(), removed: [] };
    await store.save('g', { evaluationTimeMs: 5, summary: 'S', ...nothing });
    expect(committed).not.toHaveBeenCalled();
    expect(await store.load('g', null)).toMatchObject({ group: { evaluationTimeMs: 5, summary: 'S' } });
    expect([...disk.textTable('rule-state').entries()]).toEqual([]);
    for (const write of deferred) write();
    expect([...disk.textTable('rule-state').entries()]).toEqual([{ key: 'g', value: '5 S' }]);
    await store.save('g', { evaluationTimeMs: 6, summary: 'S', ...nothing, written: new Map([['a', 'A']]) });
    expect(committed).toHaveBeenCalled();
  });

  it('ignores a group that cannot be read', async () => {
    const disk = memoryStore();
    const table = disk.textTable('rule-state');
    table.put('bad', 'garbage');
    table.put('bad/rule', 'A');
    table.put('good', '5 summary');
    const store = new DiskRuleStateStore(disk, new FakeClock(0));
    expect(await store.load('bad', null)).toEqual({ kind: 'missing' });
    expect(await store.load('good', null)).toMatchObject({ kind: 'newer', group: { evaluationTimeMs: 5 } });
    expect(disk.unreadable.count).toBe(1);
  });
});
