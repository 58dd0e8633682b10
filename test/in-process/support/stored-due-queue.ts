import { DiskLineLog } from '@tocsin/state/disk/disk-line-log';
import type { MemoryStore } from '@tocsin/state/disk/disk-table';

/** Reads a due queue from a notifier's store. Tests do that after every timer, so it parses only what has changed. */
export class StoredDueQueue {
  private rows: readonly string[] = [];
  private firstDueMs = Infinity;

  constructor(private readonly table: string) {}

  /** Returns the earliest due time, epoch ms, or Infinity if the queue is empty. */
  readFirstDueMs(store: MemoryStore): number {
    const rows = Array.from(store.textTable(this.table).entries(), ({ value }) => value);
    if (rows.length === this.rows.length && rows.every((row, index) => row === this.rows[index]))
      return this.firstDueMs;
    this.rows = rows;
    const lines = Array.from(new DiskLineLog(store, this.table, () => null).load());
    this.firstDueMs = lines.reduce((firstMs, [, text]) => Math.min(firstMs, parseFloat(text)), Infinity);
    return this.firstDueMs;
  }
}
