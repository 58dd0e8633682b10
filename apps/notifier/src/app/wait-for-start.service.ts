import type { Log } from '@tocsin/common/log/log';
import { type Clock, resultWithin } from '@tocsin/common/time/clock';

const CHECK_INTERVAL_MS = 100;

/**
 * Redis is down once this many checks in a row have found it unavailable. Counting checks instead of time keeps a
 * blocked event loop, which can't read Redis's response, from being blamed on Redis.
 */
const MAX_FAILED_CHECKS = 20;

/**
 * Waits for the notifier to start, but returns early if Redis is unavailable for two seconds. The start then continues
 * in the background, so that an evaluator in the same process can start too. Throws if the start fails before that.
 */
export async function waitUnlessRedisIsDown(
  start: Promise<void>,
  isRedisDown: () => boolean,
  { clock, log, redisOutageGraceMs }: { clock: Clock; log: Log; redisOutageGraceMs: number },
): Promise<void> {
  const started = start.then(() => true);
  let failedChecks = 0;
  while (failedChecks < MAX_FAILED_CHECKS) {
    if (await resultWithin(clock, CHECK_INTERVAL_MS, started)) return;
    failedChecks = isRedisDown() ? failedChecks + 1 : 0;
  }
  log.error('Redis unavailable: waiting for it', { graceMs: redisOutageGraceMs });
  started.catch((error: unknown) => log.error('Notifier could not be started', { err: error }));
}
