import { createServer, type Server, type Socket } from 'node:net';
import { machineClock } from '@tocsin/common/time/clock';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TestAuthority } from '../testing/certificates';
import { HttpPeer } from '../testing/http-peer';
import { HttpClient } from './http-client';
import { DEFAULT_HTTP_CONFIG, NO_TLS_CONFIG } from './http-config';
import { type HttpResponse, describeNetworkError, retryAfter } from './http-result';

const nowMs = Date.UTC(2026, 0, 1);

function waitOf(status: number, headers: HttpResponse['headers'], body: unknown = ''): number | null {
  return retryAfter({ kind: 'response', status, headers, body: JSON.stringify(body), truncated: false }, nowMs);
}

describe('retryAfter', () => {
  it.each([
    ['120', 120_000],
    ['0', 0],
    ['1.5', 1_500],
    ['Thu, 01 Jan 2026 00:01:30 GMT', 90_000],
    ['Thu, 01 Jan 2020 00:00:00 GMT', 0],
    ['soon', null],
    ['-5', null],
    ['', null],
  ])('reads %j', (value, expected) => expect(waitOf(503, { 'retry-after': value })).toBe(expected));

  it.each<[string, HttpResponse['headers'], unknown, number]>([
    ['Telegram', {}, { ok: false, parameters: { retry_after: 35 } }, 35_000],
    ['Discord', {}, { retry_after: 64.57 }, 64_570],
    ['the old API of Discord', { 'retry-after': '64570', 'x-ratelimit-reset-after': '64.57' }, {}, 64_570],
    ['Slack', { 'retry-after': '30' }, { ok: false, error: 'ratelimited' }, 30_000],
  ])('reads the response of %s to too many requests', (_, headers, body, expected) => {
    expect(waitOf(429, headers, body)).toBe(expected);
  });
});

/** The messages are those of the installed versions, so that an update that changes them is noticed. */
describe('describeNetworkError', () => {
  const authority = new TestAuthority();
  const servers: Server[] = [];
  let tls: HttpPeer;
  let plain: HttpPeer;

  beforeAll(async () => {
    const { cert, key } = authority.issue('other', 'DNS:other.test');
    tls = await HttpPeer.start(undefined, { cert, key });
    plain = await HttpPeer.start();
  });
  afterAll(async () => {
    for (const server of servers) server.close();
    await Promise.all([tls.stop(), plain.stop()]);
    authority.remove();
  });

  async function serverThat(answer: (socket: Socket) => void): Promise<string> {
    const server = createServer(
      (socket) => void socket.on('error', () => undefined).once('data', () => answer(socket)),
    );
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = server.address();
    return `http://127.0.0.1:${address !== null && typeof address === 'object' ? address.port : 0}`;
  }

  it.each<[string, () => string | Promise<string>]>([
    ['connection refused', () => 'http://127.0.0.1:1'],
    ['the server closed the connection', () => serverThat((socket) => socket.end())],
    ['the server closed the connection', () => serverThat((socket) => socket.resetAndDestroy())],
    ['the response is not HTTP', () => serverThat((socket) => socket.end('SSH-2.0\r\n'))],
    ['the certificate is signed by an unknown authority', () => tls.origin()],
    ['the server does not use TLS on this port', () => plain.origin().replace('http:', 'https:')],
    ['the scheme must be http or https', () => 'ftp://127.0.0.1'],
    ['not a valid address', () => 'http://a b'],
    [
      'app.web.1 is not an IP address, and the last part of a name must not be a number: use an alias',
      () => 'http://app.web.1:9100/metrics',
    ],
  ])('says: %s', async (reason, url) => expect(await reasonFor(await url())).toBe(reason));

  it('says after which time a request timed out', async () => {
    expect(await reasonFor(await serverThat(() => undefined), { timeoutMs: 1_000 })).toBe('timed out after 1 s');
  });

  it('says that a certificate is for another name', async () => {
    expect(await reasonFor(tls.origin(), { caFile: authority.caFile })).toBe('the certificate is for another name');
  });

  it.each([
    ['getaddrinfo ENOTFOUND a.test', 'no such host: a.test'],
    ['getaddrinfo EAI_AGAIN a.test', 'DNS does not respond: looking up a.test failed'],
    ['connect EHOSTUNREACH 10.0.0.1:80', 'no route to host'],
    ['connect ETIMEDOUT 10.0.0.1:80', 'connecting timed out'],
    ['certificate has expired', 'the certificate has expired'],
    ['timed out after 1500 ms', 'timed out after 1500 ms'],
    ['something else', 'something else'],
  ])('says for %s: %s', (message, reason) => expect(describeNetworkError(message)).toBe(reason));

  async function reasonFor(url: string, { caFile = '', timeoutMs = 60_000 } = {}): Promise<string> {
    const config = { ...DEFAULT_HTTP_CONFIG, tls: { ...NO_TLS_CONFIG, caFile } };
    const client = new HttpClient(config, { clock: machineClock, userAgent: 'test', environment: {} });
    const result = await client.request('GET', url, { timeoutMs });
    void client.close();
    return result.kind === 'error' ? result.message : `status ${result.status}`;
  }
});
