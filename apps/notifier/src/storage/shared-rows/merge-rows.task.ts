import type { Clock } from '@tocsin/common/time/clock';
import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import { DELETED_ROWS, type DeletedRow, toDeletedRowId } from './deleted-row';
import type { RowKind } from './row-store';
import type { RowTables } from './row-tables';

/** What a notifier has changed in outage mode, by table name and row ID. */
export type ChangedRows = ReadonlyMap<string, ChangesById>;

type ChangesById = ReadonlyMap<string, ChangedRow>;

interface ChangedRow {
  /** The `changedAtMs` of the last version that this notifier shared with Redis, or 0 if there is none. */
  sharedMs: number;
  /** Null unless the row was deleted. */
  tombstone: DeletedRow | null;
}

/** The maximum number of attempts when other notifiers change the same row concurrently. */
const MAX_ATTEMPTS = 10;

/** How long a tombstone waits for notifiers that are still in outage mode. The first merge after that removes it. */
const TOMBSTONE_RETENTION_MS = 7 * 86_400_000;

/** Returns a view of all changes that are made to these tables from now on. */
export function trackChangedRows(tables: RowTables, clock: Clock): ChangedRows {
  const changedRows = new Map<string, ChangesById>();
  for (const [kind, store] of tables.all()) {
    const changed = new Map<string, ChangedRow>();
    changedRows.set(kind.table, changed);
    store.onChange((changes) => {
      for (const { id, before, after } of changes) {
        const changedAtMs = before === null ? 0 : kind.changedAtMs(before);
        const tombstone =
          after === null ? { id: toDeletedRowId(kind.table, id), changedAtMs, deletedAtMs: clock.nowMs() } : null;
        changed.set(id, { sharedMs: changed.get(id)?.sharedMs ?? changedAtMs, tombstone });
      }
    });
  }
  return changedRows;
}

/**
 * Merges the tables of a notifier that was in outage mode into the shared tables.
 *
 * Of two versions of a row, the one that was changed last wins. A deletion applies to the version that was deleted and
 * to older ones, so a change that the deleting notifier never saw survives.
 */
export class RowMerge {
  constructor(
    private readonly shared: RowTables,
    private readonly clock: Clock,
    /** When the notifier last reached the shared tables before outage mode, epoch ms. */
    private readonly reachedAtMs: number,
  ) {}

  /**
   * Returns the number of rows written or deleted, by table name. With `lostData`, it also merges the unchanged rows.
   */
  async merge(local: RowTables, changedRows: ChangedRows, lostData: boolean): Promise<Record<string, number>> {
    await this.removeOldTombstones();
    const counts: Record<string, number> = {};
    for (const [kind, store] of local.all()) {
      if (kind.table === DELETED_ROWS.table) continue;
      const changed = changedRows.get(kind.table) ?? new Map<string, ChangedRow>();
      const rows = [...store.values()].filter((row) => lostData || changed.has(kind.idOf(row)));
      counts[kind.table] = (await this.mergeDeletions(kind, changed)) + (await this.mergeStored(kind, rows, changed));
    }
    return counts;
  }

  private async mergeDeletions<Row>(kind: RowKind<Row>, changed: ChangesById): Promise<number> {
    let count = 0;
    for (const [id, { tombstone }] of changed) {
      if (tombstone === null) continue;
      await this.storeIfNewer(DELETED_ROWS, tombstone);
      if (await this.applyTombstone(kind, id)) count++;
    }
    return count;
  }

