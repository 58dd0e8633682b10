import { describe, expect, it } from 'vitest';
import { encodeHealth, HEALTHY } from '../../cluster/replica-health';
import { aRuleGroup } from '../../testing/a-rule-group';
import {
  getLatestEvaluationTime,
  METRICS_SINCE,
  countMissedEvaluations,
  getNextEvaluationTime,
  choosePreferredInstance,
  listCandidates,
  getSchedule,
} from './group-schedule';

const minute = { intervalMs: 60_000, phaseMs: 17_250 };

describe('getLatestEvaluationTime, getNextEvaluationTime', () => {
  it.each([
    ['at an evaluation time', 60_000 + 17_250, 77_250, 137_250],
    ['just before an evaluation time', 77_249, 17_250, 77_250],
    ['just after an evaluation time', 77_251, 77_250, 137_250],
    [
      'long after the epoch',
      Date.UTC(2026, 0, 1) + 1,
      Date.UTC(2025, 11, 31, 23, 59, 17, 250),
      Date.UTC(2026, 0, 1, 0, 0, 17, 250),
    ],
    ['before the phase of the epoch', 0, -42_750, 17_250],
  ])('%s', (_, nowMs, evaluationTimeMs, nextMs) => {
    expect([getLatestEvaluationTime(minute, nowMs), getNextEvaluationTime(minute, nowMs)]).toEqual([
      evaluationTimeMs,
      nextMs,
    ]);
  });
});

describe('countMissedEvaluations', () => {
  it.each([
    ['0 if it is on time', 77_250, 77_250, 0],
    ['0 within the interval', 77_250, 137_249, 0],
    ['the number of passed evaluation times', 77_250, 77_250 + 180_000, 3],
    ['0 for an earlier evaluation time', 137_250, 77_250, 0],
  ])('returns %s', (_, dueMs, evaluationTimeMs, missed) => {
    expect(countMissedEvaluations(minute, dueMs, evaluationTimeMs)).toBe(missed);
  });
});

describe('getSchedule', () => {
  it('derives the phase from file and name, and spreads groups over the interval', () => {
    const phase = (name: string, file = 'a.yml') =>
      getSchedule({ file, name, intervalMs: 60_000, evalOffsetMs: null }).phaseMs;
    expect(phase('g')).toBe(phase('g'));
    expect(phase('g')).not.toBe(phase('g', 'b.yml'));
    const quarters = [0, 0, 0, 0];
    for (let n = 0; n < 400; n++) quarters[Math.floor(phase(`group-${n}`) / 15_000)]!++;
    expect(Math.min(...quarters)).toBeGreaterThan(70);
  });

  it.each([
    [10_000, 10_000],
    [-5_000, 55_000],
  ])('converts eval_offset %s to phase %s', (evalOffsetMs, phaseMs) => {
    expect(getSchedule({ file: 'a', name: 'g', intervalMs: 60_000, evalOffsetMs })).toEqual({
      intervalMs: 60_000,
      phaseMs,
    });
  });
});

const live = (...names: string[]) => names.map((name) => ({ name, address: '' }));
const groups = Array.from({ length: 300 }, (_, n) => `group-${n}`);

describe('choosePreferredInstance', () => {
  it('returns null without live instances', () => {
    expect(choosePreferredInstance('g', [])).toBeNull();
  });

  it('distributes groups evenly, regardless of the order of instances', () => {
    const counts = new Map<string | null, number>();
    for (const group of groups) {
      const name = choosePreferredInstance(group, live('a-1', 'a-2', 'a-3'));
      expect(choosePreferredInstance(group, live('a-3', 'a-1', 'a-2'))).toBe(name);
      counts.set(name, (counts.get(name) ?? 0) + 1);
    }
    for (const name of ['a-1', 'a-2', 'a-3']) expect(counts.get(name)).toBeGreaterThan(60);
  });

  it('moves only the groups of an instance that leaves', () => {
    for (const group of groups) {
      const before = choosePreferredInstance(group, live('a', 'b', 'c'));
      const after = choosePreferredInstance(group, live('a', 'c'));
      if (before !== 'b') expect(after).toBe(before);
    }
  });
});

describe('listCandidates', () => {
  const HOUR_MS = 3_600_000;

  it.each([
    ['has few metrics', 90 * HOUR_MS, 99 * HOUR_MS, ['a']],
    ['has all that rules read, as the others do', 1 * HOUR_MS, 70 * HOUR_MS, ['a', 'b']],
    ['started with the others', 99 * HOUR_MS, 99 * HOUR_MS + 60_000, ['a', 'b']],
    ['started before them', 99 * HOUR_MS, 90 * HOUR_MS, ['b']],
  ])('respects that an instance %s', (_, sinceMs, otherSinceMs, expected) => {
    const instances = live('a', 'b').map((instance, at) => {
      return { ...instance, details: { [METRICS_SINCE]: String([sinceMs, otherSinceMs][at]) } };
    });
    expect(listCandidates(aRuleGroup(), instances, 100 * HOUR_MS).map(({ name }) => name)).toEqual(expected);
  });

  it.each([
    [false, 'old'],
    [true, 'new'],
  ])('prefers a new store to one that misses targets only once that is confirmed (%s)', (isConfirmed, name) => {
    const health = encodeHealth({ ...HEALTHY, shortfall: { sinceMs: 99 * HOUR_MS, reachedAtStart: 0, isConfirmed } });
    const instances = [
      { name: 'old', address: '', details: health },
      { name: 'new', address: '', details: { [METRICS_SINCE]: String(99 * HOUR_MS) } },
    ];
    expect(listCandidates(aRuleGroup(), instances, 100 * HOUR_MS)).toMatchObject([{ name }]);
  });
});
