import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { machineClock } from '@tocsin/common/time/clock';
import { Secret } from '@tocsin/config/secret';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import { type PeerHandler, HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { aDatasource } from '../../testing/a-datasource';
import { type ApiSetup, startApi } from '../../testing/an-api';

let prometheus: HttpPeer;
let answer: PeerHandler;
let api: Awaited<ReturnType<typeof startApi>>;

const vector = (...result: readonly unknown[]) =>
  JSON.stringify({ status: 'success', data: { resultType: 'vector', result } });

async function serve(options: ApiSetup = {}): Promise<void> {
  const authorization = { type: 'Bearer', credentials: new Secret('t0ken-t0ken'), credentialsFile: '' };
  const datasource = { ...aDatasource(`${prometheus.origin()}/prom`), http: { ...DEFAULT_HTTP_CONFIG, authorization } };
  api = await startApi({ datasource, clock: machineClock, ...options });
}

/** `fetch` changes such targets before it sends them. Resolves with the response. */
async function sendRaw(request: string): Promise<string> {
  const { port, hostname } = new URL(api.url);
  const socket = connect(Number(port), hostname);
  socket.write(request);
  return text(socket);
}

beforeEach(async () => {
  answer = (_, response) => {
    response.writeHead(200, { 'content-type': 'application/json', 'set-cookie': 'a=b', 'x-secret': 'c' });
    response.end(vector());
  };
  prometheus = await HttpPeer.start((...asked) => answer(...asked));
});

afterEach(async () => {
  await api.close();
  await prometheus.stop();
});

describe('DatasourceProxyController', () => {
  it('forwards only the query, with its own credentials, and returns only the result', async () => {
    await serve();
    const response = await fetch(`${api.url}/api/v1/query?query=up%7Ba%3D%22b%22%7D&time=1`, {
      headers: { authorization: 'Basic bWU6cHc=', cookie: 'session=1' },
    });
    expect(await response.text()).toBe(vector());
    expect(Object.fromEntries(response.headers)).toMatchObject({ 'content-type': 'application/json' });
    expect([response.headers.get('set-cookie'), response.headers.get('x-secret')]).toEqual([null, null]);
    const { target, headers } = prometheus.only;
    expect(target).toBe('/prom/api/v1/query?query=up%7Ba%3D%22b%22%7D&time=1');
    expect([headers.authorization, headers.cookie]).toEqual(['Bearer t0ken-t0ken', undefined]);
  });

  it.each([
    ['a backslash', 'GET', '/api/v1/label/..\\up/values', '/prom/api/v1/label/U___2e__2e__5c_up/values'],
    ['an encoded slash', 'GET', '/api/v1/label/a%2F..%2Fb/values', '/prom/api/v1/label/U__a_2f__2e__2e__2f_b/values'],
    ['a slash at the end', 'GET', '/api/v1/query/?query=up', '/prom/api/v1/query?query=up'],
    ['dots', 'GET', '/api/v1/label/%2e%2e/values', '/prom/api/v1/label/U___2e__2e_/values'],
    ['a fragment', 'POST', '/api/v1/query#/../../../api/v1/admin/tsdb/delete_series?match[]=up', null],
  ])('leads to no other path of the datasource: %s', async (_, method, target, expected) => {
    await serve();
    await sendRaw(`${method} ${target} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`);
    expect(prometheus.requests.map((request) => request.target)).toEqual(expected === null ? [] : [expected]);
  });

  it('forwards POST requests of Grafana', async () => {
    await serve();
    const body = new URLSearchParams({ query: 'up', start: '0', end: '60', step: '15' });
    expect((await fetch(`${api.url}/api/v1/query_range`, { method: 'POST', body })).status).toBe(200);
    expect(prometheus.only).toMatchObject({ method: 'POST', target: '/prom/api/v1/query_range', body: `${body}` });
  });

  it('forwards requests about targets if the built-in metrics store is off', async () => {
    await serve();
    await fetch(`${api.url}/api/v1/targets?state=active`);
    expect(prometheus.only.target).toBe('/prom/api/v1/targets?state=active');
  });

  const failure = 'Get "http://db/?token=t0p-secret": EOF';
  it.each([
    ['targets', 200, { status: 'success', data: { activeTargets: [{ lastError: failure }] } }],
    ['query', 200, { status: 'success', data: {}, warnings: [failure] }],
    ['query', 422, { status: 'error', errorType: 'execution', error: failure }],
  ])('hides the secrets that the datasource reports for %s with status %i', async (path, status, body) => {
    answer = (_, response) => void response.writeHead(status).end(JSON.stringify(body));
    await serve();
    const response = await fetch(`${api.url}/api/v1/${path}`);
    expect(await response.text()).toBe(JSON.stringify(body).replace('t0p-secret', 'xxxxx'));
  });

  it('forwards requests for label values', async () => {
    await serve();
    await fetch(`${api.url}/api/v1/label/U__a_2f_b/values?match[]=up`);
    expect(prometheus.only.target).toBe('/prom/api/v1/label/U__a_2f_b/values?match[]=up');
  });

  it.each<[string, number, string, number, object]>([
    [
      'an error in the query',
      400,
      '{"status":"error","errorType":"bad_data","error":"1:1: parse error"}',
      400,
      { errorType: 'bad_data', error: '1:1: parse error' },
    ],
    ['a response that is not from Prometheus', 502, '<h1>Bad Gateway</h1>', 503, { errorType: 'unavailable' }],
    [
      'rejected credentials, without showing them',
      401,
      '{"status":"error","errorType":"unauthorized","error":"no: t0ken-t0ken"}',
      503,
      { errorType: 'unavailable', error: 'the datasource rejects the evaluator: unauthorized: no: <redacted>' },
    ],
  ])('returns an error for %s', async (_, status, body, expectedStatus, envelope) => {
    answer = (_request, response) => response.writeHead(status).end(body);
    await serve();
    const response = await fetch(`${api.url}/api/v1/query?query=up`);
    expect(response.status).toBe(expectedStatus);
    expect(await response.json()).toMatchObject({ status: 'error', ...envelope });
  });

  it('cancels the query if the client disconnects', async () => {
    answer = () => {};
    await serve();
    const gone = new AbortController();
    const asked = fetch(`${api.url}/api/v1/query?query=up`, { signal: gone.signal }).catch(() => 'gone');
    await expect.poll(() => prometheus.requests.length).toBe(1);
    gone.abort();
    expect(await asked).toBe('gone');
    await expect.poll(() => prometheus.closedConnections).toBe(1);
  });

  it('can be disabled', async () => {
    await serve({ servesQueries: false });
    expect((await fetch(`${api.url}/api/v1/query?query=up`)).status).toBe(404);
    expect(await (await fetch(`${api.url}/graph?g0.expr=up`)).text()).toContain('Queries are disabled');
    expect(prometheus.requests).toEqual([]);
  });
});

describe('GET /graph', () => {
  it('redirects the link of an alert on logs to VictoriaLogs, even if there is a web UI', async () => {
    await serve({ notifierPublicUrl: 'https://tocsin.example/t' });
    const response = await fetch(`${api.url}/graph?g0.expr=error|count()&type=vlogs`, { redirect: 'manual' });
    expect(response.headers.get('location')).toMatch(/^http:\/\/[^@?]+\/select\/vmui\/#\/\?query=error&/);
  });

  it('shows the current result of an expression', async () => {
    answer = (_, response) => response.end(vector({ metric: { __name__: 'up', job: '<a>' }, value: [1, '0'] }));
    await serve();
    const response = await fetch(`${api.url}/graph?g0.expr=up+%3D%3D+0&g0.tab=1`);
    expect(response.headers.get('content-type')).toBe('text/html; charset=utf-8');
    const page = await response.text();
    expect(page).toContain('value="up == 0"');
    expect(page).toContain('<tr><td>up{job=&#34;&lt;a&gt;&#34;}</td><td>0</td></tr>');
    expect(new URLSearchParams(prometheus.only.body).get('query')).toBe('up == 0');
  });

  it.each([
    ['the datasource', 'https://prometheus.example/p', 'https://prometheus.example/p/graph?g0.expr=up+%3E+1&g0.tab=1'],
    ["the notifier's web page", null, 'https://tocsin.example/t/#/query?expr=up+%3E+1'],
  ])('redirects to %s if its external URL is known', async (_, publicUrl, location) => {
    await serve({ datasourcePublicUrl: publicUrl, notifierPublicUrl: 'https://tocsin.example/t' });
    // Prometheus 3 calls its page `/query`.
    for (const path of ['graph', 'query']) {
      const response = await fetch(`${api.url}/${path}?g0.expr=up+%3E+1&g0.tab=1`, { redirect: 'manual' });
      expect([response.status, response.headers.get('location')]).toEqual([302, location]);
    }
  });
});

describe('POST /api/tocsin/v1/rules/evaluate', () => {
  it('takes an expression with a pipe for LogsQL', async () => {
    answer = (_, response) => response.end(vector({ metric: { __name__: 'n', 'k8s.pod': 'a' }, value: [1, '2'] }));
    await serve();
    const body = JSON.stringify({ alert: 'A', expr: '* | stats by (k8s.pod) count() n' });
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${api.url}/api/tocsin/v1/rules/evaluate`, { method: 'POST', headers, body });
    expect(await response.json()).toMatchObject({
      data: { alerts: [{ labels: { k8s_pod: 'a', stats_result: 'n' } }] },
    });
  });

  const evaluate = async (body: unknown) => {
    const response = await fetch(`${api.url}/api/tocsin/v1/rules/evaluate`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    return { status: response.status, body: (await response.json()) as object };
  };

  beforeEach(() => {
    answer = (_, response) => response.end(vector({ metric: { __name__: 'up', job: 'a' }, value: [1, '0'] }));
  });

  it('returns the alerts of an alerting rule', async () => {
    await serve();
    const rule = {
      ...{ alert: 'Down', expr: 'up==0', for: '5m', labels: { severity: 'page' } },
      annotations: { summary: '{{ $labels.job }} is down' },
      time: '2026-01-01T00:00:00Z',
    };
    expect(await evaluate(rule)).toMatchObject({
      status: 200,
      body: {
        data: {
          time: '2026-01-01T00:00:00Z',
          sampleCount: 1,
          samples: [{ labels: { __name__: 'up', job: 'a' }, value: '0e+00' }],
          type: 'alerting',
          alerts: [
            {
              labels: { alertname: 'Down', job: 'a', severity: 'page' },
              annotations: { summary: 'a is down' },
              state: 'pending',
              activeAt: '2026-01-01T00:00:00Z',
            },
          ],
        },
      },
    });
  });

  it('returns the series of a recording rule, and the result of an expression', async () => {
    await serve();
    const series = (name: string) => ({ series: [{ labels: { __name__: name, job: 'a' }, value: '0e+00' }] });
    expect(await evaluate({ record: 'job:up', expr: 'up' })).toMatchObject({ body: { data: series('job:up') } });
    expect(await evaluate({ expr: 'up' })).toMatchObject({ body: { data: { samples: [{ value: '0e+00' }] } } });
  });

  it.each([
    [{ alert: 'A' }, "field 'expr' must be set in rule"],
    [{ expr: 'up', time: 'soon' }, 'invalid parameter "time"'],
    ['up', 'expected a rule as a JSON object'],
  ])('rejects %j', async (body, error) => {
    await serve();
    expect(await evaluate(body)).toMatchObject({ status: 400, body: { error: expect.stringContaining(error) } });
  });
});
