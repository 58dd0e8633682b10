import { testSeed } from '@tocsin/common/testing/random-runs';
import { anyCharacter } from '@tocsin/go/testing/any-character';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Expression } from './ast';
import { listSelectors } from './expressions';
import { ALL_FEATURES } from './features';
import { parseExpression, parseMetricSelector } from './parse-expression';
import { printExpression } from './print-expression';
import { randomExpression } from './testing/random-expression';
import { KEYWORDS } from './tokens';

// A failed run prints its seed; set TOCSIN_SEED to repeat it.
const isLong = process.env['TOCSIN_LONG'] === '1';
const seed = testSeed();
const runs = (count: number, longCount: number) => ({ seed, numRuns: isLong ? longCount : count });
const timeout = 3_600_000;

describe(`random expressions with seed ${seed}`, () => {
  it('are unchanged after printing and parsing', { timeout }, () => {
    const any = fc.oneof(randomExpression.vector, randomExpression.scalar, randomExpression.matrix);
    fc.assert(
      fc.property(any, (expression) => {
        const parsed = parseExpression(printExpression(expression), ALL_FEATURES);
        expect(parsed.ok ? withoutPlaces(parsed.expression) : parsed.error).toEqual(withoutPlaces(expression));
      }),
      runs(700, 100_000),
    );
  });
});

describe(`random texts with seed ${seed}`, () => {
  const signs = '( ( ) ) { } [ ] , : = == != =~ !~ < > </ + - * / % ^ @ ! ; $ é # . \\ \n " \' `'.split(' ');
  const literals = '1 0x1f 1e3 5m 1h30m .5 "a" \'b\' `c` "\\x41" "\\" foo a:b rate time {a="b"} [5m] [1h:] (x)'.split(
    ' ',
  );
  const words = fc.constantFrom(...signs, ...literals, ...KEYWORDS.keys());
  const texts = fc.oneof(
    fc.array(words, { maxLength: 20 }).map((parts) => parts.join(' ')),
    fc.array(words, { maxLength: 20 }).map((parts) => parts.join('')),
    fc.string({ unit: anyCharacter }),
  );

  it('give an expression or an error with a position', { timeout }, () => {
    fc.assert(
      fc.property(texts, (text) => {
        const parsed = parseExpression(text, ALL_FEATURES);
        if (parsed.ok) listSelectors(parsed.expression);
        else expect(parsed.error).toMatch(/^(?:\d+:\d+|unknown position): parse error: ./);
        parseMetricSelector(text);
      }),
      runs(2_000, 1_000_000),
    );
  });
});

describe('long texts', () => {
  const times = 120_000;
  it.each([
    ['spaces', ' '.repeat(times)],
    ['digits', '1'.repeat(times)],
    ['units', '1m'.repeat(times / 2)],
    ['comments', '#\n'.repeat(times / 2)],
    ['an open text', `"${'\\n'.repeat(times / 2)}`],
    ['a text of bytes', `"${'\\xff'.repeat(times / 4)}"`],
    ['a word', 'a'.repeat(times)],
    ['words', 'fill '.repeat(times / 5)],
    ['matchers', `{${'a="b",'.repeat(times / 6)}}`],
    ['labels', `sum by (${'a,'.repeat(times / 2)}) (x)`],
    ['arguments', `label_join(x, "a", "b"${',"c"'.repeat(times / 4)})`],
    ['modifiers', `x${'[1m:]'.repeat(times / 5)}`],
    ['a range', `x[1${'+1'.repeat(times / 2)}]`],
    ['a regex', `{a=~"${'(a|b)*'.repeat(times / 60)}"}`],
  ])('are parsed in linear time: %s', { timeout: 20_000 }, (_, text) => {
    const before = process.cpuUsage();
    const parsed = parseExpression(text, ALL_FEATURES);
    if (parsed.ok) printExpression(parsed.expression);
    const { user } = process.cpuUsage(before);
    // Usually takes tens of ms; quadratic time would be many seconds.
    expect(user / 1_000).toBeLessThan(5_000);
  });
});

/** The tree without positions. */
function withoutPlaces(expression: Expression): unknown {
  return JSON.parse(
    JSON.stringify(expression, (key, value: unknown) =>
      key === 'start' || key === 'end' ? undefined : unambiguous(value),
    ),
  );
}

/** JSON has neither infinity nor negative zero. */
function unambiguous(value: unknown): unknown {
  return typeof value === 'number' ? `${Object.is(value, -0) ? '-' : ''}${value}` : value;
}
