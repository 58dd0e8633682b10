import { appendFileSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import type { BlockRequest, IdRange, StoredBlock } from './block-table';
import { PRIVATE_FILE_MODE } from './private-files.store';
import { isCorrupt, isDiskFull, setAside, sqlite } from './state-file.store';

/** The data has its own table, so that a search reads only the indexes. */
const SETUP = `
  PRAGMA locking_mode = EXCLUSIVE; PRAGMA cache_size = -1024; PRAGMA journal_size_limit = 4194304;
  CREATE TABLE IF NOT EXISTS block_data (data BLOB);
  CREATE TABLE IF NOT EXISTS blocks (table_name TEXT, id TEXT, data_row INTEGER, summary BLOB, UNIQUE (table_name, id))`;

/** Sorts after every ID. */
const END = '~';

/** The error message of a request that found the structure of the file corrupt. The next request starts a new file. */
export const HISTORY_CORRUPT = 'history.sqlite was corrupt, and has been renamed to history.sqlite.corrupt';

/** Returns the path of the file of blocks in a storage directory. */
export function getHistoryFilePath(directory: string): string {
  return join(directory, 'history.sqlite');
}

/** The file of all block tables. It is separate from the state, so that a start neither reads nor checks it. */
export class HistoryFile {
  private database: DatabaseSync | null = null;

  constructor(private readonly file: string) {}

  /** Returns the result of the `BlockTable` method that the request stands for. The first block creates the file. */
  handle(request: BlockRequest): unknown[] {
    if (this.database === null && request.action !== 'add' && !existsSync(this.file)) return [];
    try {
      const database = this.connect();
      const { table } = request;
      if (request.action === 'list') return listBlocks(database, table, request.range, request.count);
      if (request.action === 'read') return readBlocks(database, table, request.ids);
      if (request.action === 'add') addBlocks(database, table, request.blocks);
      else deleteEvenIfFull(database, table, request.before);
      return [];
    } catch (error) {
      // Closing rolls back, and lets the next request notice if the file was deleted.
      this.close();
      if (!isCorrupt(error)) throw error;
      setAside(this.file);
      rmSync(`${this.file}-journal`, { force: true });
      throw new Error(HISTORY_CORRUPT);
    }
  }

  close(): void {
    this.database?.close();
    this.database = null;
  }

  private connect(): DatabaseSync {
    if (this.database !== null) return this.database;
    if (!existsSync(this.file)) appendFileSync(this.file, '', { mode: PRIVATE_FILE_MODE });
    this.database = new (sqlite().DatabaseSync)(this.file);
    const isEmpty = this.database.prepare('PRAGMA page_count').get()?.['page_count'] === 0;
    // Deleted blocks must give their space back to the disk.
    if (isEmpty) this.database.exec('PRAGMA auto_vacuum = FULL');
    this.database.exec(SETUP);
    return this.database;
  }
}

function listBlocks(database: DatabaseSync, table: string, range: IdRange, count: number): unknown[] {
  const order = range.isNewestFirst ? 'DESC' : 'ASC';
  const query = `SELECT id, summary AS "index" FROM blocks WHERE table_name = ? AND id > ? AND id < ? ORDER BY id ${order}`;
  return database.prepare(`${query} LIMIT ?`).all(table, range.after ?? '', range.before ?? END, count);
}

function readBlocks(database: DatabaseSync, table: string, ids: readonly string[]): unknown[] {
  const query = database.prepare(
    'SELECT data FROM blocks JOIN block_data ON block_data.rowid = data_row WHERE table_name = ? AND id = ?',
  );
  return ids.map((id) => {
    try {
      return query.get(table, id)?.['data'] ?? null;
    } catch (error) {
      if (isCorrupt(error)) return new Uint8Array();
      throw error;
    }
  });
}

function addBlocks(database: DatabaseSync, table: string, blocks: readonly StoredBlock[]): void {
  const addData = database.prepare('INSERT INTO block_data VALUES (?)');
  const addIndex = database.prepare('INSERT INTO blocks VALUES (?, ?, ?, ?)');
  database.exec('BEGIN');
  for (const { id, index, data } of blocks) addIndex.run(table, id, addData.run(data).lastInsertRowid, index);
  database.exec('COMMIT');
}

/** A full disk has no room for the journal, and only this deletion can make some. A crash then risks the file. */
function deleteEvenIfFull(database: DatabaseSync, table: string, before: string): void {
  try {
    deleteBlocks(database, table, before);
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    if (database.isTransaction) database.exec('ROLLBACK');
    database.exec('PRAGMA journal_mode = MEMORY');
    deleteBlocks(database, table, before);
    database.exec('PRAGMA journal_mode = DELETE');
  }
}

function deleteBlocks(database: DatabaseSync, table: string, before: string): void {
  const selection = 'FROM blocks WHERE table_name = ? AND id < ?';
  database.exec('BEGIN');
  try {
    database.prepare(`DELETE FROM block_data WHERE rowid IN (SELECT data_row ${selection})`).run(table, before);
  } catch (error) {
    if (!isCorrupt(error)) throw error;
    // SQLite can't free corrupt pages. Wasting their space is better than giving up the file.
    if (database.isTransaction) database.exec('ROLLBACK');
    database.exec('BEGIN');
  }
  database.prepare(`DELETE ${selection}`).run(table, before);
  database.exec('COMMIT');
}
