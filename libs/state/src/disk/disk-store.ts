import { appendFileSync, existsSync, statSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_FULL, STORAGE_UNUSABLE, STORAGE_WRITE_FAILED } from '@tocsin/common/errors/disk.errors';
import { callListeners } from '@tocsin/common/errors/isolate';
import { type Log, type LogFields, nullLog, createFailureLog, describeError } from '@tocsin/common/log/log';
import type { BlockRequest, BlockTable } from './block-table';
import {
  DEFERRED_MS,
  type LargeTable,
  type LogTable,
  type LogTableName,
  MemoryStore,
  rowId,
  type TextTable,
  waitForCommitIfPossible,
  type Write,
} from './disk-table';
import { type DirectoryLock, isReadOnlyError, lockDirectory, makeDirectory } from './directory-lock';
import { HISTORY_CORRUPT } from './history-file.store';
import { type LoadedState, loadState } from './load-state.service';
import { PackedRows } from './packed-rows.store';
import { makeFilesPrivate, PRIVATE_FILE_MODE } from './private-files.store';
import { getStateFilePath } from './state-file.store';
import { DiskWriter } from './writer';

/** The disk operations of a store. Tests replace them to simulate failures. */
export interface Disk {
  readonly lock: (path: string) => Promise<DirectoryLock>;
  readonly writer: (file: string, isNew: boolean) => Pick<DiskWriter, keyof DiskWriter>;
}

export const REAL_DISK: Disk = { lock: lockDirectory, writer: (file, isNew) => new DiskWriter(file, isNew) };

type Phase =
  | { readonly kind: 'working' }
  /** Writes wait in memory until the disk has space, or works again. */
  | { readonly kind: 'blocked'; readonly reason: string }
  /** Writes are ignored until a restart. */
  | { readonly kind: 'stopped'; readonly reason: string };

const IN_MEMORY = 'the request took effect, but is kept in memory only';
const READ_ONLY = 'the disk of --storage.path is read-only: state is not persisted until a restart';
const HANGING = 'the disk of --storage.path does not respond';

/** How long to wait for the disk before continuing in memory. */
const RESPONSE_LIMIT_MS = 5_000;

/** Pause after a transaction that failed, ms. */
const RETRY_MS = 1_000;

const UNREADABLE_ROWS = 'unreadable-rows.jsonl';

/** The names of all files that a store creates. The directory can also contain files of other programs. */
const STATE_FILES = /^(?:(?:state|history)\.sqlite|unreadable-rows\.jsonl$)/;

/** Maximum size of the file of unreadable rows. */
const MAX_KEPT_BYTES = 16 * 1_024 * 1_024;

/**
 * The state of one process: tables in memory, whose changes a thread writes to an SQLite file below the storage path.
 *
 * All writes of an event-loop turn are one transaction, so the state on disk is always that at the end of some turn. A
 * committed transaction survives a crash of the process. A power failure can lose the last second, but never part of a
 * transaction.
 *
 * While the disk is slow, writes queue in memory and are merged into one transaction. They also queue while the disk is
 * full, failing, or unresponsive, and `committed` then throws so that callers can report the problem.
 */
export class DiskStore extends MemoryStore {
  private phase: Phase = { kind: 'working' };
  private readonly failure;
  private readonly logRows;
  /** Tables whose rows are no longer in memory. */
  private readonly large = new Set<string>();
  /** The writes for the next transaction. Only the newest write of each row is kept. */
  private readonly waiting = new Map<string, Write>();
  private readonly deferred = new DeferredWrites();
  /** The result of the next transaction. Null if none is needed. */
  private next: PromiseWithResolvers<void> | null = null;
  /** The result of the most recently started transaction. */
  private last = Promise.resolve();
  private isCommitting = false;

  private constructor(
    private readonly path: string,
    { tables, logRows, hasLostRows }: LoadedState,
    private readonly packed: PackedRows,
    private readonly writer: ReturnType<Disk['writer']>,
    /** Null if the disk is read-only. */
    private readonly lock: DirectoryLock | null,
    private readonly log: Log,
  ) {
    super(tables, log);
    this.logRows = logRows;
    if (hasLostRows) this.unreadable.addLost(1);
    this.failure = createFailureLog(log);
    if (lock !== null) return;
    this.phase = { kind: 'stopped', reason: READ_ONLY };
    this.failure.failed('Storage is read-only, state is kept in memory only', READ_ONLY);
  }

