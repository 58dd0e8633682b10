import { existsSync, statfsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_FULL, STORAGE_UNUSABLE, STORAGE_WRITE_FAILED } from '@tocsin/common/errors/disk.errors';
import { type Log, nullLog, onReasonChange, reasonOf } from '@tocsin/common/log/log';
import type { Shape } from '@tocsin/common/shape';
import type { Clock } from '@tocsin/common/time/clock';
import { type Database, open, type RootDatabase } from 'lmdb';
import type { UnreadableRows } from '../stored/unreadable-rows';
import { DeferredWrites, endOfTurn } from './deferred-writes.client';
import { DEFERRED_MS, type DiskTable, type Journal, jsonTable, type TableStore, type TextTable } from './disk-table';
import { type FolderLock, isReadOnlyError, lockFolder, makeFolder } from './folder-lock.client';
import { RestoredState, type StoredRows } from './restored-state.client';
import { COPIES, moveAside, salvageState, STATE, undoUnfinishedRestoring } from './salvage-state.client';
import { TableCopies } from './table-copies.client';
import { TableJournal } from './table-journal.store';
import { UnfinishedRuns } from './unfinished-runs.client';

interface Write {
  table: string;
  key: string;
  /** Null: removed. */
  value: string | null;
}

/** Writes that wait for the disk: the newest one of each key. */
type WaitingWrites = Map<string, Write>;

type Phase =
  /** The next write starts a transaction. */
  | { readonly kind: 'idle' }
  /** Writes join a transaction, which LMDB commits at the end of the current event-loop turn. */
  | { readonly kind: 'collecting' }
  /** Writes wait until the current transaction has ended. Only one runs at a time, because each blocks a thread of
   *  Node's pool until it is on disk, and the four of them are also needed for name lookups and files. With little
   *  space left, writes wait for the end of the turn instead, when their size is known. */
  | { readonly kind: 'waiting'; readonly writes: WaitingWrites; readonly until: Promise<void> }
  /** Writes wait until the disk has space, or works again. */
  | {
      readonly kind: 'blocked';
      readonly reason: string;
      readonly writes: WaitingWrites;
      readonly retry: NodeJS.Timeout;
    }
  /** Writes are ignored until a restart. */
  | { readonly kind: 'stopped'; readonly reason: string };

/** The newest transaction. */
interface Transaction {
  /** The promise that LMDB returns for each write of the transaction. */
  readonly lmdbPromise: Promise<boolean> | null;
  /** Rejects with an `AppError` if the commit failed or takes too long. */
  readonly committed: Promise<void>;
}

const MAX_TABLES = 64;

/** A file below the storage path. */
const UNFINISHED_RUNS = 'unfinished-runs';

/** Reserved address space, which costs neither memory nor disk space. It is fixed, because each growth would keep the
 *  old mapping. */
const MAP_BYTES = 2 ** 34;

/** With more free space than this, the size of writes is not checked, bytes: no turn writes as much. With less, it is
 *  checked before a transaction starts, because LMDB does not survive one that runs out of space. */
const ENOUGH_SPACE_BYTES = 64 * 1_024 * 1_024;

/** Upper limit of the space that a transaction needs besides the values, bytes. */
const BYTES_PER_WRITE = 4 * 4_096;
const SPARE_BYTES = 1_024 * 1_024;

const IN_MEMORY = 'the request took effect, but is kept in memory only';
const WRITE_FAILED = 'writing to --storage.path failed: state is not persisted until a restart';
const READ_ONLY = 'the disk of --storage.path is read-only: state is not persisted until a restart';
const FULL = 'the disk of --storage.path is full';
const HANGING = 'the disk of --storage.path does not answer';
const NO_FILE_SYSTEM = 'the file system of --storage.path does not work';

/** After this time, work continues without waiting for a transaction, ms. */
const TRANSACTION_LIMIT_MS = 5_000;

/** Interval between checks of a disk that is full or does not work, ms. */
const RETRY_MS = 1_000;

/**
 * The state of one process: an LMDB environment with named tables below the storage path.
 *
 * All writes of an event-loop turn are one transaction, so the state on disk is always that at the end of some turn. A
 * committed transaction survives a crash of the process. The operating system writes it to disk immediately, but the
 * commit does not wait for that: a power failure can lose the last milliseconds, but never part of a transaction.
 *
 * While the disk is slow, writes wait in memory and become one transaction. While it is full or does not answer, they wait
 * as well, and `committed` fails so that callers can report it. After a failed transaction nothing is written until a
 * restart.
 */
