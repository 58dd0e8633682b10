/** The shared state, as this notifier sees it. */
export interface StateStatus {
  /** See `StatePhase`. */
  readonly phase: 'starting' | 'shared' | 'restoring' | 'alone';
  /** Start of this phase, epoch ms. */
  readonly sinceMs: number;
  /** Whether Redis answered the last check. */
  readonly isAvailable: boolean;
  /** When Redis last answered, epoch ms. Null: never. */
  readonly reachedAtMs: number | null;
  /** Epoch of the Redis in use. Empty: none yet. */
  readonly epoch: string;
  /** Entries of the change stream that the replica had not applied yet at the last check. */
  readonly replicaLag: number;
}

/** Epoch ms. Null: Redis is available, or not used. */
export function unavailableSinceMs(status: StateStatus | null): number | null {
  return status === null || status.isAvailable ? null : (status.reachedAtMs ?? status.sinceMs);
}
