import type { ApiRequest, ApiResponse } from '@tocsin/http/server/api-handler';
import type { MetricsStore } from '@tocsin/promql-engine/metrics-store';
import { afterEach, describe, expect, it } from 'vitest';
import { aDatasource } from '../../testing/a-datasource';
import { type ApiSetup, startApi } from '../../testing/an-api';

const DATASOURCES = { 'built-in': null, remote: aDatasource('http://127.0.0.1:1') };

let api: Awaited<ReturnType<typeof startApi>>;
let seen: ApiRequest[];

afterEach(() => api.close());

async function serve(response: Partial<ApiResponse> = {}, options: ApiSetup = {}): Promise<void> {
  seen = [];
  const metricsStore = {
    handle: async (request: ApiRequest) => {
      seen.push(request);
      return { status: 200, headers: {}, body: '', ...response };
    },
  } as unknown as MetricsStore;
  api = await startApi({ metricsStore, ...options });
}

/** Random bytes, so that any decoding changes them. */
const bytes = Buffer.from([0x1f, 0x8b, 0, 0xff, 0xc3, 0x28, 10, 13]);

describe('requests to the built-in metrics store', () => {
  it.each([
    ['PUT', '/metrics/job/a/path/%2Fb', 'text/plain; version=0.0.4'],
    ['POST', '/metrics/job@base64/YQ', 'application/x-www-form-urlencoded'],
    ['POST', '/metrics/job/a', 'application/json'],
    ['POST', '/prometheus/token/1/2/api/v2/metrics/job/a', 'application/vnd.google.protobuf; encoding=delimited'],
    ['POST', '/api/v1/pushgateway/metrics/job/a', null],
    ['POST', '/api/v1/write', 'application/x-protobuf'],
    ['POST', '/api/v1/push', 'application/x-protobuf;proto=io.prometheus.write.v2.Request'],
    ['DELETE', '/metrics/job/a', null],
  ])('%s %s of type %s have the path and bytes of the client', async (method, path, type) => {
    await serve({ status: 202 });
    const headers = { 'Content-Encoding': 'gzip', ...(type !== null && { 'Content-Type': type }) };
    const response = await fetch(`${api.url}${path}?a=%20b`, { method, headers, body: bytes });
    expect(response.status).toBe(202);
    expect(seen).toMatchObject([{ method, path, search: 'a=%20b', headers: { 'content-encoding': 'gzip' } }]);
    expect(Buffer.from(seen[0]!.body)).toEqual(bytes);
  });

  it.each(['/v1/metrics', '/api/v1/otlp/v1/metrics'])(
    'get a 404 that says what to use instead of OTLP at %s',
    async (path) => {
      await serve();
      const headers = { 'Content-Type': 'application/x-protobuf' };
      const response = await fetch(api.url + path, { method: 'POST', headers, body: bytes });
      expect([response.status, seen]).toEqual([404, []]);
      expect(await response.text()).toMatch(/^OTLP is not supported; .*remote write to \/api\/v1\/write/);
    },
  );

  it('may have chunked bodies of several MiB', async () => {
    await serve();
    const parts = Array.from({ length: 50 }, () => Buffer.alloc(100_000, 'a'));
    const init = { method: 'POST', body: ReadableStream.from(parts), duplex: 'half' } as RequestInit;
    expect((await fetch(`${api.url}/metrics/job/a`, init)).status).toBe(200);
    expect(seen[0]?.body.length).toBe(5_000_000);
  });

  it('are rejected if they are larger than 32 MiB', async () => {
    await serve();
    const response = await fetch(`${api.url}/api/v1/write`, { method: 'POST', body: Buffer.alloc(33 * 1024 * 1024) });
    expect([response.status, seen]).toEqual([413, []]);
  });

  it('get its status, headers and bytes', async () => {
    await serve({ status: 400, headers: { 'Content-Type': 'text/plain; charset=utf-8' }, body: bytes });
    const response = await fetch(`${api.url}/federate?match[]=up`);
    expect([response.status, response.headers.get('content-type')]).toEqual([400, 'text/plain; charset=utf-8']);
    expect(Buffer.from(await response.arrayBuffer())).toEqual(bytes);
  });

  it('include queries if it evaluates the rules', async () => {
    await serve();
    await fetch(`${api.url}/api/v1/query`, { method: 'POST', body: new URLSearchParams({ query: 'up' }) });
    await fetch(`${api.url}/api/v1/label/a/values`);
    expect(seen.map(({ method, path, body }) => [method, path, Buffer.from(body).toString()])).toEqual([
      ['POST', '/api/v1/query', 'query=up'],
      ['GET', '/api/v1/label/a/values', ''],
    ]);
  });

  it('include those about targets, even if a datasource evaluates the rules', async () => {
    await serve({}, { datasource: DATASOURCES.remote });
    await fetch(`${api.url}/api/v1/targets?state=active`);
    expect(seen).toMatchObject([{ path: '/api/v1/targets', search: 'state=active' }]);
  });

  it.each(['built-in', 'remote'] as const)('read nothing without --datasource.serve-queries: %s', async (kind) => {
    await serve({}, { datasource: DATASOURCES[kind], servesQueries: false });
    const paths = [
      ...['/federate?match[]=up', '/api/v1/metrics', '/api/v1/query?query=up', '/api/v1/query_range', '/api/v1/series'],
      ...['/api/v1/labels', '/api/v1/label/job/values', '/api/v1/metadata', '/api/v1/query_exemplars'],
      ...['/api/v1/targets', '/api/v1/targets/metadata', '/api/v1/scrape_pools', '/api/v1/status/tsdb'],
    ];
    const answers = await Promise.all(paths.map((path) => fetch(api.url + path)));
    expect(answers.map(({ status }) => status)).toEqual(paths.map(() => 404));
    expect(seen).toEqual([]);
  });

  it('fail if it is off', async () => {
    await serve({}, { metricsStore: null });
    const response = await fetch(`${api.url}/metrics/job/a`, { method: 'POST', body: 'a 1\n' });
    expect([response.status, await response.text()]).toEqual([503, expect.stringContaining('--metrics.store=always')]);
  });
});
