import { ALL_FEATURES } from '@tocsin/promql/features';
import { minutely } from '@tocsin/promql-engine/testing/evaluate-text';
import { describe, expect, it } from 'vitest';
import { TestedApi } from './testing/tested-api';

const series = minutely(
  'up{job="api",instance="a"} 1x10',
  'up{job="api",instance="b"} 0x10',
  'requests_total{job="api"} 0+60x10',
  'odd{job="web"} -0 NaN Inf -Inf 0.0000001 1e21 0.5',
  'gone{job="web"} 1 stale',
);
const api = new TestedApi(series, 600_000, { externalLabels: { dc: 'eu' } });
api.metadata.add('up', { type: 'gauge', help: 'Whether the target answers.', unit: '' });

const data = async (url: string): Promise<unknown> => {
  const { status, text } = await api.get(url);
  const response = JSON.parse(text) as { status: string; data: unknown };
  expect([status, response.status]).toEqual([200, 'success']);
  return response.data;
};
const error = async (url: string): Promise<string> => {
  const { status, text } = await api.get(url);
  const response = JSON.parse(text) as { errorType: string; error: string };
  return `${status} ${response.errorType}: ${response.error}`;
};

describe('query', () => {
  it.each([
    [
      'query=up{instance="b"}',
      'vector',
      [{ metric: { __name__: 'up', job: 'api', instance: 'b' }, value: [600, '0'] }],
    ],
    ['query=up{instance="b"}&time=60.5', 'vector', [{ metric: expect.anything(), value: [60.5, '0'] }]],
    ['query=up{instance="b"}&time=1970-01-01T00:01:00Z', 'vector', [{ metric: expect.anything(), value: [60, '0'] }]],
    ['query=1%2B1', 'scalar', [600, '2']],
    ['query="a<b"', 'string', [600, 'a<b']],
    [
      'query=requests_total[2m]&time=120',
      'matrix',
      [
        {
          metric: { __name__: 'requests_total', job: 'api' },
          values: [
            [60, '60'],
            [120, '120'],
          ],
        },
      ],
    ],
    ['query=nothing', 'vector', []],
  ])('responds to %s', async (search, resultType, result) => {
    expect(await data(`/api/v1/query?${search}`)).toEqual({ resultType, result });
  });

  it('writes values as Prometheus does', async () => {
    const response = (await data('/api/v1/query?query=odd[10m]&time=360')) as {
      result: [{ values: [number, string][] }];
    };
    const values = response.result[0].values.map(([, value]) => value);
    expect(values).toEqual(['-0', 'NaN', '+Inf', '-Inf', '1e-07', '1e+21', '0.5']);
  });

  it('takes a form', async () => {
    const { text } = await api.post('/api/v1/query', 'query=vector(1)&time=5');
    expect(JSON.parse(text)).toMatchObject({ data: { result: [{ value: [5, '1'] }] } });
  });

  it('rejects a form that it cannot read', async () => {
    const headers = { 'content-type': 'multipart/form-data; boundary=x' };
    const request = { method: 'POST', path: '/api/v1/query', search: '', headers, body: Buffer.from('--x--') };
    expect(await api.send(request)).toMatchObject({
      status: 400,
      text: expect.stringContaining('--data-urlencode instead of -F'),
    });
  });

  it('writes bytes that are not UTF-8 as Go does, because strict parsers reject lone surrogates', async () => {
    const { text } = await api.get(String.raw`/api/v1/query?query=label_replace(vector(1),"x","a\xff","","")`);
    expect(text).toContain('"metric":{"x":"a\ufffd"}');
    expect(await data(String.raw`/api/v1/query?query="\xff"`)).toMatchObject({ result: [600, '\ufffd'] });
    expect(await error(String.raw`/api/v1/query?query="\xff"%2B1`)).toMatch(/^400 bad_data/);
  });

  it('adds warnings and infos, and cuts long results', async () => {
    const { text } = await api.get('/api/v1/query?query=rate(up[5m])&limit=1');
    expect(JSON.parse(text)).toMatchObject({
      data: { result: [{}] },
      warnings: ['results truncated due to limit'],
      infos: [expect.stringContaining('PromQL info: metric might not be a counter')],
    });
  });

  it('is compressed if it is long', async () => {
    const url = `/api/v1/query?query=label_replace(up,"x","${'long'.repeat(2000)}","","")`;
    const response = await api.get(url, { 'accept-encoding': 'gzip' });
    expect(response.headers['Content-Encoding']).toBe('gzip');
    expect(JSON.parse(response.text)).toMatchObject({ status: 'success' });
  });

  it.each([
    ['query=', '400 bad_data: invalid parameter "query": unknown position: parse error: no expression found in input'],
    [
      'query=1&time=x',
      `400 bad_data: invalid parameter "time": invalid time value for 'time': cannot parse "x" to a valid timestamp`,
    ],
    ['query=1&timeout=x', '400 bad_data: invalid parameter "timeout": cannot parse "x" to a valid duration'],
    ['query=1&limit=-1', '400 bad_data: invalid parameter "limit": limit must be non-negative'],
    [
      'query=1&lookback_delta=x',
      '400 bad_data: error parsing lookback delta duration: cannot parse "x" to a valid duration',
    ],
    ['query=1&timeout=0', '400 bad_data: invalid parameter "timeout": timeout must be positive, got 0s'],
    ['query=1&timeout=-1.5', '400 bad_data: invalid parameter "timeout": timeout must be positive, got -1.5s'],
    [
      'query=1&timeout=NaN',
      '400 bad_data: invalid parameter "timeout": cannot parse "NaN" to a valid duration. It overflows int64',
    ],
    ['query=1&timeout=1e-9', '503 timeout: query timed out in expression evaluation'],
    ['query=topk(NaN,up)', '422 execution: Parameter value is NaN'],
  ])('rejects %s', async (search, expected) => expect(await error(`/api/v1/query?${search}`)).toBe(expected));
});

