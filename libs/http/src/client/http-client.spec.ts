import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateSync, gzipSync } from 'node:zlib';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { machineClock } from '@tocsin/common/time/clock';
import { Secret } from '@tocsin/config/secret';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type PeerHandler, HttpPeer } from '../testing/http-peer';
import type { HttpRequest } from './exchange';
import { HttpClient } from './http-client';
import { DEFAULT_HTTP_CONFIG, type HttpConfig, NO_PROXY_CONFIG } from './http-config';
import type { HttpResult } from './http-result';

let peers: HttpPeer[];
let clients: HttpClient[];
let folder: string;

beforeEach(() => {
  peers = [];
  clients = [];
  folder = mkdtempSync(join(tmpdir(), 'tocsin-http-'));
});

afterEach(async () => {
  // Peers first: requests still under way must end before a client can close.
  await Promise.all(peers.map((peer) => peer.stop()));
  await Promise.all(clients.map((client) => client.close()));
  rmSync(folder, { recursive: true });
});

async function peerThat(answer?: PeerHandler): Promise<HttpPeer> {
  const peer = await HttpPeer.start(answer);
  peers.push(peer);
  return peer;
}

function clientWith(config: Partial<HttpConfig> = {}, environment: Record<string, string> = {}): HttpClient {
  const options = { userAgent: 'Tocsin/test', clock: machineClock, environment };
  const client = new HttpClient({ ...DEFAULT_HTTP_CONFIG, ...config }, options);
  clients.push(client);
  return client;
}

function post(peer: HttpPeer, config: Partial<HttpConfig> = {}, request: HttpRequest = {}): Promise<HttpResult> {
  return clientWith(config).post(`${peer.origin()}/hook?x=1`, { body: 'hello', ...request });
}

function fileWith(name: string, text: string): string {
  const file = join(folder, name);
  writeFileSync(file, text);
  return file;
}

const secret = (text: string): Secret => new Secret(text);
const noSecret = secret('');

describe('HttpClient.post', () => {
  it('sends body and headers and returns the response', async () => {
    const peer = await peerThat((_, response) => response.writeHead(202, { 'x-answer': 'yes' }).end('taken'));
    const result = await post(peer, {}, { headers: { 'content-type': 'text/plain' } });
    expect(result).toMatchObject({ kind: 'response', status: 202, body: 'taken', truncated: false });
    expect(result).toHaveProperty('headers.x-answer', 'yes');
    expect(peer.only).toMatchObject({ method: 'POST', target: '/hook?x=1', body: 'hello' });
    expect(peer.only.headers).toMatchObject({
      'user-agent': 'Tocsin/test',
      'content-type': 'text/plain',
      'content-length': '5',
      host: `127.0.0.1:${peer.port}`,
    });
    expect(peer.only.headers).not.toHaveProperty('authorization');
    expect(peer.only.headers).not.toHaveProperty('accept-encoding');
  });

  it('returns bytes as they came', async () => {
    const peer = await peerThat((_, response) => response.end(Buffer.from([0xff, 0, 0xfe])));
    const result = await post(peer, {}, { asBytes: true });
    expect(result).toMatchObject({ status: 200, body: '', bytes: Buffer.from([0xff, 0, 0xfe]) });
  });

  it('keeps connections to as many hosts as wanted', async () => {
    const [first, second] = [await peerThat(), await peerThat()];
    let maxHosts = 2;
    const options = { userAgent: 'test', clock: machineClock, environment: {}, maxHosts: () => maxHosts };
    const client = new HttpClient(DEFAULT_HTTP_CONFIG, options);
    clients.push(client);
    for (const peer of [first, second, first, second]) await client.post(peer.origin(), {});
    expect([first.connections, second.connections]).toEqual([1, 1]);
    maxHosts = 1;
    const third = await peerThat();
    await client.post(third.origin(), {});
    await expect.poll(() => first.closedConnections).toBe(1);
  });

  it('reuses connections', async () => {
    const ports = new Set<number | undefined>();
    const peer = await peerThat((_, response, incoming) => {
      ports.add(incoming.socket.remotePort);
      response.end('x'.repeat(1000));
    });
    const client = clientWith();
    for (let count = 0; count < 10; count++) await client.post(peer.origin(), { body: '' });
    // Two, because one that was just used rests for a turn of the event loop.
    expect(ports.size).toBeLessThanOrEqual(2);
  });

  it('does not read more of a response than requested', async () => {
    const peer = await peerThat((_, response) => {
      response.writeHead(500);
      const more = (): void => {
        while (!response.destroyed && response.write('x'.repeat(10_000)));
      };
      response.on('drain', more);
      more();
    });
    const limited = await post(peer, {}, { maxBodyBytes: 10 });
    expect(limited).toMatchObject({ status: 500, body: 'xxxxxxxxxx', truncated: true });
    const byDefault = await post(peer);
    expect(byDefault).toMatchObject({ truncated: true, body: 'x'.repeat(64 * 1024) });
  });
});