  /**
   * Opens or creates a storage directory. Throws `STORAGE_IN_USE` if another process has it, or else
   * `STORAGE_UNUSABLE`.
   *
   * On a read-only disk, it loads the state and keeps changes in memory. A corrupt file is set aside, and the store
   * starts empty.
   */
  static async open(path: string, log: Log = nullLog, disk = REAL_DISK): Promise<DiskStore> {
    let lock: DirectoryLock | null = null;
    try {
      makeDirectory(path);
      lock = await disk.lock(path).catch((error: unknown) => {
        // Nothing can write to a read-only disk, so no lock is needed.
        if (!isReadOnlyError(error)) throw error;
        log.error('Cannot create files in the storage directory; check that the disk is writable and has free inodes', {
          err: error,
        });
        return null;
      });
      makeFilesPrivate(path, STATE_FILES);
      const packed = new PackedRows();
      const state = loadState(path, lock === null, log, packed);
      const writer = disk.writer(getStateFilePath(path), state.needsNewFile);
      return new DiskStore(path, state, packed, writer, lock, log);
    } catch (cause) {
      await lock?.release();
      if (cause instanceof AppError) throw cause;
      throw new AppError(STORAGE_UNUSABLE, `storage path ${resolve(path)} cannot be used`, { cause });
    }
  }

  override get problem(): string | null {
    return this.phase.kind === 'working' ? null : this.phase.reason;
  }

  override textTable(name: string): TextTable {
    for (const { key, value } of this.packed.take(name)) this.tables.apply([name, key, value]);
    return super.textTable(name);
  }

  override largeTable(name: string): LargeTable {
    if (this.lock === null) return super.largeTable(name);
    if (this.large.has(name)) throw new Error(`the table ${name} is open already`);
    this.large.add(name);
    const entries = () => {
      const rows = [...this.tables.listEntries(name), ...this.packed.take(name)];
      this.tables.delete(name);
      return rows.sort((a, b) => (a.key < b.key ? -1 : 1));
    };
    return { ...super.textTable(name), entries, read: (keys) => this.read(name, keys) };
  }

  override logTable(table: LogTableName): LogTable {
    const loaded = super.logTable(table);
    const rows = this.logRows?.get(table) ?? loaded.rows;
    this.logRows?.delete(table);
    const blocks: BlockTable = {
      list: (range, count) => this.requestBlocks({ table, action: 'list', range, count }),
      read: (ids) => this.requestBlocks({ table, action: 'read', ids }),
      add: async (added) => void (await this.requestBlocks({ table, action: 'add', blocks: added })),
      deleteBefore: async (before) => void (await this.requestBlocks({ table, action: 'delete', before })),
    };
    return { ...loaded, rows, blocks };
  }

  override async readFreeBytes(): Promise<number> {
    const stats = await this.waitForDisk(() => statfs(this.path)).catch(() => null);
    // Some network file systems report no size at all.
    return stats === null || stats.blocks === 0 ? Infinity : stats.bavail * stats.bsize;
  }

  override beforeCommit(write: () => void, withinMs = DEFERRED_MS): void {
    this.deferred.add(write, withinMs);
  }

  override async committed(): Promise<void> {
    if (this.phase.kind !== 'working') throw notPersisted(this.phase);
    if (this.deferred.isWaiting) this.commitSoon();
    await (this.next?.promise ?? this.last);
  }

  /**
   * Commits all writes, and then releases the lock on the storage directory. Later writes aren't persisted; they can
   * come from deliveries that are still running at shutdown.
   */
  async close(): Promise<void> {
    do {
      this.deferred.run();
      await waitForCommitIfPossible(this);
    } while (this.deferred.isWaiting);
    this.phase = { kind: 'stopped', reason: '--storage.path is closed' };
    // Try the remaining writes once more, even if the disk was full.
    const closed = this.writer.close(this.takeWaiting());
    this.next?.resolve(closed);
    await closed.catch((error: unknown) => this.log.error('The last changes of the state are lost', { err: error }));
    await this.lock?.release();
  }

  protected override write(write: Write): void {
    const [table, key] = write;
    if (!this.large.has(table)) super.write(write);
    if (this.phase.kind === 'stopped') return;
    this.waiting.set(rowId(table, key), write);
    this.commitSoon();
  }

  /** Reports a corrupt row, and saves it in `unreadable-rows.jsonl` for inspection. */
  protected override report(table: string, key: string, error: unknown, text: string): void {
    const file = join(this.path, UNREADABLE_ROWS);
    const isKept = this.lock !== null && keep(file, { table, key, text, err: describeError(error) });
    this.unreadable.add(table, key, error, isKept ? { kept: file } : {});
  }

  private async read(table: string, keys: readonly string[]): Promise<readonly (string | undefined)[]> {
    const newer = keys.map((key) => this.waiting.get(rowId(table, key)));
    const stored = await this.waitForDisk(() => this.writer.read(table, keys));
    return newer.map((write, at) => (write ? (write[2] ?? undefined) : stored[at]));
  }

  private requestBlocks<Value>(request: BlockRequest): Promise<Value[]> {
    return this.waitForDisk(() => this.sendBlockRequest<Value>(request));
  }

