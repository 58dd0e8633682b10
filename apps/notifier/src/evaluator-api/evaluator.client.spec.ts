import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { machineClock } from '@tocsin/common/time/clock';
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

  it('hides the configured part of a URL in errors, but not the query', async () => {
    const client = openClient(`${(await startEvaluator(422)).url}/secret-prefix`);
    expect(await client.get('api/v1/query_range?query=node_load1')).toMatchObject({
      body: '<redacted>/api/v1/query_range?query=node_load1',
    });
  });
});
