import { committedIfPossible, type DiskTable, type TableStore } from '@tocsin/state/disk/disk-table';
import { type UsedConfig, usedConfig, type UsedConfigs } from './used-configs';

/** The configurations that a single process has used, on disk. */
export class DiskUsedConfigs implements UsedConfigs {
  private readonly table: DiskTable<UsedConfig>;

  constructor(private readonly store: TableStore) {
    this.table = store.table('used-configs', usedConfig);
  }

  async all(): Promise<readonly UsedConfig[]> {
    return Array.from(this.table.entries(), ({ value }) => value);
  }

  async remember(config: UsedConfig): Promise<void> {
    this.table.put(String(config.hash), config);
    await committedIfPossible(this.store);
  }

  async forget(hash: number): Promise<void> {
    this.table.remove(String(hash));
    await committedIfPossible(this.store);
  }
}
