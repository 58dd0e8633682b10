import { oneOf } from '@tocsin/common/shape';
import type { DiskTable, TableStore } from '@tocsin/state/disk/disk-table';
import type { ImportProgress, ImportProgressStore } from './import-progress';

/** Import progress of a single process, on disk. */
export class DiskImportProgress implements ImportProgressStore {
  private readonly table: DiskTable<ImportProgress>;

  /** `key`: the import from Alertmanager into this state, or that from this state into a Redis. */
  constructor(
    private readonly store: TableStore,
    private readonly key: 'state' | 'to-redis' = 'state',
  ) {
    this.table = store.table('moved-in', oneOf('no', 'begun', 'done'));
  }

  async read(): Promise<ImportProgress> {
    return this.table.get(this.key) ?? 'no';
  }

  async write(state: ImportProgress): Promise<void> {
    this.table.put(this.key, state);
    await this.store.committed();
  }

  /** Returns whether there was an import. */
  reset(): boolean {
    if (this.table.get(this.key) === undefined) return false;
    this.table.remove(this.key);
    return true;
  }
}
