import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { afterEach, describe, expect, it } from 'vitest';
import { openRows } from '../../cluster/ports/state-ports';
import { anAcknowledgement } from '../../on-call/testing/an-acknowledgement';
import type { SilenceStore, SilenceWrite } from '../../suppression/silences/silence-store';
import { aSilence } from '../../suppression/silences/testing/a-silence';
import { aSilencesService } from '../../suppression/silences/testing/a-silences-service';
import { RedisAlertStore } from '../alerts/redis-alert.store';
import { describeSharedTables } from './row-store.contract';
import { NOTES } from './testing/notes';

const redis = useRedis();
const clock = new FakeClock();
let stores: RedisAlertStore[] = [];

async function open(instance: string, kinds = [NOTES]) {
  const connection = redis.connect();
  const alertStore = new RedisAlertStore({
    redis: connection.commands,
    blocking: connection.blocking(1_000),
    keys: redis.keys,
    clock,
    log: nullLog,
    unreadable: new UnreadableRows(nullLog),
    instance,
  });
  stores.push(alertStore);
  const tables = openRows(kinds, (kind) => alertStore.table(kind));
  await alertStore.load();
  return Object.assign(alertStore, tables);
}

async function position(): Promise<number> {
  return Number(await redis.admin.get(redis.keys.alertPosition()));
}

afterEach(async () => {
  for (const alertStore of stores) await alertStore.stop();
  stores = [];
});

describeSharedTables('redis', async () => {
  const [a, b] = [await open('a'), await open('b')];
  return {
    a: a.rows,
    b: b.rows,
    async synced() {
      const head = await position();
      expect(await Promise.all([a.reached(head, 10_000), b.reached(head, 10_000)])).toEqual([true, true]);
    },
    reopen: async () => (await open('c')).rows,
    damage: async (table, id, text) => void (await redis.admin.hset(redis.keys.rows(table), id, text)),
    close: async () => {},
  };
});

describe('RedisRowStore', () => {
  const store = (id: string): SilenceWrite => ({ kind: 'store', expectedVersion: 0, row: aSilence({ id }) });

  it('appends one entry for each write, and its position is reached when the rows are in the replica', async () => {
    const [a, b] = [await open('a'), await open('b')];
    await a.silences.write([store('x'), store('y')]);
    const head = await position();
    expect(await a.reached(head, 10_000)).toBe(true);
    expect(a.silences.get('x')?.version).toBe(head);
    expect(await b.reached(head, 10_000)).toBe(true);
    expect(b.silences.size).toBe(2);
    expect(await redis.admin.xlen(redis.keys.alertChanges())).toBe(1);
    await a.silences.write([{ kind: 'delete', id: 'unknown' }]);
    expect(await position()).toBe(head);
  });

  it('ignores the entries of a table that only a newer notifier has', async () => {
    const [newer, older] = [await open('newer'), await open('older', [])];
    await newer.silences.write([store('x')]);
    const notes = newer.rows.of(NOTES);
    for (const id of ['x', 'y\nF x']) {
      await notes.write([{ kind: 'store', expectedVersion: 0, row: { id, text: '', changedAtMs: 1 } }]);
      await notes.write([{ kind: 'delete', id }]);
    }
    await newer.silences.write([store('y')]);
    expect(await older.reached(await position(), 10_000)).toBe(true);
    expect(Array.from(older.silences.values(), ({ id }) => id)).toEqual(['x', 'y']);
  });

  it('is complete after the start, even if other instances write at the same time', async () => {
    const a = await open('a');
    for (let start = 0; start < 3_000; start += 500) {
      const writes = Array.from({ length: 500 }, (_, index) => store(`s${start + index}`));
      expect(await a.silences.write(writes)).toBe('written');
    }
    let isOpen = false;
    const writing = (async () => {
      for (let round = 0; !isOpen; round++) {
        await a.silences.write([store(`new${round}`), { kind: 'delete', id: `s${round * 7}` }]);
      }
    })();
    const b = await open('b');
    isOpen = true;
    await writing;
    expect(await b.reached(a.position, 5_000)).toBe(true);
    const all = (silences: SilenceStore) => [...silences.values()].sort((x, y) => (x.id < y.id ? -1 : 1));
    expect(all(b.silences)).toEqual(all(a.silences));
  });

  it('removes all rows if Redis has lost its data', async () => {
    const a = await open('a');
    await a.silences.write([store('x')]);
    await a.acknowledgements.write([{ kind: 'store', expectedVersion: 0, row: anAcknowledgement() }]);
    expect(await a.reached(await position(), 5_000)).toBe(true);
    const { alertPosition, alertChanges, rows } = redis.keys;
    await redis.admin.del(alertPosition(), alertChanges(), rows('silences'), rows('acknowledgements'));
    await expect.poll(() => a.silences.size + a.acknowledgements.size).toBe(0);
  });

  it('replaces a row that was corrupted after it was read', async () => {
    const a = await open('a');
    const acknowledge = (expectedVersion: number, note: string) =>
      a.acknowledgements.write([{ kind: 'store', expectedVersion, row: anAcknowledgement({ note }) }]);
    await acknowledge(0, 'first');
    const { version } = a.acknowledgements.get('g')!;
    await redis.admin.hset(redis.keys.rows('acknowledgements'), 'g', `${version + 1} damaged`);
    expect(await acknowledge(version, 'second')).toBe('conflict');
    expect(a.acknowledgements.get('g')).toBeUndefined();
    expect(await acknowledge(0, 'second')).toBe('written');
    expect((await open('b')).acknowledgements.get('g')).toMatchObject({ acknowledgements: [{ note: 'second' }] });
  });
});

describe('two notifiers that get the same idempotency key', () => {
  it('create one silence at the same moment, and each sees that the other has expired it', async () => {
    const a = aSilencesService(clock, { store: (await open('a')).silences }, { maxSilences: 1 });
    const b = aSilencesService(clock, { store: (await open('b')).silences }, { maxSilences: 1 });
    const draft = aSilence({ id: '', startsAtMs: clock.nowMs(), endsAtMs: clock.nowMs() + 60_000 });
    const create = (service: typeof a) => service.createOnce('keyed', draft, () => undefined);
    const results = await Promise.all([a, b, a, b].map(create));
    expect(results.map(({ kind }) => kind).sort()).toEqual(['exists', 'exists', 'exists', 'stored']);
    await a.expire('keyed');
    expect(await create(b)).toMatchObject({ kind: 'exists', silence: { endsAtMs: clock.nowMs() } });
  });
});