describe('HttpClient, on errors,', () => {
  it.each<[string, PeerHandler, HttpRequest, string, RegExp]>([
    ['a server that hangs', () => {}, { timeoutMs: 50 }, 'timeout', /timed out after 50 ms$/],
    [
      'a server that hangs in the middle of the body',
      (_, response) => response.write('x'),
      { timeoutMs: 50 },
      'timeout',
      /timed out after 50 ms$/,
    ],
    [
      'a connection that breaks',
      (_, response) => response.destroy(),
      {},
      'network',
      /^the server closed the connection$/,
    ],
    [
      'an answer that is not HTTP',
      (_, __, incoming) => incoming.socket.end('nonsense\r\n\r\n'),
      {},
      'network',
      /^the response is not HTTP$/,
    ],
    ['a caller whose time is up', () => {}, { signal: AbortSignal.timeout(50) }, 'timeout', /timed out$/],
    ['a call that is already aborted', () => {}, { signal: AbortSignal.abort() }, 'aborted', /aborted$/],
  ])('returns an error for %s', async (_, answer, request, code, message) => {
    const peer = await peerThat(answer);
    const result = await post(peer, {}, request);
    expect(result).toMatchObject({ kind: 'error', code });
    // The time may be up while the request is on its way.
    await expect.poll(() => peer.requests.length > 0).toBe('isSent' in result && result.isSent);
    expect(result).toHaveProperty('message', expect.stringMatching(message));
  });

  it('closes the connection when the caller aborts', async () => {
    const peer = await peerThat(() => {});
    const caller = new AbortController();
    const result = post(peer, {}, { signal: caller.signal });
    await expect.poll(() => peer.requests.length).toBe(1);
    caller.abort();
    expect(await result).toMatchObject({ kind: 'error', code: 'aborted' });
    await expect.poll(() => peer.closedConnections).toBe(1);
  });

  it('sends nothing if the caller has already aborted', async () => {
    const peer = await peerThat();
    await post(peer, {}, { signal: AbortSignal.abort() });
    await post(peer);
    expect(peer.requests).toHaveLength(1);
  });

  it('reports a refused connection', async () => {
    const peer = await HttpPeer.start();
    const url = peer.origin();
    await peer.stop();
    const result = await clientWith().post(url, { body: '' });
    expect(result).toMatchObject({ kind: 'error', code: 'network', isSent: false });
    expect(result).toHaveProperty('message', 'connection refused');
  });

  it('reports an invalid URL', async () => {
    const result = await clientWith().post('http://<secret>', { body: '' });
    expect(result).toEqual({ kind: 'error', code: 'network', message: 'not a valid address', isSent: false });
  });

  it('reports an invalid proxy in the environment', async () => {
    const proxy = { ...NO_PROXY_CONFIG, fromEnvironment: true };
    const client = clientWith({ proxy }, { HTTP_PROXY: 'http://me:canary@a b/' });
    const result = await client.post('http://receiver.test/', { body: '' });
    expect(result).toMatchObject({ kind: 'error', code: 'network', isSent: false });
    expect(JSON.stringify(result)).not.toContain('canary');
  });

  it('sends requests again after a server has broken the connection', async () => {
    let broken = true;
    const peer = await peerThat((_, response) => (broken ? response.destroy() : response.end()));
    const client = clientWith();
    expect(await client.post(peer.origin(), { body: '' })).toMatchObject({ kind: 'error' });
    broken = false;
    expect(await client.post(peer.origin(), { body: '' })).toMatchObject({ status: 200 });
  });
});

