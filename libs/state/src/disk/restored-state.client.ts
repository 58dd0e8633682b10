import { appendFileSync, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Log, type LogFields, reasonOf } from '@tocsin/common/log/log';
import { UnreadableRows } from '../stored/unreadable-rows';
import { COPIES, finishRestoring, type SalvagedState } from './salvage-state.client';
import { readCopy } from './table-copies.client';

const UNREADABLE_ROWS = 'unreadable-rows.jsonl';

/** Maximum size of the file of unreadable rows. */
const MAX_KEPT_BYTES = 16 * 1_024 * 1_024;

export type StoredRows = ReadonlyMap<string, string>;

export interface RestoredStateOptions {
  /** The storage path. */
  readonly path: string;
  readonly isReadOnly: boolean;
  /** Writes a restored row to the store. */
  readonly write: (table: string, key: string, value: string) => void;
  /** Resolves when all writes are on disk. */
  readonly committed: () => Promise<void>;
  readonly log: Log;
}

/** Restores damaged tables of a store, and keeps their rows until they are on disk again. Reports rows that cannot be read. */
export class RestoredState {
  readonly unreadable: UnreadableRows;
  private readonly tables = new Map<string, StoredRows>();

  constructor(private readonly options: RestoredStateOptions) {
    this.unreadable = new UnreadableRows(options.log);
  }

  /** Rows of a damaged table by key. Undefined: the table is on disk. */
  rowsOf(table: string): StoredRows | undefined {
    return this.tables.get(table);
  }

  /** The second copy of a table, by key. */
  copyOf(table: string): StoredRows {
    return readCopy(join(this.options.path, COPIES), table);
  }

  /** `movedTo`: the folder with the damaged state. Null: it was not moved. */
  restore({ fault, tables, lost }: SalvagedState, movedTo: string | null): void {
    this.unreadable.addLost(lost);
    let count = 0;
    for (const [table, rows] of tables) {
      count += rows.size;
      for (const [key, value] of rows) this.options.write(table, key, value);
      this.tables.set(table, rows);
    }
    const { log } = this.options;
    const fields = { err: fault, rows: count, lost };
    if (lost > 0)
      log.error('The stored state was damaged, readable rows were restored', { ...fields, damaged: movedTo });
    else log.warn('Rebuilt the stored state as a precaution', { ...fields, previous: movedTo });
    this.forgetWritten();
  }

  /** Restores a table that is empty on disk, if there is a copy with rows. */
  restoreEmpty(table: string): void {
    if (this.tables.has(table)) return;
    const copy = this.copyOf(table);
    if (copy.size === 0) return;
    this.restore({ fault: `the table ${table} is missing`, tables: new Map([[table, copy]]), lost: 1 }, null);
  }

  /** Whether restored rows are not on disk yet. */
  get isWaiting(): boolean {
    return this.tables.size > 0;
  }

  /** Reads rows from disk again as soon as they are there. Call it again if the disk was full meanwhile. */
  forgetWritten(): void {
    const tables = [...this.tables.keys()];
    const { committed, path, log } = this.options;
    committed().then(
      () => {
        for (const table of tables) this.tables.delete(table);
        try {
          finishRestoring(path);
        } catch (error) {
          log.error('Could not rename the folder of the damaged state, the next start restores it again', {
            err: error,
          });
        }
      },
      () => undefined,
    );
  }

  /** Counts and logs a row that cannot be read, and appends it to a file. */
  report(table: string, key: string, text: string, error: unknown): void {
    this.unreadable.add(table, key, error, this.keep({ table, key, text, err: reasonOf(error) }));
  }

  /** Returns the fields of the log message. */
  private keep(row: LogFields): { readonly [name: string]: string } {
    const file = join(this.options.path, UNREADABLE_ROWS);
    try {
      if (this.options.isReadOnly || (existsSync(file) && statSync(file).size > MAX_KEPT_BYTES)) return {};
      appendFileSync(file, `${JSON.stringify(row)}\n`);
      return { kept: file };
    } catch {
      return {};
    }
  }
}
