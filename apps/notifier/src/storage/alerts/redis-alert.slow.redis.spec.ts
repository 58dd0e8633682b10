import { setTimeout as sleep } from 'node:timers/promises';
import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { RedisDueQueue } from '@tocsin/state/due-queue/redis-due-queue';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { afterEach, describe, expect, it } from 'vitest';
import { anAlert } from '../../app/testing/an-alert';
import { encodeMeta } from './alert-codec';
import type { AlertChange, StoredAlert } from './alert-store';
import { describeAlertStore, forget, settle, sorted, store, touch } from './alert-store.contract';
import { readStates, toRejectedState, runCommit } from './redis-alert-commands';
import { RedisAlertStore } from './redis-alert.store';

const redis = useRedis();

async function openStore(clock: FakeClock, instance: string): Promise<RedisAlertStore> {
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
  await alertStore.load();
  return alertStore;
}

describeAlertStore('redis', async () => {
  const clock = new FakeClock();
  const stores = [await openStore(clock, 'a'), await openStore(clock, 'b')] as const;
  const opened: RedisAlertStore[] = [...stores];
  const flushQueue = new RedisDueQueue({ queue: 'groups', redis: redis.connect(), keys: redis.keys, clock });
  return {
    a: stores[0],
    b: stores[1],
    clock,
    position: async () => Number(await redis.admin.get(redis.keys.alertPosition())),
    dueTimes: (partition, ids) => flushQueue.dueTimes(partition, ids),
    async reopen() {
      const alertStore = await openStore(clock, 'c');
      opened.push(alertStore);
      return alertStore;
    },
    async close() {
      for (const alertStore of opened) await alertStore.stop();
    },
  };
});

