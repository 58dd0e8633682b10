import { describe, expect, it } from 'vitest';
import { ProgressCheck, stepThroughTime } from './progress';

describe('ProgressCheck', () => {
  const run = (maxStalledRounds: number, times: readonly number[]) => (): void => {
    const progress = new ProgressCheck('the loop', maxStalledRounds);
    for (const atMs of times) progress.step(atMs);
  };

  it.each([
    ['advances', 0, [-5, 0, 1, Infinity]],
    ['stays at each time no longer than it may', 2, [1, 1, 1, 2, 2, 2]],
  ])('accepts a loop that %s', (_, max, times) => expect(run(max, times)).not.toThrow());

  it.each([
    ['stands still', 0, [1, 1]],
    ['goes back', 0, [2, 1]],
    ['has no valid time', 0, [NaN]],
    ['stays at one time for too long', 2, [1, 1, 1, 1]],
    ['goes back and forth', 2, [2, 1, 2, 1]],
  ])('stops a loop that %s', (_, max, times) => expect(run(max, times)).toThrow('the loop makes no progress'));
});

describe('stepThroughTime', () => {
  it('includes the start, but not the end', () => expect([...stepThroughTime(10, 40, 10)]).toEqual([10, 20, 30]));

  it.each([
    [0, 0],
    [0, -1],
    [2 ** 60, 1],
    [-Infinity, 1],
  ])('throws if it starts at %d with steps of %d', (fromMs, stepMs) => {
    expect(() => [...stepThroughTime(fromMs, Infinity, stepMs)]).toThrow('makes no progress');
  });
});
