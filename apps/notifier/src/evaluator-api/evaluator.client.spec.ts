import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { machineClock } from '@tocsin/common/time/clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { describe, expect, it, onTestFinished } from 'vitest';
import { EvaluatorClient } from './evaluator.client';

const STOPPED = 'http://127.0.0.1:1';

/** Starts a server that repeats the path and parameters of each request in its response. */
async function startEvaluator(status: number) {
  const requests: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requests.push(url);
    response.writeHead(status).end(url);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

function openClient(...urls: string[]): EvaluatorClient {
  const client = new EvaluatorClient(
    { evaluator: () => urls },
    { userAgent: 'test', clock: machineClock, environment: {} },
  );
  onTestFinished(() => client.close());
  return client;
}

describe('EvaluatorClient', () => {
  it.each([502, 503, 504])('fails over after no response or %i, and stays with the one that works', async (status) => {
    const [starting, running] = [await startEvaluator(status), await startEvaluator(200)];
    const client = openClient(STOPPED, starting.url, running.url);
    expect(await client.get('a')).toEqual({ kind: 'response', status: 200, body: '/a' });
    expect(await client.get('b')).toEqual({ kind: 'response', status: 200, body: '/b' });
    expect(starting.requests).toEqual(['/a']);
  });

  it('reports the failure if no evaluator responds', async () => {
    expect(await openClient(STOPPED, `${STOPPED}/a`).get('a')).toMatchObject({ kind: 'failed' });
  });

  const failure = 'Get "http://db/?token=t0p-secret": EOF';
  const rule = { type: 'recording', name: 'a', query: 'up', health: 'err', lastError: failure };
  const groups = [{ name: 'a', file: 'http://me:t0p-secret@rules/a.yml', interval: 60, rules: [rule] }];
  it.each(['api/v1/targets?state=active', 'api/v1/rules', 'api/v1/query?query=up', 'api/tocsin/v1/rules/health'])(
    'hides the secrets that Prometheus reports for %s',
    async (path) => {
      const bodiesByPath: Record<string, object> = {
        '/api/v1/targets': { data: { activeTargets: [{ health: 'down', lastError: failure }] } },
        '/api/v1/rules': { data: { groups } },
        '/api/v1/query': { data: { resultType: 'vector', result: [] }, warnings: [failure] },
      };
      const prometheus = await HttpPeer.start(({ target }, response) => {
        const body = bodiesByPath[target.split('?', 1)[0]!];
        response.writeHead(body ? 200 : 404).end(body && JSON.stringify({ status: 'success', ...body }));
      });
      onTestFinished(() => prometheus.stop());
      const response = JSON.stringify(await openClient(prometheus.origin()).get(path));
      expect(response).toContain('token=xxxxx');
      expect(response).not.toContain('t0p-secret');
    },
  );

  it('hides the configured part of a URL in errors, but not the query', async () => {
    const client = openClient(`${(await startEvaluator(422)).url}/secret-prefix`);
    expect(await client.get('api/v1/query_range?query=node_load1')).toMatchObject({
      body: '<redacted>/api/v1/query_range?query=node_load1',
    });
  });
});
