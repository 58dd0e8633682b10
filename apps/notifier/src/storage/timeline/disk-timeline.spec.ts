import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MIB } from '@tocsin/common/byte-units';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { DiskStore } from '@tocsin/state/disk/disk-store';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { DiskTimeline } from './disk-timeline.store';
import {
  aLog,
  appendNumbered,
  CONTRACT_LIMITS,
  describeTimelineStore,
  listNumbers,
  maintainFully,
} from './timeline-store.contract';

const open = (store: MemoryStore, clock = new FakeClock()) =>
  new DiskTimeline({ store, name: 'timeline', clock, limits: CONTRACT_LIMITS });

async function openOnDisk() {
  const path = mkdtempSync(join(tmpdir(), 'tocsin-timeline-'));
  const clock = new FakeClock();
  let store = await DiskStore.open(path);
  onTestFinished(() => store.close().finally(() => rmSync(path, { recursive: true })));
  const reopen = async (whileClosed?: (path: string) => void) => {
    await store.close();
    whileClosed?.(path);
    store = await DiskStore.open(path);
    return open(store, clock);
  };
  const timeline = open(store, clock);
  return { a: timeline, b: timeline, clock, reopen, countUnreadable: () => store.unreadable.count };
}

describeTimelineStore('embedded', openOnDisk);

describe('DiskTimeline', () => {
  it('repeats nothing after a crash between storing a block and deleting its rows', async () => {
    const { a, reopen } = await openOnDisk();
    await appendNumbered(a, 5);
    vi.spyOn(a, 'deleteBatches').mockRejectedValue(new Error('crash'));
    await expect(aLog(a).maintain(0)).rejects.toThrow('crash');
    const reopened = await reopen();
    await appendNumbered(reopened, 3, 5);
    await maintainFully(aLog(reopened), 0);
    expect(await listNumbers(aLog(reopened).batches())).toEqual([7, 6, 5, 4, 3, 2, 1, 0]);
  });

  it.each([
    ['history.sqlite', [4, 3]],
    ['state.sqlite', [4, 2, 1, 0]],
  ])('goes on with the other file if %s is corrupt', async (file, numbers) => {
    const { a, reopen, countUnreadable } = await openOnDisk();
    await appendNumbered(a, 4);
    await maintainFully(aLog(a), 0);
    const reopened = await reopen((path) => writeFileSync(join(path, file), 'x'.repeat(10_000)));
    await appendNumbered(reopened, 1, 4);
    expect(await listNumbers(aLog(reopened).batches())).toEqual(numbers);
    expect(countUnreadable()).toBe(1);
  });

  it('keeps the other blocks if a page with indexes is corrupt', async () => {
    const { a, reopen } = await openOnDisk();
    await appendNumbered(a, 241);
    await maintainFully(aLog(a), 0);
    const reopened = await reopen((path) => {
      const file = join(path, 'history.sqlite');
      const bytes = readFileSync(file);
      const start = 4_096 * Math.floor(bytes.indexOf('"firstId":"000000000121"') / 4_096);
      writeFileSync(file, bytes.fill(0, start, start + 4_096));
    });
    const onSkipped = vi.fn<() => void>();
    const numbers = await listNumbers(aLog(reopened).batches({ onSkipped }));
    expect(numbers).toEqual(expect.arrayContaining([0, 239]));
    expect(numbers).not.toContain(120);
    expect(numbers).toHaveLength(241 - 3 * onSkipped.mock.calls.length);
  });

  it('keeps the older blocks of a truncated file', async () => {
    const { a, reopen } = await openOnDisk();
    await appendNumbered(a, 241);
    await maintainFully(aLog(a), 0);
    const reopened = await reopen((path) => {
      const file = join(path, 'history.sqlite');
      writeFileSync(file, readFileSync(file).subarray(0, -4_096));
    });
    expect(await listNumbers(aLog(reopened).batches())).toEqual(expect.arrayContaining([0, 120, 240]));
  });

  it.each([
    ['a backup', [1, 2, 3, 4], [15, 14, 13, 12, 11, 2, 1, 0]],
    ['an older copy', [2, 3, 4], [15, 14, 13, 12, 2, 1, 0]],
  ])('keeps the rows that 0.6.0 wrote after the state was replaced with %s', async (_, rewritten, expected) => {
    const store = new MemoryStore();
    const clock = new FakeClock();
    const first = open(store, clock);
    await appendNumbered(first, 4);
    const copy = [...store.textTable('timeline').entries()];
    await maintainFully(aLog(first), 0);
    for (const { key, value } of copy) store.textTable('timeline').put(key, value);
    for (const number of rewritten) {
      const event = JSON.stringify({ atMs: 10 + number, kind: 'system', message: '' });
      store.textTable('timeline').put(`00000000000${number}`, `${clock.nowMs() + 1}\n${event}`);
    }
    await appendNumbered(open(store, clock), 1, 15);
    expect(await listNumbers(aLog(open(store, clock)).batches())).toEqual(expected);
  });

  it('gives way on a full disk down to 16 MiB, unless it must keep everything', async () => {
    const store = new MemoryStore();
    store.readFreeBytes = async () => 0;
    const timeline = open(store);
    const message = randomBytes(MIB).toString('base64');
    for (let atMs = 0; atMs < 19; atMs++) await timeline.append([{ atMs, kind: 'system', message }]);
    const measureMib = async (givesWay: boolean) => {
      const log = aLog(timeline, { maxBytes: null, givesWay });
      await maintainFully(log, 0);
      return [(await log.readUsage(0)).bytes, log.givenUpBytes].map((bytes) => Math.floor(bytes / MIB));
    };
    expect([await measureMib(false), await measureMib(true)]).toEqual([
      [18, 0],
      [16, 2],
    ]);
  });

  it.each([
    ['keeps its batches during a brief fault', 9, 0, true, 19],
    ['keeps its batches while there is space', 10, Infinity, true, 19],
    ['keeps its batches if it must', 10, 0, false, 19],
    ['gives way down to 16 MiB', 10, 0, true, 16],
  ])('%s when it cannot seal', async (_, minutes, freeBytes, givesWay, kept) => {
    const store = new MemoryStore();
    store.readFreeBytes = async () => freeBytes;
    const timeline = open(store);
    vi.spyOn(timeline, 'seal').mockRejectedValue(new Error('read-only'));
    for (let atMs = 0; atMs < 19; atMs++) await timeline.append([{ atMs, kind: 'system', message: 'x'.repeat(MIB) }]);
    const log = aLog(timeline, { retentionMs: Infinity, givesWay });
    for (const nowMs of [0, minutes * 60_000]) await expect(log.maintain(nowMs)).rejects.toThrow('read-only');
    expect(await log.readStart()).toMatchObject({ atMs: 19 - kept });
    expect(Math.floor(log.givenUpBytes / MIB)).toBe(19 - kept);
  });

  it('returns events even if the commit fails', async () => {
    const store = new MemoryStore();
    store.committed = () => Promise.reject(new Error('the disk is full'));
    const timeline = open(store);
    await appendNumbered(timeline, 1);
    expect(await listNumbers(aLog(timeline).batches())).toEqual([0]);
  });
});
