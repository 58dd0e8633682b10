import { describe, expect, it } from 'vitest';
import { ascending, clamp, descending } from './order';

describe('ascending and descending', () => {
  const [late, early, alsoLate] = [
    { name: 'a', atMs: 10 },
    { name: 'b', atMs: 9 },
    { name: 'c', atMs: 10 },
  ];
  const events = [late, early, alsoLate];

  it('sort by a field, and keep the order of equal items', () => {
    expect(events.toSorted(ascending('atMs'))).toEqual([early, late, alsoLate]);
    expect(events.toSorted(descending('atMs'))).toEqual([late, alsoLate, early]);
  });

  it('treat true as larger than false', () => {
    expect(events.toSorted(descending(({ name }) => name === 'c'))).toEqual([alsoLate, late, early]);
  });
});

describe('clamp', () => {
  it.each([
    [0, 1, 3, 1],
    [2, 1, 3, 2],
    [4, 1, 3, 3],
    [2, 3, 1, 1],
  ])('limits %d to the range from %d to %d as %d', (value, min, max, expected) => {
    expect(clamp(value, min, max)).toBe(expected);
  });
});
