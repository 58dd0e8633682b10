import type { Shape } from '@tocsin/common/shape';
import { type DiskTable, type Journal, jsonTable, type TableStore, type TextTable } from './disk-table';

/** A store in memory, for simulations and tests. Commits immediately. */
export class MemoryStore implements TableStore {
  /** `TABLE KEY` of each unreadable row. */
  readonly skipped: string[] = [];
  /** It can always be written. */
  readonly problem = null;
  private readonly tables = new Map<string, Map<string, string>>();

  table<V>(name: string, shape: Shape<V>): DiskTable<V> {
    return jsonTable(this.textTable(name), shape);
  }

  textTable(name: string): TextTable {
    const rows = this.tables.get(name) ?? new Map<string, string>();
    this.tables.set(name, rows);
    return {
      get: (key) => rows.get(key),
      put: (key, value) => void rows.set(key, value),
      remove: (key) => void rows.delete(key),
      entries: () => [...rows].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, value]) => ({ key, value })),
      copied: () => [],
      report: (key) => void this.skipped.push(`${name} ${key}`),
      setAside: (key) => {
        this.skipped.push(`${name} ${key}`);
        rows.delete(key);
        return undefined;
      },
    };
  }

  beforeCommit(write: () => void): void {
    write();
  }

  async committed(): Promise<void> {}

  journal(): Journal {
    return { textTable: (name) => this.textTable(name), committed: () => this.committed(), close: async () => {} };
  }
}
