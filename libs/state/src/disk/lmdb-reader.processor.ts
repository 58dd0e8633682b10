// A program that prints the rows of an LMDB folder. Arguments: the folder, and a JSON list of tables to skip.
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { open } from 'lmdb';
import { reasonOf } from '@tocsin/common/log/log';
import type { LmdbLine } from './lmdb-state.client';

/** Node.js exits with 1 if the program cannot be loaded. */
const EXIT_DAMAGED = 65;

const LOCK_FILE_BYTES = 16_384;

/** Even a reader writes to the lock file, so it gets one of its own in a temporary folder, if there is room for that. */
function openUnchanged(folder: string) {
  let [path, temporary] = [folder, ''];
  try {
    temporary = mkdtempSync(join(tmpdir(), 'tocsin-lmdb-'));
    writeFileSync(join(temporary, 'lock.mdb'), Buffer.alloc(LOCK_FILE_BYTES));
    symlinkSync(resolve(folder, 'data.mdb'), join(temporary, 'data.mdb'));
    path = temporary;
  } catch {
    // The lock file holds no state.
  }
  try {
    return open<string, string>({ path, noSubdir: false, encoding: 'string', maxDbs: 64, readOnly: true });
  } finally {
    if (temporary !== '') rmSync(temporary, { recursive: true });
  }
}

/** At once, because the next row may crash the process. */
function print(line: LmdbLine): void {
  writeFileSync(1, `${JSON.stringify(line)}\n`);
}

try {
  const [folder = '', skipped = '[]'] = process.argv.slice(2);
  const root = openUnchanged(folder);
  const done = new Set(JSON.parse(skipped) as string[]);
  for (const name of [...root.getKeys()].map(String).filter((name) => !done.has(name))) {
    // If it cannot even be opened, it counts as begun, with a lost row.
    print([name, 1]);
    const table = root.openDB<string, string>(name, { encoding: 'string' });
    print([name, (table.getStats() as { entryCount: number }).entryCount]);
    for (const { key, value } of table.getRange()) print([name, String(key), value]);
  }
} catch (error) {
  writeFileSync(2, reasonOf(error));
  process.exitCode = EXIT_DAMAGED;
}
