import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { Secret } from '@tocsin/config/secret';
import { DEFAULT_HTTP_CONFIG } from '@tocsin/http/client/http-config';
import { type PeerHandler, HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { aDatasource } from '../testing/a-datasource';
import type { QueryExtras } from './datasource';
import { type DatasourceOptions, DatasourceServers } from './datasource-servers.client';
import { PrometheusClient } from './prometheus.client';

const atMs = 1_700_000_000_250;
const signal = new AbortController().signal;
let closeAll: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const close of closeAll.reverse()) await close();
  closeAll = [];
});

const empty: PeerHandler = (_, response) =>
  response.end('{"status":"success","data":{"resultType":"vector","result":[]}}');

async function start(answer: PeerHandler = empty, options: Partial<DatasourceOptions> = {}, path = '') {
  const peer = await HttpPeer.start(answer);
  const clock = new FakeClock();
  const http = { userAgent: 'Tocsin/0', clock, environment: {} };
  const servers = new DatasourceServers({ ...aDatasource(`${peer.origin()}${path}`), ...options }, http);
  const client = new PrometheusClient(servers);
  closeAll.push(
    () => peer.stop(),
    () => client.close(),
  );
  return { client, servers, peer, clock };
}

describe('PrometheusClient', () => {
  it('posts the expression as a form, with the time in seconds', async () => {
    const { client, peer } = await start(empty, {}, '/prom/?tenant=a');
    const result = await client.query('up{job="a&b"} == 0', atMs, signal);
    expect(result).toMatchObject({ kind: 'vector', samples: [] });
    expect(peer.only).toMatchObject({ method: 'POST', target: '/prom/api/v1/query?tenant=a' });
    expect(peer.only.headers['content-type']).toBe('application/x-www-form-urlencoded');
    const form = new URLSearchParams(peer.only.body);
    expect([form.get('query'), form.get('time')]).toEqual(['up{job="a&b"} == 0', '1700000000.25']);
  });

  it.each([405, 501])('falls back to GET after a POST gets status %i', async (status) => {
    const answer: PeerHandler = (request, response, incoming) => {
      if (request.method === 'GET') return empty(request, response, incoming);
      response.writeHead(status, { allow: 'GET' }).end('method not allowed');
    };
    const { client, peer } = await start(answer, {}, '/prom/?tenant=a');
    for (let count = 0; count < 2; count++) {
      expect(await client.query('up == 0', atMs, signal)).toMatchObject({ kind: 'vector', samples: [] });
    }
    const target = '/prom/api/v1/query?tenant=a&query=up%20%3D%3D%200&time=1700000000.25&timeout=30000ms';
    expect(peer.requests.map(({ method }) => method)).toEqual(['POST', 'GET', 'GET']);
    expect(peer.requests[2]).toMatchObject({ target, body: '' });
  });

  it.each([203, 299, 400, 404, 500, 503])('accepts data with status %i', async (status) => {
    const { client } = await start((_, response) => {
      response.writeHead(status, { 'content-type': 'text/plain' });
      response.end('{"status":"success","data":{"resultType":"scalar","result":[1,"7"]}}');
    });
    expect(await client.query('7', atMs, signal)).toMatchObject({ samples: [{ labels: {}, value: 7 }] });
  });

  it('reuses connections', async () => {
    const { client, peer } = await start();
    for (let count = 0; count < 10; count++) await client.query('up', atMs, signal);
    // The second query may start before the first connection is free.
    expect(peer.connections + peer.closedConnections).toBeLessThanOrEqual(2);
  });

  it.each([
    [
      'basic auth',
      { basicAuth: { username: 'me', usernameFile: '', password: new Secret('p'), passwordFile: '' } },
      `Basic ${Buffer.from('me:p').toString('base64')}`,
    ],
    ['a bearer token', { authorization: bearer('t0ken') }, 'Bearer t0ken'],
  ])('authenticates with %s', async (_, credentials, authorization) => {
    const { client, peer } = await start(empty, { http: { ...DEFAULT_HTTP_CONFIG, ...credentials } });
    await client.query('up', atMs, signal);
    expect(peer.only.headers.authorization).toBe(authorization);
  });

  function bearer(token: string) {
    return { type: 'Bearer', credentials: new Secret(token), credentialsFile: '' };
  }

  function answering(status: number, body: string): PeerHandler {
    return (_, response) => {
      response.statusCode = status;
      response.end(body);
    };
  }

  it.each([
    [
      'an error in the query',
      answering(400, '{"status":"error","errorType":"bad_data","error":"1:4: parse error"}'),
      /^bad_data: 1:4: parse error$/,
    ],
    [
      'another error',
      answering(502, '<h1>Bad Gateway</h1>'),
      /^bad response status 502 of datasource http:\/\/127\.0\.0\.1:\d+: <h1>/,
    ],
    [
      'an invalid response with status 200',
      answering(200, 'hello'),
      /^unexpected response of datasource http:.*: hello$/,
    ],
  ])('returns a failure for %s', async (_, answer, reason) => {
    const { client } = await start(answer);
    expect(await client.query('up', atMs, signal)).toMatchObject({
      kind: 'failed',
      reason: expect.stringMatching(reason),
    });
  });

  it('times out', async () => {
    const { client, peer, clock } = await start(() => {});
    const result = client.query('up', atMs, signal);
    await expect.poll(() => peer.requests.length).toBe(1);
    await clock.advance(30_000);
    expect(await result).toMatchObject({ kind: 'failed', reason: expect.stringContaining('timed out') });
  });

  it('cancels a query', async () => {
    const { client, peer } = await start(() => {});
    const abort = new AbortController();
    const result = client.query('up', atMs, abort.signal);
    await expect.poll(() => peer.requests.length).toBe(1);
    abort.abort();
    expect(await result).toMatchObject({ kind: 'failed' });
  });

  it('limits the size of a response', async () => {
    const { client } = await start(answering(200, 'x'.repeat(2_000)), { maxResponseBytes: 1_000 });
    expect(await client.query('up', atMs, signal)).toMatchObject({
      kind: 'failed',
      reason: expect.stringContaining('larger than 1000 bytes'),
      isTooLarge: true,
    });
  });

  it('names an unreachable datasource without its credentials', async () => {
    const { client } = await start(empty, {
      urls: ['http://me:s3cret-pw@127.0.0.1:1/prom?token=t0ken-t0ken'],
    });
    const result = await client.query('up', atMs, signal);
    expect(result).toMatchObject({
      kind: 'failed',
      reason: expect.stringContaining('unreachable datasource http://127.0.0.1:1/prom: '),
    });
    expect(JSON.stringify(result)).not.toMatch(/s3cret|t0ken/);
  });

  it('removes credentials that the datasource returns in an error', async () => {
    const { client } = await start(
      (request, response) =>
        answering(500, `no: ${request.headers.authorization}`)(request, response, undefined as never),
      { http: { ...DEFAULT_HTTP_CONFIG, authorization: bearer('t0ken-t0ken') } },
    );
    expect(JSON.stringify(await client.query('up', atMs, signal))).not.toContain('t0ken');
  });

  it('replaces query parameters of the URL by those of the rule group with the same name', async () => {
    const { client, peer } = await start(empty, {}, '/prom?tenant=a&extra_label=x');
    const extras: QueryExtras = {
      params: [
        ['extra_label', 'a=b'],
        ['extra_label', 'c=d'],
      ],
      headers: [['X-Scope-OrgID', new Secret('team')]],
    };
    await client.query('up', atMs, signal, extras);
    expect(peer.only.target).toBe('/prom/api/v1/query?tenant=a&extra_label=a%3Db&extra_label=c%3Dd');
    expect(peer.only.headers['x-scope-orgid']).toBe('team');
  });

  it('uses another replica if one fails, and prefers it for 30 s', async () => {
    const starting = await HttpPeer.start(answering(503, 'starting'));
    const healthy = await HttpPeer.start(empty);
    closeAll.push(
      () => healthy.stop(),
      () => starting.stop(),
    );
    const { client, clock } = await start(empty, { urls: [starting.origin(), healthy.origin()] });
    for (let count = 0; count < 3; count++) {
      expect(await client.query('up', atMs, signal)).toMatchObject({ kind: 'vector' });
    }
    expect([starting.requests.length, healthy.requests.length]).toEqual([1, 3]);
    await clock.advance(30_000);
    await client.query('up', atMs, signal);
    expect([starting.requests.length, healthy.requests.length]).toEqual([2, 4]);
  });

  it.each([
    [200, '<h1>Log in</h1>'],
    [401, 'Unauthorized'],
    [403, '{"message":"forbidden"}'],
    [404, 'default backend - 404'],
  ])('uses another replica if a proxy responds in its place: %i %s', async (status, body) => {
    const proxy = await HttpPeer.start((_, response) => {
      response.writeHead(status, { 'content-type': 'text/html' }).end(body);
    });
    const healthy = await HttpPeer.start(empty);
    closeAll.push(
      () => healthy.stop(),
      () => proxy.stop(),
    );
    const { client, servers, clock } = await start(empty, { urls: [proxy.origin(), healthy.origin()] });
    expect(await client.query('up', atMs, signal)).toMatchObject({ kind: 'vector' });
    await clock.advance(30_000);
    const streamed = await servers.stream({ method: 'GET', path: '/api/v1/labels', signal });
    expect(streamed.kind).toBe('stream');
    if (streamed.kind === 'stream') streamed.body.destroy();
    expect([proxy.requests.length, healthy.requests.length]).toEqual([2, 2]);
  });

  it('reports the failure of every replica', async () => {
    const { client, peer } = await start(answering(502, ''), { urls: ['http://127.0.0.1:1', 'http://localhost:1'] });
    const { reason } = (await client.query('up', atMs, signal)) as { reason: string };
    expect(reason).toMatch(
      /^unreachable datasource http:\/\/127.0.0.1:1: .*; unreachable datasource http:\/\/localhost:1: /,
    );
    expect(peer.requests).toEqual([]);
  });

  it('repeats a query if the server closes an idle connection as it arrives', async () => {
    let isBroken = false;
    const { client, peer } = await start((request, response, incoming) => {
      if (isBroken) incoming.socket.destroy();
      else empty(request, response, incoming);
      isBroken = false;
    });
    await client.query('up', atMs, signal);
    // A connection that was just used rests for a turn of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
    isBroken = true;
    expect(await client.query('up', atMs, signal)).toMatchObject({ kind: 'vector' });
    expect(peer.requests).toHaveLength(3);
  });

  it('limits concurrent queries', async () => {
    const waiting: (() => void)[] = [];
    const { client, peer } = await start(
      (request, response, incoming) => waiting.push(() => empty(request, response, incoming)),
      { maxConcurrency: 2 },
    );
    const results = ['a', 'b', 'c'].map((expr) => client.query(expr, atMs, signal));
    await expect.poll(() => waiting.length).toBe(2);
    waiting.shift()?.();
    await expect.poll(() => peer.requests.length).toBe(3);
    for (const answer of waiting) answer();
    expect(await Promise.all(results)).toHaveLength(3);
  });
});