describe('HttpClient, with credentials,', () => {
  const basicAuth = { username: 'u', usernameFile: '', password: secret('p:w'), passwordFile: '' };
  const authorization = { type: 'Bearer', credentials: secret('token'), credentialsFile: '' };

  it.each<[string, () => Partial<HttpConfig>, Record<string, unknown>]>([
    ['basic auth', () => ({ basicAuth }), { authorization: `Basic ${btoa('u:p:w')}` }],
    [
      'basic auth from files, trimmed',
      () => ({
        basicAuth: {
          ...basicAuth,
          password: noSecret,
          usernameFile: fileWith('user', 'me\n'),
          passwordFile: fileWith('password', ' pw \n'),
        },
      }),
      { authorization: `Basic ${btoa('me:pw')}` },
    ],
    ['a bearer token', () => ({ authorization }), { authorization: 'Bearer token' }],
    [
      'another type of credentials, from a file',
      () => ({
        authorization: { type: 'Key', credentials: noSecret, credentialsFile: fileWith('key', 'abc\n') },
      }),
      { authorization: 'Key abc' },
    ],
    [
      'further headers',
      () => ({
        headers: {
          'X-Plain': { values: ['a', 'b'], secrets: [], files: [] },
          'X-Secret': { values: ['v'], secrets: [secret('s')], files: [fileWith('h', 'f\n')] },
        },
      }),
      { 'x-plain': 'a, b', 'x-secret': 'v, s, f' },
    ],
  ])('sends %s', async (_, config, headers) => {
    const peer = await peerThat();
    await post(peer, config());
    expect(peer.only.headers).toMatchObject(headers);
  });

  it('sends those in the URL', async () => {
    const peer = await peerThat();
    await clientWith().post(peer.origin('me:p%40ss@127.0.0.1'), { body: '' });
    expect(peer.only.headers.authorization).toBe(`Basic ${btoa('me:p@ss')}`);
  });

  it.each<[string, Partial<HttpConfig>]>([
    ['basic auth', { basicAuth }],
    ['a token', { authorization }],
  ])('sends those in the URL instead of %s', async (_, config) => {
    const peer = await peerThat();
    await clientWith(config).post(peer.origin('me:pw@127.0.0.1'), { body: '' });
    expect(peer.only.headers.authorization).toBe(`Basic ${btoa('me:pw')}`);
  });

  it('sends a password in the URL with a literal %', async () => {
    const peer = await peerThat((_, response) => response.writeHead(500).end(btoa('me:50%x')));
    const result = await clientWith().post(peer.origin('me:50%x@127.0.0.1'), { body: '' });
    expect(peer.only.headers.authorization).toBe(`Basic ${btoa('me:50%x')}`);
    expect(result).toMatchObject({ status: 500, body: '<redacted>' });
  });

  it('does not replace an Authorization header of the caller', async () => {
    const peer = await peerThat();
    await post(peer, { authorization }, { headers: { authorization: 'GenieKey x' } });
    expect(peer.only.headers.authorization).toBe('GenieKey x');
  });

  it('reads files for each request', async () => {
    const peer = await peerThat();
    const credentialsFile = fileWith('token', 'old');
    const client = clientWith({ authorization: { ...authorization, credentials: noSecret, credentialsFile } });
    await client.post(peer.origin(), { body: '' });
    fileWith('token', 'new');
    await client.post(peer.origin(), { body: '' });
    expect(peer.requests.map(({ headers }) => headers.authorization)).toEqual(['Bearer old', 'Bearer new']);
  });

  it.each(['', ' \n'])('does not send when a file holds nothing: %j', async (text) => {
    const peer = await peerThat();
    const credentialsFile = fileWith('token', text);
    const result = await post(peer, { authorization: { ...authorization, credentialsFile } });
    const message = `unable to read authorization credentials: ${credentialsFile} is empty`;
    expect(result).toMatchObject({ kind: 'error', code: 'credentials', message });
    expect(peer.requests).toEqual([]);
  });

  it('sends nothing if a file cannot be read', async () => {
    const peer = await peerThat();
    const credentialsFile = join(folder, 'none');
    const result = await post(peer, { authorization: { ...authorization, credentialsFile } });
    expect(result).toMatchObject({ kind: 'error', code: 'credentials' });
    expect(result).toHaveProperty(
      'message',
      expect.stringContaining('unable to read authorization credentials: ENOENT'),
    );
    expect(peer.requests).toEqual([]);
  });
});

