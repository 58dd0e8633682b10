import { type StatePhase } from './state-phase';

/** The shared state, as this notifier sees it. */
export interface StateStatus {
  readonly phase: StatePhase['phase'];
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

/** Epoch ms. Null: Redis is available. */
export function unavailableSinceMs({ isAvailable, reachedAtMs, sinceMs }: StateStatus): number | null {
  return isAvailable ? null : (reachedAtMs ?? sinceMs);
}

/** Why this notifier cannot work. Null: it can. */
export function notReadyBecause({ phase, isAvailable }: StateStatus, graceMs: number): string | null {
  switch (phase) {
    case 'starting':
      return `Redis is unavailable; this notifier will work alone ${graceMs / 1_000} s after its start`;
    case 'shared':
      return isAvailable ? null : `Redis is unavailable; this notifier will work alone after ${graceMs / 1_000} s`;
    case 'restoring':
      return 'the state is being restored to Redis';
    case 'alone':
      return null;
  }
}

/** A note for the answer of a notifier that is ready. Null: none. */
export function readyNote({ phase, reachedAtMs }: StateStatus): string | null {
  if (phase !== 'alone') return null;
  const since = reachedAtMs === null ? 'since the start' : `since ${new Date(reachedAtMs).toISOString()}`;
  return `Redis unavailable ${since}: this notifier works alone, duplicate notifications possible`;
}
