import { time } from '@tocsin/common/shape';
import type { DiskTable, TableStore } from '@tocsin/state/disk/disk-table';
import type { LastMatches, MatchTimes } from './last-matches.service';

/** Last matches of a single process. Writes do not wait for the disk, because a crash loses only the last minute. */
export class DiskLastMatches implements LastMatches {
  private readonly table: DiskTable<number>;

  constructor(store: TableStore) {
    this.table = store.table('silence-matches', time);
  }

  async all(): Promise<MatchTimes> {
    return new Map(Array.from(this.table.entries(), ({ key, value }) => [key, value]));
  }

  async keep(times: MatchTimes): Promise<void> {
    for (const [id, ms] of times) if (ms > (this.table.get(id) ?? 0)) this.table.put(id, ms);
  }

  async forget(ids: readonly string[]): Promise<void> {
    for (const id of ids) this.table.remove(id);
  }
}
