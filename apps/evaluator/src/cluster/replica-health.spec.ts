import { describe, expect, it } from 'vitest';
import { applyTargets, HEALTHY } from './replica-health';

const DEFAULT_JOB = { intervalMs: 60_000, timeoutMs: 10_000 };

type Counts = readonly [total: number, up: number, othersUp: number];

/** Returns the first second of three minutes in which a shortfall is confirmed, or null if there is none. */
function findConfirmation(count: (second: number) => Counts, jobs = [DEFAULT_JOB]): number | null {
  let health = HEALTHY;
  for (let second = 0; second < 180; second++) {
    const [total, up, othersUp] = count(second);
    health = applyTargets(health, { own: { total, up, down: total - up }, othersUp, jobs }, second * 1_000);
    if (health.shortfall?.isConfirmed) return second;
  }
  return null;
}

/** Returns how many of 60 dead targets still count as up, if one is scraped each second. */
const countRemaining = (second: number) => Math.min(60, Math.max(0, 60 - second));

describe('a shortfall with the default scrape interval', () => {
  it.each<[string, (second: number) => Counts, number]>([
    ['the only target times out at the latest possible time', (second) => [1, second < 70 ? 1 : 0, 1], 85],
    ['all targets are lost', (second) => [60, countRemaining(second), 60], 22],
    ['one of three targets fails twice', () => [3, 2, 3], 75],
  ])('is confirmed if %s', (_, count, second) => {
    expect(findConfirmation(count)).toBe(second);
  });

  it('does not wait for a job that is scraped hourly', () => {
    expect(findConfirmation(() => [5, 1, 5], [DEFAULT_JOB, { ...DEFAULT_JOB, intervalMs: 3_600_000 }])).toBe(15);
  });

  it.each<[string, (second: number) => Counts]>([
    ['the targets die for everyone', (second) => [60, countRemaining(second), countRemaining(second - 3)]],
    ['one scrape of three fails', (second) => [3, second < 60 ? 2 : 3, 3]],
    ['another evaluator discovers new targets first', (second) => (second < 60 ? [5, 5, 9] : [9, 9, 9])],
  ])('is not confirmed if %s', (_, count) => {
    expect(findConfirmation(count)).toBeNull();
  });
});
