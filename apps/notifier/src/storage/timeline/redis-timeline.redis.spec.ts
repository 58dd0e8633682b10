import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { describe, expect, it } from 'vitest';
import { RedisTimeline } from './redis-timeline.store';
import { ENTRY_LENGTH, PAGE_ENTRIES } from './timeline-store';
import { CONTRACT_LIMITS, describeTimelineStore } from './timeline-store.contract';

const redis = useRedis();

const event = { atMs: 0, kind: 'system', message: 'x' } as const;

const open = (clock: FakeClock) =>
  new RedisTimeline({ redis: redis.connect().commands, keys: redis.keys, clock, limits: CONTRACT_LIMITS });

const stateHashes = () => [redis.keys.timelineStates('a'), redis.keys.timelineStates('b')];

describeTimelineStore('redis', async () => {
  const clock = new FakeClock();
  return { a: open(clock), b: open(clock), clock, reopen: async () => open(clock) };
});

describe('RedisTimeline', () => {
  it('reads large batches a few at a time, once it knows their size', async () => {
    const limits = { ...CONTRACT_LIMITS, maxEntries: 1_000_000 };
    const timeline = new RedisTimeline({
      redis: redis.connect().commands,
      keys: redis.keys,
      clock: new FakeClock(),
      limits,
    });
    const message = 'x'.repeat(0.1 * PAGE_ENTRIES * ENTRY_LENGTH);
    for (let batch = 0; batch < 45; batch++) await timeline.append([{ atMs: 0, kind: 'system', message }]);
    const lengths = [];
    for await (const page of timeline.batches(null)) lengths.push(page.length);
    expect(lengths).toEqual([32, 10, 3]);
  });

  it('lets the last states of keys expire', async () => {
    await open(new FakeClock()).append([{ ...event, state: { key: 'key', value: 'a' } }]);
    const leftMs = Math.max(...(await Promise.all(stateHashes().map((key) => redis.admin.pttl(key)))));
    expect(leftMs).toBeGreaterThan(CONTRACT_LIMITS.retentionMs);
    expect(leftMs).toBeLessThanOrEqual(2 * CONTRACT_LIMITS.retentionMs);
  });

  it('keeps the states of about twice as many keys as it keeps events', async () => {
    const timeline = open(new FakeClock());
    for (let index = 0; index < 5 * CONTRACT_LIMITS.maxEntries; index++)
      await timeline.append([{ ...event, state: { key: `key ${index}`, value: 'a' } }]);
    const lengths = await Promise.all(stateHashes().map((key) => redis.admin.hlen(key)));
    expect(lengths).toEqual([CONTRACT_LIMITS.maxEntries + 1, CONTRACT_LIMITS.maxEntries + 1]);
  });

  it('trims many small batches when it stores a large one', async () => {
    const timeline = open(new FakeClock());
    for (let index = 0; index < 99; index++) await timeline.append([event]);
    await timeline.append(Array.from({ length: 90 }, () => event));
    expect(await redis.admin.xlen(redis.keys.timeline())).toBe(11);
  });
});
