import type { LocalState } from './local-state.store';

/**
 * Which state a notifier in a cluster works on.
 *
 *                  Redis available                     Redis lost data
 *   starting ──────────────────────────▶ shared ──────────────────────────▶ restoring
 *      │                                  │  ▲  ▲                             │   │
 *      │          unavailable for longer  │  │  └────────── merged ───────────┘   │
 *      │          than the grace period   │  │ merged                             │ takes longer than
 *      │                                  ▼  │                                    │ the grace period
 *      └────────────────────────────────▶ outage ◀────────────────────────────────┘
 *
 * In `restoring`, no group is flushed and access to the state waits. `outage` is outage mode, in
 * which the notifier uses its local state.
 *
 * `planNextStep` decides, and `OutageModeService` carries it out.
 */
export type StatePhase = StartingPhase | SharedPhase | RestoringPhase | OutagePhase;

export interface StartingPhase {
  readonly phase: 'starting';
  /** When the phase began, epoch ms. */
  readonly sinceMs: number;
}

interface SharedPhase {
  readonly phase: 'shared';
  readonly sinceMs: number;
  readonly redis: KnownRedis;
  /** Whether the last check found that Redis lost data. */
  readonly lostData: boolean;
}

interface RestoringPhase {
  readonly phase: 'restoring';
  readonly sinceMs: number;
  /** The identity of Redis before it lost its data. */
  readonly redis: KnownRedis;
  readonly local: LocalState;
}

interface OutagePhase {
  readonly phase: 'outage';
  readonly sinceMs: number;
  /** Null if Redis has been unavailable since startup. */
  readonly redis: KnownRedis | null;
  readonly local: LocalState;
  /** Whether Redis lost its data meanwhile, so that everything must be merged back. */
  readonly lostData: boolean;
}

/** The values from the last check by which a notifier can tell whether Redis has kept its data. */
export type KnownRedis = Pick<RedisCheck, 'epoch' | 'checks'>;

/** The result of a successful health check of Redis. */
export interface RedisCheck {
  /** The ID of the data set (see `RedisEpoch`). Empty if this Redis is new or has lost its data. */
  readonly epoch: string;
  /** Position of the last entry in the change stream. */
  readonly position: number;
  /** A counter that each check by this notifier increments. If it doesn't grow, Redis has lost its latest writes. */
  readonly checks: number;
}

const RESTORING = 'restoring ';

/** Returns the value of the epoch key while this instance is restoring Redis. */
export function toRestoringEpoch(instance: string): string {
  return `${RESTORING}${instance}`;
}

export interface CheckResult {
  /** Null if Redis is unavailable. */
  readonly found: RedisCheck | null;
  /** The position in the change stream up to which this notifier had applied changes before the health check. */
  readonly position: number;
}

/** Returns the state updated with the result of a check. */
export function applyCheck(state: StatePhase, check: CheckResult): StatePhase {
  const { found } = check;
  switch (state.phase) {
    case 'starting':
    case 'restoring':
      return state;
    case 'shared': {
      if (found === null) return state;
      const lostData = state.lostData || hasLost(state.redis, found, check.position);
      return { ...state, redis: lostData ? state.redis : found, lostData };
    }
    case 'outage':
      if (found === null || state.redis === null) return state;
      return { ...state, lostData: state.lostData || hasLost(state.redis, found, check.position) };
  }
}

/**
 * Returns whether Redis has lost data: its data set ID has changed, its change stream is behind `position` (which this
 * notifier has already seen), or the health check counter didn't advance.
 */
function hasLost(known: KnownRedis, found: RedisCheck, position: number): boolean {
  return found.epoch !== known.epoch || found.position < position || found.checks <= known.checks;
}

/** What a notifier does after a check of Redis. */
export type OutageStep =
  /** Continue with this Redis, which has all its data. */
  | { readonly kind: 'stay' }
  /** Check again soon: Redis is unavailable, or another notifier is restoring it. */
  | { readonly kind: 'wait' }
  | { readonly kind: 'enter outage mode' }
  /** Redis has lost data. Save this notifier's in-memory copy of the state for the restore, and then decide again. */
  | { readonly kind: 'start restoring'; readonly known: KnownRedis }
  /** Merge the local state into this Redis, and use it. */
  | { readonly kind: 'merge'; readonly into: RedisCheck }
  /** Like `merge`, but under the restore lock, because this Redis lacks data. */
  | { readonly kind: 'restore'; readonly into: RedisCheck };

/**
 * Decides what to do after a health check of Redis. `found` is null if the check failed. `restoring` is the value that
 * the epoch key has while this notifier holds the restore lock.
 */
export function planNextStep(
  state: StatePhase,
  found: RedisCheck | null,
  { restoring, isGraceOver }: { restoring: string; isGraceOver: boolean },
): OutageStep {
  const wait = { kind: isGraceOver && state.phase !== 'outage' ? 'enter outage mode' : 'wait' } as const;
  if (found === null) return wait;
  if (state.phase === 'shared')
    return state.lostData ? { kind: 'start restoring', known: state.redis } : { kind: 'stay' };
  const isRestoring = found.epoch === restoring;
  if (found.epoch.startsWith(RESTORING) && !isRestoring) return wait;
  const isKnown = found.epoch === getKnownRedis(state)?.epoch;
  const lacksData = found.epoch === '' || isRestoring || (isKnown && hasLostData(state));
  return { kind: lacksData ? 'restore' : 'merge', into: found };
}

/** Returns the identity of the Redis that this notifier last used, or null if it hasn't used one yet. */
export function getKnownRedis(state: StatePhase): KnownRedis | null {
  return state.phase === 'starting' ? null : state.redis;
}

export function hasLostData(state: StatePhase): boolean {
  return state.phase === 'restoring' || (state.phase !== 'starting' && state.lostData);
}