describe('RedisAlertStore', () => {
  const clock = new FakeClock();
  let opened: RedisAlertStore[] = [];

  async function open(instance: string): Promise<RedisAlertStore> {
    const alertStore = await openStore(clock, instance);
    opened.push(alertStore);
    return alertStore;
  }

  it('reports progress for each part of the alerts that it loads', async () => {
    const alertStore = await open('a');
    const writes = Array.from({ length: 3_000 }, (_, number) => store(null, anAlert(`a${number}`)));
    for (let at = 0; at < writes.length; at += 250)
      await alertStore.commit({ writes: writes.slice(at, at + 250), arms: [] });
    let parts = 0;
    await alertStore.load(() => parts++);
    expect(parts).toBeGreaterThanOrEqual(3);
  });

  afterEach(async () => {
    for (const alertStore of opened) await alertStore.stop();
    opened = [];
  });

  /** Changes the alert without an entry in the change stream. */
  async function changeWithoutEntry(alert: StoredAlert, endsAtMs: number): Promise<void> {
    await redis.admin.hset(redis.keys.alertMeta(), alert.fingerprint, encodeMeta({ ...alert, endsAtMs }));
  }

  async function setPosition(position: number): Promise<void> {
    await redis.admin.set(redis.keys.alertPosition(), position);
  }

  it('requests thousands of changed alerts in one round trip, so that it keeps up with a flood', async () => {
    const source = { redis: redis.admin, keys: redis.keys, unreadable: new UnreadableRows(nullLog) };
    const fingerprints = Array.from({ length: 4_000 }, (_, number) => anAlert(`a${number}`).fingerprint);
    // Redis runs the commands of a connection in order, so a second round trip would see the new position.
    const [parts] = await Promise.all([readStates(source, fingerprints), setPosition(7)]);
    expect(parts.map(({ position }) => position)).toEqual(Array(8).fill(0));
  });

  it('appends nothing to the change stream if all writes were rejected', async () => {
    const alertStore = await open('a');
    await alertStore.commit({ writes: [store(null, anAlert('x'))], arms: [] });
    const before = await redis.admin.xlen(redis.keys.alertChanges());
    expect(await alertStore.commit({ writes: [store(null, anAlert('x'))], arms: [] })).toEqual(['x']);
    expect(await redis.admin.xlen(redis.keys.alertChanges())).toBe(before);
    // The first entry has a high position, which the replica reaches a moment later.
    await expect.poll(() => alertStore.position).toBe(Number(await redis.admin.get(redis.keys.alertPosition())));
  });

  it('appends entries with consecutive positions and without alert bodies', async () => {
    const alertStore = await open('a');
    await alertStore.commit({ writes: [store(null, anAlert('x', { generatorURL: 'secret body' }))], arms: [] });
    const x = alertStore.alerts.get('x')!;
    await Promise.all([1, 2, 3].map((index) => alertStore.commit({ writes: [settle(x, `g${index}`)], arms: [] })));
    const entries = await redis.admin.xrange(redis.keys.alertChanges(), '-', '+');
    expect(entries.map(([id]) => id)).toEqual([0, 1, 2, 3].map((after) => `${x.version + after}-0`));
    expect(JSON.stringify(entries)).not.toContain('secret body');
  });

  it.each([
    ['a due time cannot be set', () => redis.keys.due('groups', 'partition')],
    ['the alerts cannot be compared', () => redis.keys.alertMeta()],
  ])('writes neither alerts nor due times if %s', async (_, brokenKey) => {
    const alertStore = await open('a');
    await redis.admin.set(brokenKey(), 'of another type');
    const arms = [{ partition: 'partition', id: 'g1', dueMs: 1, mode: 'keep' as const }];
    await expect(alertStore.commit({ writes: [store(null, anAlert('x'))], arms })).rejects.toThrow('WRONGTYPE');
    expect(alertStore.alerts.size).toBe(0);
    await redis.admin.del(brokenKey());
    const written = [redis.keys.alerts(), redis.keys.alertChanges(), redis.keys.due('groups', 'partition')];
    expect(await redis.admin.exists(...written, redis.keys.dueMeta('groups', 'partition'))).toBe(0);
  });

  it('returns the body of a rejected alert only if it differs from the expected version', async () => {
    const alertStore = await open('a');
    await alertStore.commit({ writes: [store(null, anAlert('x'))], arms: [] });
    const first = alertStore.alerts.get('x')!;
    await alertStore.commit({ writes: [touch(first, { endsAtMs: 7 }), settle(first, 'g1')], arms: [] });
    const { refused } = await runCommit(redis.admin, redis.keys, {
      writes: [touch(first, { endsAtMs: 8 })],
      arms: [],
      nowMs: clock.nowMs(),
      writer: 'b',
      keepMs: 1_000,
    });
    expect(refused).toMatchObject([{ fingerprint: 'x', texts: { body: null, settled: `${first.version} g1` } }]);
    const source = { redis: redis.admin, keys: redis.keys, unreadable: new UnreadableRows(nullLog) };
    expect(refused.flatMap((alert) => toRejectedState(source, alert, first)!.alert)).toEqual([
      { ...first, endsAtMs: 7, settledIn: ['g1'] },
    ]);
    expect(toRejectedState(source, refused[0]!, { ...first, version: first.version + 1 })).toBeNull();
  });

  it.each([
    ['the body', () => redis.keys.alerts(), '{"v":1,"labels":{"alertname":7}}'],
    ['the times', () => redis.keys.alertMeta(), '5 yesterday'],
  ])('skips an alert with corruption in %s, and replaces it when it is sent again', async (_, key, damaged) => {
    const before = await open('a');
    await before.commit({ writes: [store(null, anAlert('x')), store(null, anAlert('y'))], arms: [] });
    await redis.admin.hset(key(), 'x', damaged);
    const after = await open('b');
    expect([...after.alerts.values()].map(({ fingerprint }) => fingerprint)).toEqual(['y']);
    const commit = { writes: [store(null, anAlert('x'))], arms: [] };
    expect(await after.commit(commit)).toEqual(['x']);
    expect(await after.commit(commit)).toEqual([]);
    expect(after.alerts.get('x')).toMatchObject({ labels: anAlert('x').labels });
  });

  it('reloads the replica if an entry is missing', async () => {
    const [a, b] = [await open('a'), await open('b')];
    await a.commit({ writes: [store(null, anAlert('x')), store(null, anAlert('y'))], arms: [] });
    const [x, y] = [a.alerts.get('x')!, a.alerts.get('y')!];
    expect(await b.reached(x.version, 5_000)).toBe(true);
    const changed: AlertChange[] = [];
    b.onChange((changes) => changed.push(...changes));
    await changeWithoutEntry(x, 77);
    await redis.admin.hdel(redis.keys.alerts(), 'y');
    await setPosition(x.version + 2);
    await redis.admin.xadd(redis.keys.alertChanges(), `${x.version + 2}-0`, 'writer', 'z', 'changes', 'f other');
    expect(await b.reached(x.version + 2, 5_000)).toBe(true);
    expect(sorted(b)).toEqual([{ ...x, endsAtMs: 77 }]);
    expect(changed).toEqual([
      { fingerprint: 'x', before: x, after: { ...x, endsAtMs: 77 } },
      { fingerprint: 'y', before: y, after: null },
    ]);
  });

  it('reloads the replica after the connection broke', async () => {
    const alertStore = await open('a');
    await alertStore.commit({ writes: [store(null, anAlert('x'))], arms: [] });
    await alertStore.reached(alertStore.alerts.get('x')!.version, 5_000);
    await changeWithoutEntry(alertStore.alerts.get('x')!, 77);
    const clients = String(await redis.admin.client('LIST')).split('\n');
    for (const line of clients.filter((client) => client.includes(` name=${redis.prefix} `))) {
      await redis.admin.client('KILL', 'ID', /id=(\d+)/.exec(line)![1]!);
    }
    await clock.advance(1_000);
    await expect.poll(() => alertStore.alerts.get('x')!.endsAtMs).toBe(77);
  });

  it('reloads the replica if the position changed without an entry', async () => {
    const alertStore = await open('a');
    await alertStore.commit({ writes: [store(null, anAlert('x'))], arms: [] });
    const x = alertStore.alerts.get('x')!;
    await alertStore.reached(x.version, 5_000);
    await changeWithoutEntry(x, 77);
    await setPosition(x.version + 1);
    expect(await Promise.race([alertStore.reached(x.version + 1, 60_000), sleep(5_000)])).toBe(true);
    expect(alertStore.alerts.get('x')!.endsAtMs).toBe(77);

    await redis.admin.del(redis.keys.alertPosition(), redis.keys.alertChanges(), redis.keys.alerts());
    await expect.poll(() => alertStore.alerts.size).toBe(0);
    expect(alertStore.position).toBe(0);
  });

  it('trims entries when they are three to six minutes old', async () => {
    const alertStore = await open('a');
    const ages: number[] = [];
    const startMs = clock.nowMs();
    for (let minute = 0; minute < 12; minute++) {
      for (let second = 0; second < 60; second += 15) {
        const known = alertStore.alerts.get('x') ?? null;
        await alertStore.commit({
          writes: [store(known, anAlert('x', { startsAtMs: clock.nowMs() - startMs }))],
          arms: [],
        });
        ages.push(clock.nowMs());
        await clock.advance(15_000);
      }
    }
    const kept = await redis.admin.xlen(redis.keys.alertChanges());
    const oldestMs = ages[ages.length - kept]!;
    const lastMs = ages.at(-1)!;
    expect(lastMs - oldestMs).toBeGreaterThanOrEqual(180_000 - 15_000);
    expect(lastMs - oldestMs).toBeLessThanOrEqual(360_000);
    expect(await redis.admin.llen(redis.keys.alertChangeMarks())).toBe(1);
  });

  it('trims entries after the clock was set back', async () => {
    const alertStore = await open('a');
    const write = () =>
      alertStore.commit({ writes: [store(alertStore.alerts.get('x') ?? null, anAlert('x'))], arms: [] });
    const nowMs = clock.nowMs();
    clock.set(nowMs + 86_400_000);
    await write();
    clock.set(nowMs);
    for (let minute = 0; minute < 20; minute++) {
      await write();
      await clock.advance(60_000);
    }
    expect(await redis.admin.xlen(redis.keys.alertChanges())).toBeLessThanOrEqual(7);
  });

  it('is complete after the start, even if other instances write at the same time', async () => {
    const a = await open('a');
    const names = Array.from({ length: 5_000 }, (_, index) => `f${index}`);
    for (let start = 0; start < names.length; start += 250) {
      const writes = names.slice(start, start + 250).map((name) => store(null, anAlert(name)));
      expect(await a.commit({ writes, arms: [] })).toEqual([]);
    }
    let isOpen = false;
    const writing = (async () => {
      for (let round = 0; !isOpen; round++) {
        const [touched, deleted, added] = [names[6 + ((round * 7) % 2_400)]!, names[2_500 + round]!, `new${round}`];
        const writes = [
          touch(a.alerts.get(touched)!, { endsAtMs: round }),
          store(a.alerts.get('f5')!, anAlert('f5', { generatorURL: `${round}` })),
          forget(a.alerts.get(deleted)!),
          store(null, anAlert(added)),
        ];
        expect(await a.commit({ writes, arms: [] })).toEqual([]);
      }
    })();
    const b = await open('b');
    isOpen = true;
    await writing;
    expect(await b.reached(a.position, 5_000)).toBe(true);
    expect(sorted(b)).toEqual(sorted(a));
  });
});
