import { describe, expect, it } from 'vitest';
import type { Expression } from './ast';
import { findComparedValue } from './compared-value';
import { listInputs, getLookbackMs } from './expression-inputs';
import { parseExpression } from './parse-expression';
import { printExpression } from './print-expression';

function parsed(text: string): Expression {
  const result = parseExpression(text);
  if (!result.ok) throw new Error(result.error);
  return result.expression;
}

describe('listInputs', () => {
  /**
   * Each input as its name, `?` if it is optional, its range in minutes, and which of the labels a, b and c it shares.
   */
  it.each<[string, string[]]>([
    ['x > 5', ['x 0 abc']],
    ['sum by (a) (rate(x[5m])) / sum without (b) (y)', ['x 5 a', 'y 0 ac']],
    ['max_over_time(rate(x[5m])[1h:])', ['x 65 abc']],
    ['topk(3, x)', ['x 0 abc']],
    ['x and on (a) y', ['x 0 abc', 'y 0 a']],
    ['x or y', ['x? 0 abc', 'y? 0 abc']],
    ['x unless y', ['x 0 abc']],
    ['x * on (a) group_left (b) y', ['x 0 ac', 'y 0 ab']],
    ['x / ignoring (a) y', ['x 0 bc', 'y 0 bc']],
    ['label_replace(x, "a", "$1", "b", "(.*)") > scalar(y)', ['x 0 bc', 'y 0 ']],
    ['count_values by (a, b) ("a", x)', ['x 0 b']],
    ['x < x offset 1h', ['x 0 abc']],
    ['absent(x) or vector(1)', []],
  ])('finds those of %s', (text, expected) => {
    const inputs = listInputs(parsed(text)).map(({ selector, isOptional, rangeMs, shares }) => {
      return `${selector.name}${isOptional ? '?' : ''} ${rangeMs / 60_000} ${['a', 'b', 'c'].filter(shares).join('')}`;
    });
    expect(inputs).toEqual(expected);
  });
});

describe('findComparedValue', () => {
  /** The value, the threshold, and which of 1, 5 and 9 are normal. */
  it.each<[string, [string, number | null, number[]] | null]>([
    ['x > 5', ['x', 5, [1, 5]]],
    ['5 > x', ['x', 5, [5, 9]]],
    ['(x / y <= -1) and z', ['x / y', -1, [1, 5, 9]]],
    ['x == 1', ['x', null, [5, 9]]],
    ['x > y', ['x', null, []]],
    ['x > bool 5', null],
    ['x > 5 or y > 5', null],
  ])('reads %s', (text, expected) => {
    const found = findComparedValue(parsed(text));
    expect(found && [printExpression(found.value), found.threshold, [1, 5, 9].filter(found.isNormal)]).toEqual(
      expected,
    );
  });
});

const MINUTE = 60_000;
const HOUR = 3_600_000;
const DAY = 86_400_000;

describe('getLookbackMs', () => {
  it.each([
    ['up == 0', 0],
    ['rate(a[1h])', HOUR],
    ['sum(rate(a[1h])) < 0.5 * sum(rate(a[1h] offset 1w))', 7 * DAY + HOUR],
    // It needs the last sample before that time.
    ['a - a offset 1d', DAY + 5 * MINUTE],
    ['max_over_time(a[1d:1m])', DAY],
    // Only its first points are incomplete without older samples.
    ['max_over_time(rate(a[5m])[1d:1m])', DAY],
    ['max_over_time(rate(a[5m] offset 1h)[1d:1m] offset 2h)', DAY + 3 * HOUR],
    ['max_over_time(max_over_time(rate(a[2d])[1h:1m])[1d:1m])', 2 * DAY],
    ['quantile(scalar(max_over_time(a[2d])), b)', 2 * DAY],
    ['-(rate(a[1h] offset -30m))', 30 * MINUTE],
    ['vector(time()) > 5', -Infinity],
    ['rate(a[1h] @ 1700000000) + max_over_time(b[1d:1m] @ 1700000000)', -Infinity],
    ['rate(a[1h] @ end())', HOUR],
  ])('%s: %d ms', (text, expected) => {
    const parsed = parseExpression(text);
    expect(parsed.ok && getLookbackMs(parsed.expression)).toBe(expected);
  });
});
