import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { redisKeys } from './redis-keys';

const doc = readFileSync(new URL('../../../../docs/contributing/internals.md', import.meta.url), 'utf8');

/** Keys with numbers for their variable parts. */
const inCode = Object.values(redisKeys()).map((key) => (key as (...parts: string[]) => string)('<1>', '<2>'));
const inDoc = [...doc.matchAll(/^\| `(\{[^`]+)`/gm)].map(([, key = '']) => {
  let number = 0;
  return key.replace(/<[^>]+>/g, () => `<${++number}>`);
});

describe('redisKeys', () => {
  it('are documented in docs/contributing/internals.md, in the same order', () => expect(inDoc).toEqual(inCode));

  it('have the hash tag of their installation', () => {
    for (const key of Object.values(redisKeys('mine')))
      expect((key as (...parts: string[]) => string)('a', 'b')).toMatch(/^\{mine\}:[^{}]*$/);
  });
});
