import type { OutageWarnings } from '@tocsin/api/status';

/** The status of this notifier's connection to the shared state in Redis. */
export interface StateStatus {
  /** The phase of the connection; see `StatePhase`. */
  readonly phase: 'starting' | 'shared' | 'restoring' | 'outage';
  /** Start of this phase, epoch ms. */
  readonly sinceMs: number;
  /** Whether Redis passed the last health check, and doesn't keep relapsing. */
  readonly isAvailable: boolean;
  /** When Redis last responded, in epoch ms. Null if it never has. */
  readonly reachedAtMs: number | null;
  /** The ID of the Redis data set in use, which changes if Redis loses its data. Empty until the first connection. */
  readonly epoch: string;
  /**
   * The number of changes in Redis that this notifier hadn't yet applied to its in-memory copy at the last health
   * check.
   */
  readonly replicaLag: number;
}

/** Returns whether this notifier is cut off from Redis, and so from what the other notifiers know and do. */
export function isWithoutRedis(status: StateStatus | null): boolean {
  return status !== null && (status.phase !== 'shared' || !status.isAvailable);
}

/** Returns a warning if a change has reached only this notifier. `effect` completes "Other notifiers may still…". */
export function warnIfUnshared(
  status: StateStatus | null,
  effect: string,
  remedy = 'repeat this request on each notifier',
): OutageWarnings | undefined {
  if (!isWithoutRedis(status)) return undefined;
  return {
    warnings: [`Redis is unavailable, so other notifiers may still ${effect}; ${remedy}`],
  };
}

/** Returns since when Redis has been unavailable, in epoch ms. Null if it is available or not used. */
export function unavailableSinceMs(status: StateStatus | null): number | null {
  return status === null || status.isAvailable ? null : (status.reachedAtMs ?? status.sinceMs);
}
