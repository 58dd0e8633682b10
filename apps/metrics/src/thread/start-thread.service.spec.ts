import { evaluateInstant } from '@tocsin/promql-engine/evaluate-query';
import { minutely, parseTestQuery } from '@tocsin/promql-engine/testing/evaluate-text';
import { describe, expect, it } from 'vitest';
import { packResult, rejectLargestResults } from './start-thread.service';

const series = minutely('up{job="a"} 1x5');

describe('packResult', () => {
  it.each([
    ['missing', 0, true],
    ['up > 1', 0, true],
    ['up > 1', 3, false],
    ['up', 0, false],
    ['1', 0, false],
    ['up[5m] offset 1h', 0, false],
    ['quantile(2, up) > 1 unless up', 0, false],
    ['topk(NaN, up)', 0, false],
  ])('%s, after %i ms: found nothing: %s', (text, durationMs, isNothing) => {
    const whole = { result: evaluateInstant(parseTestQuery(text), series, 60_000), durationMs, isPartial: false };
    expect(packResult(whole)).toEqual(isNothing ? null : whole);
    const partial = { ...whole, isPartial: true };
    expect(packResult(partial)).toEqual(partial);
  });
});

describe('rejectLargestResults', () => {
  const pods = minutely('up{pod="a"} 1x5', 'up{pod="b"} 1x5', 'up{pod="c"} 1x5');
  const results = ['up{pod!="a"}', 'up', 'sum(up)'].map((text) => {
    return { result: evaluateInstant(parseTestQuery(text), pods, 60_000), durationMs: 0, isPartial: false };
  });

  it.each([
    [6, ['ok', 'ok', 'ok']],
    [5, ['ok', 'too large', 'ok']],
    [2, ['too large', 'too large', 'ok']],
  ])('leaves at most %i series', (maxSeries, expected) => {
    const limited = rejectLargestResults(results, maxSeries);
    expect(limited.map(({ result, isTooLarge }) => (result.ok ? 'ok' : isTooLarge && 'too large'))).toEqual(expected);
  });
});
