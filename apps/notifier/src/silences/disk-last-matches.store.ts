import { time } from '@tocsin/common/shape';
import type { DiskTable, TableStore } from '@tocsin/state/disk/disk-table';
import type { LastMatches, MatchTimes } from './last-matches.service';

/** Last matches of a single process. Writes do not wait for the disk, because a crash loses only the last minute. */
export class DiskLastMatches implements LastMatches {
  private readonly table: DiskTable<number>;
  private readonly times: Map<string, number>;

  constructor(store: TableStore) {
    this.table = store.table('silence-matches', time);
    this.times = new Map([...this.table.entries()].map(({ key, value }) => [key, value]));
  }

  async all(): Promise<MatchTimes> {
    return this.times;
  }

  async keep(times: MatchTimes): Promise<void> {
    for (const [id, ms] of times) {
      if (ms <= (this.times.get(id) ?? 0)) continue;
      this.times.set(id, ms);
      this.table.put(id, ms);
    }
  }

  async forget(ids: readonly string[]): Promise<void> {
    for (const id of ids) if (this.times.delete(id)) this.table.remove(id);
  }
}