export class DiskStore implements TableStore {
  private readonly tables = new Map<string, Database<string, string>>();
  private readonly failure;
  private phase: Phase = { kind: 'idle' };
  private transaction: Transaction = { lmdbPromise: null, committed: Promise.resolve() };
  private isCommitting = false;
  private readonly deferred = new DeferredWrites();
  private readonly copies: TableCopies;
  private readonly restored: RestoredState;

  private constructor(
    private readonly path: string,
    /** Null: the disk is read-only, and the state on it is damaged or does not exist. */
    private readonly root: RootDatabase<string, string> | null,
    /** Null: the disk is read-only. */
    private readonly held: { readonly lock: FolderLock; readonly runs: UnfinishedRuns } | null,
    private readonly freeBytes: () => number,
    log: Log,
  ) {
    this.failure = onReasonChange(log);
    this.restored = new RestoredState({
      path,
      isReadOnly: !held,
      write: (table, key, value) => this.write({ table, key, value }),
      committed: () => this.committed(),
      log,
    });
    const rowsOf = (table: string) => this.rowsOf(table);
    this.copies = new TableCopies({ folder: join(path, COPIES), rowsOf, freeBytes, log });
    if (!held) void this.copies.close();
    if (!held) this.stop(READ_ONLY);
    if (!held) this.failure.failed('Storage is read-only, state is kept in memory only', READ_ONLY);
    root?.on('beforecommit', () => {
      this.deferred.run();
      if (this.phase.kind === 'collecting') this.wait(this.transaction.committed.catch(ignore));
    });
  }

  /** Opens a storage path, or creates it. Rejects if it is in use. On a read-only disk, state is read and changes stay
   *  in memory. A damaged state is replaced by a new one with all rows that are readable or have a copy. */
  static async open(
    path: string,
    log: Log = nullLog,
    freeBytes = () => freeBytesOf(path),
    hold = lockFolder,
  ): Promise<DiskStore> {
    const folder = join(path, STATE);
    const lock = await useStorage(path, () => {
      makeFolder(path);
      return hold(path).catch((error: unknown) => {
        // Without writers it needs no lock.
        if (isReadOnlyError(error) && existsSync(folder)) return null;
        throw error;
      });
    });
    if (lock === null) return useStorage(path, () => DiskStore.openReadOnly(path, freeBytes, log));
    try {
      return await useStorage(path, async () => {
        const runs = UnfinishedRuns.begin(join(path, UNFINISHED_RUNS));
        undoUnfinishedRestoring(path);
        const salvaged = salvageState(path, runs.areMany);
        const damaged = salvaged && moveAside(path);
        const store = new DiskStore(path, openState(folder), { lock, runs }, freeBytes, log);
        if (salvaged) store.restored.restore(salvaged, damaged);
        return store;
      });
    } catch (error) {
      await lock.release();
      throw error;
    }
  }

  private static openReadOnly(path: string, freeBytes: () => number, log: Log): DiskStore {
    const salvaged = salvageState(path);
    const root = salvaged === null ? openState(join(path, STATE), true) : null;
    const store = new DiskStore(path, root, null, freeBytes, log);
    if (salvaged) store.restored.restore(salvaged, null);
    return store;
  }

  table<V>(name: string, shape: Shape<V>, copyAfterMs?: number): DiskTable<V> {
    return jsonTable(this.textTable(name, copyAfterMs), shape);
  }

  textTable(name: string, copyAfterMs?: number): TextTable {
    const database = this.database(name);
    const write = (key: string, value: string | null): void => {
      this.write({ table: name, key, value });
      if (copyAfterMs !== undefined) this.copies.changed(name, copyAfterMs);
    };
    let copy: StoredRows | null = null;
    // Read only if something is damaged.
    const copied = () => (copy ??= this.restored.copyOf(name));
    if (copyAfterMs !== undefined) {
      if ([...(database?.getKeys({ limit: 1 }) ?? [])].length === 0) this.restored.restoreEmpty(name);
      // The last process may have ended before it copied its changes.
      this.copies.changed(name, copyAfterMs);
    }
    return {
      get: (key) => (this.restored.rowsOf(name) ?? database)?.get(key),
      put: write,
      remove: (key) => write(key, null),
      entries: () => this.rowsOf(name),
      copied: () => sortedRows(copied()),
      report: (key, text, error) => this.restored.report(name, key, text, error),
      setAside: (key, text, error) => {
        this.restored.report(name, key, text, error);
        write(key, null);
        return copied().get(key);
      },
    };
  }

