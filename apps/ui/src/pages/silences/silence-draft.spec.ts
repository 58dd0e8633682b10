import { isUntilResolved, type Silence, UNTIL_RESOLVED } from '@tocsin/api/silences';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import { formatMatcher, type MatchOp } from '@tocsin/labels/matchers/matcher';
import { parseMatcher } from '@tocsin/labels/matchers/parse-matchers';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  findConcurrentChange,
  checkRows,
  type Draft,
  createSilenceFormFromUrl,
  draftFromSilence,
  toLinkParams,
  matcherFromRow,
  restoreDraft,
  rowFromMatcher,
  toPostableSilence,
  type StoredDraft,
  withCondition,
} from './silence-draft';

describe('restoreDraft', () => {
  const initial: Draft = createSilenceFormFromUrl([], 'jane');
  const draft: Draft = { ...initial, comment: 'because' };

  it.each<[string, Partial<StoredDraft> | null, number, Draft | null]>([
    ['returns a recent draft', { draft, atMs: 1_000 }, 60_000, draft],
    ['ignores a draft from yesterday', { draft, atMs: 1_000 }, 86_400_000, null],
    [
      'ignores a draft from before another change',
      { draft: { ...draft, updatedAt: 'then' }, atMs: 1_000 },
      60_000,
      null,
    ],
    ['returns null without a draft', null, 0, null],
    ['ignores a value with another structure', {}, 0, null],
  ])('%s', (_, stored, nowMs, expected) => expect(restoreDraft(stored, initial, nowMs)).toEqual(expected));
});

describe('a silence until resolved', () => {
  const nowMs = Date.UTC(2026, 0, 1);
  const draft: Draft = { ...createSilenceFormFromUrl([['filter', '{a="b"}']], 'jane'), annotations: UNTIL_RESOLVED };
  const silence = { ...toPostableSilence(draft, nowMs), id: '1', status: { state: 'active' }, updatedAt: '' } as const;

  it('stays one in a link to the form, and when it is edited', () => {
    expect(isUntilResolved(silence)).toBe(true);
    expect(isUntilResolved(createSilenceFormFromUrl(toLinkParams(draft), 'omar'))).toBe(true);
    expect(isUntilResolved(draftFromSilence(silence, false, 'omar'))).toBe(true);
  });

  it('is recreated with its duration, because its alerts have resolved', () => {
    expect(isUntilResolved(draftFromSilence(silence, true, 'omar'))).toBe(false);
  });
});

describe('findConcurrentChange', () => {
  const current = {
    ...toPostableSilence(createSilenceFormFromUrl([['filter', '{a="b"}']], 'jane'), 0),
    id: '1',
    updatedAt: 'now',
  } as Silence;

  it.each([
    ['no one changed the silence', { id: '1', updatedAt: 'now' }, null],
    ['someone did', { id: '1', updatedAt: 'before' }, current],
    ['it is a new one', { id: null }, null],
    ['it expired long ago', { id: '2', updatedAt: 'before' }, null],
  ])('%s', (_, draft, expected) => expect(findConcurrentChange(draft, new Map([['1', current]]))).toBe(expected));
});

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
        const draft = { ...createSilenceFormFromUrl([], 'me'), rows: matchers.map(rowFromMatcher) };
        expect(draft.rows.map(matcherFromRow)).toEqual(matchers);
        const silence = JSON.parse(JSON.stringify(toPostableSilence(draft, nowMs))) as Silence;
        expect(silence.matchers.map(matcherFromApi)).toEqual(matchers);
        expect(draftFromSilence(silence, true, 'me').rows.map(matcherFromRow)).toEqual(matchers);
      }),
      { numRuns: 500 },
    );
  });

  it('keeps any valid matcher unchanged in a link to the form', () => {
    fc.assert(
      fc.property(anyMatcher, (matcher) => {
        fc.pre(parseMatcher(formatMatcher(matcher), 'fallback').ok);
        const draft = { ...createSilenceFormFromUrl([], 'me'), rows: [rowFromMatcher(matcher)] };
        expect(createSilenceFormFromUrl(toLinkParams(draft), 'me').rows.map(matcherFromRow)).toEqual([matcher]);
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
  it('matches line breaks with a dot, as the silence will', () => {
    const checked = checkRows([rowFromMatcher({ name: 'a', op: '=~', value: 'x.*' })]);
    expect(checked.ok && checked.matchers[0]?.matches('x\ny')).toBe(true);
  });

  it('returns the error of each row', () => {
    const rows = [
      rowFromMatcher({ name: 'a', op: '=', value: 'b' }),
      rowFromMatcher({ name: 'a', op: '=~', value: '(' }),
    ];
    expect(checkRows(rows)).toEqual({ ok: false, errors: [null, expect.stringContaining('missing closing )')] });
  });
});
