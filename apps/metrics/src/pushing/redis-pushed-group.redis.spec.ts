import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { MemorySink } from '@tocsin/series-store/testing/memory-sink';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { describe, expect, it } from 'vitest';
import { pushedGroupStoreContract, parseRevision } from './pushed-group-store.contract';
import { RedisPushedGroupStore } from './redis-pushed-group.store';
import { PushInstance } from './testing/push-instance';

const redis = useRedis();

const open = (keptChanges?: number) => new RedisPushedGroupStore(redis.connect(), redis.keys, keptChanges);

pushedGroupStoreContract('RedisPushedGroupStore', async () => ({
  store: open(),
  reopen: async () => open(),
  tearDown: async () => {},
}));

describe('RedisPushedGroupStore', () => {
  it('reads what other instances wrote and removed', async () => {
    const ours = open();
    const theirs = open();
    const before = await theirs.read(null);
    const kept = parseRevision(await ours.write('removed', 0, 'A'));
    const revision = parseRevision(await ours.write('new', 0, 'B'));
    const removal = parseRevision(await ours.write('removed', kept, null));
    const groups = [
      { id: 'removed', revision: removal, text: null },
      { id: 'new', revision, text: 'B' },
    ];
    expect(await theirs.read(before.position)).toEqual({ kind: 'changed', groups, position: removal });
    expect(await theirs.read(revision)).toEqual({ kind: 'changed', groups: groups.slice(0, 1), position: removal });
    expect(await theirs.read(removal)).toEqual({ kind: 'changed', groups: [], position: removal });
  });

  it('reads all groups if it missed more changes than are kept', async () => {
    const store = open(1);
    const first = parseRevision(await store.write('a', 0, 'A'));
    // Redis removes entries in blocks of 100.
    let revision = 0;
    for (let count = 0; count < 250; count++) revision = parseRevision(await store.write('b', revision, `B ${count}`));
    const read = await store.read(first);
    expect(read.kind).toBe('all');
    expect(read.groups.map(({ text }) => text).toSorted()).toEqual(['A', 'B 249']);
  });

  it('notices that Redis lost its data, even if there are new groups', async () => {
    const store = open();
    const first = parseRevision(await store.write('a', 0, 'A'));
    parseRevision(await store.write('a', first, 'A 2'));
    const { position } = await store.read(null);
    await redis.admin.del(redis.keys.pushedGroups(), redis.keys.pushedGroupChanges());
    expect(await store.read(position)).toMatchObject({ kind: 'lost' });
    parseRevision(await store.write('b', 0, 'B'));
    expect(await store.read(position)).toMatchObject({ kind: 'lost' });
  });
});

describe('PushedGroupsService with a shared store', () => {
  /** Two instances, and a clock that moves them. */
  async function startTwo() {
    const clock = new FakeClock(0);
    const a = new PushInstance({ store: open(), clock });
    const b = new PushInstance({ store: open(), clock });
    await Promise.all([a.service.start(), b.service.start()]);
    /** Waits for a response from Redis, with as many rounds of the clock as that takes. */
    const eventually = async (push: PushInstance, page: readonly string[]) => {
      await expect.poll(async () => (await clock.advance(1_000), push.page())).toEqual(page);
    };
    const stop = () => Promise.all([a.service.stop(), b.service.stop()]);
    return { a, b, clock, eventually, stop };
  }

  const x = (value: number) => `x{instance="",job="a"} ${value}`;
  const y = (value: number) => `y{instance="",job="a"} ${value}`;

  it('passes pushes and deletions on to the other instance', async () => {
    const { a, b, eventually, stop } = await startTwo();
    expect(await a.ask('PUT /metrics/job/a', 'x 1\n')).toBe('200');
    await eventually(b, [x(1)]);
    expect(b.samples('x')[0]).toMatch(/^\{job="a"\} 1@/);
    expect(await b.ask('DELETE /metrics/job/a')).toBe('202');
    await eventually(a, []);
    expect(a.samples('x')[0]).toMatch(/stale@[\d.]+$/);
    await stop();
  });

  it('loses no family if both instances change a group before they know of each other', async () => {
    const { a, b, eventually, stop } = await startTwo();
    const answers = [a.ask('POST /metrics/job/a', 'x 1\n'), b.ask('POST /metrics/job/a', 'y 2\n')];
    expect(await Promise.all(answers)).toEqual(['200', '200']);
    await eventually(a, [x(1), y(2)]);
    await eventually(b, [x(1), y(2)]);
    await stop();
  });

  it.each([
    ['5x', 1],
    ['x', 1],
    ['07', 0],
  ])('replaces a group with the corrupt revision %s, and counts it if it cannot be read', async (revision, count) => {
    await new PushInstance({ store: open() }).ask('PUT /metrics/job/a', 'x 1\n');
    const groups = redis.keys.pushedGroups();
    const [[id, row] = ['', '']] = Object.entries(await redis.admin.hgetall(groups));
    await redis.admin.hset(groups, id, row.replace('1', revision));
    const push = new PushInstance({ store: open() });
    await push.service.start();
    expect(push.service.unreadableCount).toBe(count);
    for (const value of [2, 3]) expect(await push.ask('PUT /metrics/job/a', `x ${value}\n`)).toBe('200');
    expect(await push.page()).toEqual([x(3)]);
    await push.service.stop();
  });

  it('stores all groups again after Redis has lost its data', async () => {
    const { a, b, clock, eventually, stop } = await startTwo();
    await a.ask('PUT /metrics/job/a', 'x 1\n');
    await eventually(b, [x(1)]);
    await redis.admin.del(redis.keys.pushedGroups(), redis.keys.pushedGroupChanges());
    await expect.poll(async () => (await clock.advance(1_000), redis.admin.hlen(redis.keys.pushedGroups()))).toBe(1);
    await eventually(a, [x(1)]);
    await eventually(b, [x(1)]);
    expect(await b.ask('PUT /metrics/job/a', 'x 2\n')).toBe('200');
    await eventually(a, [x(2)]);
    await stop();
  });

  it('stores groups again once after that, even if its series store has no room for them', async () => {
    const clock = new FakeClock(0);
    const before = new PushInstance({ store: open(), clock });
    for (const value of [1, 2, 3]) await before.ask('PUT /metrics/job/a', `x ${value}\n`);
    const full = new PushInstance({ store: open(), clock, sink: new MemorySink(0) });
    await full.service.start();
    await redis.admin.del(redis.keys.pushedGroups(), redis.keys.pushedGroupChanges());
    await expect.poll(async () => (await clock.advance(1_000), redis.admin.hlen(redis.keys.pushedGroups()))).toBe(1);
    await new PushInstance({ store: open(), clock }).ask('PUT /metrics/job/b', 'x 4\n');
    const all = [x(3), 'x{instance="",job="b"} 4'];
    await expect.poll(async () => (await clock.advance(1_000), full.page())).toEqual(all);
    expect(await redis.admin.xlen(redis.keys.pushedGroupChanges())).toBe(2);
    await full.service.stop();
  });
});
