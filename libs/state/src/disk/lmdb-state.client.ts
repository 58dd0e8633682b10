// Takes over the state of version 0.2. This file, its processor and the package `lmdb` can go in the version after the next.
import { spawnSync } from 'node:child_process';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { crc32 } from 'node:zlib';
import type { Log } from '@tocsin/common/log/log';
import { workerFile } from '@tocsin/common/worker/worker-file';
import { Tables } from './disk-table';

/** What the reader prints as JSON, one on each line: a table with its number of rows, then these rows. */
export type LmdbLine = readonly [table: string, rows: number] | readonly [table: string, key: string, value: string];

/** The newest changes of these tables are in two files each, `NAME-1.log` and `NAME-2.log`. The store of pushed groups is a
 *  folder beside them. */
const JOURNALS = { silences: 'silences', 'pushed-groups': '../pushes' };

/** The numbers grow. Null: the row was removed. */
type JournalChange = readonly [number: number, key: string, text: string | null];

/** With these, somebody else has ended the reader. */
const ENDING_SIGNALS: readonly unknown[] = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'];

/** The folder of LMDB below a storage path; null if there is none. It has the first name while its repair is unfinished. */
export function lmdbFolderIn(path: string): string | null {
  const folders = ['state.unrestored', 'state'].map((name) => join(path, name));
  return folders.find((folder) => existsSync(join(folder, 'data.mdb'))) ?? null;
}

/** Says which state was taken over. It is not in the SQLite file, because it is needed when that is missing. */
const NOTE = 'state.taken-over';

/** Changes with each transaction of LMDB, whose number is in one of the first two pages. */
function versionOf(folder: string): string {
  const [descriptor, start] = [openSync(join(folder, 'data.mdb'), 'r'), Buffer.alloc(131_072)];
  try {
    readSync(descriptor, start);
    return String(crc32(start));
  } finally {
    closeSync(descriptor);
  }
}

/** Call it when the SQLite file is complete. */
export function noteTakeover(path: string): void {
  const folder = lmdbFolderIn(path);
  try {
    if (folder !== null && sinceTakeover(path) === 'unknown') writeFileSync(join(path, NOTE), versionOf(folder));
  } catch {
    // The next start tries again.
  }
}

/** What has happened to the state of version 0.2 since it was taken over. */
export function sinceTakeover(path: string): 'unchanged' | 'changed' | 'unknown' {
  const folder = lmdbFolderIn(path);
  try {
    const noted = readFileSync(join(path, NOTE), 'utf8');
    if (folder === null || noted === '') return 'unknown';
    return noted === versionOf(folder) ? 'unchanged' : 'changed';
  } catch {
    return 'unknown';
  }
}

/** Before another takeover. */
export function forgetTakeover(path: string): void {
  rmSync(join(path, NOTE), { force: true });
}

/** All rows that are readable, without changing a file. Throws if they cannot be read for another reason than damage. */
export function readLmdbState(path: string, log: Log): { tables: Tables; lost: number } {
  const tables = new Tables();
  const folder = lmdbFolderIn(path);
  if (folder === null) return { tables, lost: 0 };
  accessSync(join(folder, 'data.mdb'), constants.R_OK);
  const sizes = new Map<string, number>();
  let fault: string | null = null;
  // After a crash in one table, another process reads those that were not begun.
  for (let begun = -1; sizes.size > begun;) {
    begun = sizes.size;
    const crash = runReader(folder, [...sizes.keys()], (line) => {
      if (line.length === 2) sizes.set(...line);
      else tables.apply(line);
    });
    if (crash === null) break;
    fault = crash;
  }
  const damaged = [...sizes].filter(([table, size]) => tables.rowsOf(table).size < size).map(([table]) => table);
  for (const [table, name] of Object.entries(JOURNALS)) {
    for (const [, key, text] of readJournal(join(path, name))) tables.apply([table, key, text]);
  }
  if (fault === null && damaged.length === 0) {
    log.info('Taking over the state of version 0.2', { from: folder });
    return { tables, lost: 0 };
  }
  const fields = { from: folder, err: fault ?? 'rows are missing', tables: damaged.join(', ') };
  log.error('The state of version 0.2 is damaged, taking over its readable rows', fields);
  return { tables, lost: Math.max(damaged.length, 1) };
}

/** Reads in another process, because LMDB crashes on a damaged file. Returns why that has ended early, or null. */
function runReader(folder: string, skipped: readonly string[], use: (line: LmdbLine) => void): string | null {
  const args = [fileURLToPath(workerFile('lmdb-reader')), folder, JSON.stringify(skipped)];
  const { error, status, signal, stdout, stderr } = spawnSync(process.execPath, args, { maxBuffer: Infinity });
  const reason = signal ?? stderr?.toString().trim();
  if (error || status === 1 || ENDING_SIGNALS.includes(signal))
    throw new Error(`the state of version 0.2 in ${folder} could not be read`, { cause: error ?? reason });
  for (let start = 0, end; (end = stdout.indexOf('\n', start)) !== -1; start = end + 1) {
    use(JSON.parse(stdout.toString('utf8', start, end)) as LmdbLine);
  }
  return status === 0 ? null : `reading it ended with ${reason}`;
}

/** Each line is `CHECKSUM JSON`. The last one is incomplete if the process ended while writing it. */
function readJournal(name: string): JournalChange[] {
  const files = [`${name}-1.log`, `${name}-2.log`].filter(existsSync);
  const lines = files.flatMap((file) => readFileSync(file, 'utf8').split('\n'));
  const changes = lines.flatMap((line) => {
    const json = line.slice(line.indexOf(' ') + 1);
    return line.startsWith(`${crc32(json)} `) ? (JSON.parse(json) as JournalChange[]) : [];
  });
  return changes.sort(([a], [b]) => a - b);
}
