import { MIB } from '@tocsin/common/byte-units';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { RedisServer } from '@tocsin/state/testing/redis-server';
import { Redis } from 'ioredis';
import { describe, expect, it, onTestFinished } from 'vitest';
import { RedisTimeline } from './redis-timeline.store';
import { getMaxStates } from './timeline-store';
import {
  aLog,
  appendNumbered,
  CONTRACT_LIMITS,
  describeTimelineStore,
  listNumbers,
  maintainFully,
} from './timeline-store.contract';

const redis = useRedis();

const MAX_STATES = getMaxStates(CONTRACT_LIMITS.maxBytes);

const event = { atMs: 0, kind: 'system', message: 'x' } as const;

const open = (clock: FakeClock) =>
  new RedisTimeline({
    redis: redis.connect().commands,
    keys: redis.keys,
    name: 'timeline',
    clock,
    limits: CONTRACT_LIMITS,
  });

async function openOnOwnServer() {
  const server = await RedisServer.start();
  const client = new Redis(server.port, '127.0.0.1');
  onTestFinished(async () => {
    client.disconnect();
    await server.stop();
  });
  const options = { redis: client, keys: redis.keys, clock: new FakeClock(), limits: CONTRACT_LIMITS };
  return {
    client,
    timeline: new RedisTimeline({ ...options, name: 'timeline' }),
    audit: new RedisTimeline({ ...options, name: 'audit' }),
  };
}

const stateHashes = () => [redis.keys.timelineStates('a'), redis.keys.timelineStates('b')];

describeTimelineStore('redis', async () => {
  const clock = new FakeClock();
  return { a: open(clock), b: open(clock), clock, reopen: async () => open(clock) };
});

describe('RedisTimeline', () => {
  it('lets the last states of keys expire', async () => {
    await open(new FakeClock()).append([{ ...event, state: { key: 'key', value: 'a' } }]);
    const leftMs = Math.max(...(await Promise.all(stateHashes().map((key) => redis.admin.pttl(key)))));
    expect(leftMs).toBeGreaterThan(CONTRACT_LIMITS.retentionMs);
    expect(leftMs).toBeLessThanOrEqual(2 * CONTRACT_LIMITS.retentionMs);
  });

  it('keeps the states of about twice as many keys as it keeps events', async () => {
    const timeline = open(new FakeClock());
    for (let index = 0; index < 5 * MAX_STATES; index++)
      await timeline.append([{ ...event, state: { key: `key ${index}`, value: 'a' } }]);
    const lengths = await Promise.all(stateHashes().map((key) => redis.admin.hlen(key)));
    expect(lengths).toEqual([MAX_STATES + 1, MAX_STATES + 1]);
  });

  it('seals on a full Redis', async () => {
    const { client, timeline } = await openOnOwnServer();
    await appendNumbered(timeline, 4);
    await client.config('SET', 'maxmemory', '100kb');
    await maintainFully(aLog(timeline), 0);
    expect(await client.xlen(redis.keys.timeline())).toBe(1);
    expect(await listNumbers(aLog(timeline).batches())).toEqual([3, 2, 1, 0]);
  });

  it.each(['timeline', 'audit'] as const)('is not short of room because of unsealed %s batches', async (name) => {
    const { client, ...logs } = await openOnOwnServer();
    for (let count = 0; count < 100; count++) await logs[name].append([{ ...event, message: 'x'.repeat(110_000) }]);
    await client.config('SET', 'maxmemory', '12mb');
    expect((await logs.timeline.readRoom()).spareBytes).toBeGreaterThan(0);
  });

  it('takes its room from maxmemory, if Redis has one and allows INFO', async () => {
    const { client, timeline } = await openOnOwnServer();
    const readRoom = (maxmemory: string) =>
      client.config('SET', 'maxmemory', maxmemory).then(() => timeline.readRoom());
    const unknown = { defaultMaxBytes: 100 * MIB, spareBytes: Infinity };
    expect(await readRoom('0')).toEqual(unknown);
    expect(await readRoom('4gb')).toMatchObject({ defaultMaxBytes: 384 * MIB });
    expect(await readRoom('512mb')).toEqual({ defaultMaxBytes: 192 * MIB, spareBytes: expect.closeTo(383 * MIB, -7) });
    expect((await readRoom('100kb')).spareBytes).toBeLessThan(0);
    await client.acl('SETUSER', 'default', '-info');
    expect(await readRoom('512mb')).toEqual(unknown);
  });
});
