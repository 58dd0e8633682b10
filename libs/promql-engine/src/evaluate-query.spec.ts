import { describe, expect, it } from 'vitest';
import { evaluateInstant, startRange } from './evaluate-query';
import { evaluateRange, minutely, parseTestQuery, resultAt, resultOver } from './testing/evaluate-text';

const series = minutely('a_total{x="1"} 0+60x9', 'b_total{x="1"} 0+60x9', 'b_total{x="2"} 1x9');

describe('an instant query', () => {
  it.each([
    ['"text"', ['text']],
    ['("text")', ['text']],
    ['1 + 1', ['2']],
    ['(a_total)', ['a_total{x="1"} 180']],
    ['b_total[1m]', ['b_total{x="1"} 180@3', 'b_total{x="2"} 1@3']],
    ['a_total[90s] anchored', ['a_total{x="1"} 60@1.5 120@2 180@3']],
    ['(a_total[90s] smoothed offset 30s)', ['a_total{x="1"} 60@1 120@2 150@2.5']],
    ['a_total[1m] anchored offset 1h', []],
  ])('returns the type of %s', (text, expected) => expect(resultAt(series, text, 3)).toEqual(expected));

  it('returns columns', () => {
    const result = evaluateInstant(parseTestQuery('b_total'), series, 60_000);
    expect(result).toEqual({
      ok: true,
      annotations: { warnings: [], infos: [] },
      value: {
        type: 'vector',
        timeMs: 60_000,
        labels: [
          { __name__: 'b_total', x: '1' },
          { __name__: 'b_total', x: '2' },
        ],
        values: Float64Array.of(60, 1),
      },
    });
  });
});

describe('a range query', () => {
  it('returns series ordered by labels', () => {
    expect(resultOver(series, '{x="1"}', [0, 1, 1])).toEqual(['a_total{x="1"} 0@0 60@1', 'b_total{x="1"} 0@0 60@1']);
    expect(resultOver(series, 'time()', [1, 2, 1])).toEqual(['{} 60@1 120@2']);
  });

  it('shares the times of complete series', () => {
    const result = evaluateRange(parseTestQuery('b_total'), series, { startMs: 0, endMs: 60_000, stepMs: 30_000 });
    const [first, second] = result.ok && result.value.type === 'matrix' ? result.value.series : [];
    expect(first?.timesMs).toEqual(Float64Array.of(0, 30_000, 60_000));
    expect(second?.timesMs).toBe(first?.timesMs);
  });

  it.each([
    [
      'a_total[5m]',
      'invalid: invalid expression type "range vector" for range query, must be Scalar or instant Vector',
    ],
    ['"text"', 'invalid: invalid expression type "string" for range query, must be Scalar or instant Vector'],
  ])('rejects %s', (text, expected) => expect(resultOver(series, text, [0, 1, 1])).toEqual([expected]));
});

describe('the limit on samples', () => {
  const tooMany = 'execution: query processing would load too many samples into memory in query execution';

  it.each([
    ['b_total', 20],
    ['b_total + b_total', 60],
    ['b_total @ 540', 22],
  ])('allows what %s needs', (text, maxSamples) => {
    expect(resultOver(series, text, [0, 9, 1], { maxSamples })).toHaveLength(2);
    expect(resultOver(series, text, [0, 9, 1], { maxSamples: maxSamples - 1 })).toEqual([tooMany]);
  });

  it('applies to the samples of a range selector', () => {
    expect(resultAt(series, 'b_total[5m]', 9, { maxSamples: 10 })).toHaveLength(2);
    expect(resultAt(series, 'b_total[5m]', 9, { maxSamples: 9 })).toEqual([tooMany]);
  });

  // 20 pods, each for ten of 200 minutes.
  const pods = minutely(...Array.from({ length: 20 }, (_, at) => `cpu{pod="${at}"} _x${10 * at} ${at + 1}+1x9`));

  it.each([
    ['sum(cpu)', 1_000],
    ['quantile(0.5, rate(cpu[5m]))', 1_000],
    ['max_over_time(sum(cpu)[1h:1m])', 1_000],
    ['topk(1, cpu + cpu)', 9_000],
  ])('does not count all series of %s at all steps', (text, maxSamples) => {
    const all = resultOver(pods, text, [0, 199, 1]);
    expect(all.join()).toContain('@199');
    expect(resultOver(pods, text, [0, 199, 1], { maxSamples })).toEqual(all);
  });

  it('is checked before memory is reserved', () => {
    // No one has memory for that.
    const days = 1e6;
    expect(resultOver(series, 'b_total @ 540', [0, days * 1440, 1 / 60_000])).toEqual([tooMany]);
  });
});

describe('a subquery', () => {
  it('is rejected if it has too many steps', () => {
    expect(resultAt(series, 'count_over_time(vector(1)[100y:1ms])', 0)).toEqual([
      'execution: query processing would load too many samples into memory in query execution',
    ]);
  });
});

