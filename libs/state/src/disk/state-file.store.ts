import { appendFileSync, existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type * as Sqlite from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import { LOG_TABLES, type RowSize, Tables, type Write } from './disk-table';
import type { PackedRows } from './packed-rows.store';
import { PRIVATE_FILE_MODE } from './private-files.store';

const SCHEMA = 'CREATE TABLE state (table_name TEXT, key TEXT, value TEXT, UNIQUE (table_name, key))';

const PUT = 'INSERT INTO state VALUES (?, ?, ?) ON CONFLICT (table_name, key) DO UPDATE SET value = excluded.value';
const REMOVE = 'DELETE FROM state WHERE table_name = ? AND key = ?';
const GET = 'SELECT value FROM state WHERE table_name = ? AND key = ?';

/**
 * - `locking_mode` must come first. Then SQLite needs no file for shared memory, which could not be created on a full
 *   disk.
 * - The cache is small (KiB), because the operating system has one, too.
 */
const SETTINGS = 'PRAGMA locking_mode = EXCLUSIVE; PRAGMA cache_size = -1024';

/** Commits don't wait for fsync. A checkpoint runs after 4,000 pages (16 MB) of write-ahead log. */
const WITH_LOG = 'PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 4000';

/** The settings for a new file that nothing reads until it is complete. */
const WITHOUT_LOG = 'PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF';

/** Result codes of SQLite. */
const BUSY = 5;
const IO_ERROR = 10;
const CORRUPT = 11;
const FULL = 13;
const CANNOT_OPEN = 14;
const NOT_A_DATABASE = 26;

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
    return StateFile.connect(new (sqlite().DatabaseSync)(file), setup);
  }

  /** Opens the file and its write-ahead log without creating, changing, or locking anything. */
  static openReadOnly(file: string): StateFile {
    const url = pathToFileURL(file);
    // SQLite would create a missing log unless the file is `immutable`, which in turn ignores an existing log.
    url.search = existsSync(`${file}-wal`) ? 'vfs=unix-none' : 'immutable=1';
    return StateFile.connect(new (sqlite().DatabaseSync)(url, { readOnly: true }), '');
  }

  private static connect(database: Sqlite.DatabaseSync, setup: string): StateFile {
    try {
      database.exec(`${SETTINGS}; ${setup}`);
      return new StateFile(database);
    } catch (error) {
      database.close();
      throw error;
    }
  }

  /** Throws if a corrupt header has made the file read-only, which only a write reveals. */
  checkWritable(): void {
    this.database.exec('DELETE FROM state WHERE false');
  }

  /**
   * Returns all rows except those that `packed` takes. With `logRows`, the log tables stay on disk, and that map gets the
   * sizes of their rows. Throws if SQLite finds any corruption.
   */
  readAll(packed?: PackedRows, logRows?: Map<string, RowSize[]>): Tables {
    const [found] = Object.values(this.database.prepare('PRAGMA integrity_check(1)').get() ?? {});
    if (found !== 'ok') throw new Error(String(found));
    const tables = new Tables();
    for (const table of LOG_TABLES) logRows?.set(table, this.listSizes(table));
    for (const row of this.rows(logRows ? LOG_TABLES : [])) {
      const [table, key, value] = row;
      if (value === null || !packed?.offer(table, key, value)) tables.apply(row);
    }
    return tables;
  }

  private listSizes(table: string): RowSize[] {
    const query = this.database.prepare(
      'SELECT key, octet_length(value) AS length FROM state WHERE table_name = ? ORDER BY key',
    );
    return Array.from(query.iterate(table), ({ key, length }) => ({ key: String(key), length: Number(length) }));
  }

  *rows(exceptTables: readonly string[] = []): Iterable<Write> {
    const query = this.database.prepare(
      `SELECT * FROM state WHERE table_name NOT IN (${exceptTables.map(() => '?').join()})`,
    );
    for (const { table_name: table, key, value } of query.iterate(...exceptTables)) {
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

/** Moves a pending new file into place, and sets the old one aside. After a crash, the next call continues. */
export function finishReplacing(file: string): void {
  if (!existsSync(`${file}.new`)) return;
  setAside(file);
  renameSync(`${file}.new`, file);
}

/** Renames the file and its write-ahead log, if they exist, replacing any set aside before. Returns the new path. */
export function setAside(file: string): string {
  const kept = `${file}.corrupt`;
  if (existsSync(file)) {
    rmSync(`${kept}-wal`, { force: true });
    renameSync(file, kept);
  }
  if (existsSync(`${file}-wal`)) renameSync(`${file}-wal`, `${kept}-wal`);
  return kept;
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
  return getResultCode(error) === BUSY;
}

/** Returns whether the error comes from the disk rather than from the contents of the file. */
export function isDiskFault(error: unknown): boolean {
  return [IO_ERROR, FULL, CANNOT_OPEN].includes(getResultCode(error));
}

/** Returns whether the error comes from the contents of the file. */
export function isCorrupt(error: unknown): boolean {
  return [CORRUPT, NOT_A_DATABASE].includes(getResultCode(error));
}

/** Returns SQLite's primary result code, or 0 for any other error. */
function getResultCode(error: unknown): number {
  return ((error as { errcode?: number }).errcode ?? 0) % 256;
}

/** Loads `node:sqlite` without the "experimental" warning of early Node.js 24 versions, which users can't act on. */
export function sqlite(): typeof Sqlite {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return process.getBuiltinModule('node:sqlite');
  } finally {
    process.emitWarning = emitWarning;
  }
}
