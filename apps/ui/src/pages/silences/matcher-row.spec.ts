import type { Silence } from '@tocsin/api/silences';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import { matcherText, type MatchOp } from '@tocsin/labels/matchers/matcher';
import { parseMatcher } from '@tocsin/labels/matchers/parse-matchers';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkRows, matcherFromRow, rowFromMatcher, withCondition } from './matcher-row';
import { draftFromLink, draftFromSilence, draftLink, silenceBody } from './silence-draft';

const nowMs = Date.UTC(2026, 0, 1);

describe('rowFromMatcher', () => {
  const anyText = fc.oneof(
    fc.string({ unit: 'grapheme' }),
    fc.string({ unit: fc.constantFrom('a', '|', '\\', '"', '.', '(', '\n', "'", '{', ',', ' ') }),
  );
  const anyMatcher = fc.record({
    name: anyText.filter((name) => name !== '' && name.isWellFormed()),
    op: fc.constantFrom<MatchOp>('=', '!=', '=~', '!~'),
    value: anyText.filter((value) => value.isWellFormed()),
  });

  it('keeps any matcher unchanged from the form to the API and back', () => {
    fc.assert(
      fc.property(fc.array(anyMatcher, { minLength: 1, maxLength: 4 }), (matchers) => {
        const draft = { ...draftFromLink([], 'me'), rows: matchers.map(rowFromMatcher) };
        expect(draft.rows.map(matcherFromRow)).toEqual(matchers);
        const silence = JSON.parse(JSON.stringify(silenceBody(draft, nowMs))) as Silence;
        expect(silence.matchers.map(matcherFromApi)).toEqual(matchers);
        expect(draftFromSilence(silence, true, 'me').rows.map(matcherFromRow)).toEqual(matchers);
      }),
      { numRuns: 500 },
    );
  });

  it('keeps any valid matcher unchanged in a link to the form', () => {
    fc.assert(
      fc.property(anyMatcher, (matcher) => {
        fc.pre(parseMatcher(matcherText(matcher), 'fallback').ok);
        const draft = { ...draftFromLink([], 'me'), rows: [rowFromMatcher(matcher)] };
        expect(draftFromLink(draftLink(draft), 'me').rows.map(matcherFromRow)).toEqual([matcher]);
      }),
      { numRuns: 500 },
    );
  });

  it.each([
    ['=~', 'a|b\\.c', 'one of', ['a', 'b.c']],
    ['!~', 'a|b', 'none of', ['a', 'b']],
    ['=~', 'a|b.c', 'matches', ['a|b.c']],
    ['=~', 'a', 'matches', ['a']],
    ['=~', 'a|', 'matches', ['a|']],
    ['=', 'a|b', 'is', ['a|b']],
  ] as const)('offers %s "%s" as "%s"', (op, value, condition, values) => {
    expect(rowFromMatcher({ name: 'x', op, value })).toEqual({ name: 'x', condition, values });
  });
});

describe('withCondition', () => {
  it('keeps the values, and escapes them for a regular expression', () => {
    const row = { name: 'x', condition: 'is', values: ['a.b'] } as const;
    expect(withCondition(row, 'one of').values).toEqual(['a.b']);
    expect(withCondition({ ...row, condition: 'one of', values: ['a.b', 'c'] }, 'matches').values).toEqual(['a\\.b|c']);
  });
});

describe('checkRows', () => {
  it('returns the error of each row', () => {
    const rows = [
      rowFromMatcher({ name: 'a', op: '=', value: 'b' }),
      rowFromMatcher({ name: 'a', op: '=~', value: '(' }),
    ];
    expect(checkRows(rows)).toEqual({ ok: false, errors: [null, expect.stringContaining('missing closing )')] });
  });
});
