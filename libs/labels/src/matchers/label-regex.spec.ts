import { randomRuns } from '@tocsin/common/testing/random-runs';
import fc from 'fast-check';
import { RE2JS } from 're2js';
import { describe, expect, it } from 'vitest';
import {
  checkPattern,
  compileLabelRegex,
  type LabelRegex,
  compileNativePattern,
  type PatternSource,
  analyzeRegexLiterals,
  checkMatcherSize,
} from './label-regex';

function compiled(pattern: string, source?: PatternSource): LabelRegex {
  const result = compileLabelRegex(pattern, source);
  if (!result.ok) throw new Error(result.error);
  return result.regex;
}

const NAMES = Array.from({ length: 1_000 }, (_, at) => `${(at * 7_919).toString(36)}-web.eu-west-1.example.com`);

const pieces = [
  'a',
  'b',
  'ab',
  '.',
  '.*',
  '.+',
  '|',
  '(',
  ')',
  '(?:',
  '(a|b-)',
  '(|a)',
  '\\.',
  '\\|',
  '\\\\',
  '\\-',
  '\n',
  '😀',
  '?',
  '[ab]',
  '[^a-b]',
  '*',
  '+',
  '^',
  '$',
  '{2}',
  '\\d',
  '\\x61',
  '[[:alpha:]]',
  '[]a]',
  '[\\]a]',
  '[(',
  ']',
  '(?i)',
  '(?m)',
  '\\b',
  '\\B',
];

