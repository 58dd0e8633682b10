import { chunk } from '@tocsin/common/collections';
import { readHeapLimitBytes } from '@tocsin/common/lifecycle/heap';
import type { Log } from '@tocsin/common/log/log';
import type { Clock } from '@tocsin/common/time/clock';
import type { RedisClient } from '@tocsin/state/redis/lua-command.loader';
import { getOldestKeptId } from '@tocsin/state/redis/oldest-kept-id';
import type { RedisKeys } from '@tocsin/state/redis/redis-keys';
import type { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import type { NotificationLog } from '../../storage/notifications/notification-log';
import { decodeStreamEntry, encodeStreamEntry } from '../../storage/notifications/record-codec';
import { getMaxEmptyGroups } from '../../storage/notifications/record-expiry';
import { BLOCK_MS, getStreamField, RedisStream } from '../../storage/shared-rows/redis-stream';
import { withoutPending } from '../replica/merge-records';
import type { NotificationReplica, ReplicatedRecord } from '../replica/replicated-notification-log.store';
import type { KnownGroups } from '../ports/state-ports';

/**
 * The minimum retention of entries in the stream of sent notifications, ms. A notifier that falls further behind
 * reloads the whole notification log.
 */
const KEPT_MS = 60_000;
const RETRY_MS = 1_000;
const MAX_GROUPS = 128;
/** The interval at which ended groups are removed from the in-memory copy of the notification log, ms. */
const PRUNE_INTERVAL_MS = 3_600_000;

interface NotificationStreamOptions {
  readonly redis: RedisClient;
  readonly keys: RedisKeys;
  readonly clock: Clock;
  /** Identifies the entries of this notifier. */
  readonly instance: string;
}

/**
 * Returns a function that sends the last notifications of groups to the other notifiers.
 *
 * The other notifiers need this information only during a Redis outage, so the function doesn't wait for Redis. At
 * worst, a lost stream entry causes a duplicate notification.
 */
export function createNotificationPublisher({ redis, keys, instance }: Omit<NotificationStreamOptions, 'clock'>) {
  let newest: string | null = null;
  return (notified: readonly ReplicatedRecord[]): void => {
    const records = notified.map((entry) => ({ ...entry, record: withoutPending(entry.record) }));
    const fields = ['writer', instance, 'records', encodeStreamEntry(records)];
    redis
      .xadd(keys.deliveredNotifications(), 'MINID', '~', getOldestKeptId(newest, KEPT_MS), '*', ...fields)
      .then((id) => (newest = id))
      .catch(() => undefined);
  };
}

interface NotificationFollowerOptions extends NotificationStreamOptions {
  /** A connection for this follower only, because it blocks. */
  readonly redis: RedisClient;
  readonly log: Log;
  readonly replica: NotificationReplica;
  readonly unreadable: UnreadableRows;
  /** The notification log in Redis. Loading from it also updates `replica`, the in-memory copy. */
  readonly records: Pick<NotificationLog, 'load'>;
  readonly groups: () => KnownGroups;
}

/**
 * Follows a Redis stream to add the notifications that other notifiers send to the in-memory copy of the notification
 * log.
 */
export class RedisNotificationFollower {
  private readonly stream: RedisStream;

  constructor(private readonly options: NotificationFollowerOptions) {
    const { redis, keys, clock, log } = options;
    this.stream = new RedisStream({
      redis,
      key: keys.deliveredNotifications(),
      name: 'the stream of notifications',
      retryMs: RETRY_MS,
      clock,
      log,
      follow: async (caughtUp) => {
        const from = await this.lastId();
        await this.loadAll();
        caughtUp();
        await this.follow(from);
      },
    });
  }

  start(): void {
    this.stream.start();
  }

  stop(): Promise<void> {
    return this.stream.stop();
  }

  private async lastId(): Promise<string> {
    const { redis, keys } = this.options;
    const last = await redis.xrevrange(keys.deliveredNotifications(), '+', '-', 'COUNT', 1);
    return last[0]?.[0] ?? '0-0';
  }

  private async loadAll(): Promise<void> {
    const { redis, keys, records, groups, replica, clock } = this.options;
    const { ids, has, recordsKeptMs } = groups();
    replica.prune(has, clock.nowMs() - recordsKeptMs);
    // Backups and outage mode need these empty groups too, because their next alert must reopen an incident (ADR 72).
    const acknowledgedIds = await redis.zrangebyscore(keys.acknowledgedGroups(), clock.nowMs(), '+inf');
    for (const batch of chunk([...ids(), ...acknowledgedIds], MAX_GROUPS)) {
      if (this.stream.isStopped) return;
      await records.load(batch);
    }
  }

  /**
   * Applies new stream entries. Returns, so that the caller reloads everything, if entries may have been missed or it
   * is time to prune ended groups.
   */
  private async follow(from: string): Promise<void> {
    const { replica, groups } = this.options;
    const maxEmptyGroups = getMaxEmptyGroups(readHeapLimitBytes());
    let last = from;
    const startMs = performance.now();
    while (!this.stream.isStopped && performance.now() - startMs < PRUNE_INTERVAL_MS) {
      const readAtMs = performance.now();
      for (const [id, fields] of await this.stream.read(last, BLOCK_MS)) {
        last = id;
        this.apply(id, fields);
      }
      replica.limitEmptyGroups(groups, maxEmptyGroups);
      if (this.stream.connectionBroke || performance.now() - readAtMs > KEPT_MS / 2) return;
    }
  }

  private apply(id: string, fields: readonly string[]): void {
    const { instance, replica, unreadable } = this.options;
    if (getStreamField(fields, 'writer') === instance) return;
    const records = unreadable.read('delivered-notifications', id, () =>
      decodeStreamEntry(getStreamField(fields, 'records')),
    );
    for (const record of records ?? []) replica.put(record);
  }
}
