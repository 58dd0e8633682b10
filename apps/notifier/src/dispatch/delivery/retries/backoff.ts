import { getBackoffMs } from '@tocsin/common/time/backoff';

/**
 * Returns the wait after `attempts` failures: 500 ms, growing by a factor of 1.5 up to 60 s, ±50%. `jitter` is a random
 * number from 0 to 1. Source: Alertmanager's exponential backoff.
 */
export function getRetryDelayMs(attempts: number, jitter: number): number {
  const baseMs = getBackoffMs(attempts, { firstMs: 500, maxMs: 60_000, factor: 1.5 });
  return Math.round(baseMs * (0.5 + jitter));
}
