import { describe, expect, it } from 'vitest';
import { toCanonicalHeaderName } from './header-name';

describe('toCanonicalHeaderName', () => {
  it.each([
    ['x-a-b', 'X-A-B'],
    ['SUBJECT', 'Subject'],
    ['d e', 'd e'],
  ])('turns %j into %j', (name, expected) => expect(toCanonicalHeaderName(name)).toBe(expected));
});
