import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { RedisDueQueue } from '@tocsin/state/due-queue/redis-due-queue';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { describe, expect, it } from 'vitest';
import { describeNotificationLog, RETENTION_MS } from './notification-log.contract';
import { NO_RECORD, createUnreadableRecord } from './notification-record';
import { RedisNotificationLog } from './redis-notification-log.store';

const redis = useRedis();

describe('RedisNotificationLog', () => {
  it('loads an unreadable record as an empty one that the next write replaces', async () => {
    const { keys } = redis;
    const connection = redis.connect();
    const clock = new FakeClock();
    const queue = new RedisDueQueue({ queue: 'groups', redis: connection, keys, clock });
    const queues = { groups: queue, deliveries: queue };
    const unreadable = new UnreadableRows(nullLog);
    const log = new RedisNotificationLog({ redis: connection.commands, keys, clock, queues, unreadable });
    const stored = '7 {"revision":7,"sequence":"x","lastNotified":{"firing":["a"],"withoutData":{"b":"B"}}}';
    await redis.admin.hset(keys.notificationRecords('g'), 'team/webhook/0', stored);
    const load = async () => (await log.load(['g'])).records.get('g')?.byIntegration.get('team/webhook/0');
    expect(await load()).toEqual({ ...createUnreadableRecord(7), salvagedWithoutData: { b: 'B' } });
    expect(unreadable.count).toBe(0);
    const record = { ...NO_RECORD, sequence: 3 };
    const change = { integration: 'team/webhook/0', expectedRevision: 7, record };
    expect(await log.write([{ groupId: 'g', fence: null, changes: [change], arms: [] }])).toEqual(['written']);
    expect(await load()).toEqual({ ...record, revision: 8 });
  });
});

describeNotificationLog('redis', async () => {
  const clock = new FakeClock();
  const { keys } = redis;
  const flushQueue = new RedisDueQueue({ queue: 'groups', redis: redis.connect(), keys, clock });
  const deliveryQueue = new RedisDueQueue({ queue: 'deliveries', redis: redis.connect(), keys, clock });
  const queues = { groups: flushQueue, deliveries: deliveryQueue };
  const unreadable = new UnreadableRows(nullLog);
  const options = { keys, clock, queues, unreadable, retentionMs: RETENTION_MS };
  const open = () => new RedisNotificationLog({ redis: redis.connect().commands, ...options });
  return {
    a: open(),
    b: open(),
    flushQueue,
    deliveryQueue,
    clock,
    appendChange: () => redis.admin.incr(keys.alertPosition()),
    async elapse(ms) {
      await clock.advance(ms);
      // Redis uses the real clock, so shorten the remaining lifetime of its keys.
      for (const key of await redis.admin.keys(`{${redis.prefix}}:*`)) {
        const leftMs = await redis.admin.pttl(key);
        if (leftMs >= 0) await redis.admin.pexpire(key, leftMs - ms);
      }
    },
    reopen: async () => open(),
    close: async () => {},
  };
});
