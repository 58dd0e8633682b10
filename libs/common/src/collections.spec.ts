import { describe, expect, it } from 'vitest';
import { addCount, chunk, splitBySize, sumBy } from './collections';

describe('addCount', () => {
  it('counts each key from 0, and returns the new count', () => {
    const counts = new Map<string, number>();
    expect([addCount(counts, 'a'), addCount(counts, 'b', 5), addCount(counts, 'a', 2)]).toEqual([1, 5, 3]);
    expect(Object.fromEntries(counts)).toEqual({ a: 3, b: 5 });
  });
});

describe('sumBy', () => {
  it('adds up the values of the items of any iterable', () => {
    expect(sumBy(new Set(['a', 'bcd']), (text) => text.length)).toBe(4);
  });
});

describe('chunk', () => {
  it.each([
    { items: [], parts: [] },
    { items: [1, 2], parts: [[1, 2]] },
    { items: [1, 2, 3], parts: [[1, 2], [3]] },
  ])('splits $items into $parts', ({ items, parts }) => {
    expect(chunk(items, 2)).toEqual(parts);
  });
});

describe('splitBySize', () => {
  it.each([
    { name: 'returns no part for no item', sizes: [], parts: [] },
    { name: 'fills a part up to the size', sizes: [4, 6, 1], parts: [[4, 6], [1]] },
    { name: 'fills a part up to the length', sizes: [1, 1, 1, 1], parts: [[1, 1, 1], [1]] },
    { name: 'gives an item that is too large its own part', sizes: [11, 1, 12], parts: [[11], [1], [12]] },
  ])('$name', ({ sizes, parts }) => {
    expect(splitBySize(sizes, 3, 10, (size) => size)).toEqual(parts);
  });
});
