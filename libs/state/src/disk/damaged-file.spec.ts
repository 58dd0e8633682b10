import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { useProgram } from '@tocsin/common/testing/child-program';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { DiskStore } from './disk-store.client';
import { isSound, pageBytesOf } from './lmdb-pages';

let path: string;

beforeEach(() => (path = mkdtempSync(join(tmpdir(), 'tocsin-damaged-'))));
afterEach(() => rmSync(path, { recursive: true }));

/** Prints each damage before it opens the store, because LMDB may end the process. */
const damage = useProgram(`
  import { cpSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
  import { DiskStore } from './disk-store.client';
  const [, , whole, seed, runs] = process.argv;
  let state = Number(seed);
  const random = (below) => {
    state = (Math.imul(state, 1103515245) + 12345) & 0x7fffffff;
    return Math.floor((state / 0x80000000) * below);
  };
  const clean = readFileSync(whole + '/state/data.mdb');
  const damaged = () => {
    const bytes = Buffer.from(clean);
    const page = 4096 * random(clean.length / 4096);
    const kind = random(10);
    if (kind === 0) return [bytes.subarray(0, random(clean.length)), 'truncated'];
    if (kind === 1) return [bytes.fill(0, page, page + 4096), 'zeroed ' + page];
    // Most headers are in the first bytes of a page.
    const at = page + random(kind < 7 ? 64 : 4096);
    bytes[at] = kind % 2 === 0 ? 255 : bytes[at] ^ (1 << random(8));
    return [bytes, 'byte ' + at + ' is ' + bytes[at]];
  };
  for (let run = 0; run < Number(runs); run++) {
    const path = whole + '-run';
    cpSync(whole, path, { recursive: true, filter: (name) => !name.endsWith('lock') });
    const [bytes, what] = damaged();
    writeFileSync(path + '/state/data.mdb', bytes);
    writeSync(1, what + '\\n');
    const store = await DiskStore.open(path);
    const rows = () => [...store.textTable('copied', 60000).entries()];
    const before = rows().length;
    for (const table of ['copied', 'a', 'new']) {
      for (const _ of store.textTable(table).entries());
      for (let n = 0; n < 20; n++) store.textTable(table).put('later ' + n, 'x'.repeat(900));
      await store.committed();
    }
    const after = rows().length;
    if (before < 40 || after < 60 || store.problem !== null) writeSync(1, 'FAILED ' + before + ' ' + after + ' ' + store.problem + '\\n');
    await store.close();
    rmSync(path, { recursive: true });
  }
  writeSync(1, 'survived\\n');
  process.exit();
`);

async function writeState(): Promise<void> {
  const store = await DiskStore.open(path);
  // Several transactions, so that the file has free pages, too.
  for (let round = 0; round < 4; round++) {
    for (let n = 0; n < 120; n++) store.textTable('a').put(`${n}`, `row ${n} ${'.'.repeat((n * 37) % 900)}`);
    for (let n = 0; n < 40; n++)
      store.textTable('copied', 60_000).put(`${n}`, `silence ${n} ${'.'.repeat(round * 50)}`);
    store.textTable('a').put('long', 'long'.repeat(5_000 + round));
    await store.committed();
  }
  await store.close();
}

describe('a damaged state file', () => {
  it('is recognised by each byte of a page number', async () => {
    await writeState();
    const clean = readFileSync(join(path, 'state', 'data.mdb'));
    const pageBytes = pageBytesOf(clean);
    const isRecognised = (at: number): boolean => {
      const bytes = Buffer.from(clean);
      bytes.writeUInt8(255 - bytes.readUInt8(at), at);
      const read = (first: number, count: number): Buffer | null => {
        const pages = bytes.subarray(first * pageBytes, (first + count) * pageBytes);
        return pages.length === count * pageBytes ? pages : null;
      };
      return !isSound(read, pageBytes);
    };
    const starts = Array.from({ length: clean.length / pageBytes - 2 }, (_, page) => (page + 2) * pageBytes);
    const used = starts.filter(isRecognised);
    expect(used.length).toBeGreaterThan(10);
    for (let byte = 1; byte < 8; byte++) expect(used.filter((start) => !isRecognised(start + byte))).toEqual([]);
  });

  it.each([
    ['', Math.floor(Math.random() * 1e9)],
    [', also if it lists free pages beyond its end', 64_351_494],
  ])('is opened and written, and tables with a copy are complete%s', async (_, seed) => {
    await writeState();
    const program = damage([path, String(seed), String(randomRuns(500))]);
    await program.ended();
    expect([program.lines.at(-1), program.lines.filter((line) => line.startsWith('FAILED'))], `seed ${seed}`).toEqual([
      'survived',
      [],
    ]);
  });
});
