import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { type LogFields, nullLog } from '@tocsin/common/log/log';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FaultyDisk } from '../testing/faulty-disk';
import { DiskStore } from './disk-store';
import { createStateFile, getStateFilePath, StateFile } from './state-file.store';

const PAGE = 4_096;
const ROWS = 502;

const getRows = (store: DiskStore) =>
  new Map(Array.from(store.textTable('a').entries(), ({ key, value }) => [key, value]));

/** The same state after an orderly stop and after a kill, which leaves its newest rows only in the write-ahead log. */
async function writeState() {
  const [closed, killed] = [testDirectory(), testDirectory()];
  let store = await DiskStore.open(closed);
  for (let n = 0; n < 1_500; n++) store.textTable('a').put(`${n}`, `old ${n} ${'.'.repeat(100)}`);
  await store.close();
  store = await DiskStore.open(closed);
  const table = store.textTable('a');
  for (let n = 500; n < 1_500; n++) table.remove(`${n}`);
  for (let n = 0; n < 500; n++) table.put(`${n}`, `row ${n} ${'ü'.repeat(55)}`);
  table.put('x', 'long'.repeat(5_000));
  table.put('k'.repeat(1_500), 'has a large key');
  await store.committed();
  cpSync(closed, killed, { recursive: true, filter: (name) => !name.endsWith('lock') });
  await store.close();
  return { closed, killed, rows: getRows(store) };
}

function change(file: string, damage: (bytes: Buffer) => Buffer): void {
  writeFileSync(file, damage(readFileSync(file)));
}

const overwritten = (bytes: Buffer, page: number, pages = 1): Buffer =>
  bytes.fill(0xa5, page * PAGE, Math.min((page + pages) * PAGE, bytes.length));
const withoutText = (text: string) => (bytes: Buffer) => overwritten(bytes, Math.floor(bytes.indexOf(text) / PAGE));

/** Opens the directory, writes to it, and closes it. */
async function start(path: string, disk = new FaultyDisk()) {
  const logged: LogFields[] = [];
  const store = await DiskStore.open(path, { ...nullLog, error: (_, fields = {}) => void logged.push(fields) }, disk);
  store.textTable('b').put('later', 'v');
  const isWritten = await store.committed().then(
    () => true,
    () => false,
  );
  await store.close();
  return { rows: getRows(store), lost: store.unreadable.count, logged, isWritten };
}

