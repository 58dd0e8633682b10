import { committedIfPossible, readRow, type TableStore, type TextTable } from '@tocsin/state/disk/disk-table';
import {
  decodeRow,
  encodeRow,
  NO_LIMIT,
  type RowChange,
  type RowKind,
  type RowStore,
  type RowWrite,
  type RowWriteResult,
  type Versioned,
} from './row-store';

/** A table of rows of a single process: in memory, written through to disk. */
export class DiskRowStore<Row> implements RowStore<Row> {
  private readonly byId = new Map<string, Versioned<Row>>();
  private readonly table: TextTable;
  private readonly listeners: ((changes: readonly RowChange<Row>[]) => void)[] = [];
  private lastVersion = 0;

  /** Loads the stored rows. `known`: further ones, which are not written to disk until they change. */
  constructor(
    private readonly kind: RowKind<Row>,
    private readonly store: Pick<TableStore, 'textTable' | 'committed'>,
    known: Iterable<Versioned<Row>> = [],
  ) {
    this.table = store.textTable(kind.table);
    for (const { key, value } of this.table.entries()) {
      const row = readRow(this.table, key, value, (text) => decodeRow(kind, key, text));
      if (row !== undefined) this.load(row);
    }
    for (const row of known) this.load(row);
  }

  get(id: string): Versioned<Row> | undefined {
    return this.byId.get(id);
  }

  values(): IterableIterator<Versioned<Row>> {
    return this.byId.values();
  }

  get size(): number {
    return this.byId.size;
  }

  async write(writes: readonly RowWrite<Row>[], maxCount = NO_LIMIT): Promise<RowWriteResult> {
    let added = 0;
    for (const write of writes) {
      const known = this.byId.get(this.idOf(write));
      const { expectedVersion } = write;
      if (expectedVersion !== undefined && (known?.version ?? 0) !== expectedVersion) return 'conflict';
      if (write.kind === 'store' && known === undefined) added++;
    }
    if (added > 0 && this.byId.size + added > maxCount) return 'limit';
    this.lastVersion++;
    this.notifyListeners(writes.flatMap((write) => this.apply(write) ?? []));
    // A client must get an error if its row is not on disk. The removal of old rows can continue.
    const isRemoval = writes.every(({ kind }) => kind === 'delete');
    await (isRemoval ? committedIfPossible(this.store) : this.store.committed());
    return 'written';
  }

  onChange(listener: (changes: readonly RowChange<Row>[]) => void): void {
    this.listeners.push(listener);
  }

  private load(row: Versioned<Row>): void {
    this.byId.set(this.kind.idOf(row), row);
    this.lastVersion = Math.max(this.lastVersion, row.version);
  }

  private apply(write: RowWrite<Row>): RowChange<Row> | null {
    const id = this.idOf(write);
    const before = this.byId.get(id) ?? null;
    if (write.kind === 'store') {
      const after = { ...write.row, version: this.lastVersion };
      this.byId.set(id, after);
      this.table.put(id, encodeRow(this.kind, after));
      return { id, before, after };
    }
    if (before === null) return null;
    this.byId.delete(id);
    this.table.remove(id);
    return { id, before, after: null };
  }

  private idOf(write: RowWrite<Row>): string {
    return write.kind === 'delete' ? write.id : this.kind.idOf(write.row);
  }

  private notifyListeners(changes: readonly RowChange<Row>[]): void {
    if (changes.length === 0) return;
    for (const listener of this.listeners) listener(changes);
  }
}
