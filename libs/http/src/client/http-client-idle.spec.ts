import type { Socket } from 'node:net';
import { machineClock } from '@tocsin/common/time/clock';
import { afterEach, describe, expect, it } from 'vitest';
import { type PeerHandler, HttpPeer } from '../testing/http-peer';
import type { HttpRequest } from './exchange';
import { HttpClient } from './http-client';
import { DEFAULT_HTTP_CONFIG } from './http-config';
import type { HttpResult } from './http-result';

const ends: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

async function started(answer: PeerHandler): Promise<{ peer: HttpPeer; client: HttpClient }> {
  const peer = await HttpPeer.start(answer);
  const client = new HttpClient(DEFAULT_HTTP_CONFIG, { userAgent: 'x', clock: machineClock, environment: {} });
  ends.push(
    () => peer.stop(),
    () => client.close(),
  );
  return { peer, client };
}

/** Sends two requests to a server that ends each connection when its second request arrives. Returns the second result. */
async function secondResult(method: string, request: HttpRequest, end: (socket: Socket) => void): Promise<HttpResult> {
  const used = new Set<Socket>();
  const { peer, client } = await started((_, response, { socket }) => {
    if (used.has(socket)) return end(socket);
    used.add(socket);
    response.end();
  });
  await client.request(method, peer.origin(), request);
  // A connection that was just used rests for a turn of the event loop.
  await new Promise((resolve) => setImmediate(resolve));
  return client.request(method, peer.origin(), request);
}

describe.each<[string, (socket: Socket) => void]>([
  ['closes', (socket) => socket.destroy()],
  ['resets', (socket) => socket.resetAndDestroy()],
])('HttpClient, when the server %s an idle connection as the next request arrives,', (_, end) => {
  it.each<[string, string, HttpRequest]>([
    ['GET', 'GET', {}],
    ['a POST that may arrive twice', 'POST', { body: 'query=up', isRepeatable: true }],
  ])('repeats %s', async (__, method, request) => {
    expect(await secondResult(method, request, end)).toMatchObject({ kind: 'response', status: 200 });
  });

  it('does not repeat a notification, which may have arrived', async () => {
    const result = await secondResult('POST', { body: 'alert' }, end);
    expect(result).toMatchObject({ kind: 'error', isSent: true, message: 'the server closed the connection' });
  });
});

describe('HttpClient', () => {
  it('does not repeat a request that ends a new connection', async () => {
    const { peer, client } = await started((_, response) => response.destroy());
    expect(await client.request('GET', peer.origin(), {})).toMatchObject({ kind: 'error' });
    expect(peer.requests).toHaveLength(1);
  });

  it('does not repeat a request whose response has begun', async () => {
    let isFirst = true;
    const { peer, client } = await started((_, response) => {
      if (!isFirst) response.write('x', () => response.destroy());
      else response.end();
      isFirst = false;
    });
    await client.request('GET', peer.origin(), {});
    await new Promise((resolve) => setImmediate(resolve));
    expect(await client.request('GET', peer.origin(), {})).toMatchObject({ kind: 'error', status: 200 });
    expect(peer.requests).toHaveLength(2);
  });
});
