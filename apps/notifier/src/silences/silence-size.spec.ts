import { describe, expect, it } from 'vitest';
import { silenceSizeBytes } from './silence-size';
import { aMatcher, aSilence } from './testing/a-silence';

const secondMs = 1_000;
const empty = aSilence({
  id: '',
  matcherSets: [],
  createdBy: '',
  comment: '',
  startsAtMs: 0,
  endsAtMs: 0,
  updatedAtMs: 0,
});

// Expected sizes are calculated by hand: tag, length and content of each field.
describe('silenceSizeBytes', () => {
  it.each<[string, Parameters<typeof silenceSizeBytes>[0], number]>([
    ['four empty times', empty, 2 + 3 * 2 + 2],
    ['a text', { ...empty, comment: 'abc' }, 10 + 5],
    ['the bytes of a text, not its characters', { ...empty, comment: 'ü🔔' }, 10 + 8],
    ['a long text, whose length takes two bytes', { ...empty, comment: 'x'.repeat(200) }, 10 + 203 + 1],
    ['a time of today, whose seconds take five bytes', { ...empty, updatedAtMs: 1_767_225_600 * secondMs }, 10 + 6],
    ['a fraction of a second, whose nanoseconds take five bytes', { ...empty, updatedAtMs: 500 }, 10 + 6],
    ['a time before 1970, which takes ten bytes', { ...empty, updatedAtMs: -1 * secondMs }, 10 + 11],
    ['annotations, including empty texts', { ...empty, annotations: { a: '1', b: '' } }, 10 + 8 + 7],
    ['a matcher with =, whose type is omitted', { ...empty, matcherSets: [[aMatcher('a=1')]] }, 10 + 2 + 2 + 6],
    [
      'matchers with other operators',
      { ...empty, matcherSets: [[aMatcher('a!=1'), aMatcher('b=~')]] },
      10 + 2 + 10 + 7,
    ],
  ])('counts %s', (_, silence, bytes) => expect(silenceSizeBytes(silence, 0)).toBe(bytes));

  it('counts the time of deletion', () => {
    expect(silenceSizeBytes(empty, 1_000)).toBe(silenceSizeBytes(empty, 0) + 2);
  });
});