  /** Its writes are in the files `NAME-….log` at once, and in their table within `moveMs`. */
  journal(name: string, clock: Clock, moveMs: number): Journal {
    return new TableJournal({ folder: this.path, name, store: this, clock, moveMs });
  }

  /** Rows that could not be read. */
  get unreadable(): UnreadableRows {
    return this.restored.unreadable;
  }

  private rowsOf(table: string): Iterable<{ key: string; value: string }> {
    const rows = this.restored.rowsOf(table);
    return rows ? sortedRows(rows) : (this.database(table)?.getRange() ?? []);
  }

  beforeCommit(write: () => void, withinMs = DEFERRED_MS): void {
    this.deferred.add(write, withinMs);
  }

  async committed(): Promise<void> {
    await this.deferred.done();
    // Waiting writes start a transaction then, or fill the disk.
    if (this.phase.kind === 'waiting' && this.phase.writes.size > 0) await this.phase.until;
    const { phase } = this;
    if (phase.kind === 'blocked') throw notPersistedYet(phase.reason);
    await this.transaction.committed;
  }

  /** Why state is kept in memory only; null: it is persisted. */
  get problem(): string | null {
    return this.phase.kind === 'stopped' || this.phase.kind === 'blocked' ? this.phase.reason : null;
  }

  /** Commits all writes, then releases the path. Later writes fail: deliveries may still be running when the process
   *  ends. */
  async close(): Promise<void> {
    this.deferred.run();
    if (this.phase.kind === 'blocked') this.writeWaiting();
    do await this.committed().catch(ignore);
    while (this.deferred.isWaiting);
    await this.copies.close();
    // After a failed transaction LMDB's `close` never resolves; the end of the process closes the file.
    const { phase } = this;
    const closing = phase.kind !== 'stopped' || phase.reason === READ_ONLY ? this.root?.close() : null;
    this.stop('--storage.path is closed');
    await closing;
    this.held?.runs.finish();
    await this.held?.lock.release();
  }

  /** Undefined if the disk is read-only and the table does not exist. */
  private database(name: string): Database<string, string> | undefined {
    let database = this.tables.get(name);
    if (database || !this.root) return database;
    database = this.root.openDB(name, { encoding: 'string' }) as Database<string, string> | undefined;
    if (database) this.tables.set(name, database);
    return database;
  }

  private write(write: Write): void {
    if (this.phase.kind === 'idle') {
      if (this.space().freeBytes < ENOUGH_SPACE_BYTES) this.wait(endOfTurn());
      else this.phase = { kind: 'collecting' };
    }
    const { phase } = this;
    if (phase.kind === 'collecting') this.apply(write);
    else if (phase.kind === 'waiting' || phase.kind === 'blocked') {
      const { table, key, value } = write;
      const name = `${table}\0${key}`;
      const isFull = phase.kind === 'blocked' && phase.reason === FULL;
      // Logs add and remove rows all the time. On a disk that stays full, these removals would fill the memory.
      if (isFull && value === null && this.database(table)?.doesExist(key) !== true) phase.writes.delete(name);
      else phase.writes.set(name, write);
    }
  }

  private apply({ table, key, value }: Write): void {
    const database = this.database(table);
    if (!database) return;
    const lmdbPromise = value === null ? database.remove(key) : database.put(key, value);
    if (lmdbPromise === this.transaction.lmdbPromise) return;
    const ended = lmdbPromise
      .finally(() => (this.isCommitting = false))
      .then(ignore, (error: unknown) => this.fail(error));
    const committed = withLimit(ended);
    committed.catch(ignore); // callers await `committed` if they need the result
    this.transaction = { lmdbPromise, committed };
    this.isCommitting = true;
    // LMDB creates another promise at the end of the turn, whose rejection would end the process if it were not
    // handled.
    setImmediate(() => this.root?.committed.then(ignore, ignore));
  }

  private wait(event: Promise<void>): void {
    this.phase = { kind: 'waiting', writes: new Map(), until: event.then(() => this.writeWaiting()) };
  }

