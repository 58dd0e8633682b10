import { describe, expect, it } from 'vitest';
import { type LocalState } from './local-state.store';
import {
  planNextStep,
  applyCheck,
  type RedisCheck,
  toRestoringEpoch,
  type StatePhase,
  type OutageStep,
} from './state-phase';

const POSITION = 10;
const redis = { epoch: 'e1', checks: 5 };
const local = {} as LocalState;

const PHASES = {
  starting: { phase: 'starting', sinceMs: 0 },
  shared: { phase: 'shared', sinceMs: 0, redis, lostData: false },
  restoring: { phase: 'restoring', sinceMs: 0, redis, local },
  outage: { phase: 'outage', sinceMs: 0, redis, local, lostData: false },
  outageSinceStart: { phase: 'outage', sinceMs: 0, redis: null, local, lostData: false },
} satisfies Record<string, StatePhase>;

const FOUND = {
  'is unavailable': null,
  'has all its data': { epoch: 'e1', position: 10, checks: 6 },
  'has no data': { epoch: '', position: 0, checks: 1 },
  'lost its latest alerts': { epoch: 'e1', position: 9, checks: 6 },
  'lost its latest writes, but no alerts': { epoch: 'e1', position: 10, checks: 5 },
  'was restored by another notifier': { epoch: 'e2', position: 20, checks: 6 },
  'is being restored by another notifier': { epoch: toRestoringEpoch('other'), position: 20, checks: 6 },
  'is being restored by this notifier': { epoch: toRestoringEpoch('self'), position: 20, checks: 6 },
} satisfies Record<string, RedisCheck | null>;

const check = (state: StatePhase, found: RedisCheck | null): StatePhase =>
  applyCheck(state, { found, position: POSITION });
const step = (state: StatePhase, found: RedisCheck | null, isGraceOver = false): OutageStep['kind'] =>
  planNextStep(state, found, { restoring: toRestoringEpoch('self'), isGraceOver }).kind;

describe('planNextStep', () => {
  it.each<[keyof typeof FOUND, ...OutageStep['kind'][]]>([
    // starting, shared, restoring, alone, alone since the start
    ['is unavailable', 'wait', 'wait', 'wait', 'wait', 'wait'],
    ['has all its data', 'merge', 'stay', 'restore', 'merge', 'merge'],
    ['has no data', 'restore', 'start restoring', 'restore', 'restore', 'restore'],
    ['lost its latest alerts', 'merge', 'start restoring', 'restore', 'restore', 'merge'],
    ['lost its latest writes, but no alerts', 'merge', 'start restoring', 'restore', 'restore', 'merge'],
    ['was restored by another notifier', 'merge', 'start restoring', 'merge', 'merge', 'merge'],
    ['is being restored by another notifier', 'wait', 'start restoring', 'wait', 'wait', 'wait'],
    ['is being restored by this notifier', 'restore', 'start restoring', 'restore', 'restore', 'restore'],
  ])('decides in each phase what follows when Redis %s', (name, ...steps) => {
    const found = FOUND[name];
    expect(Object.values(PHASES).map((state) => step(check(state, found), found))).toEqual(steps);
  });

  it.each<[keyof typeof FOUND, ...OutageStep['kind'][]]>([
    ['is unavailable', 'enter outage mode', 'enter outage mode', 'enter outage mode', 'wait', 'wait'],
    [
      'is being restored by another notifier',
      'enter outage mode',
      'start restoring',
      'enter outage mode',
      'wait',
      'wait',
    ],
    ['has all its data', 'merge', 'stay', 'restore', 'merge', 'merge'],
  ])('decides in each phase what follows when Redis %s after the grace period', (name, ...steps) => {
    const found = FOUND[name];
    expect(Object.values(PHASES).map((state) => step(check(state, found), found, true))).toEqual(steps);
  });
});

describe('applyCheck', () => {
  it.each(['shared', 'outage'] as const)('remembers in the phase %s that Redis lost data', (phase) => {
    const lost = check(PHASES[phase], FOUND['lost its latest writes, but no alerts']);
    expect(check(lost, FOUND['has all its data'])).toMatchObject({ lostData: true, redis });
  });

  it('compares each check with the one before', () => {
    const found = FOUND['has all its data'];
    const state = check(PHASES.shared, found);
    expect(state).toMatchObject({ lostData: false });
    expect(check(state, found)).toMatchObject({ lostData: true });
  });
});
