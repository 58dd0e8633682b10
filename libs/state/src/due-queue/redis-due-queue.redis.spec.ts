import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it, vi } from 'vitest';
import { useRedis } from '../testing/redis-fixture';
import { dueQueueContract } from './due-queue.contract';
import { RedisDueQueue } from './redis-due-queue';

const redis = useRedis();

dueQueueContract('RedisDueQueue', async () => ({
  open: async (clock) => {
    const queue = new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    await queue.start();
    return queue;
  },
  close: async () => undefined,
}));

describe('RedisDueQueue', () => {
  it('uses greater numbers after Redis lost its data', async () => {
    const clock = new FakeClock();
    const queue = new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    const revisionOf = async (): Promise<number> => {
      await queue.arm([{ partition: 'a', id: 'x', dueMs: clock.nowMs(), mode: 'keep' }]);
      const { claims } = await queue.claim([{ partition: 'a', max: 1 }], 4_000);
      return claims[0]?.revision ?? 0;
    };
    const before = await revisionOf();
    await redis.admin.del(redis.keys.dueCounter('q'), redis.keys.due('q', 'a'), redis.keys.dueMeta('q', 'a'));
    await clock.advance(1);
    expect(await revisionOf()).toBeGreaterThan(before);
  });

  it('asks for few of thousands of partitions if nothing is due, and finds new work of others immediately', async () => {
    const clock = new FakeClock();
    const connection = redis.connect();
    const queue = new RedisDueQueue({ queue: 'q', redis: connection, keys: redis.keys, clock });
    const other = new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    await queue.start();
    const capacities = Array.from({ length: 3_000 }, (_, index) => ({ partition: `p${index}`, max: 1 }));
    const sent = vi.spyOn(connection.commands, 'sendCommand');
    /** Of the last Lua command: hash, number of keys, keys. */
    const keyCount = () => Number(sent.mock.lastCall?.[0].args[1]);
    expect((await queue.claim(capacities, 4_000)).claims).toEqual([]);
    expect(keyCount()).toBeGreaterThan(3_000);
    const armed = new Promise((resolve) => queue.onArmed(resolve));
    await other.arm([{ partition: 'p2999', id: 'x', dueMs: clock.nowMs(), mode: 'keep' }]);
    await armed;
    expect((await queue.claim(capacities, 4_000)).claims).toMatchObject([{ partition: 'p2999', id: 'x' }]);
    expect(keyCount()).toBe(3);
    await queue.stop();
  });

  it('finds the work of another instance within three seconds among 600 partitions if the wake-up is lost', async () => {
    const clock = new FakeClock();
    // Neither queue is started, so no wake-up arrives.
    const open = () => new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    const [queue, other] = [open(), open()];
    const capacities = Array.from({ length: 600 }, (_, index) => ({ partition: `p${index}`, max: 1 }));
    await queue.claim(capacities, 4_000);
    await other.arm(capacities.map(({ partition }) => ({ partition, id: 'x', dueMs: clock.nowMs(), mode: 'keep' })));
    const counts: number[] = [];
    for (let step = 0; step < 6; step++) {
      await clock.advance(500);
      counts.push((await queue.claim(capacities, 4_000)).claims.length);
    }
    expect(counts).toEqual([0, 256, 0, 256, 0, 88]);
  });

  it('checks all partitions after its subscription was interrupted', async () => {
    const clock = new FakeClock();
    const queue = new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    await queue.start();
    const capacities = ['a', 'b'].map((partition) => ({ partition, max: 1 }));
    const claimIds = async () => (await queue.claim(capacities, 4_000)).claims.map(({ id }) => id);
    await claimIds();
    await redis.admin.zadd(redis.keys.due('q', 'b'), clock.nowMs(), 'unannounced');
    expect(await claimIds()).toEqual([]);
    const subscribers = String(await redis.admin.client('LIST', 'TYPE', 'PUBSUB'));
    const [, id = ''] = new RegExp(`^id=(\\d+) .* name=${redis.prefix} `, 'm').exec(subscribers) ?? [];
    await redis.admin.client('KILL', 'ID', id);
    await expect.poll(claimIds).toEqual(['unannounced']);
    await queue.stop();
  });

  it('wakes the other instances when it puts a member back as it was', async () => {
    const clock = new FakeClock();
    const open = () => new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    const [queue, other] = [open(), open()];
    await queue.arm([{ partition: 'a', id: 'x', dueMs: clock.nowMs(), mode: 'keep' }]);
    const { claims } = await queue.claim([{ partition: 'a', max: 1 }], 4_000);
    await other.start();
    const woken: string[] = [];
    other.onArmed((partition) => woken.push(partition));
    await queue.complete(claims.map((claim) => ({ claim, unchanged: claim.dueMs, changed: claim.dueMs })));
    await expect.poll(() => woken).toEqual(['a']);
    await other.stop();
  });

  it('gives a member its place in a backlog back when its lease has ended', async () => {
    const clock = new FakeClock();
    const queue = new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    const weekAgoMs = clock.nowMs() - 7 * 86_400_000;
    const ids = ['page', 'a', 'b', 'c', 'd'];
    await queue.arm(ids.map((id, at) => ({ partition: 'a', id, dueMs: weekAgoMs + at, mode: 'keep' })));
    await queue.arm([{ partition: 'a', id: 'update', dueMs: clock.nowMs(), mode: 'keep' }]);
    const claimNext = async () => (await queue.claim([{ partition: 'a', max: 1 }], 4_000)).claims[0]?.id;
    expect([await claimNext(), await claimNext()]).toEqual(['page', 'a']);
    await clock.advance(4_000);
    expect([await claimNext(), await claimNext(), await claimNext()]).toEqual(['b', 'page', 'a']);
    expect([await claimNext(), await claimNext(), await claimNext()]).toEqual(['c', 'd', 'update']);
  });

  it('claims a member without metadata', async () => {
    const clock = new FakeClock();
    const queue = new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    await redis.admin.zadd(redis.keys.due('q', 'a'), clock.nowMs() - 1, 'x');
    const { claims } = await queue.claim([{ partition: 'a', max: 1 }], 4_000);
    expect(claims).toMatchObject([{ id: 'x', unfinished: 0, dueMs: clock.nowMs() - 1 }]);
  });

  it('arms and claims members with corrupt metadata', async () => {
    const clock = new FakeClock();
    const queue = new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    const arm = (id: string) => queue.arm([{ partition: 'a', id, dueMs: clock.nowMs(), mode: 'keep' }]);
    for (const id of ['x', 'y']) await arm(id);
    await redis.admin.hset(redis.keys.dueMeta('q', 'a'), { x: '', y: 'damaged' });
    await arm('y');
    const { claims } = await queue.claim([{ partition: 'a', max: 9 }], 4_000);
    expect(claims.map(({ id }) => id).sort()).toEqual(['x', 'y']);
  });

  it('leaves only its counter when all members are removed', async () => {
    const clock = new FakeClock();
    const queue = new RedisDueQueue({ queue: 'q', redis: redis.connect(), keys: redis.keys, clock });
    await queue.arm([{ partition: 'a', id: 'x', dueMs: clock.nowMs(), mode: 'keep' }]);
    const { claims } = await queue.claim([{ partition: 'a', max: 1 }], 4_000);
    await queue.complete(claims.map((claim) => ({ claim, unchanged: null, changed: 0 })));
    expect(await redis.admin.keys(`{${redis.prefix}}:*`)).toEqual([redis.keys.dueCounter('q')]);
  });
});