describe('a corrupt state file', () => {
  it.each<[string, (bytes: Buffer) => Buffer]>([
    ['an overwritten page', withoutText('row 250 ')],
    ['an overwritten long value', withoutText('longlong')],
    ['an overwritten first page', (bytes) => overwritten(bytes, 0)],
    ['a header that forbids writing', (bytes) => bytes.fill(9, 18, 19)],
    ['a missing end', (bytes) => bytes.subarray(0, 12 * PAGE + 100)],
    ['no content', () => Buffer.alloc(0)],
  ])('with %s is reported once, set aside, and replaced by an empty one', async (_, damage) => {
    const { closed } = await writeState();
    const file = getStateFilePath(closed);
    change(file, damage);
    const corrupt = readFileSync(file);
    const logged = [{ file: `${file}.corrupt`, hint: expect.stringContaining('tocsin restore') }];
    expect(await start(closed)).toMatchObject({ rows: new Map(), lost: 1, logged, isWritten: true });
    expect(readFileSync(`${file}.corrupt`).equals(corrupt)).toBe(true);
    expect(await start(closed)).toEqual({ rows: new Map(), lost: 0, logged: [], isWritten: true });
  });

  it.each([
    ['emptied', (file: string) => writeFileSync(file, '')],
    ['removed', (file: string) => rmSync(file)],
  ])('that was %s has its write-ahead log set aside', async (_, damage) => {
    const { killed } = await writeState();
    const file = getStateFilePath(killed);
    const log = readFileSync(`${file}-wal`);
    damage(file);
    expect(await start(killed)).toMatchObject({ rows: new Map(), lost: 1, isWritten: true });
    expect(readFileSync(`${file}.corrupt-wal`).equals(log)).toBe(true);
  });

  it.each([0, 2])(
    'has the state from before the corruption in part %i of its write-ahead log, and says so',
    async (part) => {
      const { killed } = await writeState();
      change(`${getStateFilePath(killed)}-wal`, (bytes) => overwritten(bytes, part));
      const { rows, isWritten, lost, logged } = await start(killed);
      expect([rows.size, rows.get('7')?.slice(0, 5), isWritten]).toEqual([1_500, 'old 7', true]);
      expect([lost, logged]).toMatchObject([1, [{ file: getStateFilePath(killed) }]]);
    },
  );

  it('stays as it is on a read-only disk', async () => {
    const { closed } = await writeState();
    change(getStateFilePath(closed), (bytes) => overwritten(bytes, 0));
    const files = readdirSync(closed);
    expect(await start(closed, new FaultyDisk({ isReadOnly: true }))).toMatchObject({ lost: 1, isWritten: false });
    expect(readdirSync(closed)).toEqual(files);
  });

  it.each([1, 2, 3])('is replaced if the process ended after step %i of the replacement', async (last) => {
    const { killed, rows } = await writeState();
    const file = getStateFilePath(killed);
    writeFileSync(file, '');
    const writes = Array.from(rows, ([key, value]) => ['a', key, value] as const);
    const steps = [
      () => writeFileSync(`${file}.unfinished`, 'half'),
      () => createStateFile(file, writes),
      () => renameSync(file, `${file}.corrupt`),
      () => renameSync(`${file}-wal`, `${file}.corrupt-wal`),
    ];
    for (const step of steps.slice(0, last + 1)) step();
    expect(await start(killed)).toMatchObject({ rows, isWritten: true });
    expect(readdirSync(killed)).toEqual(['lock', 'state.sqlite', 'state.sqlite.corrupt', 'state.sqlite.corrupt-wal']);
  });

  it('is opened and written, and never loses many rows silently, whichever byte or page is corrupt', async () => {
    const { closed, rows } = await writeState();
    const clean = readFileSync(getStateFilePath(closed));
    // Most headers are in the first bytes of a page.
    const offset = fc.oneof(fc.nat(110), fc.nat(PAGE - 1), fc.constant(null));
    const page = fc.nat(clean.length / PAGE - 1);
    const property = fc.asyncProperty(page, offset, fc.nat(255), async (page, offset, byte) => {
      const path = testDirectory();
      const from = page * PAGE + (offset ?? 0);
      writeFileSync(getStateFilePath(path), Buffer.from(clean).fill(byte, from, from + (offset === null ? PAGE : 1)));
      const after = await start(path);
      expect(after.isWritten).toBe(true);
      const missing = [...rows].filter(([key, value]) => after.rows.get(key) !== value);
      // SQLite doesn't notice changed letters within one row.
      if (after.lost === 0) expect(missing.length).toBeLessThanOrEqual(1);
    });
    await fc.assert(property, { numRuns: randomRuns(300) });
  });
});

describe('a sound state file', () => {
  it.each([
    ['ends in the middle of a page', (log: Buffer) => log.subarray(0, -100)],
    ['has a last page that is half written', (log: Buffer) => log.fill(1, log.length - 100)],
    ['is followed by frames of an earlier one', (log: Buffer) => Buffer.concat([log, Buffer.alloc(5 * PAGE, 1)])],
  ])('is not reported after a crash if its write-ahead log %s', async (_, crash) => {
    const { killed } = await writeState();
    change(`${getStateFilePath(killed)}-wal`, crash);
    expect(await start(killed)).toMatchObject({ lost: 0, logged: [] });
  });

  it('is read with its write-ahead log on a read-only disk', async () => {
    const { killed, rows } = await writeState();
    expect(await start(killed, new FaultyDisk({ isReadOnly: true }))).toMatchObject({ rows, lost: 0 });
    expect(existsSync(`${getStateFilePath(killed)}-wal`)).toBe(true);
  });

  it('is not mistaken for corrupt if the disk is full', async () => {
    const { killed, rows } = await writeState();
    const open = vi.spyOn(StateFile, 'open').mockImplementation(() => {
      throw Object.assign(new Error('database or disk is full'), { errcode: 13 });
    });
    onTestFinished(() => open.mockRestore());
    expect(await start(killed)).toMatchObject({ rows, lost: 0, logged: [] });
  });

  it('can be read by other programs, and is not mistaken for corrupt while one has it open', async () => {
    const { closed } = await writeState();
    const other = new DatabaseSync(getStateFilePath(closed));
    expect(other.prepare("SELECT count(*) AS n FROM state WHERE table_name = 'a'").get()?.['n']).toBe(ROWS);
    const cause = new Error(`another program has opened ${getStateFilePath(closed)}`);
    await expect(DiskStore.open(closed)).rejects.toMatchObject({ cause });
    other.close();
    expect((await start(closed)).logged).toEqual([]);
  });
});
