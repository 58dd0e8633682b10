import { machineClock } from '@tocsin/common/time/clock';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { HttpPeer } from '../testing/http-peer';
import { type ClientSpans, HttpClient } from './http-client';
import { DEFAULT_HTTP_CONFIG } from './http-config';
import type { HttpResult, HttpStream } from './http-result';

let peer: HttpPeer;
let client: HttpClient;
let around: { request: unknown; result: HttpResult | HttpStream }[];

const spans: ClientSpans = {
  async around(request, send) {
    const result = await send({ traceparent: 'abc' });
    around.push({ request, result });
    return result;
  },
};

beforeEach(async () => {
  around = [];
  peer = await HttpPeer.start();
  client = new HttpClient(DEFAULT_HTTP_CONFIG, { userAgent: 'x', clock: machineClock, environment: {}, spans });
});

afterEach(async () => {
  await peer.stop();
  await client.close();
});

describe('HttpClient with tracing', () => {
  it('adds the headers of the span, which does not see secret parts of the URL', async () => {
    await client.post(`${peer.origin()}/hook/secret?key=1`, { headers: { 'x-own': 'yes' }, body: 'hello' });
    expect(peer.only).toMatchObject({ headers: { traceparent: 'abc', 'x-own': 'yes' }, body: 'hello' });
    expect(around.map(({ request }) => request)).toEqual([{ method: 'POST', host: `127.0.0.1:${peer.port}` }]);
    expect(around[0]?.result).toMatchObject({ kind: 'response', status: 200 });
  });

  it('traces requests that cannot be sent', async () => {
    const result = await client.post('not an address', {});
    expect(around.map(({ request }) => request)).toEqual([{ method: 'POST', host: '' }]);
    expect(result.kind).toBe('error');
  });

  it('sends bytes unchanged', async () => {
    await client.post(peer.origin(), { body: new Uint8Array([0x68, 0x69]) });
    expect(peer.only).toMatchObject({ headers: { 'content-length': '2' }, body: 'hi' });
  });
});