  /** Reports a corrupt file even if the caller has stopped waiting, because salvaging a large one takes seconds. */
  private async sendBlockRequest<Value>(request: BlockRequest): Promise<Value[]> {
    const send = () => this.writer.requestBlocks<Value>(request);
    try {
      return await send();
    } catch (error) {
      if (describeError(error) !== HISTORY_CORRUPT) throw error;
      this.log.error('The stored history was corrupt; some timeline events and audit entries may be lost', {
        err: HISTORY_CORRUPT,
      });
      this.unreadable.addLost(1);
      return send();
    }
  }

  /** Returns the result of a disk operation. Throws if the disk doesn't respond in time. */
  private async waitForDisk<T>(operate: () => Promise<T>): Promise<T> {
    if (this.problem === HANGING) throw new AppError(STORAGE_FULL, HANGING);
    return new Promise((resolve, reject) => {
      watched(operate(), () => reject(new AppError(STORAGE_FULL, HANGING))).then(resolve, reject);
    });
  }

  private commitSoon(): void {
    if (this.next !== null) return;
    this.next = Promise.withResolvers();
    this.next.promise.catch(ignore); // callers await `committed` if they need the result
    if (!this.isCommitting) void this.commitWaiting();
  }

  /** Runs transactions one at a time, each at the end of an event-loop turn, until no writes are left. */
  private async commitWaiting(): Promise<void> {
    this.isCommitting = true;
    while (this.next !== null) {
      await new Promise((resolve) => setImmediate(resolve));
      if (this.phase.kind === 'stopped') return;
      this.deferred.run();
      const { promise, resolve, reject } = this.next;
      this.last = promise;
      this.next = null;
      try {
        await watched(this.writer.write(this.takeWaiting()), () => this.block(HANGING, reject));
        if (this.phase.kind === 'blocked') this.unblock();
        resolve();
      } catch (error) {
        this.block(describeError(error), reject);
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS).unref());
        // The writer has kept the writes, and adds them to the next transaction.
        this.commitSoon();
      }
    }
    this.isCommitting = false;
  }

  private takeWaiting(): Write[] {
    const writes = [...this.waiting.values()];
    this.waiting.clear();
    return writes;
  }

  /**
   * Enters the `blocked` phase, and fails the callers that wait for the running transaction (`reject`) or the next one.
   */
  private block(reason: string, reject: (error: AppError) => void): void {
    const blocked = { kind: 'blocked', reason } as const;
    if (this.phase.kind !== 'stopped') this.phase = blocked;
    this.failure.failed('State is kept in memory only for now', reason);
    const error = notPersisted(blocked);
    reject(error);
    this.next?.reject(error);
  }

  private unblock(): void {
    this.phase = { kind: 'working' };
    this.failure.recovered('State is persisted again');
    // `block` may have rejected `next`. Start a new transaction, so that later callers wait for one that can succeed.
    this.next = null;
    this.commitSoon();
  }
}

/** Writes that are made just before a transaction, so that a value that changes several times is written once. */
class DeferredWrites {
  private readonly writes = new Set<() => void>();
  private timer: { readonly handle: NodeJS.Timeout; readonly endMs: number } | null = null;

  get isWaiting(): boolean {
    return this.writes.size > 0;
  }

  /** `withinMs`: maximum delay if no other write starts a transaction earlier. */
  add(write: () => void, withinMs: number): void {
    this.writes.add(write);
    const endMs = performance.now() + withinMs;
    if (this.timer && this.timer.endMs <= endMs) return;
    clearTimeout(this.timer?.handle);
    this.timer = { handle: setTimeout(() => this.run(), withinMs), endMs };
  }

  run(): void {
    clearTimeout(this.timer?.handle);
    this.timer = null;
    const writes = [...this.writes];
    this.writes.clear();
    callListeners(writes);
  }
}

/** Returns the result of a disk operation, and calls `onOverdue` if it takes too long. */
function watched<T>(operation: Promise<T>, onOverdue: () => void): Promise<T> {
  let overdue: NodeJS.Immediate | undefined;
  // `setImmediate` lets a pending response be handled first, in case the event loop was busy rather than the disk.
  const limit = setTimeout(() => (overdue = setImmediate(onOverdue)), RESPONSE_LIMIT_MS);
  return operation.finally(() => {
    clearTimeout(limit);
    clearImmediate(overdue);
  });
}

function notPersisted({ kind, reason }: Exclude<Phase, { kind: 'working' }>): AppError {
  return kind === 'blocked'
    ? new AppError(STORAGE_FULL, `${reason}; ${IN_MEMORY}, repeat it until it succeeds`)
    : new AppError(STORAGE_WRITE_FAILED, `${reason}; ${IN_MEMORY}`);
}

/** Appends a line to a file of limited size. Returns whether that was possible. */
function keep(file: string, row: LogFields): boolean {
  try {
    if (existsSync(file) && statSync(file).size > MAX_KEPT_BYTES) return false;
    appendFileSync(file, `${JSON.stringify(row)}\n`, { mode: PRIVATE_FILE_MODE });
    return true;
  } catch {
    return false;
  }
}

const ignore = (): void => undefined;
