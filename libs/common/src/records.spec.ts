import { describe, expect, it } from 'vitest';
import { filterEntries, mapValues } from './records';

describe('mapValues and filterEntries', () => {
  it('treat __proto__ like any other name', () => {
    const record = { ['__proto__']: 1, other: 2 };
    expect(JSON.stringify(mapValues(record, (value) => value * 2))).toBe('{"__proto__":2,"other":4}');
    expect(JSON.stringify(filterEntries(record, (name) => name !== 'other'))).toBe('{"__proto__":1}');
  });
});
