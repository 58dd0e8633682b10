import { randomBytes } from 'node:crypto';
import { ENTRY_LENGTH } from '@tocsin/api/timeline';
import { nullLog } from '@tocsin/common/log/log';
import type { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { IdRange } from '@tocsin/state/disk/block-table';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { EventLog, type LogSelection } from './event-log.store';
import type { TimelineEvent } from './timeline-event';
import { decodeEvent, type TimelineBatch, type TimelineLimits, type TimelineStore } from './timeline-store';

export interface TimelineHarness {
  /** Stores of two instances that share their state. `a` and `b` are the same if there can only be one. */
  a: TimelineStore;
  b: TimelineStore;
  clock: FakeClock;
  /** Opens the stored timeline again. `a` and `b` are not used afterwards. */
  reopen(): Promise<TimelineStore>;
}

export const CONTRACT_LIMITS: TimelineLimits = { retentionMs: 60_000, maxBytes: 100 * ENTRY_LENGTH, givesWay: true };

/** Returns a log on a store, by default with the limits of the contract. */
export function aLog(
  store: TimelineStore,
  limits: Partial<TimelineLimits> = {},
  unreadable = new UnreadableRows(nullLog),
): EventLog {
  return new EventLog('timeline', store, { ...CONTRACT_LIMITS, ...limits }, unreadable);
}

/** Appends events whose times and fingerprints count up from `from`. Three of them fill a block. */
export async function appendNumbered(store: TimelineStore, count: number, from = 0): Promise<void> {
  for (let atMs = from; atMs < from + count; atMs++) {
    await store.append([{ atMs, kind: 'verdict', fingerprints: [`f${atMs}`], message: 'x'.repeat(5_000) }]);
  }
}

/** Returns the times of the events that `appendNumbered` has stored. */
export async function listNumbers(pages: AsyncIterable<readonly TimelineBatch[]>): Promise<number[]> {
  return (await collect(pages)).flat().map(({ text }) => decodeEvent(text)!.atMs);
}

export async function maintainFully(log: EventLog, nowMs: number): Promise<void> {
  for (let hasMore = true; hasMore;) hasMore = await log.maintain(nowMs);
}

/** Tests that every timeline store must pass. */
export function describeTimelineStore(name: string, open: () => Promise<TimelineHarness>): void {
  describe(`timeline store: ${name}`, () => {
    let harness: TimelineHarness;
    let a: TimelineStore;
    let b: TimelineStore;

    const maintain = (store = a) => maintainFully(aLog(store), harness.clock.nowMs());
    const expireAll = async (): Promise<void> => {
      harness.clock.set(harness.clock.nowMs() + CONTRACT_LIMITS.retentionMs + 1);
      await a.append([line('new')]);
      await maintain();
    };

    beforeEach(async () => {
      harness = await open();
      ({ a, b } = harness);
    });
    afterEach(() => expect(harness.clock.pendingTimers).toBe(0));

    it('returns batches newest first, their events oldest first', async () => {
      await a.append([line('1'), line('2')]);
      await b.append([line('3')]);
      await a.append([line('4'), line('5')]);
      expect(await texts(a)).toEqual(['4\n5', '3', '1\n2']);
      expect(await texts(b)).toEqual(await texts(a));
      expect(await texts(await harness.reopen())).toEqual(['4\n5', '3', '1\n2']);
    });

    it('divides many events into batches of 256, in order', async () => {
      const lines = Array.from({ length: 300 }, (_, index) => String(index));
      await a.append(lines.map((text) => line(text)));
      expect(await texts(b)).toEqual([lines.slice(256).join('\n'), lines.slice(0, 256).join('\n')]);
    });

    it('does not store empty batches', async () => {
      await a.append([]);
      expect(await texts(a)).toEqual([]);
    });

    it('starts at the given batch, even if that is deleted', async () => {
      for (const text of ['1', '2', '3', '4']) await a.append([line(text)]);
      const [, third] = await all(a);
      expect(await texts(b, third?.id)).toEqual(['3', '2', '1']);
      await expireAll();
      expect(await texts(b, third?.id)).toEqual([]);
    });

    it('returns only batches after the given one, or all if that is deleted', async () => {
      for (const text of ['1', '2', '3', '4']) await a.append([line(text)]);
      const [newest, , second] = await all(a);
      expect(await texts(b, null, second?.id)).toEqual(['4', '3']);
      expect(await texts(b, null, newest?.id)).toEqual([]);
      await expireAll();
      expect(await texts(b, null, newest?.id)).toEqual(await texts(b));
    });

    it('returns many batches', async () => {
      for (let index = 0; index < 99; index++) await a.append([line(String(index))]);
      expect(await texts(a)).toEqual(Array.from({ length: 99 }, (_, index) => String(98 - index)));
    });

    it('returns when a batch was stored', async () => {
      await a.append([line('1')]);
      const firstMs = harness.clock.nowMs();
      harness.clock.set(firstMs + 5_000);
      await a.append([line('2')]);
      expect((await all(b)).map(({ keptAtMs }) => keptAtMs)).toEqual([firstMs + 5_000, firstMs]);
    });

    it('keeps order when the clock is set back', async () => {
      const nowMs = harness.clock.nowMs();
      await a.append([line('1')]);
      harness.clock.set(nowMs - 10_000);
      await a.append([line('2')]);
      expect(await texts(a)).toEqual(['2', '1']);
      expect((await all(a)).map(({ keptAtMs }) => keptAtMs)).toEqual([nowMs, nowMs]);
    });

    it('deletes batches older than the retention time', async () => {
      const nowMs = harness.clock.nowMs();
      await a.append([line('1')]);
      harness.clock.set(nowMs + 1);
      await a.append([line('2')]);
      harness.clock.set(nowMs + CONTRACT_LIMITS.retentionMs + 1);
      await a.append([line('3')]);
      await maintain();
      expect(await texts(a)).toEqual(['3', '2']);
      expect(await texts(await harness.reopen())).toEqual(['3', '2']);
    });

    it('keeps every batch and every cursor when it seals', async () => {
      await appendNumbered(a, 11);
      const batches = await all(a);
      await maintain();
      const store = await harness.reopen();
      expect(await store.readBatches({ after: null, before: null, isNewestFirst: true }, 99)).toHaveLength(2);
      for (const [at, { id }] of batches.entries()) {
        expect(await all(store, id)).toEqual(batches.slice(at));
        expect(await all(store, null, id)).toEqual(batches.slice(0, at));
        const later = await collect(aLog(store).batchesOldestFirst({ after: id }));
        expect(later.flat()).toEqual(batches.slice(0, at).reverse());
      }
    });

    it('stores nothing if someone else has sealed the batches first', async () => {
      await appendNumbered(a, 7);
      const seal = a.seal.bind(a);
      vi.spyOn(a, 'seal').mockImplementationOnce((...args) => maintain(b).then(() => seal(...args)));
      await maintain();
      expect(await listNumbers(aLog(a).batches())).toEqual([6, 5, 4, 3, 2, 1, 0]);
    });

    it.each(['batches', 'batchesOldestFirst'] as const)('misses nothing in %s while it seals', async (method) => {
      await appendNumbered(a, 7);
      const read = a.readBatches.bind(a);
      const reader = Object.assign(Object.create(a) as TimelineStore, {
        readBatches: (range: IdRange) => read(range, 2),
      });
      const pages = aLog(reader)[method]();
      const first = (await pages.next()).value as TimelineBatch[];
      await maintain(b);
      expect(first).toHaveLength(2);
      expect(await listNumbers(pages)).toEqual(method === 'batches' ? [4, 3, 2, 1, 0] : [2, 3, 4, 5, 6]);
    });

    it.each<[LogSelection, number[]]>([
      [{ keys: [['f4'], ['verdict', 'failed']] }, [9, 5, 4, 3]],
      [{ keys: [['f4'], ['failed']] }, [9]],
      [{ toMs: 2 }, [9, 2, 1, 0]],
      [{ fromMs: Date.UTC(2100) }, [9]],
    ])('opens only the blocks for %j', async (selection, numbers) => {
      await appendNumbered(a, 10);
      await maintain();
      expect(await listNumbers(aLog(b).batches(selection))).toEqual(numbers);
    });

    it('loses only the events of a corrupt block, and reports it', async () => {
      await appendNumbered(a, 10);
      const seal = a.seal.bind(a);
      vi.spyOn(a, 'seal').mockImplementationOnce((firstId, blocks) => {
        blocks[0]!.index.fill(0, 10, 20);
        blocks[1]!.data.fill(0, 30, 40);
        return seal(firstId, blocks);
      });
      await maintain();
      const unreadable = new UnreadableRows(nullLog);
      expect(await listNumbers(aLog(b, {}, unreadable).batches())).toEqual([9, 8, 7, 6, 2, 1, 0]);
      expect(unreadable.count).toBe(2);
      await expireAll();
      expect(await texts(b)).toEqual(['new']);
    });

    it('applies its size limit to the sealed events, and says where it then begins', async () => {
      await appendNumbered(a, 30);
      await maintain();
      const oldest = (await all(a))[29]!;
      expect(await aLog(a).reachesBackTo(oldest.id)).toBe(true);
      for (let atMs = 100; atMs < 110; atMs++)
        await a.append([{ ...line(randomBytes(15_000).toString('base64')), atMs }]);
      await maintain();
      expect(await listNumbers(aLog(b).batches())).toEqual([109, 108, 107, 106, 105]);
      expect(await aLog(b).readStart()).toMatchObject({ atMs: 105 });
      expect(await aLog(b).reachesBackTo(oldest.id)).toBe(false);
    });

    it('remembers the states of sealed events after a restart', async () => {
      await a.append([line('first', 'key', 'a')]);
      await appendNumbered(a, 4);
      await maintain();
      const reopened = await harness.reopen();
      await reopened.append([line('repeated', 'key', 'a')]);
      expect(await texts(reopened)).not.toContain('repeated');
    });

    it('reads large batches a few at a time', async () => {
      for (let batch = 0; batch < 7; batch++) await a.append([line('x'.repeat(400_000))]);
      expect((await collect(aLog(b).batches())).map(({ length }) => length)).toEqual([3, 3, 1]);
    });

    it('does not store events that repeat the last state of their key', async () => {
      const values = ['a', 'a', 'b', 'b', 'a'];
      for (const [index, value] of values.entries()) {
        const writer = index % 2 === 0 ? a : b;
        await writer.append([line(`${index} ${value}`, 'key', value), line(`${index} other`, 'other', 'same')]);
      }
      expect(await texts(a)).toEqual(['4 a', '2 b', '0 a\n0 other']);
    });

    it('compares states within a batch, too', async () => {
      await a.append([line('1', 'key', 'a'), line('2', 'key', 'a'), line('3', 'key', 'b'), line('4', 'key', 'a')]);
      expect(await texts(a)).toEqual(['1\n3\n4']);
    });

    it('treats an empty state as the initial one', async () => {
      await a.append([line('1', 'key', ''), line('2')]);
      await b.append([line('3', 'key', 'a'), line('4', 'key', ''), line('5', 'key', '')]);
      await a.append([line('6', 'key', '')]);
      expect(await texts(a)).toEqual(['3\n4', '2']);
      await a.append([line('7', 'key', 'b')]);
      harness.clock.set(harness.clock.nowMs() + CONTRACT_LIMITS.retentionMs);
      await b.append([line('8', 'key', ''), line('9', 'key', '')]);
      expect((await texts(a))[0]).toEqual('8');
      const reopened = await harness.reopen();
      await reopened.append([line('10', 'key', '')]);
      expect((await texts(reopened))[0]).toEqual('8');
    });

    it('remembers states after a restart', async () => {
      await a.append([line('1', 'key', 'a')]);
      const reopened = await harness.reopen();
      await reopened.append([line('2', 'key', 'a')]);
      await reopened.append([line('3', 'key', 'b')]);
      expect(await texts(reopened)).toHaveLength(2);
    });

    it('remembers states as long as their events, and forgets them after many others', async () => {
      const others = (round: number) => Array.from({ length: 90 }, (_, at) => line('other', `${round} ${at}`, 'a'));
      for (let round = 0; round < 5; round++) {
        await a.append([line('first', `key ${round}`, 'a')]);
        await a.append(others(round));
        await b.append([line('repeated', `key ${round}`, 'a')]);
        expect(await texts(a)).not.toContain('repeated');
      }
      await b.append([line('forgotten', 'key 0', 'a')]);
      expect(await texts(a)).toContain('forgotten');
    });

    it('forgets states at some time after the retention time', async () => {
      const nowMs = harness.clock.nowMs();
      await a.append([line('1', 'key', 'a')]);
      harness.clock.set(nowMs + CONTRACT_LIMITS.retentionMs);
      await a.append([line('2', 'key', 'a')]);
      expect(await all(a)).toHaveLength(1);
      harness.clock.set(nowMs + 3 * CONTRACT_LIMITS.retentionMs);
      await a.append([line('makes it trim')]);
      await a.append([line('3', 'key', 'a')]);
      await maintain();
      expect(await texts(a)).toEqual(['3', 'makes it trim']);
    });

    async function all(store: TimelineStore, upTo: string | null = null, after?: string): Promise<TimelineBatch[]> {
      const batches: TimelineBatch[] = [];
      for await (const page of aLog(store).batches({ upTo, after: after ?? null })) batches.push(...page);
      return batches;
    }

    /** The messages of each batch. */
    async function texts(store: TimelineStore, upTo: string | null = null, after?: string): Promise<string[]> {
      return (await all(store, upTo, after)).map(({ text }) => {
        const messages = text.split('\n').map((line) => decodeEvent(line)?.message);
        return messages.join('\n');
      });
    }
  });
}

function line(message: string, key?: string, value = ''): TimelineEvent {
  const event = { atMs: 0, kind: 'verdict', message } as const;
  return key === undefined ? event : { ...event, state: { key, value } };
}

async function collect<Page>(pages: AsyncIterable<Page>): Promise<Page[]> {
  const all: Page[] = [];
  for await (const page of pages) all.push(page);
  return all;
}
