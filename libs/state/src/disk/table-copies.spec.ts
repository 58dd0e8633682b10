import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type LogFields, nullLog } from '@tocsin/common/log/log';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { readCopies, TableCopies, type TextRow } from './table-copies.client';

let folder: string;
let rows: TextRow[];
let freeBytes: number;
const logged: LogFields[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-copies-'));
  rows = [
    { key: 'a', value: 'one "line"\nand ü' },
    { key: 'b', value: '' },
  ];
  freeBytes = 1e9;
  logged.length = 0;
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

const copies = (): TableCopies =>
  new TableCopies({
    folder: join(folder, 'copies'),
    rowsOf: () => rows,
    freeBytes: () => freeBytes,
    log: { ...nullLog, error: (_, fields = {}) => void logged.push(fields) },
  });
const read = (): string[][] => [...(readCopies(join(folder, 'copies')).get('silences') ?? [])].map((row) => [...row]);

describe('TableCopies', () => {
  it('copies a table some time after its last change, and at the latest after a minute', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    const table = copies();
    for (let seconds = 0; seconds < 56; seconds += 4) {
      table.changed('silences', 5_000);
      vi.advanceTimersByTime(4_000);
    }
    expect(vi.getTimerCount()).toBe(1);
    table.changed('silences', 5_000);
    vi.advanceTimersByTime(4_000);
    expect(vi.getTimerCount()).toBe(0);
    await table.copyAll();
    expect(read()).toEqual([
      ['a', 'one "line"\nand ü'],
      ['b', ''],
    ]);
  });

  it('copies changed tables when it is closed, and none later', async () => {
    const table = copies();
    table.changed('silences', 5_000);
    await table.close();
    rows = [];
    table.changed('silences', 5_000);
    await table.copyAll();
    expect(read()).toHaveLength(2);
  });

  it('leaves out damaged lines', async () => {
    const table = copies();
    table.changed('silences', 0);
    await table.copyAll();
    const file = join(folder, 'copies', 'silences.rows');
    writeFileSync(file, readFileSync(file, 'utf8').replace('line', 'lime'));
    expect(read()).toEqual([['b', '']]);
  });

  it('keeps the last copy if the disk is nearly full, and logs it once', async () => {
    const table = copies();
    table.changed('silences', 0);
    await table.copyAll();
    freeBytes = 1e6;
    rows = [];
    for (let round = 0; round < 2; round++) {
      table.changed('silences', 0);
      await table.copyAll();
    }
    expect(read()).toHaveLength(2);
    expect(logged).toEqual([{ table: 'silences', err: 'there is too little disk space' }]);
  });
});