describe('HttpClient, with compressed responses,', () => {
  it.each([
    ['gzip', gzipSync('hello'), 'hello'],
    ['deflate', deflateSync('hello'), 'hello'],
    ['gzip', Buffer.from('not compressed'), 'not compressed'],
  ])('reads the encoding %s', async (encoding, bytes, body) => {
    const peer = await peerThat((_, response) => response.writeHead(200, { 'content-encoding': encoding }).end(bytes));
    expect(await post(peer)).toMatchObject({ status: 200, body, truncated: false });
  });

  it('does not unpack more than the limit', async () => {
    const bytes = gzipSync('x'.repeat(100_000));
    const peer = await peerThat((_, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end(bytes));
    expect(await post(peer)).toMatchObject({ status: 200, body: '', truncated: true });
  });
});

describe('HttpClient, on redirects,', () => {
  const redirect = (status: number, to: () => string): PeerHandler => {
    return (request, response) => {
      if (request.target.startsWith('/hook')) response.writeHead(status, { location: to() });
      response.end('final');
    };
  };

  it.each([301, 302, 303, 307, 308])('of status %i sends the same method and body', async (status) => {
    const peer = await peerThat(redirect(status, () => '/next?a=b'));
    const result = await post(peer, {}, { headers: { 'content-type': 'text/plain' } });
    expect(result).toMatchObject({ status: 200, body: 'final' });
    expect(peer.requests[1]).toMatchObject({ method: 'POST', target: '/next?a=b', body: 'hello' });
    expect(peer.requests[1]?.headers['content-type']).toBe('text/plain');
    await clientWith().request('GET', `${peer.origin()}/hook`, {});
    expect(peer.requests[3]).toMatchObject({ method: 'GET', target: '/next?a=b', body: '' });
  });

  it.each([
    [301, 'GET', ''],
    [302, 'GET', ''],
    [303, 'GET', ''],
    [307, 'POST', 'hello'],
    [308, 'POST', 'hello'],
  ])('follows a %i with a %s if `redirectsAsGet` is set', async (status, method, body) => {
    const peer = await peerThat(redirect(status, () => '/next'));
    await post(peer, {}, { headers: { 'content-type': 'text/plain' }, redirectsAsGet: true });
    expect(peer.requests[1]).toMatchObject({ method, target: '/next', body });
    expect(peer.requests[1]?.headers['content-type']).toBe(method === 'GET' ? undefined : 'text/plain');
  });

  it('sends secrets in headers and body only to the same host', async () => {
    const other = await peerThat();
    const peer = await peerThat(redirect(308, () => `${other.origin('localhost')}/next`));
    const secrets = ['s3cret-key'];
    await post(peer, {}, { headers: { 'x-auth-token': 's3cret-key', 'x-other': 'a' }, secrets });
    expect(other.only.headers).toMatchObject({ 'x-other': 'a' });
    expect(other.only.headers).not.toHaveProperty('x-auth-token');
    const result = await post(peer, {}, { body: '{"routing_key":"s3cret-key"}', secrets });
    expect(result).toMatchObject({ status: 308, redirectedTo: `${other.origin('localhost')}/next` });
    expect(other.requests).toHaveLength(1);
  });

  it('name the address that responded with an error', async () => {
    const other = await peerThat((_, response) => response.writeHead(405).end('only GET'));
    const peer = await peerThat(redirect(302, () => `${other.origin('me:p@localhost')}/login/abc12345?next=1`));
    const redirectedTo = `${other.origin('localhost')}/login/<redacted>`;
    expect(await post(peer)).toMatchObject({ status: 405, body: 'only GET', redirectedTo });
  });

  it('sends credentials only to the same host', async () => {
    const config: Partial<HttpConfig> = {
      basicAuth: { username: 'u', usernameFile: '', password: secret('p'), passwordFile: '' },
      headers: {
        'X-Plain': { values: ['a'], secrets: [], files: [] },
        'X-Secret': { values: [], secrets: [secret('s')], files: [] },
      },
    };
    const other = await peerThat();
    const same = await peerThat(redirect(307, () => '/next'));
    const redirecting = await peerThat(redirect(307, () => `${other.origin('localhost')}/next`));
    await post(same, config);
    expect(same.requests[1]?.headers).toMatchObject({ 'x-secret': 's', authorization: `Basic ${btoa('u:p')}` });
    await post(redirecting, config, { headers: { cookie: 'c' } });
    expect(other.only.headers['x-plain']).toBe('a');
    for (const name of ['authorization', 'x-secret', 'cookie']) expect(other.only.headers).not.toHaveProperty(name);
  });

  it.each([
    ['key=s3cret-key', 0],
    ['no key', 1],
  ])('sends a body in chunks to another host only if it has no secret: %s', async (text, count) => {
    const other = await peerThat();
    const redirecting = await peerThat(redirect(307, () => other.origin('localhost')));
    const body = { totalBytes: text.length, readChunks: () => [Buffer.from(text)] };
    await clientWith().post(`${redirecting.origin()}/hook`, { body, secrets: ['s3cret-key'] });
    expect(other.requests).toHaveLength(count);
  });

  it('sends credentials also to another port of the same host', async () => {
    const secrets = ['s3cret-key'];
    const other = await peerThat();
    const peer = await peerThat(redirect(302, () => `${other.origin()}/next`));
    const authorization = { type: 'Bearer', credentials: secret('token'), credentialsFile: '' };
    await post(peer, { authorization }, { body: '{"routing_key":"s3cret-key"}', secrets });
    expect(other.only).toMatchObject({
      headers: { authorization: 'Bearer token' },
      body: '{"routing_key":"s3cret-key"}',
    });
  });

  it('sends no credentials after another host, even if that redirects back', async () => {
    const last = await peerThat();
    const other = await peerThat((_, response) => response.writeHead(302, { location: last.origin() }).end());
    const peer = await peerThat(redirect(302, () => other.origin('localhost')));
    const authorization = { type: 'Bearer', credentials: secret('token'), credentialsFile: '' };
    await post(peer, { authorization });
    expect(peer.only.headers).toMatchObject({ authorization: 'Bearer token' });
    expect(last.only.headers).not.toHaveProperty('authorization');
  });

  it('sends credentials in the URL only to the same host', async () => {
    const authorization = { type: 'Bearer', credentials: secret('token'), credentialsFile: '' };
    const other = await peerThat();
    const same: HttpPeer = await peerThat(redirect(307, () => `${same.origin()}/next`));
    const redirecting = await peerThat(redirect(307, () => `${other.origin('localhost')}/next`));
    for (const peer of [same, redirecting]) {
      await clientWith({ authorization }).post(`${peer.origin('me:pw@127.0.0.1')}/hook`, { body: '' });
    }
    expect(same.requests[1]?.headers.authorization).toBe(`Basic ${btoa('me:pw')}`);
    expect(other.only.headers).not.toHaveProperty('authorization');
  });

  it.each([
    ['when they are switched off', { followRedirects: false }, 1],
    ['after ten', {}, 11],
  ])('returns the redirecting response %s', async (_, config, requests) => {
    const peer = await peerThat((__, response) => response.writeHead(307, { location: '/again' }).end());
    expect(await post(peer, config)).toMatchObject({ status: 307, redirectedTo: `${peer.origin()}/again` });
    expect(peer.requests).toHaveLength(requests);
  });

  it.each([
    ['ftp://elsewhere/x', 'ftp://elsewhere/x'],
    ['app://open/chat', 'app://open/chat'],
    ['http://', undefined],
  ])('to %s are not followed, but named', async (location, redirectedTo) => {
    const peer = await peerThat((_, response) => response.writeHead(302, { location }).end());
    const result = await post(peer);
    expect(result).toMatchObject({ status: 302 });
    expect('redirectedTo' in result ? result.redirectedTo : undefined).toBe(redirectedTo);
    expect(peer.requests).toHaveLength(1);
  });
});

describe('HttpClient, with servers that break the rules of HTTP,', () => {
  /** Sends `answer` as it is, once the head of a request or the whole request has arrived. */
  async function resultOf(answer: string, request: HttpRequest = {}, after: 'head' | 'body' = 'body') {
    const server = createServer((socket) => {
      let received = '';
      socket.on('error', () => {});
      socket.on('data', (chunk) => {
        received += chunk.toString('latin1');
        const isComplete = after === 'head' ? received.includes('\r\n\r\n') : received.endsWith('hello');
        if (!isComplete) return;
        socket.removeAllListeners('data');
        socket.pause();
        socket.end(answer);
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const result = await clientWith().post(`http://127.0.0.1:${port}/`, { body: 'hello', ...request });
    server.close();
    return result;
  }

  it.each([
    ['100 Continue', 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'],
    [
      'several interim responses',
      'HTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 100 Continue\r\n\r\n' +
        'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok',
    ],
    ['two equal lengths', 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nok'],
    [
      'a length besides chunks',
      'HTTP/1.1 200 OK\r\nContent-Length: 99\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n',
    ],
    ['bare line feeds', 'HTTP/1.1 200 OK\nContent-Length: 2\n\nok'],
    ['HTTP/1.0 without length', 'HTTP/1.0 200\r\n\r\nok'],
    ['odd headers', 'HTTP/1.1 200 OK\r\nX Odd: a\r\nX[1]: b\u0001\r\nContent-Length: 2\r\n\r\nok'],
    ['more than the body', 'HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok\r\n'],
    ['a head of 100 KB', `HTTP/1.1 200 OK\r\nX: ${'x'.repeat(100_000)}\r\nContent-Length: 2\r\n\r\nok`],
  ])('accepts %s', async (_, answer) => {
    expect(await resultOf(answer)).toMatchObject({ kind: 'response', status: 200, body: 'ok' });
  });

  it('accepts a status without body that has a length', async () => {
    expect(await resultOf('HTTP/1.1 204 No Content\r\nContent-Length: 2\r\n\r\n')).toMatchObject({
      status: 204,
      body: '',
    });
  });

  it('accepts a response that comes before the whole request was sent', async () => {
    const body = 'x'.repeat(20_000_000);
    const answer = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';
    expect(await resultOf(answer, { body }, 'head')).toMatchObject({ status: 200, body: 'ok' });
  });
});

describe('HttpClient, in messages,', () => {
  const canary = 'canary-0123456789';

  it('hides secrets that a server repeats', async () => {
    const peer = await peerThat((request, response) => {
      response.writeHead(400).end(`${request.target} ${JSON.stringify(request.headers)} hook=${canary}`);
    });
    const client = clientWith({
      basicAuth: { username: 'u', usernameFile: '', password: secret(`${canary}-password`), passwordFile: '' },
      headers: { 'X-Key': { values: [], secrets: [secret(`${canary}-header`)], files: [] } },
    });
    const result = await client.post(`${peer.origin()}/services/${canary}?token=${canary}-query`, { body: '' });
    expect(JSON.stringify(result)).toContain('<redacted>');
    expect(JSON.stringify(result)).not.toContain(canary);
    expect(JSON.stringify(result)).not.toContain(btoa(`u:${canary}-password`));
  });

  it('hides secrets in URLs, also of redirects', async () => {
    const peer = await peerThat((request, response) => {
      if (request.target === '/first') response.writeHead(307, { location: '/redirected-1?token=redirected-2' });
      else response.writeHead(400);
      response.end(`${request.target} ${JSON.stringify(request.headers)}`);
    });
    const result = await clientWith().post(`${peer.origin(`me:${canary}@127.0.0.1`)}/first`, { body: '' });
    expect(result).toMatchObject({ status: 400 });
    expect(JSON.stringify(result)).not.toContain(canary);
    expect(JSON.stringify(result)).not.toContain(btoa(`me:${canary}`));
    expect(JSON.stringify(result)).not.toContain('redirected-');
  });

  it('needs little time for a long URL of a redirect that nearly matches the response everywhere', async () => {
    const peer = await peerThat((request, response) => {
      const nearMatch = `${'a'.repeat(300)}b${'a'.repeat(13_000)}`;
      if (request.target === '/first') response.writeHead(307, { location: `/${nearMatch}` }).end();
      else response.writeHead(400).end('a'.repeat(60_000));
    });
    const client = clientWith();
    const before = process.cpuUsage();
    expect(await client.post(`${peer.origin()}/first`, { body: '' })).toMatchObject({ status: 400 });
    expect(process.cpuUsage(before).user / 1000).toBeLessThan(500);
  });

  it('does not change successful responses', async () => {
    const peer = await peerThat((request, response) => response.end(request.target));
    const result = await clientWith().post(`${peer.origin()}/${canary}`, { body: '' });
    expect(result).toMatchObject({ body: `/${canary}` });
  });
});

describe('HttpClient.close', () => {
  it('does not wait for a token that nothing needs any more', async () => {
    const peer = await peerThat(() => undefined);
    const oauth2 = {
      clientId: 'x',
      clientSecret: secret('s'),
      clientSecretFile: '',
      signedGrant: null,
      tokenUrl: peer.origin(),
      scopes: [],
      endpointParams: {},
      tls: DEFAULT_HTTP_CONFIG.tls,
      proxy: NO_PROXY_CONFIG,
    };
    // With this clock the request for the token never times out.
    const options = { userAgent: 'x', clock: new FakeClock(), environment: {} };
    const client = new HttpClient({ ...DEFAULT_HTTP_CONFIG, oauth2 }, options);
    const abort = new AbortController();
    const result = client.post(peer.origin(), { signal: abort.signal });
    await expect.poll(() => peer.requests.length).toBe(1);
    abort.abort();
    expect(await result).toMatchObject({ code: 'aborted' });
    await client.close();
  });

  it('waits for running requests and closes the connections', async () => {
    let finish = (): void => {};
    const peer = await peerThat((_, response) => {
      finish = () => response.end('done');
    });
    const client = clientWith();
    const result = client.post(peer.origin(), { body: '' });
    await expect.poll(() => peer.requests.length).toBe(1);
    const closed = client.close();
    finish();
    expect(await result).toMatchObject({ status: 200, body: 'done' });
    await closed;
    await expect.poll(() => peer.connections).toBe(0);
  });
});
