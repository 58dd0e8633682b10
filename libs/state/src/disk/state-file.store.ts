import { appendFileSync, existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type * as Sqlite from 'node:sqlite';
import { Tables, type Write } from './disk-table';
import type { PackedRows } from './packed-rows.store';
import { PRIVATE_FILE_MODE } from './private-files.store';

/** One table for everything, so that each row says where it belongs, also when the pages above it are damaged. */
const SCHEMA = 'CREATE TABLE state (table_name TEXT, key TEXT, value TEXT, UNIQUE (table_name, key))';

const PUT = 'INSERT INTO state VALUES (?, ?, ?) ON CONFLICT (table_name, key) DO UPDATE SET value = excluded.value';
const REMOVE = 'DELETE FROM state WHERE table_name = ? AND key = ?';
const GET = 'SELECT value FROM state WHERE table_name = ? AND key = ?';

/**
 * - `locking_mode` must come first. Then SQLite needs no file for shared memory, which could not be created on a full disk.
 * - `secure_delete` overwrites free pages. Otherwise the repair of a damaged file would bring removed rows back.
 * - The cache is small (KiB), because the operating system has one, too.
 */
const SETTINGS = 'PRAGMA locking_mode = EXCLUSIVE; PRAGMA secure_delete = ON; PRAGMA cache_size = -1024';

/** Commits do not wait for a flush. After 4 000 pages, 16 MB, the write-ahead log is moved into the file. */
const WITH_LOG = 'PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 4000';

/** For a file that nobody reads until it is complete. */
const WITHOUT_LOG = 'PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF';

/** Result codes of SQLite. */
const BUSY = 5;
const FULL = 13;

/** The problem of a store whose files another program has taken over. Only a restart helps. */
export const FILES_REPLACED =
  'state is not persisted until a restart, because another program has replaced the files in --storage.path';

export function stateFileIn(folder: string): string {
  return join(folder, 'state.sqlite');
}

/** A connection to the file of a store. Its methods block while the disk works, and throw if it fails. */
export class StateFile {
  private readonly statements;

  private constructor(private readonly database: Sqlite.DatabaseSync) {
    const [put, remove, get] = [database.prepare(PUT), database.prepare(REMOVE), database.prepare(GET)];
    this.statements = { put, remove, get, begin: database.prepare('BEGIN'), commit: database.prepare('COMMIT') };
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

  /** Throws if SQLite finds any damage. The result lacks the rows that `packed` takes. */
  readAll(packed?: PackedRows): Tables {
    const { database } = this;
    const [found] = Object.values(database.prepare('PRAGMA integrity_check(1)').get() ?? {});
    if (found !== 'ok') throw new Error(String(found));
    // A damaged header can forbid writes.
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
        throw new Error('a row has something else than texts');
      yield [table, key, value];
    }
  }

  get(table: string, key: string): string | undefined {
    return this.statements.get.get(table, key)?.['value'] as string | undefined;
  }

  /** Commits all of them or none. */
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

  /** Turns the write-ahead log on; the file remembers that. Flushes are off now, so the first real connection saves three of them. */
  useLog(): void {
    this.database.exec('PRAGMA journal_mode = WAL');
  }

  close(): void {
    this.database.close();
  }
}

/** Writes a file that the next `open` puts in the place of `file`. If the process ends before that, the old one stays. */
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

/** Puts a new file in its place, and keeps the damaged one. If the process ends between two steps, the next one continues. */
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
 * Calls `close` while the file is under another name. SQLite then doesn't move its outdated write-ahead log into the
 * file.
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

/** Whether another program has opened the file. */
export function isBusy(error: unknown): boolean {
  return ((error as { errcode?: number }).errcode ?? 0) % 256 === BUSY;
}

/** Early versions of Node.js 24 warn that the module is experimental, which users can do nothing about. */
function sqlite(): typeof Sqlite {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return process.getBuiltinModule('node:sqlite');
  } finally {
    process.emitWarning = emitWarning;
  }
}