describe('query_range', () => {
  it('responds with a value for each step', async () => {
    const response = await data('/api/v1/query_range?query=requests_total&start=0&end=120&step=1m');
    const values = [
      [0, '0'],
      [60, '60'],
      [120, '120'],
    ];
    expect(response).toEqual({
      resultType: 'matrix',
      result: [{ metric: { __name__: 'requests_total', job: 'api' }, values }],
    });
  });

  it.each([
    ['start=0&end=1', 'invalid parameter "step": cannot parse "" to a valid duration'],
    ['end=1&step=1', 'invalid parameter "start": cannot parse "" to a valid timestamp'],
    ['start=2&end=1&step=1', 'invalid parameter "end": end timestamp must not be before start time'],
    [
      'start=0&end=1&step=0',
      'invalid parameter "step": zero or negative query resolution step widths are not accepted. Try a positive integer',
    ],
    [
      'start=0&end=11001&step=1',
      'exceeded maximum resolution of 11,000 points per timeseries. Try decreasing the query resolution (?step=XX)',
    ],
    [
      'start=0&end=1&step=1',
      'invalid parameter "query": invalid expression type "range vector" for range query, must be Scalar or instant Vector',
    ],
  ])('rejects %s', async (search, expected) => {
    expect(await error(`/api/v1/query_range?query=up[5m]&${search}`)).toBe(`400 bad_data: ${expected}`);
  });

  it('allows 11,000 steps', async () => {
    expect(await data('/api/v1/query_range?query=vector(1)&start=0&end=11000&step=1')).toMatchObject({ result: [{}] });
  });
});

describe('labels and series', () => {
  it.each<[string, unknown]>([
    ['labels', ['__name__', 'instance', 'job']],
    ['labels?match[]=odd', ['__name__', 'job']],
    ['labels?limit=1', ['__name__']],
    ['label/job/values', ['api', 'web']],
    ['label/job/values?match[]=odd&match[]=gone', ['web']],
    ['label/U__job/values', ['api', 'web']],
    ['label/no_such_label/values', []],
    ['series?match[]=up{instance="a"}', [{ __name__: 'up', instance: 'a', job: 'api' }]],
    ['series?match[]=up&match[]={job="api"}&limit=1', [expect.anything()]],
    ['series?match[]=gone&start=0&end=600', [{ __name__: 'gone', job: 'web' }]],
    ['series?match[]=up&match[]=gone&start=120&end=600&limit=9', [expect.anything(), expect.anything()]],
    ['series?match[]=up&start=-7200&end=-1', []],
    ['series?match[]=up&start=1&end=59', []],
    [
      'series?match[]=gone&start=-292273086-05-16T16:47:06Z&end=292277025-08-18T07:12:54.999999999Z',
      [{ __name__: 'gone', job: 'web' }],
    ],
    ['label/job/values?match[]={job!=""}&start=420&end=600', ['api']],
    ['metadata', { up: [{ type: 'gauge', help: 'Whether the target answers.', unit: '' }] }],
    ['metadata?metric=odd', {}],
    ['metadata?limit=0', {}],
    ['query_exemplars?query=up', []],
    ['format_query?query=sum(up)by(job)', 'sum by (job) (up)'],
  ])('responds to %s', async (url, expected) => expect(await data(`/api/v1/${url}`)).toEqual(expected));

  it.each([
    ['series', 'no match[] parameter provided'],
    ['series?match[]={}', 'invalid parameter "match[]": match[] must contain at least one non-empty matcher'],
    ['labels?match[]={a=~".*"}', 'match[] must contain at least one non-empty matcher'],
    [
      'labels?start=x',
      `invalid parameter "start": invalid time value for 'start': cannot parse "x" to a valid timestamp`,
    ],
    ['metadata?limit=x', 'limit must be a number'],
    ['status/tsdb?limit=0', 'limit must be a positive number'],
  ])('rejects %s', async (url, expected) => expect(await error(`/api/v1/${url}`)).toBe(`400 bad_data: ${expected}`));
});