  /** Starts a transaction with the waiting writes if there is enough space. */
  private writeWaiting(): void {
    const { phase } = this;
    if (phase.kind !== 'waiting' && phase.kind !== 'blocked') return;
    const { writes } = phase;
    const obstacle = this.obstacleTo(writes);
    if (phase.kind === 'blocked') clearTimeout(phase.retry);
    if (obstacle !== null) return this.block(writes, obstacle);
    this.failure.recovered('State is persisted again');
    // Further writes of this turn join them.
    this.phase = writes.size > 0 ? { kind: 'collecting' } : { kind: 'idle' };
    for (const write of writes.values()) this.apply(write);
    if (this.restored.isWaiting) this.restored.forgetWritten();
  }

  private block(writes: WaitingWrites, reason: string): void {
    const retry = setTimeout(() => this.writeWaiting(), RETRY_MS).unref();
    this.phase = { kind: 'blocked', reason, writes, retry };
    this.failure.failed('State is kept in memory only for now', reason);
  }

  /** Why these writes have to wait; null: they can be made. */
  private obstacleTo(writes: WaitingWrites): string | null {
    if (this.isCommitting) return HANGING;
    if (writes.size === 0) return null;
    const { freeBytes, problem } = this.space();
    if (freeBytes >= ENOUGH_SPACE_BYTES) return null;
    const { pageSize, lastPageNumber } = this.root?.getStats() as { pageSize: number; lastPageNumber: number };
    let neededBytes = SPARE_BYTES + Math.min(writes.size * BYTES_PER_WRITE, lastPageNumber * pageSize);
    for (const { value } of writes.values()) {
      if (neededBytes > freeBytes) break;
      neededBytes += 2 * Buffer.byteLength(value ?? '');
    }
    return neededBytes > freeBytes ? problem : null;
  }

  /** `problem`: what is wrong if there is too little space. */
  private space(): { readonly freeBytes: number; readonly problem: string } {
    try {
      return { freeBytes: this.freeBytes(), problem: FULL };
    } catch (error) {
      return { freeBytes: 0, problem: `${NO_FILE_SYSTEM}: ${reasonOf(error)}` };
    }
  }

  private stop(reason: string): void {
    if (this.phase.kind === 'blocked') clearTimeout(this.phase.retry);
    this.phase = { kind: 'stopped', reason };
    const committed = Promise.reject<void>(notPersisted(reason));
    committed.catch(ignore); // callers await `committed` if they need the result
    this.transaction = { lmdbPromise: null, committed };
  }

  private async fail(error: unknown): Promise<never> {
    this.stop(WRITE_FAILED);
    this.failure.failed('Storage failed, state is kept in memory only until a restart', await causeOf(error));
    throw notPersisted(WRITE_FAILED);
  }
}

/** Rejects if a transaction takes too long. */
function withLimit(ended: Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    // If the event loop was busy, the answer of the disk is handled first.
    const limit = setTimeout(() => setImmediate(() => reject(notPersistedYet(HANGING))), TRANSACTION_LIMIT_MS);
    ended.finally(() => clearTimeout(limit)).then(resolve, reject);
  });
}

const ignore = (): void => undefined;

function openState(path: string, readOnly = false): RootDatabase<string, string> {
  return open<string, string>({
    path,
    noSubdir: false,
    encoding: 'string',
    maxDbs: MAX_TABLES,
    mapSize: MAP_BYTES,
    readOnly,
  });
}

function notPersistedYet(reason: string): AppError {
  return new AppError(STORAGE_FULL, `${reason}; ${IN_MEMORY}, repeat it until it succeeds`);
}

function notPersisted(reason: string): AppError {
  return new AppError(STORAGE_WRITE_FAILED, `${reason}; ${IN_MEMORY}`);
}

function sortedRows(rows: StoredRows): { key: string; value: string }[] {
  return [...rows].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, value]) => ({ key, value }));
}

function freeBytesOf(path: string): number {
  const { bavail, bsize } = statfsSync(path);
  return bavail * bsize;
}

/** The cause of LMDB's commit error is a promise that is rejected in the same turn, or never. */
async function causeOf(error: unknown): Promise<unknown> {
  const cause = error instanceof Error && 'commitError' in error ? error.commitError : null;
  if (!(cause instanceof Promise)) return error;
  return Promise.race([cause.catch((reason: unknown) => reason), endOfTurn().then(() => error)]);
}

async function useStorage<T>(path: string, use: () => T | Promise<T>): Promise<T> {
  try {
    return await use();
  } catch (cause) {
    if (cause instanceof AppError) throw cause;
    throw new AppError(STORAGE_UNUSABLE, `storage path ${resolve(path)} cannot be used`, { cause });
  }
}
