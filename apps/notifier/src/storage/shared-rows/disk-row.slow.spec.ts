import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it } from 'vitest';
import { SILENCES } from '../../suppression/silences/silence-store';
import { aSilence } from '../../suppression/silences/testing/a-silence';
import { DiskRowStore } from './disk-row.store';
import { CONTRACT_TABLES, describeSharedTables } from './row-store.contract';
import { RowTables } from './row-tables';

describeSharedTables('embedded', async () => {
  const path = await mkdtemp(join(tmpdir(), 'tocsin-rows-'));
  let store = await DiskStore.open(path);
  const tables = () => new RowTables(CONTRACT_TABLES, (kind) => new DiskRowStore(kind, store));
  const instance = tables();
  return {
    a: instance,
    b: instance,
    synced: async () => {},
    async reopen() {
      await store.close();
      store = await DiskStore.open(path);
      return tables();
    },
    async damage(table, id, text) {
      store.textTable(table).put(id, text);
      await store.committed();
    },
    async close() {
      await store.close();
      await rm(path, { recursive: true });
    },
  };
});

describe('DiskRowStore', () => {
  it('fails if a row cannot be written to disk, but still deletes rows', async () => {
    const store = new MemoryStore();
    store.committed = () => Promise.reject(new Error('the disk is full'));
    const silences = new DiskRowStore(SILENCES, store);
    await expect(silences.write([{ kind: 'store', expectedVersion: 0, row: aSilence({ id: 'x' }) }])).rejects.toThrow(
      'the disk is full',
    );
    expect(await silences.write([{ kind: 'delete', id: 'x' }])).toBe('written');
  });
});
