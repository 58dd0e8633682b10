import { appendFileSync, existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { chunk } from '@tocsin/common/collections';
import type { BlockRequest, IdRange, StoredBlock } from './block-table';
import { LOG_TABLES } from './disk-table';
import { PRIVATE_FILE_MODE } from './private-files.store';
import { isCorrupt, isDiskFull, setAside, sqlite } from './state-file.store';

/** The data has its own table, so that a search reads only the indexes. */
const SETUP = `
  PRAGMA locking_mode = EXCLUSIVE; PRAGMA cache_size = -1024; PRAGMA journal_size_limit = 4194304;
  CREATE TABLE IF NOT EXISTS block_data (data BLOB);
  CREATE TABLE IF NOT EXISTS blocks (table_name TEXT, id TEXT, data_row INTEGER, summary BLOB, UNIQUE (table_name, id))`;

const BLOCKS_PER_COPY = 512;

/** Sorts after every ID. */
const END = '~';

/** The error message of a request that found the structure of the file corrupt. The next request uses a new file. */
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
      replaceCorruptFile(this.file);
      throw new Error(HISTORY_CORRUPT);
    }
  }

  close(): void {
    this.database?.close();
    this.database = null;
  }

  private connect(): DatabaseSync {
    this.database ??= openFile(this.file);
    return this.database;
  }
}

function openFile(file: string): DatabaseSync {
  if (!existsSync(file)) appendFileSync(file, '', { mode: PRIVATE_FILE_MODE });
  const database = new (sqlite().DatabaseSync)(file);
  try {
    const isEmpty = database.prepare('PRAGMA page_count').get()?.['page_count'] === 0;
    // Deleted blocks must give their space back to the disk.
    if (isEmpty) database.exec('PRAGMA auto_vacuum = FULL');
    database.exec(SETUP);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** Sets a file aside, and replaces it with one that has its readable blocks, as far as the disk has room for them. */
function replaceCorruptFile(file: string): void {
  const copy = `${file}.new`;
  for (const suffix of ['', '-journal']) rmSync(copy + suffix, { force: true });
  const source = new (sqlite().DatabaseSync)(file, { defensive: false });
  let target: DatabaseSync | undefined;
  try {
    // Without this, SQLite reads nothing of a file whose end is missing.
    source.exec('PRAGMA writable_schema = ON');
    target = openFile(copy);
    copyReadableBlocks(source, target);
  } catch (error) {
    if (!isDiskFull(error)) throw error;
  } finally {
    target?.close();
    source.close();
  }
  setAside(file);
  rmSync(`${file}-journal`, { force: true });
  renameSync(copy, file);
}

/** Copies the audit log first, and the newest blocks first. An unreadable block stays as an empty one, to mark the gap. */
function copyReadableBlocks(source: DatabaseSync, target: DatabaseSync): void {
  const query =
    'SELECT summary, data FROM blocks JOIN block_data ON block_data.rowid = data_row WHERE blocks.rowid = ?';
  const toBytes = (value: unknown): Uint8Array => (value instanceof Uint8Array ? value : new Uint8Array(1));
  for (const table of LOG_TABLES.toSorted()) {
    const rowsById = findBlockRows(source, table);
    for (const ids of chunk([...rowsById.keys()].sort().reverse(), BLOCKS_PER_COPY)) {
      const blocks = ids.map((id) => {
        const [row] = selectUntilCorrupt(source, query, rowsById.get(id)!);
        return { id, index: toBytes(row?.['summary']), data: toBytes(row?.['data']) };
      });
      addBlocks(target, table, blocks);
    }
  }
}

/** Returns the row of each block ID. It scans the table and its index from both ends, to get around corrupt pages. */
function findBlockRows(database: DatabaseSync, table: string): Map<string, number> {
  const scans = ['WHERE table_name = ? ORDER BY id', 'NOT INDEXED WHERE table_name = ? ORDER BY rowid'];
  const rows = scans
    .flatMap((scan) => [scan, `${scan} DESC`])
    .flatMap((scan) => [...selectUntilCorrupt(database, `SELECT id, rowid FROM blocks ${scan}`, table)]);
  return new Map(rows.map(({ id, rowid }) => [String(id), Number(rowid)]));
}

function* selectUntilCorrupt(
  database: DatabaseSync,
  query: string,
  parameter: string | number,
): Generator<Record<string, unknown>> {
  try {
    yield* database.prepare(query).iterate(parameter);
  } catch (error) {
    if (!isCorrupt(error)) throw error;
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
