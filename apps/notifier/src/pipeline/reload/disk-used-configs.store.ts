import { committedIfPossible, type DiskTable, type TableStore } from '@tocsin/state/disk/disk-table';
import { COPY_SOON_MS } from '@tocsin/state/disk/table-copies.client';
import { type UsedConfig, usedConfig, type UsedConfigs } from './used-configs';

/** The configurations that a single process has used, on disk. */
export class DiskUsedConfigs implements UsedConfigs {
  private readonly table: DiskTable<UsedConfig>;
  /** By key of the table. */
  private readonly configs: Map<string, UsedConfig>;

  constructor(private readonly store: TableStore) {
    this.table = store.table('used-configs', usedConfig, COPY_SOON_MS);
    this.configs = new Map(Array.from(this.table.entries(), ({ key, value }) => [key, value]));
  }

  async all(): Promise<readonly UsedConfig[]> {
    return [...this.configs.values()];
  }

  async remember(config: UsedConfig): Promise<void> {
    const key = String(config.hash);
    this.configs.set(key, config);
    this.table.put(key, config);
    await committedIfPossible(this.store);
  }

  async forget(hash: number): Promise<void> {
    const key = String(hash);
    this.configs.delete(key);
    this.table.remove(key);
    await committedIfPossible(this.store);
  }
}
