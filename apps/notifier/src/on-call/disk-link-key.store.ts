import { text } from '@tocsin/common/shape';
import type { DiskTable, TableStore } from '@tocsin/state/disk/disk-table';
import { COPY_SOON_MS } from '@tocsin/state/disk/table-copies.client';
import type { LinkKeyStore } from './link-key-store';

const KEY = 'key';

/** The key of a single process, on disk. */
export class DiskLinkKey implements LinkKeyStore {
  private readonly table: DiskTable<string>;

  constructor(private readonly store: TableStore) {
    this.table = store.table('link-key', text, COPY_SOON_MS);
  }

  async keepFirst(key: string): Promise<string> {
    const known = this.table.get(KEY);
    if (known !== undefined) return known;
    this.table.put(KEY, key);
    await this.store.committed();
    return key;
  }
}
