import { describe, expect, it } from 'vitest';
import type { Shift } from './on-call';
import { applyPlannedShifts, listEndChoices, listSwapChoices } from './overrides';

const HOUR_MS = 3_600_000;

/** Times are hours since 1970-01-01 00:00 UTC. */
function aShift(person: string | null, from: number, to: number): Shift {
  return { schedule: 'db', person, fromMs: from * HOUR_MS, toMs: to * HOUR_MS, isOverride: false };
}

describe('applyPlannedShifts', () => {
  it('cuts the shifts of other people, fills gaps, and leaves own shifts alone', () => {
    const shifts = [aShift('alice', 0, 4), aShift('bob', 4, 6), aShift(null, 6, Infinity)];
    expect(applyPlannedShifts(shifts, [{ person: 'bob', fromMs: 2 * HOUR_MS, toMs: 8 * HOUR_MS }])).toEqual([
      aShift('alice', 0, 2),
      { ...aShift('bob', 2, 4), isOverride: true },
      aShift('bob', 4, 6),
      { ...aShift('bob', 6, 8), isOverride: true },
      aShift(null, 8, Infinity),
    ]);
  });
});

describe('listEndChoices', () => {
  it.each([
    [21, ['shift 21']],
    [30, ['soon 22', 'shift 30']],
    [100, ['soon 22', 'morning 33', 'shift 100']],
    [Infinity, ['soon 22', 'morning 33']],
  ])('offers only ends within a shift that lasts until hour %d', (end, expected) => {
    const choices = listEndChoices(aShift('alice', 0, end), 20 * HOUR_MS, 'utc');
    expect(choices.map(({ choice, endMs }) => `${choice} ${endMs / HOUR_MS}`)).toEqual(expected);
  });
});

describe('listSwapChoices', () => {
  it('starts with the next shift of someone else, and leaves out gaps and shifts that have begun or never end', () => {
    const own = aShift('bob', 2, 3);
    const before = [aShift('alice', 0, 1), aShift('carol', 1, 2)];
    const after = [aShift(null, 3, 4), aShift('dave', 4, 5), aShift('bob', 5, 6), aShift('erin', 6, Infinity)];
    expect(listSwapChoices([...before, own, ...after], own, 1).map(({ person }) => person)).toEqual(['dave', 'carol']);
  });
});
