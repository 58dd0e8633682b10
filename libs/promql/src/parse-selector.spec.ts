import { describe, expect, it } from 'vitest';
import { matchesEmpty, checkRegex } from './parse-selector';

describe('matchesEmpty', () => {
  it.each([
    ['.*', true],
    ['a|', true],
    ['(a|b)?', true],
    ['a', false],
    ['(?i)a', false],
    ['(?i)a{0}', true],
  ])('%j: %j', (pattern, isEmpty) => expect(matchesEmpty(pattern)).toBe(isEmpty));

  it('does not try all combinations of empty alternatives', () => {
    const pattern = `${'(|||||||||)'.repeat(80)}x`;
    expect(checkRegex(pattern)).toBeNull();
    expect(matchesEmpty(pattern)).toBe(false);
  });
});