describe('status/tsdb', () => {
  it('counts series', async () => {
    expect(await data('/api/v1/status/tsdb?limit=1')).toMatchObject({
      headStats: { numSeries: 5, numLabelPairs: 8 },
      seriesCountByMetricName: [{ name: 'up', value: 2 }],
      labelValueCountByLabelName: [{ name: '__name__', value: 4 }],
      seriesCountByLabelValuePair: [{ name: 'job=api', value: 3 }],
    });
  });
});

describe('federate', () => {
  it('returns the latest samples that are not stale, with external labels', async () => {
    const { status, text } = await api.get('/federate?match[]={job="api"}&match[]=gone');
    expect(status).toBe(200);
    expect(text.split('\n')).toEqual([
      '# TYPE requests_total untyped',
      'requests_total{job="api",dc="eu",instance=""} 600 600000',
      '# TYPE up untyped',
      'up{instance="a",job="api",dc="eu"} 1 600000',
      'up{instance="b",job="api",dc="eu"} 0 600000',
      '',
    ]);
  });

  it('returns all series for a selector that matches everything', async () => {
    const { status, text } = await api.get('/federate?match[]={job=~".*"}');
    expect([status, text.match(/^# TYPE .*/gm)]).toEqual([
      200,
      ['# TYPE odd untyped', '# TYPE requests_total untyped', '# TYPE up untyped'],
    ]);
  });

  it.each([
    ['text/plain;version=0.0.4', ['# TYPE my_metric untyped', 'my_metric{_a="2",a_b="1",instance=""} 5 0']],
    [
      'text/plain;version=1.0.0;escaping=allow-utf-8;q=0.3,*/*;q=0.1',
      ['# TYPE "my.metric" untyped', '{"my.metric","1a"="2","a.b"="1",instance=""} 5 0'],
    ],
  ])('writes names that are not classic so that the reader understands them: %s', async (accept, lines) => {
    const utf8 = new TestedApi(minutely('{"my.metric","a.b"="1","1a"="2"} 5'), 0);
    const { text } = await utf8.get('/federate?match[]={}', { accept });
    expect(text.split('\n')).toEqual([...lines, '']);
  });
});

describe('while all places for queries are taken', () => {
  const busy = new TestedApi(series, 600_000, {}, { maxConcurrency: 0 });

  it('a query waits', async () => {
    const { text } = await busy.get('/api/v1/query?query=up&timeout=1e-9');
    expect(JSON.parse(text)).toMatchObject({ error: 'query timed out in query queue' });
  });

  it.each([
    '/federate?match[]=up',
    '/api/v1/series?match[]=up',
    '/api/v1/labels',
    '/api/v1/label/job/values',
    '/api/v1/status/tsdb',
  ])('responds to %s', async (url) => expect(await busy.get(url)).toMatchObject({ status: 200 }));
});

describe('experimental syntax', () => {
  const experimental = new TestedApi(series, 600_000, { features: ALL_FEATURES });

  it.each(['query', 'query_exemplars', 'format_query', 'parse_query'])(
    '%s accepts it if rules may use it',
    async (name) => {
      const url = `/api/v1/${name}?query=mad_over_time(up[5m])`;
      expect([(await api.get(url)).status, (await experimental.get(url)).status]).toEqual([400, 200]);
    },
  );
});

describe('the query API', () => {
  it('serves no paths of rules and pushes', async () =>
    expect(await api.get('/api/v1/rules')).toMatchObject({ status: 404 }));

  it('does not read the body of a push', async () => {
    const push = {
      method: 'POST',
      path: '/metrics/job/a',
      search: '',
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      get body(): Uint8Array {
        throw new Error('the body was read');
      },
    };
    expect(await api.send(push)).toMatchObject({ status: 404 });
  });
});
