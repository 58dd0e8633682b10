import { closeSync, existsSync, fstatSync, mkdtempSync, openSync, readSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isSound, MIN_PAGE_BYTES, pageBytesOf, type RawRow, salvageRows } from './lmdb-pages';
import { readCopies } from './table-copies.client';

/** Folders below the storage path. */
export const STATE = 'state';
export const COPIES = 'state-copies';
const DAMAGED = 'state.damaged';
/** A damaged state whose rows are not on disk again yet. */
const UNRESTORED = 'state.unrestored';

const MAX_KEY_BYTES = 1_900;

/** Values by table and key. */
export type SalvagedTables = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** What could be read of a damaged state. */
export interface SalvagedState {
  /** What is wrong with it. */
  readonly fault: string;
  readonly tables: SalvagedTables;
  /** Number of lost rows as far as it is known. */
  readonly lost: number;
}

/** Reads a damaged state: the rows that are left, and those of its copies. Null if it is not damaged, or new.
 *  `isSuspect`: it counts as damaged, even if nothing is wrong with the file. */
export function salvageState(path: string, isSuspect = false): SalvagedState | null {
  const file = readState(join(path, STATE, 'data.mdb'), isSuspect);
  if (file === 'sound') return null;
  const tables = new Map<string, Map<string, string>>();
  if (file === 'missing' || file.lost > 0) {
    for (const [table, rows] of readCopies(join(path, COPIES))) if (rows.size > 0) tables.set(table, new Map(rows));
  }
  if (file === 'missing') return tables.size === 0 ? null : { fault: 'it is missing', tables, lost: 1 };
  let { lost } = file;
  // They replace the copies, which are older.
  for (const { table, key, value } of file.rows) {
    const name = nameOf(table);
    if (!isName(name) || !isKey(key)) {
      lost++;
      continue;
    }
    const rows = tables.get(name) ?? new Map<string, string>();
    tables.set(name, rows.set(key.toString(), value.toString()));
  }
  return { fault: file.fault, tables, lost };
}

/** Renames the folder of a damaged state, so that a new one can be created there. Returns where it will be in the
 *  end. */
export function moveAside(path: string): string {
  if (existsSync(join(path, STATE))) renameSync(join(path, STATE), join(path, UNRESTORED));
  return join(path, DAMAGED);
}

/** Call it when the new state has all rows of the damaged one. */
export function finishRestoring(path: string): void {
  const [unrestored, damaged] = [join(path, UNRESTORED), join(path, DAMAGED)];
  if (!existsSync(unrestored)) return;
  try {
    rmSync(damaged, { recursive: true, force: true });
    renameSync(unrestored, damaged);
  } catch {
    // Somebody else has put files there. It needs another name, or the next start would restore it again.
    renameSync(unrestored, mkdtempSync(`${damaged}-`));
  }
}

/** If the last process ended while it restored a damaged state, the new one is incomplete: begins again with the
 *  damaged one. */
export function undoUnfinishedRestoring(path: string): void {
  if (!existsSync(join(path, UNRESTORED))) return;
  rmSync(join(path, STATE), { recursive: true, force: true });
  renameSync(join(path, UNRESTORED), join(path, STATE));
}

type StateFile =
  'missing' | 'sound' | { readonly fault: string; readonly rows: readonly RawRow[]; readonly lost: number };

function readState(file: string, isSuspect: boolean): StateFile {
  if (!existsSync(file)) return 'missing';
  const fd = openSync(file, 'r');
  try {
    const { size } = fstatSync(fd);
    if (size === 0) return { fault: 'its file is empty', rows: [], lost: 1 };
    const read = (position: number, bytes: number): Buffer | null => {
      if (position + bytes > size) return null;
      const buffer = Buffer.allocUnsafe(bytes);
      try {
        return readSync(fd, buffer, 0, bytes, position) === bytes ? buffer : null;
      } catch {
        // The disk cannot read this part.
        return null;
      }
    };
    const pageBytes = pageBytesOf(read(0, MIN_PAGE_BYTES) ?? Buffer.alloc(0));
    const readPages = (first: number, count: number): Buffer | null => read(first * pageBytes, count * pageBytes);
    const isFileSound = isSound(readPages, pageBytes);
    if (isFileSound && !isSuspect) return 'sound';
    const { rows, lost } = salvageRows(readPages, pageBytes);
    return isFileSound
      ? { fault: 'the last three processes ended without closing it', rows, lost }
      : { fault: 'its file is damaged', rows, lost: Math.max(lost, 1) };
  } finally {
    closeSync(fd);
  }
}

/** LMDB terminates names with a zero byte. */
function nameOf(table: Buffer): string {
  return table.toString().replace(/\0$/, '');
}

/** Damage can change names and keys to some that LMDB refuses. */
function isName(table: string): boolean {
  return /^[a-z-]{1,64}$/.test(table);
}

function isKey(key: Buffer): boolean {
  return key.length > 0 && key.length <= MAX_KEY_BYTES;
}
