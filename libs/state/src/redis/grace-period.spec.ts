import { describe, expect, it } from 'vitest';
import { GracePeriod } from './grace-period';

/** Checks once a second. `seconds` are the lengths of alternating runs of failed and passed checks. */
function play(...seconds: number[]) {
  const grace = new GracePeriod(30_000);
  let nowMs = 0;
  const check = (hasPassed: boolean, tookMs = 0): void => {
    nowMs += 1_000 + tookMs;
    grace.recordCheck({ hasPassed, startedAtMs: nowMs - tookMs, timeoutMs: 2_000 }, nowMs);
  };
  for (const [index, length] of seconds.entries()) {
    for (let second = 0; second < length; second++) check(index % 2 === 1);
  }
  return { grace, check };
}

describe('GracePeriod', () => {
  it.each([
    ['a failure within the period', [30], false, false],
    ['a longer failure', [31], true, false],
    ['the first recovery from it', [60, 1], false, false],
    ['a relapse soon after that', [60, 20, 1, 9], true, true],
    ['ten seconds without another relapse', [60, 20, 1, 10], false, false],
    ['a new failure long after it', [600, 30, 1], false, false],
    ['short failures with short recoveries', [1, 9, 1, 9, 1, 9, 1], true, true],
    ['short failures with long recoveries', [7, 10, 7, 10, 7, 10, 7], false, false],
    ['long failures with a shorter recovery', [25, 15, 1], true, true],
  ])('judges %s', (_, seconds, isOver, isRelapsing) => {
    const { grace } = play(...seconds);
    expect([grace.isOver, grace.isRelapsing]).toEqual([isOver, isRelapsing]);
  });

  it("doesn't blame Redis if a busy process keeps missing single responses", () => {
    const { grace, check } = play();
    for (let round = 0; round < 20; round++) {
      check(false, 4_000);
      check(true);
    }
    expect(grace.hasBegun).toBe(false);
    for (let round = 0; round < 10; round++) check(false, 4_000);
    expect(grace.isOver).toBe(true);
  });

  it.each([3_600_000, -3_600_000])('continues after the clock has jumped by %d ms', (jumpMs) => {
    const { grace, check } = play(20);
    check(false, jumpMs);
    expect(grace.isOver).toBe(false);
    for (let second = 0; second < 11; second++) check(false);
    expect(grace.isOver).toBe(true);
  });
});
