import { appendFileSync, existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type * as Sqlite from 'node:sqlite';
import { Tables, type Write } from './disk-table';
import type { PackedRows } from './packed-rows.store';
import { PRIVATE_FILE_MODE } from './private-files.store';

/** All state is in one table, so that each row can be identified even if the B-tree pages above it are corrupt. */
const SCHEMA = 'CREATE TABLE state (table_name TEXT, key TEXT, value TEXT, UNIQUE (table_name, key))';

const PUT = 'INSERT INTO state VALUES (?, ?, ?) ON CONFLICT (table_name, key) DO UPDATE SET value = excluded.value';
const REMOVE = 'DELETE FROM state WHERE table_name = ? AND key = ?';
const GET = 'SELECT value FROM state WHERE table_name = ? AND key = ?';

/**
 * - `locking_mode` must come first. Then SQLite needs no file for shared memory, which could not be created on a full
 *   disk.
 * - `secure_delete` overwrites free pages. Otherwise, repairing a corrupt file would bring deleted rows back.
 * - The cache is small (KiB), because the operating system has one, too.
 */
const SETTINGS = 'PRAGMA locking_mode = EXCLUSIVE; PRAGMA secure_delete = ON; PRAGMA cache_size = -1024';

/** Commits don't wait for fsync. A checkpoint runs after 4,000 pages (16 MB) of write-ahead log. */
const WITH_LOG = 'PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 4000';

/** The settings for a new file that nothing reads until it is complete. */
const WITHOUT_LOG = 'PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF';

/** Result codes of SQLite. */
const BUSY = 5;
const FULL = 13;

/** The error message for a store whose files another program has replaced. Only a restart fixes this. */
export const FILES_REPLACED =
  'state is not persisted until a restart, because another program has replaced the files in --storage.path';

/** Returns the path of the SQLite file in a storage directory. */
export function getStateFilePath(directory: string): string {
  return join(directory, 'state.sqlite');
}

/** Returns whether a store has written to this directory. */
export function hasState(directory: string): boolean {
  const file = getStateFilePath(directory);
  return existsSync(file) || existsSync(`${file}-wal`);
}

/** A connection to the file of a store. Its methods block while the disk works, and throw if it fails. */
export class StateFile {
  private readonly statements;

  private constructor(private readonly database: Sqlite.DatabaseSync) {
    this.statements = {
      put: database.prepare(PUT),
      remove: database.prepare(REMOVE),
      get: database.prepare(GET),
      begin: database.prepare('BEGIN'),
      commit: database.prepare('COMMIT'),
    };
  }

  static open(file: string, setup = WITH_LOG): StateFile {
    finishReplacing(file);
    const database = new (sqlite().DatabaseSync)(file);
    try {
      database.exec(`${SETTINGS}; ${setup}`);
      return new StateFile(database);
    } catch (error) {
      database.close();
      throw error;
    }
  }

  /** Returns all rows except those that `packed` takes. Throws if SQLite finds any corruption. */
  readAll(packed?: PackedRows): Tables {
    const { database } = this;
    const [found] = Object.values(database.prepare('PRAGMA integrity_check(1)').get() ?? {});
    if (found !== 'ok') throw new Error(String(found));
    // A corrupt header can make the file read-only, which only a write reveals.
    database.exec('DELETE FROM state WHERE false');
    const tables = new Tables();
    for (const row of this.rows()) {
      const [table, key, value] = row;
      if (value === null || !packed?.offer(table, key, value)) tables.apply(row);
    }
    return tables;
  }

  *rows(): Iterable<Write> {
    for (const { table_name: table, key, value } of this.database.prepare('SELECT * FROM state').iterate()) {
      if (typeof table !== 'string' || typeof key !== 'string' || typeof value !== 'string')
        throw new Error('a row has a column that is not a string');
      yield [table, key, value];
    }
  }

  get(table: string, key: string): string | undefined {
    return this.statements.get.get(table, key)?.['value'] as string | undefined;
  }

  /** Commits the writes in one transaction. */
  write(writes: Iterable<Write>): void {
    const { begin, put, remove, commit } = this.statements;
    begin.run();
    try {
      for (const [table, key, value] of writes) {
        if (value === null) remove.run(table, key);
        else put.run(table, key, value);
      }
      commit.run();
    } catch (error) {
      if (this.database.isTransaction) this.database.exec('ROLLBACK');
      throw error;
    }
  }

  /** Moves the write-ahead log into the file, and frees its space. Returns whether that was possible. */
  checkpoint(): boolean {
    try {
      this.database.exec('PRAGMA wal_checkpoint(TRUNCATE)');
      return true;
    } catch {
      return false;
    }
  }

  /**
   * Switches the file to write-ahead logging, a setting that SQLite stores in the file. Switching now, while fsync is
   * off, saves the next connection three fsync calls.
   */
  useLog(): void {
    this.database.exec('PRAGMA journal_mode = WAL');
  }

  close(): void {
    this.database.close();
  }
}

/**
 * Writes the rows to `FILE.new`, which the next `StateFile.open` moves to `file`. If the process crashes before the new
 * file is complete, the old file remains in use.
 */
export function createStateFile(file: string, rows: Iterable<Write>): void {
  const unfinished = `${file}.unfinished`;
  rmSync(unfinished, { force: true });
  try {
    // SQLite gives the write-ahead log the mode of this file.
    appendFileSync(unfinished, '', { mode: PRIVATE_FILE_MODE });
    const created = StateFile.open(unfinished, `${WITHOUT_LOG}; ${SCHEMA}`);
    try {
      created.write(rows);
      created.useLog();
    } finally {
      created.close();
    }
    appendFileSync(unfinished, '', { flush: true });
    renameSync(unfinished, `${file}.new`);
  } finally {
    rmSync(unfinished, { force: true });
  }
}

/** Moves a pending new file into place, and keeps the old one as `.damaged`. After a crash, the next call continues. */
export function finishReplacing(file: string): void {
  if (!existsSync(`${file}.new`)) return;
  if (existsSync(file)) {
    rmSync(`${file}.damaged-wal`, { force: true });
    renameSync(file, `${file}.damaged`);
  }
  if (existsSync(`${file}-wal`)) renameSync(`${file}-wal`, `${file}.damaged-wal`);
  renameSync(`${file}.new`, file);
}

/**
 * Temporarily renames the database file while `close` runs. This keeps SQLite from copying its outdated write-ahead log
 * into the file on close.
 */
export function closeWithoutWriting(file: string, close: () => void): void {
  const hidden = `${file}.closing`;
  renameSync(file, hidden);
  try {
    close();
  } finally {
    renameSync(hidden, file);
  }
}

export function isDiskFull(error: unknown): boolean {
  const { errcode, code } = error as { errcode?: number; code?: string };
  return errcode === FULL || code === 'ENOSPC' || code === 'EDQUOT';
}

/** Returns whether the error means that another program has the file open. */
export function isBusy(error: unknown): boolean {
  return ((error as { errcode?: number }).errcode ?? 0) % 256 === BUSY;
}

/** Loads `node:sqlite` without the "experimental" warning of early Node.js 24 versions, which users can't act on. */
function sqlite(): typeof Sqlite {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return process.getBuiltinModule('node:sqlite');
  } finally {
    process.emitWarning = emitWarning;
  }
}
