import { describe, expect, it } from 'vitest';
import { parseQueryResponse, readResponseStatus } from './prometheus-response.schema';

function success(data: unknown, more: object = {}): string {
  return JSON.stringify({ status: 'success', data, ...more });
}

function vector(...result: readonly unknown[]): unknown {
  return { resultType: 'vector', result };
}

describe('parseQueryResponse', () => {
  it.each([
    ['an empty vector', success(vector()), []],
    [
      'a vector, including the metric name',
      success(vector({ metric: { __name__: 'up', job: 'a' }, value: [1.5, '1'] })),
      [{ labels: { __name__: 'up', job: 'a' }, value: 1 }],
    ],
    [
      'a scalar, as one sample without labels',
      success({ resultType: 'scalar', result: [1, '42.5'] }),
      [{ labels: {}, value: 42.5 }],
    ],
    [
      'special values',
      success(vector(...['NaN', '+Inf', '-Inf', '1e-7'].map((value) => ({ metric: {}, value: [1, value] })))),
      [Number.NaN, Infinity, -Infinity, 1e-7].map((value) => ({ labels: {}, value })),
    ],
    [
      'a native histogram',
      success(
        vector({ metric: { a: 'b' }, histogram: [1, { count: '3', sum: '2.5', buckets: [[0, '0.5', '1', '3']] }] }),
      ),
      [
        {
          labels: { a: 'b' },
          value: { count: 3, sum: 2.5, buckets: [{ lower: 0.5, upper: 1, hasLower: false, hasUpper: true, count: 3 }] },
        },
      ],
    ],
    ['null instead of an empty vector', success({ resultType: 'vector', result: null }), []],
    ['a missing list', success({ resultType: 'vector' }), []],
    ['a byte order mark', `\uFEFF${success(vector())}`, []],
    [
      'numbers instead of texts',
      success(vector({ metric: { port: 80 }, value: [1, 1.5] }, { value: ['1', 0], histogram: null })),
      [
        { labels: { port: '80' }, value: 1.5 },
        { labels: {}, value: 0 },
      ],
    ],
    [
      'special values in other spellings',
      success(vector(...['nan', '+inf', '-Infinity'].map((value) => ({ metric: null, value: [1, value] })))),
      [Number.NaN, Infinity, -Infinity].map((value) => ({ labels: {}, value })),
    ],
  ])('reads %s', (_, text, samples) => {
    expect(parseQueryResponse(text)).toEqual({ kind: 'vector', samples, isComplete: true, warnings: [] });
  });

  it.each([
    ['a string', success({ resultType: 'string', result: [1, 'x'] }), 'rule result is not a vector or scalar'],
    ['a matrix', success({ resultType: 'matrix', result: [] }), 'rule result is not a vector or scalar'],
    [
      'an error of type execution, without the type',
      JSON.stringify({ status: 'error', errorType: 'execution', error: 'too many' }),
      'too many',
    ],
    ['an error', JSON.stringify({ status: 'error', errorType: 'bad_data', error: 'no such' }), 'bad_data: no such'],
    ['an error without type', JSON.stringify({ status: 'error', error: 'no such' }), 'no such'],
    ['HTML', '<html>\n  sign in</html>', 'response is not JSON: <html> sign in</html>'],
    ['an array', '[1]', 'response is not an object: [1]'],
    ['missing data', '{"status":"success"}', 'response without data: {"status":"success"}'],
    [
      'a label value that is an object',
      success(vector({ metric: { a: {} }, value: [1, '1'] })),
      'response contains an invalid series: {"metric":{"a":{}},"value":[1,"1"]}',
    ],
    [
      'a value that is not a number',
      success(vector({ metric: {}, value: [1, 'x'] })),
      'response contains an invalid series: {"metric":{},"value":[1,"x"]}',
    ],
    [
      'an empty value',
      success(vector({ metric: {}, value: [1, ''] })),
      'response contains an invalid series: {"metric":{},"value":[1,""]}',
    ],
  ])('returns a failure for %s', (_, text, reason) => {
    expect(parseQueryResponse(text)).toEqual({ kind: 'failed', reason });
  });

  it.each([
    ['without warnings', {}, { warnings: [] }],
    ['with a warning', { warnings: ['no store matched'] }, { warnings: ['no store matched'] }],
    ['with isPartial: true', { isPartial: true }, { warnings: [expect.stringContaining('partial')], isPartial: true }],
    ['with isPartial: false', { isPartial: false }, { warnings: [] }],
  ])('treats a result %s as complete', (_, more, remarks) => {
    const expected = { kind: 'vector', samples: [], isComplete: true, ...remarks };
    expect(parseQueryResponse(success(vector(), more))).toEqual(expected);
  });

  it('returns infos and the number of series that were read', () => {
    const more = { infos: ['PromQL info: metric might not be a counter'], stats: { seriesFetched: '12' } };
    expect(parseQueryResponse(success(vector(), more))).toMatchObject({ infos: more.infos, seriesFetched: 12 });
  });
});

describe('readResponseStatus', () => {
  it("reads errors in Prometheus' format", () => {
    const timeout = { errorType: 'timeout', text: 'timeout: too slow' };
    expect(readResponseStatus('{"status":"error","errorType":"timeout","error":"too slow"}')).toEqual(timeout);
    expect(readResponseStatus('{"error":"too slow"}')).toEqual({ errorType: '', text: 'too slow' });
    for (const text of ['Bad Gateway', '', '7', '{"status":"ok"}']) expect(readResponseStatus(text)).toBeNull();
  });
});