  private async mergeStored<Row>(kind: RowKind<Row>, rows: readonly Row[], changed: ChangesById): Promise<number> {
    const written: Row[] = [];
    for (const row of rows) {
      const change = changed.get(kind.idOf(row));
      if (!this.isDeleted(kind, row) && (await this.storeIfNewer(kind, row, change?.sharedMs))) written.push(row);
      // If the rest of the merge fails, outage mode continues from this version.
      if (change !== undefined) change.sharedMs = kind.changedAtMs(row);
    }
    // Another notifier may be merging the deletion of one of these rows right now. That notifier writes the tombstone
    // and then reads the row, whereas this notifier writes the row and then reads the tombstone. At least one of the
    // two therefore sees both, and deletes the row.
    await this.readTombstones(written.map((row) => toDeletedRowId(kind.table, kind.idOf(row))));
    for (const row of written) {
      if (this.isDeleted(kind, row)) await this.applyTombstone(kind, kind.idOf(row));
    }
    return written.length;
  }

  /** Returns whether the row was written. See `ChangedRow` for `sharedMs`. */
  private async storeIfNewer<Row>(kind: RowKind<Row>, row: Row, sharedMs = kind.changedAtMs(row)): Promise<boolean> {
    const store = this.shared.of(kind);
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const known = store.get(kind.idOf(row));
      const merged = known === undefined ? row : this.mergeVersions(kind, known, row, sharedMs);
      if (merged === known) return false;
      const result = await store.write([{ kind: 'store', expectedVersion: known?.version ?? 0, row: merged }]);
      if (result === 'written') return true;
    }
    return false;
  }

  /** Returns the version of a row that wins. It is `known` itself if there is nothing to write. */
  private mergeVersions<Row>(kind: RowKind<Row>, known: Row, local: Row, sharedMs: number): Row {
    const isKnownNewer = this.isCurrent(kind.changedAtMs(known), kind.changedAtMs(local));
    const [newer, older] = isKnownNewer ? [known, local] : [local, known];
    // A change can still reach both sides after the last successful health check.
    return kind.keepFromOlder?.(newer, older, Math.max(this.reachedAtMs, sharedMs)) ?? newer;
  }

  /** Deletes the shared row unless it was changed after the deleted version. Returns whether a row was deleted. */
  private async applyTombstone<Row>(kind: RowKind<Row>, id: string): Promise<boolean> {
    const store = this.shared.of(kind);
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const known = store.get(id);
      if (known !== undefined && !this.isDeleted(kind, known)) return false;
      // If the row exists in Redis but not in memory, this write conflicts and loads the row for the next attempt.
      const result = await store.write([{ kind: 'delete', id, expectedVersion: known?.version ?? 0 }]);
      if (result === 'written') return known !== undefined;
    }
    return false;
  }

  /**
   * Loads these tombstones from Redis into memory. The store has no read method, so this uses a delete that expects the
   * row not to exist: it changes nothing, but if the row does exist, the conflict loads it.
   */
  private async readTombstones(ids: readonly string[]): Promise<void> {
    if (ids.length === 0) return;
    await this.shared.of(DELETED_ROWS).write(ids.map((id) => ({ kind: 'delete', id, expectedVersion: 0 })));
  }

  private async removeOldTombstones(): Promise<void> {
    const tombstones = this.shared.of(DELETED_ROWS);
    const beforeMs = this.clock.nowMs() - TOMBSTONE_RETENTION_MS;
    const old = [...tombstones.values()].filter(({ deletedAtMs }) => deletedAtMs < beforeMs);
    if (old.length === 0) return;
    await tombstones.write(old.map(({ id, version }) => ({ kind: 'delete', id, expectedVersion: version })));
  }

  private isDeleted<Row>(kind: RowKind<Row>, row: Row): boolean {
    const tombstone = this.shared.of(DELETED_ROWS).get(toDeletedRowId(kind.table, kind.idOf(row)));
    return tombstone !== undefined && this.isCurrent(tombstone.changedAtMs, kind.changedAtMs(row));
  }

  /**
   * Returns whether the version in Redis is at least as new as the local version. A timestamp in the future doesn't
   * count as newer, because it came from a clock that was ahead and would override all later changes.
   */
  private isCurrent(sharedMs: number, localMs: number): boolean {
    return sharedMs === localMs || (sharedMs > localMs && !isImplausiblyInFuture(sharedMs, this.clock.nowMs()));
  }
}
