import type { Silence } from '@tocsin/api/silences';
import { describe, expect, it } from 'vitest';
import { filterSilences, getSilenceState, sortSilences } from './filter-silences';

const at = (seconds: number): string => new Date(seconds * 1_000).toISOString();
const silence = (
  [startsAt, endsAt, updatedAt]: readonly [number, number, number],
  changes: Partial<Silence> = {},
): Silence => ({
  id: 'a',
  status: { state: 'active' },
  matchers: [{ name: 'node', value: 'db-3', isRegex: false, isEqual: true }],
  createdBy: 'jane',
  comment: 'Disk is being replaced',
  startsAt: at(startsAt),
  endsAt: at(endsAt),
  updatedAt: at(updatedAt),
  ...changes,
});

describe('getSilenceState', () => {
  it.each([
    ['was created after nowMs', [7, 100, 7], 0, 'active'],
    ['was expired after nowMs', [1, 7, 7], 0, 'expired'],
    ['starts later', [50, 100, 7], 10, 'pending'],
    ['has started', [50, 100, 7], 50, 'active'],
    ['has ended', [50, 100, 7], 100, 'expired'],
  ] as const)('of a silence that %s', (_, times, nowSeconds, state) => {
    expect(getSilenceState(silence(times), nowSeconds * 1_000)).toBe(state);
  });
});

describe('filterSilences', () => {
  it.each([
    ['', 1],
    ['JANE db-3 disk', 1],
    ['jane db-4', 0],
  ])('searches for all words of "%s"', (text, count) => {
    expect(filterSilences([silence([1, 100, 1])], 'active', text, 10_000)).toHaveLength(count);
  });
});

describe('sortSilences', () => {
  it.each([
    ['active', 'b a'],
    ['pending', 'a b'],
    ['expired', 'a b'],
  ] as const)('sorts %s silences', (state, ids) => {
    const silences = [silence([1, 9, 1], { id: 'a' }), silence([2, 8, 2], { id: 'b' })];
    expect(
      sortSilences(silences, state)
        .map(({ id }) => id)
        .join(' '),
    ).toBe(ids);
  });
});
