import { callListeners } from '@tocsin/common/errors/isolate';
import type { TimeAhead } from '@tocsin/common/time/set-back';

/** The declaration of a table whose rows all notifiers share. Each notifier keeps all rows in memory. */
export interface RowKind<Row> {
  /** Lowercase words with dashes, unique among the tables. The name is stored, so it must never change. */
  readonly table: string;
  /** Any string is a valid ID. */
  readonly idOf: (row: Row) => string;
  /** When a user made or changed the row, epoch ms. It must increase with each change: if notifiers changed the row
   *  independently, the latest change counts. */
  readonly changedAtMs: (row: Row) => number;
  /** Returns the row with corrected times. Called for rows that were changed while the clock was ahead. */
  readonly corrected: (row: Row, ahead: TimeAhead) => Row;
  /**
   * Returns the newer of two independently changed versions with the parts of the older one that must not be lost, or
   * `newer` itself if there are none. The versions have been apart since `sinceMs`, epoch ms. By default, the older
   * version is discarded.
   */
  readonly keepFromOlder?: (newer: Row, older: Row, sinceMs: number) => Row;
  /** Serializes the row as JSON, without its ID. */
  readonly encode: (row: Row) => string;
  /** Parses the result of `encode`. Throws if it is corrupt. */
  readonly decode: (id: string, text: string) => Row;
}

/** A row with the version that is used for optimistic locking. The version increases with every write. */
export type Versioned<Row> = Row & { readonly version: number };

/** A conditional change to one row. */
export type RowWrite<Row> =
  /** `expectedVersion` is the version that the caller has read, or 0 for a new row. */
  | { readonly kind: 'store'; readonly expectedVersion: number; readonly row: Row }
  /** Without `expectedVersion`, the write deletes any version, and ignores unknown rows. */
  | { readonly kind: 'delete'; readonly id: string; readonly expectedVersion?: number };

/** A change to one row. `before` is null for a new row, and `after` is null for a deleted one. */
export interface RowChange<Row> {
  readonly id: string;
  readonly before: Versioned<Row> | null;
  readonly after: Versioned<Row> | null;
}

/** Read-only access to the in-memory replica of a table. */
export interface RowView<Row> {
  get(id: string): Versioned<Row> | undefined;
  values(): IterableIterator<Versioned<Row>>;
  readonly size: number;
}

export type RowWriteResult = 'written' | 'conflict' | 'limit';

/**
 * All rows of a table, shared by all instances and replicated in the memory of each.
 *
 * Each write is appended to the same change stream as the alerts. A flush that has caught up with that stream therefore
 * also sees every row, such as a silence, that was saved earlier.
 */
export abstract class RowStore<Row> implements RowView<Row> {
  abstract get(id: string): Versioned<Row> | undefined;
  abstract values(): IterableIterator<Versioned<Row>>;
  abstract readonly size: number;

  /**
   * Applies all writes atomically, and resolves when they are durable (in outage mode, when they are in memory).
   *
   * Returns `conflict` if a row doesn't have the expected version; `get` then returns the current row. Returns `limit`
   * if the table would have more than `maxCount` rows. By default, there is no limit.
   */
  abstract write(writes: readonly RowWrite<Row>[], maxCount?: number): Promise<RowWriteResult>;

  /**
   * Registers a listener that runs when a write by any notifier has been applied to this notifier's copy of the table.
   */
  abstract onChange(listener: (changes: readonly RowChange<Row>[]) => void): void;
}

export const NO_LIMIT = Number.MAX_SAFE_INTEGER;

/** Returns the stored form of a row, on disk and in Redis: `version json`. */
export function encodeRow<Row>(kind: RowKind<Row>, row: Versioned<Row>): string {
  return `${row.version} ${kind.encode(row)}`;
}

/** Parses the result of `encodeRow`. Throws if it is corrupt. */
export function decodeRow<Row>(kind: RowKind<Row>, id: string, stored: string): Versioned<Row> {
  const bodyAt = stored.indexOf(' ') + 1;
  const row = kind.decode(id, stored.slice(bodyAt));
  const version = Number(stored.slice(0, bodyAt));
  if (!(version > 0)) throw new Error('it has no version');
  return { ...row, version };
}

/** The names under which a table is stored. */
export interface StoredNames {
  /** The table in SQLite, and the last part of the key in Redis. */
  readonly table: string;
  /**
   * The prefixes that mark a stored or deleted row of this table in the change stream. Notifiers ignore unknown
   * prefixes.
   */
  readonly lines: { readonly stored: string; readonly deleted: string };
}

const TABLES_WITHOUT_PREFIX: readonly string[] = ['silences', 'acknowledgements'];

/** Returns the names under which a table is stored. A prefix keeps new tables from colliding with other state. */
export function getStoredNames({ table }: Pick<RowKind<never>, 'table'>): StoredNames {
  const prefix = TABLES_WITHOUT_PREFIX.includes(table) ? '' : 'rows:';
  return { table: `${prefix}${table}`, lines: { stored: `+${table}`, deleted: `-${table}` } };
}