describe('metric names', () => {
  const both = '{__name__=~"a_total|b_total",x="1"}';
  const duplicates = 'execution: vector cannot contain metrics with the same labelset';
  const atTheEnd = { delayedNameRemoval: true };

  it('are removed by functions', () => {
    expect(resultAt(series, `rate(${both}[5m])`, 9)).toEqual([duplicates]);
    expect(resultAt(series, `abs(${both})`, 9)).toEqual([duplicates]);
    expect(resultAt(series, `-${both}`, 9)).toEqual([duplicates]);
    expect(resultAt(series, `last_over_time(${both}[5m])`, 9)).toHaveLength(2);
    expect(resultAt(series, 'last_over_time(abs(a_total)[2m:1m])', 9)).toEqual(['{x="1"} 540']);
  });

  it('can be removed at the end of the query', () => {
    expect(resultAt(series, `rate(${both}[5m])`, 9, atTheEnd)).toEqual([duplicates]);
    expect(resultAt(series, `sum by (__name__) (rate(${both}[5m]))`, 9, atTheEnd)).toEqual([duplicates]);
    const renamed = `label_replace(rate(${both}[5m]), "__name__", "$1:rate", "__name__", "(.).*")`;
    expect(resultAt(series, renamed, 9, atTheEnd)).toEqual(['a:rate{x="1"} 1', 'b:rate{x="1"} 1']);
  });

  it('are removed from series that are merged', () => {
    const alternating = minutely('a{x="1"} 1 stale', 'b{x="1"} _ 2');
    expect(resultOver(alternating, 'sum_over_time({x="1"}[1m])', [0, 1, 1])).toEqual(['{x="1"} 1@0 2@1']);
    expect(resultOver(alternating, '-{x="1"}', [0, 1, 1])).toEqual(['{x="1"} -1@0 -2@1']);
    expect(resultOver(alternating, '-{x="1"}', [0, 1, 1], atTheEnd)).toEqual(['{x="1"} -1@0 -2@1']);
  });
});

describe('annotations', () => {
  it.each([
    [
      'rate(a[5m])',
      ['PromQL info: metric might not be a counter, name does not end in _total/_sum/_count/_bucket: "a" (1:6)'],
    ],
    [
      '\n sum(rate(a[5m]))',
      ['PromQL info: metric might not be a counter, name does not end in _total/_sum/_count/_bucket: "a" (2:11)'],
    ],
    ['rate(missing[5m])', []],
    ['quantile(2, a)', ['PromQL warning: quantile value should be between 0 and 1, got 2 (1:10)']],
    ['quantile_over_time(-1, a[5m])', ['PromQL warning: quantile value should be between 0 and 1, got -1 (1:20)']],
    ['integral(a[5m], 3)', ['PromQL warning: strategy should be 0, 1, or 2 (default), using 2, got 3 (1:17)']],
    ['integral(missing[5m], 3)', []],
    [
      'histogram_quantile(0.5, c)',
      ['PromQL warning: bucket label "le" is missing or has a malformed value of "NaN" (1:25)'],
    ],
    [
      'histogram_quantile(0.5, a)',
      ['PromQL warning: bucket label "le" is missing or has a malformed value of "" (1:25)'],
    ],
    [
      'histogram_quantile(0.5, b)',
      [
        'PromQL info: input to histogram_quantile needed to be fixed for monotonicity (see ' +
          'https://prometheus.io/docs/prometheus/latest/querying/functions/#histogram_quantile), from buckets 2 to 2, ' +
          'with a max diff of 2, over 1 samples from 1970-01-01T00:02:00Z to 1970-01-01T00:02:00Z (1:25)',
      ],
    ],
  ])('of %j', (text, expected) => {
    const gauges = minutely('a 1 2 3', 'b{le="1"} 4x2', 'b{le="2"} 2x2', 'b{le="+Inf"} 5x2', 'c{le="NaN"} 5x2');
    const result = evaluateInstant(parseTestQuery(text), gauges, 120_000);
    expect(result.ok && [...result.annotations.warnings, ...result.annotations.infos]).toEqual(expected);
  });

  it('say that sorting has no effect on range queries', () => {
    const result = evaluateRange(parseTestQuery('sort(a_total)'), series, { startMs: 0, endMs: 1, stepMs: 1 });
    expect(result.ok && result.annotations.warnings).toEqual([
      'PromQL warning: sort is ineffective for range queries since results are always ordered by labels (1:1)',
    ]);
  });
});

describe('startRange', () => {
  it('pauses during a long query', () => {
    const series = minutely(...Array.from({ length: 100 }, (_, at) => `x{at="${at}"} 0+1x100`));
    const long = startRange(parseTestQuery('sum(x)'), series, { startMs: 0, endMs: 6_000_000, stepMs: 6000 });
    let pauses = 0;
    while (!long.next().done) pauses++;
    expect(pauses).toBeGreaterThan(4);
  });

  it('pauses within a series whose windows have many samples, with the same result', () => {
    const range = { startMs: 0, endMs: 1000, stepMs: 1 };
    const long = startRange(parseTestQuery('sum_over_time(vector(time())[1m:10ms])'), minutely(), range);
    let pauses = 0;
    let step = long.next();
    for (; step.done !== true; step = long.next()) pauses++;
    expect(pauses).toBeGreaterThan(20);
    const [series] = step.value.ok && step.value.value.type === 'matrix' ? step.value.value.series : [];
    expect(series?.values).toHaveLength(1001);
    // The sums of -59.99, …, 0 and of -58.99, …, 1.
    expect([series?.values[0], series?.values[1000]]).toEqual(
      [-179_970, -173_970].map((sum) => expect.closeTo(sum, 6)),
    );
  });
});