describe('compileRegex', () => {
  it('matches the same values as RE2 for all kinds of patterns, and knows their start and end', () => {
    const pattern = fc.string({ unit: fc.constantFrom(...pieces), maxLength: 6 });
    const value = fc.string({
      unit: fc.constantFrom('a', 'b', '.', '|', '\\', '-', '\n', '😀', '\r', ']'),
      maxLength: 6,
    });
    fc.assert(
      fc.property(pattern, fc.array(value, { minLength: 8, maxLength: 8 }), (source, values) => {
        const ours = compileLabelRegex(source);
        fc.pre(ours.ok && checkPattern(source).ok);
        const ofQuery = compiled(source, 'query');
        const { test, prefix, suffix } = compiled(source);
        const re2 = RE2JS.compile(`^(?:${source})$`);
        for (const text of [...values, '', 'a', 'ab', 'a\n', '\n']) {
          const isMatch = re2.test(text);
          expect(test(text), JSON.stringify({ source, text })).toBe(isMatch);
          expect(ofQuery.test(text), JSON.stringify({ source, text })).toBe(isMatch);
          if (isMatch)
            expect(text.startsWith(prefix) && text.endsWith(suffix), JSON.stringify({ source, text })).toBe(true);
        }
      }),
      { numRuns: randomRuns(3_000) },
    );
  });

  it.each([
    ['api', ['api']],
    ['api|web', ['api', 'web']],
    ['(api|web|)', ['api', 'web', '']],
    ['(?:a\\.b|c)', ['a.b', 'c']],
    ['', ['']],
    ['(?i)api', null],
    ['a\\|b', ['a|b']],
    ['a\\|b|c', ['a|b', 'c']],
    ['^api$', ['api']],
    ['^(api|web)$', ['api', 'web']],
    ['api-(a|b)', null],
    ['api.*', null],
  ])('finds the literals of %j', (pattern, literals) => {
    const known = compiled(pattern).literals;
    expect(known && [...known]).toEqual(literals);
  });

  it.each([
    ['node-.*', 'node-'],
    ['^node\\..+', 'node.'],
    ['node-[0-9]+', 'node-'],
    ['nodes?', 'node'],
    ['node-(a|b)', 'node-'],
    ['a.|b', ''],
    ['.*node', ''],
  ])('finds the prefix of %j', (pattern, prefix) => expect(analyzeRegexLiterals(pattern)).toMatchObject({ prefix }));

  it.each([
    ['.*node', 'node'],
    ['.+-node\\.example', '-node.example'],
    ['node', ''],
    ['node.*', ''],
    ['.*node.*', ''],
    ['.*(node|pod)', ''],
    ['[a-c]+-node\\.x$', '-node.x'],
    ['(a|b)-node', '-node'],
    ['pod-.-nodes?', ''],
  ])('finds the suffix of %j', (pattern, suffix) => expect(analyzeRegexLiterals(pattern)).toMatchObject({ suffix }));

  it.each([
    ['a*', { ok: true, findsEmpty: true }],
    ['b|$', { ok: true, findsEmpty: true }],
    ['a', { ok: true, findsEmpty: false }],
    ['a.b|', { ok: true, findsEmpty: true }],
    ['(a.b|c)', { ok: true, findsEmpty: false }],
    ['[', { ok: false, error: 'error parsing regexp: missing closing ]: `[`' }],
    ['a\\', { ok: false, error: 'error parsing regexp: trailing backslash at end of expression: ``' }],
    ['a)(?:b', { ok: false, error: 'error parsing regexp: unexpected ): `a)(?:b`' }],
  ])('checks %j without anchors', (pattern, result) => expect(checkPattern(pattern)).toEqual(result));

  it.each([
    ['.*', 'a\nb', false],
    ['.*', '', true],
    ['.+', '', false],
    ['.+', '\u2028', true],
    ['a.*', 'a\n', false],
    ['.+a.+', 'aaa', true],
    ['.+a.+', 'baa', true],
    ['.+a.+', 'aa', false],
    ['.+.+', '😀', false],
    ['(?s).*', 'a\nb', true],
    ['a$', 'a\n', false],
    ['a-[^b]', 'a-\n', true],
    ['a.[0-9]', 'a\r1', true],
    ['a.b', 'a😀b', true],
    ['[a-c]?x', 'x', true],
    ['(?P<n>a|b)(?<n>c|d)', 'bd', true],
    ['\\(?P<n>(?P<m>a|b)(?P<m>c|d)', 'P<n>ac', true],
    ['a.b|c.d', 'c-d', true],
    ['a.b|c.d', 'c\nd', false],
    ['a.b|c.d', 'a.d', false],
    ['(a.b|\\.c\\|)', '.c|', true],
    ['(a.b|\\.c\\|)', 'xc|', false],
    ['a.b|', '', true],
  ])('%j on %j gives %j', (pattern, value, matches) => expect(compiled(pattern).test(value)).toBe(matches));

  // As Go's regexp.Compile("^(?:" + pattern + ")$") says.
  it.each([
    ['a(', 'missing closing ): `^(?:a()$`'],
    ['a)', 'unexpected ): `^(?:a))$`'],
    ['[a', 'missing closing ]: `[a)$`'],
    ['*a', 'missing argument to repetition operator: `*`'],
    ['a**', 'invalid nested repetition operator: `**`'],
    ['a{1001}', 'invalid repeat count: `{1001}`'],
    ['[z-a]', 'invalid character class range: `z-a`'],
    ['\\q', 'invalid escape sequence: `\\q`'],
    ['(?=a)', 'invalid or unsupported Perl syntax: `(?=`'],
    ['(?<=a)', 'invalid named capture: `(?<=a))$`'],
    ['\\p{Foo}', 'invalid character class range: `\\p{Foo}`'],
    ['(a{1000}){1000}', 'invalid repeat count: `{1000}`'],
    ['(?P<a b>x)', 'invalid named capture: `(?P<a b>`'],
  ])('rejects %s', (pattern, problem) => {
    expect(compileLabelRegex(pattern)).toEqual({ ok: false, error: `error parsing regexp: ${problem}` });
  });

  it('needs linear time where backtracking is exponential', () => {
    expect(compiled('(a+)+b').test('a'.repeat(5000))).toBe(false);
    expect(compiled('a*a*a*a*b').test('a'.repeat(5000))).toBe(false);
    expect(compiled('.*.*ab').test('a'.repeat(50_000))).toBe(false);
  });

  it('gives up patterns of silences and queries that need too many steps, but not those of files', () => {
    const pattern = '[ab]*a[ab]{100}';
    let bits = 1;
    const next = (): string => ((bits = (bits * 16_807) % 2_147_483_647) % 2 === 0 ? 'a' : 'b');
    const value = `${Array.from({ length: 50_000 }, next).join('')}a${'b'.repeat(100)}`;
    expect(compiled(pattern, 'silence').test(value)).toBe(false);
    expect(compiled(pattern, 'silence').test(value, true)).toBe(true);
    expect(() => compiled(pattern, 'query').test(value)).toThrow('takes too long to compare');
    expect(compiled(pattern, 'file').test(value)).toBe(true);
  });

  it('still compares short values after a long one was too much, also with a thousand names', () => {
    const silence = compiled(`(${NAMES.join('|')}):\\d{4}|[ab]*a[ab]{100}`, 'silence');
    const long = Array.from({ length: 10_000 }, (_, at) => at.toString(2).replaceAll('1', 'a').replaceAll('0', 'b'));
    expect(silence.test(`${long.join('')}c`, true)).toBe(true);
    expect(NAMES.filter((name) => !silence.test(`${name}:9100`))).toEqual([]);
  });

  it.each([
    ['.*timeout.*', true],
    ['a.*time.*out.*b', true],
    ['.*out.*time.*', false],
    ['.*timeout', false],
    ['.*bb.*timeout.*', false],
  ])('finds plain texts in values of any length: %j', (pattern, isMatch) => {
    const value = `${'a'.repeat(900_000)}\ntimeout${'b'.repeat(100_000)}`;
    expect(compiled(pattern, 'silence').test(value, !isMatch)).toBe(isMatch);
  });

  it.each(['.*(error|timeout).*', '(?i).*\\b\\d+ ERRORS.*'])(
    'never gives up %j, also with long values after other patterns have used up the time',
    (pattern) => {
      const value = `${'GET /api/v1?x=y failed with 503; trying again. '.repeat(1_300)}12 errors`;
      const slow = Array.from({ length: 10_000 }, (_, at) => at.toString(2)).join('');
      expect(compiled('.*1.{500}[x]', 'silence').test(slow, true)).toBe(true);
      expect(() => compiled('.*1.{500}[x]', 'query').test(slow)).toThrow('takes too long');
      for (const source of ['silence', 'query'] as const) {
        const regex = compiled(pattern, source);
        expect(Array.from({ length: 20 }, () => regex.test(value))).not.toContain(false);
      }
    },
  );

  it('does not let plain texts overlap', () => {
    const half = 'a'.repeat(300);
    expect([`${half}a`, half + half].map((value) => compiled(`${half}.*${half}`).test(value))).toEqual([false, true]);
  });
});

