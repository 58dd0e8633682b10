import { DiskLineLog } from '@tocsin/state/disk/disk-line-log';
import type { MemoryStore } from '@tocsin/state/disk/disk-table';

interface DueWork {
  readonly dueMs: number;
  readonly isInProgress: boolean;
}

/** Reads a due queue from a notifier's store. Tests do that after every timer, so it parses only what has changed. */
export class StoredDueQueue {
  private rows: readonly string[] = [];
  private work: readonly DueWork[] = [];

  constructor(private readonly table: string) {}

  read(store: MemoryStore): readonly DueWork[] {
    const rows = Array.from(store.textTable(this.table).entries(), ({ value }) => value);
    if (rows.length === this.rows.length && rows.every((row, index) => row === this.rows[index])) return this.work;
    this.rows = rows;
    this.work = Array.from(new DiskLineLog(store, this.table, () => null).load(), ([, text]) => {
      const [dueMs = 0, , unfinished = 0] = text.split(' ').map(Number);
      return { dueMs, isInProgress: unfinished > 0 };
    });
    return this.work;
  }
}
