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
 *      └────────────────────────────────▶ alone ◀─────────────────────────────────┘
 *
 * In `restoring`, no group is flushed and calls wait. In `alone`, the notifier works on its local state.
 *
 * `nextStep` decides, and `OutageModeService` carries it out.
 */
export type StatePhase = Starting | Shared | Restoring | Alone;

export interface Starting {
  readonly phase: 'starting';
  /** Epoch ms, as in all phases. */
  readonly sinceMs: number;
}

export interface Shared {
  readonly phase: 'shared';
  readonly sinceMs: number;
  readonly redis: KnownRedis;
  /** When the first check without answer began, epoch ms. Null: Redis answered the last one. */
  readonly unavailableSinceMs: number | null;
  /** Whether the last check found that Redis lost data. */
  readonly lostData: boolean;
}

export interface Restoring {
  readonly phase: 'restoring';
  readonly sinceMs: number;
  /** As it was before it lost its data. */
  readonly redis: KnownRedis;
  readonly local: LocalState;
}

export interface Alone {
  readonly phase: 'alone';
  readonly sinceMs: number;
  /** Null: Redis has been unavailable since the start. */
  readonly redis: KnownRedis | null;
  readonly local: LocalState;
  /** Whether Redis lost its data meanwhile, so that everything must be merged back. */
  readonly lostData: boolean;
}

/** How to recognise a Redis that has kept its data. */
export type KnownRedis = Pick<RedisCheck, 'epoch' | 'checks'>;

/** What identifies a Redis and its data. */
export interface RedisCheck {
  /** Empty: this Redis is new or has lost its data. */
  readonly epoch: string;
  /** Position of the last entry in the change stream. */
  readonly position: number;
  /** Number of checks by this notifier, incremented by each one. A number that does not grow means that Redis lost its latest
   *  writes. */
  readonly checks: number;
}

const RESTORING = 'restoring ';

/** The epoch of a Redis while a notifier restores it. */
export function restoringEpoch(instance: string): string {
  return `${RESTORING}${instance}`;
}

export interface CheckResult {
  /** Null: Redis is unavailable. */
  readonly found: RedisCheck | null;
  /** Where this notifier's replica was before the check. */
  readonly position: number;
  /** Epoch ms. */
  readonly startedAtMs: number;
  /** How long this process was suspended during the check, ms. */
  readonly suspendedMs: number;
}

/** Returns the state with what a check has shown. */
export function noteCheck(state: StatePhase, check: CheckResult): StatePhase {
  const { found, startedAtMs, suspendedMs } = check;
  switch (state.phase) {
    case 'starting':
    case 'restoring':
      return state;
    case 'shared': {
      if (found === null) {
        return { ...state, unavailableSinceMs: (state.unavailableSinceMs ?? startedAtMs) + suspendedMs };
      }
      const lostData = state.lostData || hasLost(state.redis, found, check.position);
      return { ...state, redis: lostData ? state.redis : found, unavailableSinceMs: null, lostData };
    }
    case 'alone':
      if (found === null || state.redis === null) return state;
      return { ...state, lostData: state.lostData || hasLost(state.redis, found, check.position) };
  }
}

/** Whether a Redis lacks something that it had. `position`: where this notifier's replica was before the check. */
function hasLost(known: KnownRedis, found: RedisCheck, position: number): boolean {
  return found.epoch !== known.epoch || found.position < position || found.checks <= known.checks;
}

/** What a notifier does after a check of Redis. */
export type Step =
  /** Continue with this Redis, which has all its data. */
  | { readonly kind: 'stay' }
  /** Check again soon: Redis is unavailable, or another notifier is restoring it. */
  | { readonly kind: 'wait' }
  | { readonly kind: 'work alone' }
  /** Keep what this notifier knows, because Redis lost data. Then decide again. */
  | { readonly kind: 'start restoring'; readonly known: KnownRedis }
  /** Merge the local state into this Redis, and use it. */
  | { readonly kind: 'merge'; readonly into: RedisCheck }
  /** The same while no other notifier does, because this Redis lacks data. */
  | { readonly kind: 'restore'; readonly into: RedisCheck };

/** `found`: what the last check has found. `restoring`: epoch of a Redis while this notifier restores it. */
export function nextStep(
  state: StatePhase,
  found: RedisCheck | null,
  { restoring, graceMs, nowMs }: { restoring: string; graceMs: number; nowMs: number },
): Step {
  const wait = { kind: isGraceOver(state, graceMs, nowMs) ? 'work alone' : 'wait' } as const;
  if (found === null) return wait;
  if (state.phase === 'shared')
    return state.lostData ? { kind: 'start restoring', known: state.redis } : { kind: 'stay' };
  const isRestoring = found.epoch === restoring;
  if (found.epoch.startsWith(RESTORING) && !isRestoring) return wait;
  const isKnown = found.epoch === knownRedis(state)?.epoch;
  const lacksData = found.epoch === '' || isRestoring || (isKnown && hasLostData(state));
  return { kind: lacksData ? 'restore' : 'merge', into: found };
}

/** Null: this notifier has not used Redis yet. */
export function knownRedis(state: StatePhase): KnownRedis | null {
  return state.phase === 'starting' ? null : state.redis;
}

export function hasLostData(state: StatePhase): boolean {
  return state.phase === 'restoring' || (state.phase !== 'starting' && state.lostData);
}

/** Whether the notifier has waited so long for Redis that it starts to work alone. */
export function isGraceOver(state: StatePhase, graceMs: number, nowMs: number): boolean {
  return state.phase !== 'alone' && waitedMs(state, nowMs) >= graceMs;
}

/** How long the notifier has waited in this phase for Redis, ms. Only failed checks count, not the time in which the process was
 *  suspended. */
export function waitedMs(state: StatePhase, nowMs: number): number {
  return nowMs - (state.phase === 'shared' ? (state.unavailableSinceMs ?? nowMs) : state.sinceMs);
}