describe('checkMatcherSize', () => {
  it.each([
    ['(?i)node-[a-f0-9]{8}(-[a-f0-9]{4}){3}', false],
    [`${'a|'.repeat(50_000)}`, false],
    [`(${'a|'.repeat(5_000)}):.*`, false],
    [`(${'a|'.repeat(20_000)}):.*`, true],
    [`(${NAMES.join('|')}):\\d{4}`, false],
    ['a|'.repeat(300_000), true],
    ['(a|b?){999}'.repeat(10), true],
    ['((a{10}b){10}c){10}'.repeat(5), true],
    ['\\pL'.repeat(20), true],
    ['(?i)[B-𞥂]'.repeat(20), true],
  ])('%.40s: %j', (pattern, isTooLarge) =>
    expect(checkMatcherSize([{ op: '=~', value: pattern }]) !== null).toBe(isTooLarge),
  );

  it.each([
    ['=', 256],
    ['!~', 32],
  ])('counts all matchers together: %s %i times', (op, most) => {
    const whyNot = (length: number) => checkMatcherSize(Array.from({ length }, () => ({ op, value: 'a.*' })));
    expect([whyNot(most), whyNot(most + 1)]).toEqual([null, expect.stringContaining('too many')]);
  });

  it('does not concern files', () => {
    expect(compiled(`(${'a|'.repeat(20_000)}):.*`).test('a:9100')).toBe(true);
  });
});

describe('compileNativePattern', () => {
  it.each([
    ['node-[0-9]+\\.example', true],
    ['eu-central-[1-4]', true],
    ['pod-.', true],
    ['a\\*😀?', true],
    ['.*a.*', true],
    ['a+b+c+', false],
    ['(db|web)-.+', true],
    ['(a|b)+', false],
    ['(a|b){2}', false],
    ['(a|b)(a|b)(a|b)', false],
    ['a|b', false],
    ['(a)b*', false],
    ['a+?', false],
    ['a{2}', false],
    ['[b-a]', false],
    ['[\\w]', false],
    ['[[:alpha:]]', false],
    ['\\d', false],
    ['a]', false],
  ])('%j is translated: %j', (pattern, isTranslated) =>
    expect(compileNativePattern(pattern) !== null).toBe(isTranslated),
  );
});
