import { type Log, nullLog } from '@tocsin/common/log/log';
import type { Shape } from '@tocsin/common/shape';
import { UnreadableRows } from '../stored/unreadable-rows';
import {
  type DiskTable,
  jsonTable,
  type LargeTable,
  Tables,
  type TableStore,
  type TextTable,
  type Write,
} from './disk-table';

/** A store in memory, for simulations and outages of Redis. Commits immediately. `DiskStore` adds the disk. */
export class MemoryStore implements TableStore {
  /** Rows that could not be read. */
  readonly unreadable: UnreadableRows;

  constructor(
    protected readonly tables = new Tables(),
    log: Log = nullLog,
  ) {
    this.unreadable = new UnreadableRows(log);
  }

  /** Why state cannot be written. Null: it can. */
  get problem(): string | null {
    return null;
  }

  table<V>(name: string, shape: Shape<V>): DiskTable<V> {
    return jsonTable(this.textTable(name), shape);
  }

  textTable(name: string): TextTable {
    return {
      get: (key) => this.tables.rowsOf(name).get(key),
      put: (key, value) => this.write([name, key, value]),
      remove: (key) => this.write([name, key, null]),
      entries: () => this.tables.entriesOf(name),
      setAside: (key, text, error) => {
        this.report(name, key, error, text);
        this.write([name, key, null]);
      },
    };
  }

  largeTable(name: string): LargeTable {
    const table = this.textTable(name);
    return { ...table, read: async (keys) => keys.map(table.get) };
  }

  beforeCommit(write: () => void): void {
    write();
  }

  async committed(): Promise<void> {}

  protected write(write: Write): void {
    this.tables.apply(write);
  }

  protected report(table: string, key: string, error: unknown, _text: string): void {
    this.unreadable.add(table, key, error);
  }
}
