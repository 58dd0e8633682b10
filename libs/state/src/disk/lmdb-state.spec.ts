import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { type Log, nullLog } from '@tocsin/common/log/log';
import { testFolder } from '@tocsin/common/testing/test-folder';
import { open } from 'lmdb';
import { describe, expect, it } from 'vitest';
import { FaultyDisk } from '../testing/faulty-disk';
import { DiskStore } from './disk-store.client';

const SILENCES = { '007': 'line\nbreaks\u2028and ü', b: 'B', c: 'C' };

/** A storage path as version 0.2 leaves it. */
async function writeLmdb(path = testFolder(), tables: Record<string, Record<string, string>> = {}): Promise<string> {
  const root = open({ path: join(path, 'state'), noSubdir: false, encoding: 'string', maxDbs: 64 });
  const alerts = Object.fromEntries(Array.from({ length: 500 }, (_, n) => [n, `alert ${n} ${'.'.repeat(100)}`]));
  for (const [name, rows] of Object.entries({ alerts, silences: SILENCES, ...tables })) {
    const table = root.openDB<string, string>(name, { encoding: 'string' });
    await Promise.all(Object.entries(rows).map(([key, value]) => table.put(key, value)));
  }
  await root.close();
  return path;
}

function writeJournal(file: string, changes: readonly unknown[], rest = ''): void {
  const json = JSON.stringify(changes);
  writeFileSync(file, `\n${crc32(json)} ${json}${rest}`);
}

async function start(path: string, disk = new FaultyDisk()) {
  const logged: string[] = [];
  const record = (message: string): void => void logged.push(message);
  const log: Log = { ...nullLog, info: record, warn: record, error: record };
  const store = await DiskStore.open(path, log, disk);
  const rows = (table: string) =>
    Object.fromEntries(Array.from(store.textTable(table).entries(), ({ key, value }) => [key, value]));
  await store.close();
  return { rows, logged, lost: store.unreadable.count };
}

describe('the state of version 0.2', () => {
  it('is taken over once, and its files are not changed', async () => {
    const path = await writeLmdb();
    const files = () => readdirSync(join(path, 'state')).map((name) => crc32(readFileSync(join(path, 'state', name))));
    const before = files();
    const { rows, logged } = await start(path);
    expect([rows('silences'), Object.keys(rows('alerts')).length]).toEqual([SILENCES, 500]);
    expect(logged).toEqual(['Taking over the state of version 0.2']);
    const store = await DiskStore.open(path);
    store.textTable('silences').remove('007');
    await store.close();
    const later = await start(path);
    expect([later.rows('silences'), later.logged]).toEqual([{ b: 'B', c: 'C' }, []]);
    expect(files()).toEqual(before);
  });

  it('is taken over again if the process ended in the middle', async () => {
    const path = await writeLmdb();
    writeFileSync(join(path, 'state.sqlite.unfinished'), 'half');
    expect((await start(path)).rows('silences')).toEqual(SILENCES);
    expect(readdirSync(path)).toEqual(['lock', 'state', 'state.sqlite', 'state.taken-over']);
  });

  it('is reported as outdated if it takes the place of a deleted file', async () => {
    const path = await writeLmdb();
    await start(path);
    rmSync(join(path, 'state.sqlite'));
    const { rows, logged, lost } = await start(path);
    expect([rows('silences'), lost]).toEqual([SILENCES, 1]);
    expect(logged).toContain('The stored state is missing, continuing with that of the upgrade from version 0.2');
    expect((await start(path)).logged).toEqual([]);
  });

  it('is not reported as outdated if it had no rows to write', async () => {
    const path = await writeLmdb(testFolder(), { alerts: {}, silences: {} });
    await start(path);
    expect((await start(path)).lost).toBe(0);
  });

  it('is reported as unused after a rollback, until the SQLite file is deleted', async () => {
    const path = await writeLmdb();
    await start(path);
    await writeLmdb(path, { silences: { d: 'D' } });
    expect((await start(path)).logged).toEqual(['Version 0.2 has run since the upgrade, its changes are not used']);
    rmSync(join(path, 'state.sqlite'));
    const { rows, logged } = await start(path);
    expect([rows('silences'), logged]).toEqual([{ ...SILENCES, d: 'D' }, ['Taking over the state of version 0.2']]);
    expect((await start(path)).logged).toEqual([]);
  });

  it.each(['isFull', 'isReadOnly'])('is used if the disk %s, and taken over later', async (fault) => {
    const path = await writeLmdb();
    expect((await start(path, new FaultyDisk({ [fault]: true }))).rows('silences')).toEqual(SILENCES);
    expect((await start(path)).rows('silences')).toEqual(SILENCES);
  });

  it('includes the complete lines of the journal of silences, in their order', async () => {
    const path = await writeLmdb();
    writeJournal(join(path, 'silences-1.log'), [[3, 'd', 'newer']], '\n123 [[4,"b","cut');
    writeJournal(join(path, 'silences-2.log'), [
      [1, 'd', 'older'],
      [2, '007', null],
    ]);
    expect((await start(path)).rows('silences')).toEqual({ b: 'B', c: 'C', d: 'newer' });
  });

  it('includes the journal of pushes', async () => {
    const metrics = testFolder();
    mkdirSync(join(metrics, 'state'));
    const path = await writeLmdb(join(metrics, 'state'), { 'pushed-groups': { a: 'A' } });
    writeJournal(join(metrics, 'pushes-2.log'), [[1, 'b', 'B']]);
    expect((await start(path)).rows('pushed-groups')).toEqual({ a: 'A', b: 'B' });
  });

  const pageOf = (bytes: Buffer, text: string): number => bytes.indexOf(text) - (bytes.indexOf(text) % 4_096);
  it.each<[string, (bytes: Buffer) => Buffer, object]>([
    [
      'an overwritten page',
      (bytes) => bytes.fill(0xa5, pageOf(bytes, 'alert 250 '), pageOf(bytes, 'alert 250 ') + 4_096),
      SILENCES,
    ],
    ['a missing end', (bytes) => bytes.subarray(0, 10_000), {}],
    ['only garbage', (bytes) => bytes.fill(0xa5), {}],
    ['no content', () => Buffer.alloc(0), {}],
  ])('with %s does not prevent the start, and is reported', async (_, damage, silences) => {
    const path = await writeLmdb();
    const file = join(path, 'state', 'data.mdb');
    writeFileSync(file, damage(readFileSync(file)));
    const { rows, logged, lost } = await start(path);
    expect(rows('silences')).toEqual(silences);
    expect([logged, lost]).toEqual([['The state of version 0.2 is damaged, taking over its readable rows'], 1]);
  });
});
