import { wireFile, type WireField, type WireInput } from '@tocsin/common/protobuf/testing/wire-bytes';
import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { METRIC_TYPES, type MetricType } from './metric-family';
import { convertProtobufToText, readPushedProtobuf } from './pushed-protobuf';
import { side } from './testing/native-histograms';

const read = (...families: WireField[][]) => {
  const result = runToCompletion(readPushedProtobuf(wireFile(families)));
  return result.ok ? [...result.families.values()] : result.error;
};

const family = (name: string, type: MetricType, ...metrics: WireInput[]): WireField[] => [
  [1, name],
  [2, `about ${name}`],
  [3, METRIC_TYPES.indexOf(type)],
  ...metrics.map((metric): WireField => [4, metric]),
];
const label = (name: string, value: string): WireField => [1, [[1, name], [2, value]]]; // prettier-ignore
const double = (value: number) => ({ double: value });

describe('readPushedProtobuf', () => {
  it.each<[MetricType, number]>([
    ['GAUGE', 2],
    ['COUNTER', 3],
    ['UNTYPED', 5],
  ])('reads a %s', (type, field) => {
    const metric: WireInput = [label('a', 'ü'), label('b', ''), [field, [[1, double(1.5)]]]];
    expect(read(family('x', type, metric))).toEqual([
      { name: 'x', type, help: 'about x', metrics: [{ labels: { a: 'ü', b: '' }, value: 1.5 }] },
    ]);
  });

  it('reads a summary', () => {
    const quantile: WireInput = [[1, double(0.5)], [2, double(7)]]; // prettier-ignore
    const summary: WireInput = [[1, 3], [2, double(10)], [3, quantile]]; // prettier-ignore
    const metrics = [{ labels: {}, count: 3, sum: 10, points: [[0.5, 7]] }];
    expect(read(family('x', 'SUMMARY', [[4, summary]]))).toMatchObject([{ metrics }]);
  });

  it('reads a histogram with whole or fractional counts', () => {
    const buckets: WireField[] = [[3, [[1, 2], [2, double(1)]]], [3, [[4, double(2.5)], [2, double(5)]]]]; // prettier-ignore
    const metrics = [{ labels: {}, count: 3, sum: 10, points: [[1, 2], [5, 2.5]] }]; // prettier-ignore
    const histogram: WireInput = [[1, 3], [2, double(10)], ...buckets];
    expect(read(family('x', 'HISTOGRAM', [[7, histogram]]))).toMatchObject([{ metrics }]);
  });

  it.each<[string, WireField[], unknown]>([
    ['alone', [], expect.arrayContaining([[1, 0], [2, 3], [4, 3]])], // prettier-ignore
    ['with the infinite bucket', [[3, [[1, 3], [2, double(Infinity)]]]], expect.arrayContaining([[2, 3]])], // prettier-ignore
    ['with classic buckets', [[3, [[1, 2], [2, double(1.5)]]]], [[1.5, 2]]], // prettier-ignore
  ])('reads a native histogram %s', (_, classic, points) => {
    const histogram: WireInput = [[1, 3], [2, double(5)], ...classic, ...side(12, [1, 3])];
    expect(read(family('x', 'HISTOGRAM', [[7, histogram]]))).toMatchObject([
      { metrics: [{ count: 3, sum: 5, points }] },
    ]);
  });

  it('takes the last of two families with the same name, and none without metrics', () => {
    const gauge = (value: number): WireInput => [[2, [[1, double(value)]]]];
    const families = read(family('x', 'GAUGE', gauge(1)), family('x', 'GAUGE', gauge(2)), family('empty', 'GAUGE'));
    expect(families).toMatchObject([{ name: 'x', metrics: [{ value: 2 }] }]);
  });

  it('marks metrics with a time, which a push must not have', () => {
    const metric: WireInput = [[2, []], [6, 1_700_000_000_000]]; // prettier-ignore
    expect(read(family('x', 'GAUGE', metric))).toMatchObject([{ metrics: [{ value: 0, hasTime: true }] }]);
  });

  it.each<[string, WireField[], string]>([
    ['an invalid name', family('x.y', 'GAUGE'), '"x.y" is not the name of a metric'],
    [
      'an invalid label',
      family('x', 'GAUGE', [label('a.b', ''), [2, []]]),
      '"x" has a label with the invalid name "a.b"',
    ],
    [
      'a label that comes twice',
      family('x', 'GAUGE', [label('a', ''), label('a', 'b'), [2, []]]),
      '"x" has a label twice',
    ],
    ['a metric of another type', family('x', 'GAUGE', [[3, []]]), 'a metric of "x" is not a GAUGE'],
    ['an unknown type', [[1, 'x'], [3, 9]], '"x" has the unknown type 9'], // prettier-ignore
  ])('rejects %s', (_, fields, reason) => {
    expect(read(fields)).toBe(`the body is not a valid list of MetricFamily messages: ${reason}`);
  });

  it('rejects a body that is cut', () => {
    const body = wireFile([family('x', 'GAUGE')]);
    expect(runToCompletion(readPushedProtobuf(body.subarray(0, -1)))).toEqual({ ok: false, error: 'unexpected EOF' });
  });
});

describe('convertProtobufToText', () => {
  it('stops when the text is too long', () => {
    const page = wireFile([family('h', 'HISTOGRAM', [[7, [[12, []]]]])]);
    expect(runToCompletion(convertProtobufToText(page, 500))).toContain('more than 500 bytes');
  });

  it('keeps times and any names', () => {
    const gauge = family('a.b', 'GAUGE', [label('c.d', '"'), [2, [[1, double(1)]]], [6, 1_700_000_000_000]]);
    const histogram = family('h', 'GAUGE_HISTOGRAM', [[7, [[1, 3]]]]);
    expect(
      runToCompletion(convertProtobufToText(wireFile([gauge, histogram])))
        .toString()
        .split('\n'),
    ).toEqual([
      ...['# HELP "a.b" about a.b', '# TYPE "a.b" gauge', '{"a.b","c.d"="\\""} 1 1700000000000'],
      ...['# HELP h about h', '# TYPE h histogram', 'h_bucket{le="+Inf"} 3', 'h_sum{} 0', 'h_count{} 3', ''],
    ]);
  });
});
