import { randomUUID } from 'node:crypto';
import type { Log } from '@tocsin/common/log/log';
import { type Clock, resultWithin } from '@tocsin/common/time/clock';
import type { DiskStore } from '@tocsin/state/disk/disk-store';
import { loadRedisCertificates } from '@tocsin/state/instance/redis-certificates';
import { redisKeys } from '@tocsin/state/redis/redis-keys';
import { DiskPushedGroupStore } from '../pushing/disk-pushed-group.store';
import { decodePushedGroup } from '../pushing/pushed-group-codec';
import type { PushedGroupStore } from '../pushing/pushed-group.store';
import { RedisPushedGroupStore } from '../pushing/redis-pushed-group.store';
import { RedisRuleSeriesStream, type RuleSeriesStream } from '../recording/redis-rule-series.store';
import type { MetricsOptions } from './metrics-options';

/** How long to wait at startup for the first clock synchronization with Redis. */
const REDIS_WAIT_MS = 2_000;

/**
 * The state that Tocsin instances share through Redis: the clock, pushed metrics, and the series that rules produce.
 */
export interface SharedState {
  /** Rules are evaluated at times of this clock. */
  readonly clock: Clock;
  readonly pushedGroups: PushedGroupStore;
  /** Null if there are no other instances. */
  readonly ruleSeries: RuleSeriesStream | null;
  close(): Promise<void>;
}

/** Opens the shared state in Redis if it is configured, and on the local disk otherwise. `clock` is the local clock. */
export async function openSharedState(
  { redis }: MetricsOptions,
  embedded: DiskStore,
  clock: Clock,
  log: Log,
): Promise<SharedState> {
  if (redis === null) {
    const pushedGroups = new DiskPushedGroupStore(embedded, decodePushedGroup);
    return { clock, pushedGroups, ruleSeries: null, close: async () => {} };
  }
  // Imported only if needed: loading the packages for Redis takes a tenth of the thread's start.
  const { RedisConnection } = await import('@tocsin/state/redis/redis-connection');
  const { RedisClock } = await import('@tocsin/state/redis/redis-clock');
  const { url, prefix, credentials } = redis;
  const tls = loadRedisCertificates(redis.tls);
  const connection = new RedisConnection({ url, prefix, tls, credentials, log });
  const keys = redisKeys(prefix);
  const shared = new RedisClock({ redis: connection, clock, log });
  await resultWithin(clock, REDIS_WAIT_MS, shared.start());
  return {
    clock: shared,
    pushedGroups: new RedisPushedGroupStore(connection, keys),
    ruleSeries: new RedisRuleSeriesStream(connection, keys, randomUUID()),
    close: async () => {
      shared.stop();
      connection.close();
    },
  };
}
