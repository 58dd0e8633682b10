import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { RedisDueQueue } from '@tocsin/state/due-queue/redis-due-queue';
import { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { describe, expect, it } from 'vitest';
import { RedisNotificationLog } from '../../storage/notifications/redis-notification-log.store';
import { createNotificationPublisher, RedisNotificationFollower } from './redis-notification-stream.store';
import { NotificationReplica, ReplicatedNotificationLog } from '../replica/replicated-notification-log.store';
import { diskPorts } from '../testing/disk-ports';
import { notify } from '../testing/test-notifier';

const redis = useRedis();

/** The part of a notifier that exchanges notifications with others. */
function open(instance: string, groupIds: readonly string[] = []) {
  const { keys } = redis;
  const clock = new FakeClock(Date.now());
  const connection = redis.connect();
  const replica = new NotificationReplica();
  const queue = new RedisDueQueue({ queue: 'groups', redis: connection, keys, clock });
  const queues = { groups: queue, deliveries: queue };
  const unreadable = new UnreadableRows(nullLog);
  const options = { redis: connection.commands, keys, clock, instance, unreadable };
  const inner = new RedisNotificationLog({ ...options, queues });
  const log = new ReplicatedNotificationLog(inner, replica, createNotificationPublisher(options));
  const follower = new RedisNotificationFollower({
    ...options,
    redis: connection.blocking(1_000),
    log: nullLog,
    replica,
    records: log,
    groups: () => ({
      partition: '',
      ids: () => groupIds,
      has: (id) => groupIds.includes(id),
      recordsKeptMs: 60_000,
    }),
  });
  follower.start();
  return {
    follower,
    ports: { ...diskPorts(clock), records: log },
    knownGroups: () => [...replica.groups().keys()].sort(),
  };
}

/** Connections that wait for notifications; other tests use the same Redis. */
async function waitingConnections(): Promise<string[]> {
  const clients = String(await redis.admin.client('LIST')).split('\n');
  return clients.filter((line) => line.includes(` name=${redis.prefix} `) && line.includes(' cmd=xread '));
}

describe('The stream of notifications', () => {
  it('sends delivered notifications to all notifiers, without pending ones', async () => {
    const [a, b] = [open('a'), open('b')];
    await expect.poll(waitingConnections).toHaveLength(2);
    await notify(a.ports, 'g', Date.now(), 'x');
    await notify(b.ports, 'h', Date.now(), 'y');
    await expect
      .poll(() => [a.knownGroups(), b.knownGroups()])
      .toEqual([
        ['g', 'h'],
        ['g', 'h'],
      ]);
    const [[, fields] = ['', []]] = await redis.admin.xrange(redis.keys.deliveredNotifications(), '-', '+');
    expect(fields.join()).toContain('"pending":null');
    await Promise.all([a.follower.stop(), b.follower.stop()]);
  });

  it('is replaced by the notification log at the start, and after a connection failed', async () => {
    const a = open('a');
    await notify(a.ports, 'g', Date.now(), 'x');
    await redis.admin.del(redis.keys.deliveredNotifications());
    const b = open('b', ['g', 'h']);
    await expect.poll(() => b.knownGroups()).toEqual(['g']);
    await expect.poll(waitingConnections).toHaveLength(2);
    for (const line of await waitingConnections()) {
      await redis.admin.call('CLIENT', 'KILL', 'ID', /^id=(\d+)/.exec(line)?.[1] ?? '');
    }
    await notify(a.ports, 'h', Date.now(), 'y');
    await redis.admin.del(redis.keys.deliveredNotifications());
    await expect.poll(() => b.knownGroups()).toEqual(['g', 'h']);
    await Promise.all([a.follower.stop(), b.follower.stop()]);
  });
});
