import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  formatPrometheusDuration,
  parsePrometheusDuration,
  parseSignedPrometheusDuration,
} from './prometheus-duration';

const dayMs = 86_400_000;

describe('Prometheus durations', () => {
  it.each([
    ['0', 0, '0s'],
    ['0s', 0, '0s'],
    ['90s', 90_000, '1m30s'],
    ['1500ms', 1_500, '1s500ms'],
    ['7d', 7 * dayMs, '1w'],
    ['8d', 8 * dayMs, '8d'],
    ['365d', 365 * dayMs, '1y'],
    ['1y2w', 379 * dayMs, '379d'],
    ['1h30m', 5_400_000, '1h30m'],
    ['1y1w1d1h1m1s1ms', 373 * dayMs + 3_661_001, '373d1h1m1s1ms'],
    ['9223372036854ms', 9_223_372_036_854, '106751d23h47m16s854ms'],
  ])('%s is %i ms, printed %s', (text, ms, printed) => {
    expect(parsePrometheusDuration(text)).toEqual({ ok: true, ms });
    expect(formatPrometheusDuration(ms)).toBe(printed);
  });

  it.each([
    ['', 'empty duration string'],
    ['1', 'not a valid duration string: "1"'],
    ['s', 'not a valid duration string: "s"'],
    ['-1s', 'not a valid duration string: "-1s"'],
    ['1m1h', 'not a valid duration string: "1m1h"'],
    ['1s1s', 'not a valid duration string: "1s1s"'],
    ['1h30', 'not a valid duration string: "1h30"'],
    ['18446744073709551616ms', 'not a valid duration string: "18446744073709551616ms"'],
    ['1.5s', 'unknown unit "." in duration "1.5s"'],
    ['1 s', 'unknown unit " s" in duration "1 s"'],
    ['1x', 'unknown unit "x" in duration "1x"'],
    ['1s"', 'unknown unit "s\\"" in duration "1s\\""'],
    ['293y', 'duration out of range'],
    ['9223372036855ms', 'duration out of range'],
    ['18446744073709551615ms', 'duration out of range'],
  ])('rejects %j', (text, error) => expect(parsePrometheusDuration(text)).toEqual({ ok: false, error }));

  it('are unchanged after formatting and parsing', () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 9_223_372_036_854 }), (ms) => {
        expect(parsePrometheusDuration(formatPrometheusDuration(ms))).toEqual({ ok: true, ms });
      }),
    );
  });
});

describe('parseSignedPrometheusDuration', () => {
  it.each([
    ['1h', 3_600_000],
    ['-1h', -3_600_000],
    ['-0', 0],
  ])('reads %j', (text, ms) => expect(parseSignedPrometheusDuration(text)).toEqual({ ok: true, ms }));

  it.each([
    ['-', 'empty duration string'],
    ['--1h', 'not a valid duration string: "-1h"'],
  ])('rejects %j', (text, error) => expect(parseSignedPrometheusDuration(text)).toEqual({ ok: false, error }));
});