/**
 * Returns the stored form of an ID, which `fromRowKey` reverses.
 *
 * White space would split a line of the change stream, and UTF-8 cannot represent lone surrogates. These, control
 * characters, and the backslash become `\uXXXX`.
 */
export function toRowKey(id: string): string {
  return id.replace(/[\s\p{Cc}\p{Cs}\\]/gu, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

export function fromRowKey(key: string): string {
  return key.replace(/\\u([\da-f]{4})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** A row as of a specific position in the change stream. `row` is null if the row doesn't exist. */
export interface RowState<Row> {
  readonly id: string;
  readonly row: Versioned<Row> | null;
}

export function toRowState<Row>(kind: RowKind<Row>, write: RowWrite<Row>, version: number): RowState<Row> {
  if (write.kind === 'delete') return { id: write.id, row: null };
  return { id: kind.idOf(write.row), row: { ...write.row, version } };
}

/**
 * The in-memory copy of a shared table.
 *
 * Updates can arrive in any order. A row's version is its position in the change stream, so the highest version wins. A
 * deleted row has no version, so the position of the deletion is remembered until the stream has been applied that far.
 * From then on, `apply` ignores anything that was read at an earlier position.
 */
export class RowReplica<Row> implements RowView<Row> {
  private readonly byId = new Map<string, Versioned<Row>>();
  /** Positions of deletions that the follower of the stream has not reached yet, by row id. */
  private readonly deletedAt = new Map<string, number>();
  private snapshot: { head: number; seen: Set<string> } | null = null;
  private readonly listeners: ((changes: readonly RowChange<Row>[]) => void)[] = [];

  /** `appliedTo` returns the position up to which the change stream has been applied. */
  constructor(private readonly appliedTo: () => number) {}

  get(id: string): Versioned<Row> | undefined {
    return this.byId.get(id);
  }

  values(): IterableIterator<Versioned<Row>> {
    return this.byId.values();
  }

  get size(): number {
    return this.byId.size;
  }

  onChange(listener: (changes: readonly RowChange<Row>[]) => void): void {
    this.listeners.push(listener);
  }

  /** Applies the state that rows had at this position, whether it comes from a local write, the stream, or a read. */
  apply(position: number, states: readonly RowState<Row>[]): void {
    const appliedTo = this.appliedTo();
    for (const [id, at] of this.deletedAt) if (at <= appliedTo) this.deletedAt.delete(id);
    if (this.snapshot !== null && position >= this.snapshot.head) {
      for (const { id } of states) this.snapshot.seen.add(id);
    }
    if (position < appliedTo) return;
    const changes: RowChange<Row>[] = [];
    for (const { id, row } of states) {
      const before = this.byId.get(id) ?? null;
      if (row === null) {
        if (position > appliedTo) this.deletedAt.set(id, Math.max(position, this.deletedAt.get(id) ?? 0));
        if (before !== null && before.version <= position) changes.push(this.put(id, before, null));
      } else if (row.version > Math.max(before?.version ?? 0, this.deletedAt.get(id) ?? 0)) {
        changes.push(this.put(id, before, row));
      }
    }
    this.notifyListeners(changes);
  }

  /**
   * Starts a full reload at position `head`. The caller then passes all rows to `apply`, and calls `endSnapshot`. If
   * `head` is lower than `knownHead`, the store was reset, so every stored row replaces the one in memory.
   */
  beginSnapshot(head: number, knownHead: number): void {
    this.snapshot = { head, seen: new Set() };
    if (head >= knownHead) return;
    this.deletedAt.clear();
    for (const [id, row] of this.byId) this.byId.set(id, { ...row, version: 0 });
  }

  /**
   * Ends a full reload. Removes the rows that the reload didn't find, unless they were written after the reload began.
   */
  endSnapshot(): void {
    if (this.snapshot === null) return;
    const { head, seen } = this.snapshot;
    this.snapshot = null;
    const changes: RowChange<Row>[] = [];
    for (const [id, before] of this.byId) {
      if (!seen.has(id) && before.version <= head) changes.push(this.put(id, before, null));
    }
    this.notifyListeners(changes);
  }

  private put(id: string, before: Versioned<Row> | null, after: Versioned<Row> | null): RowChange<Row> {
    if (after === null) this.byId.delete(id);
    else this.byId.set(id, after);
    return { id, before, after };
  }

  private notifyListeners(changes: readonly RowChange<Row>[]): void {
    if (changes.length > 0) callListeners(this.listeners, changes);
  }
}

/** The part of a `RowKind` for rows that keep the time of their last change in `changedAtMs`, and need no other correction. */
export const WITH_CHANGE_TIME = {
  changedAtMs: ({ changedAtMs }: ChangedRow): number => changedAtMs,
  corrected: <Row extends ChangedRow>(row: Row, { byMs }: TimeAhead): Row => ({
    ...row,
    changedAtMs: row.changedAtMs - byMs,
  }),
};

interface ChangedRow {
  readonly changedAtMs: number;
}
