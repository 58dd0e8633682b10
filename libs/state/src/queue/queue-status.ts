import { resultWithin } from '@tocsin/common/time/clock';
import type { RedisAccess } from '../redis/redis-connection';
import { alertsQueue } from './alerts.queue';

/** How far the notifiers are behind the evaluators. */
export interface QueueStatus {
  /** Number of jobs that are waiting, being processed, or due for a retry. */
  readonly depth: number;
  /**
   * The age of the oldest unfinished job, ms, or 0 if there are no jobs. A job inherits the age of the job that it
   * replaces.
   */
  readonly oldestAgeMs: number;
  /** Number of jobs that failed their last attempt within the past hour, at most 100. */
  readonly failed: number;
}

const FAILED_WINDOW_MS = 3_600_000;
/** How many jobs of each state are examined for their age, beginning with the next ones to be processed. */
const MAX_EXAMINED_JOBS = 1_000;
/** A scrape or API request waits this long for Redis, ms. */
const READ_TIMEOUT_MS = 1_000;

/**
 * Returns the status of the queue `alerts`. Never rejects; returns null if Redis fails or doesn't respond within a
 * second.
 */
export function readAlertsQueueStatus(location: RedisAccess): Promise<QueueStatus | null> {
  const reading = readStatus(location).catch(() => null);
  return resultWithin(location.clock, READ_TIMEOUT_MS, reading);
}

/** Reads BullMQ's keys directly, because its own getters load the data of every job and need more Redis permissions. */
async function readStatus({ redis: { commands }, keys, clock }: RedisAccess): Promise<QueueStatus> {
  const toKey = (name: string): string => `${keys.jobs()}:${alertsQueue.name}:${name}`;
  const nowMs = clock.nowMs();
  const readSortedSet = (name: string) =>
    Promise.all([commands.zcard(toKey(name)), commands.zrange(toKey(name), '0', String(MAX_EXAMINED_JOBS - 1))]);
  const [
    waitingCount,
    waitingIds,
    [prioritizedCount, prioritizedIds],
    [delayedCount, delayedIds],
    activeIds,
    failedIds,
  ] = await Promise.all([
    commands.llen(toKey('wait')),
    commands.lrange(toKey('wait'), -MAX_EXAMINED_JOBS, -1),
    readSortedSet('prioritized'),
    readSortedSet('delayed'),
    commands.lrange(toKey('active'), 0, -1),
    commands.zrangebyscore(toKey('failed'), nowMs - FAILED_WINDOW_MS, '+inf'),
  ]);
  const ids = [...waitingIds, ...prioritizedIds, ...delayedIds, ...activeIds];
  const timestamps = await Promise.all(ids.map((id) => commands.hget(toKey(id), 'timestamp')));
  const oldestMs = Math.min(nowMs, ...timestamps.filter((text) => text !== null).map(Number));
  return {
    depth: waitingCount + prioritizedCount + delayedCount + activeIds.length,
    oldestAgeMs: nowMs - oldestMs,
    failed: failedIds.length,
  };
}
