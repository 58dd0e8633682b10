import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { machineClock } from '@tocsin/common/time/clock';
import { Secret } from '@tocsin/config/secret';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { TestAuthority } from '../testing/certificates';
import { HttpPeer } from '../testing/http-peer';
import { HttpClient } from './http-client';
import { DEFAULT_HTTP_CONFIG, NO_PROXY_CONFIG, NO_TLS_CONFIG, type ProxyConfig } from './http-config';

let authority: TestAuthority;
let certificate: { cert: string; key: string };
let ends: (() => unknown)[] = [];

beforeAll(() => {
  authority = new TestAuthority();
  certificate = authority.issue('server', 'DNS:receiver.test');
});

afterAll(() => authority.remove());

afterEach(async () => {
  for (const end of ends.reverse()) await end();
  ends = [];
});

interface Socks5Proxy {
  readonly port: number;
  /** The hosts that were asked for. Addresses are in hexadecimal form. */
  readonly hosts: string[];
  readonly sockets: Socket[];
}

/** A proxy that finds all hosts on this machine, except for `unknown.test`. `login`: `USER:PASSWORD`; null: it needs none. */
async function startProxy(login: string | null = null): Promise<Socks5Proxy> {
  const hosts: string[] = [];
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => socket.destroy());
    void serve(socket, login, hosts);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  ends.push(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { port: (server.address() as AddressInfo).port, hosts, sockets };
}

/** Source: RFC 1928 and RFC 1929. */
async function serve(socket: Socket, login: string | null, hosts: string[]): Promise<void> {
  const next = async (length: number): Promise<Buffer> => {
    for (;;) {
      const bytes = socket.read(length) as Buffer | null;
      if (bytes !== null) return bytes;
      await once(socket, 'readable');
    }
  };
  const nextText = async (): Promise<string> => (await next((await next(1)).readUInt8())).toString();
  const answer = (...bytes: number[]): boolean => socket.write(Buffer.from(bytes));

  const methods = await next((await next(2)).readUInt8(1));
  const method = login === null ? 0 : 2;
  answer(5, methods.includes(method) ? method : 255);
  if (login !== null) {
    await next(1);
    answer(1, `${await nextText()}:${await nextText()}` === login ? 0 : 1);
  }
  const kind = (await next(4)).readUInt8(3);
  const host = kind === 3 ? await nextText() : (await next(kind === 1 ? 4 : 16)).toString('hex');
  const port = (await next(2)).readUInt16BE();
  hosts.push(host);
  const result = [0, 1, 0, 0, 0, 0, 0, 0];
  if (host === 'unknown.test') return void answer(5, 4, ...result);
  const upstream = connect(port, '127.0.0.1', () => {
    answer(5, 0, ...result);
    upstream.pipe(socket).pipe(upstream);
  });
  upstream.on('error', () => socket.destroy());
}

async function startTarget(tls: boolean): Promise<HttpPeer> {
  const peer = await HttpPeer.start((_, response) => response.end('from the target'), tls ? certificate : undefined);
  ends.push(() => peer.stop());
  return peer;
}

function clientWith(proxy: Partial<ProxyConfig>, environment = {}): HttpClient {
  const tls = { ...NO_TLS_CONFIG, ca: authority.ca };
  const config = { ...DEFAULT_HTTP_CONFIG, tls, proxy: { ...NO_PROXY_CONFIG, ...proxy } };
  const client = new HttpClient(config, { userAgent: 'Tocsin/test', clock: machineClock, environment });
  ends.push(() => client.close());
  return client;
}

describe('HttpClient with a SOCKS5 proxy', () => {
  it.each([
    ['http', 'receiver.test', 'receiver.test'],
    ['https', 'receiver.test', 'receiver.test'],
    ['http', '10.0.0.1', '0a000001'],
    ['http', '[::1]', '00000000000000000000000000000001'],
  ])('lets it connect to %s://%s', async (scheme, host, asked) => {
    const target = await startTarget(scheme === 'https');
    const { port, hosts } = await startProxy();
    const client = clientWith({ url: new Secret(`socks5://127.0.0.1:${port}`) });
    const url = `${target.origin(host)}/hook?a=b`;
    for (const body of ['a', 'b', 'c']) {
      expect(await client.post(url, { body })).toMatchObject({ status: 200, body: 'from the target' });
    }
    expect(target.requests).toMatchObject(['a', 'b', 'c'].map((body) => ({ target: '/hook?a=b', body })));
    expect(new Set(hosts)).toEqual(new Set([asked]));
    // Tunnels are used again. There are two, because one that was just used rests for a turn of the event loop.
    expect(hosts.length).toBeLessThanOrEqual(2);
  });

  it.each(['http', 'https'])('takes it from the environment for %s', async (scheme) => {
    const target = await startTarget(scheme === 'https');
    const { port } = await startProxy('me:p@ss');
    const environment = { [`${scheme.toUpperCase()}_PROXY`]: `socks5h://me:p%40ss@127.0.0.1:${port}` };
    const client = clientWith({ fromEnvironment: true }, environment);
    expect(await client.post(target.origin('receiver.test'), {})).toMatchObject({ body: 'from the target' });
    expect(target.only.headers).not.toHaveProperty('proxy-authorization');
  });

  it.each([
    ['a wrong password', 'me:wrong@', 'receiver.test', 'SOCKS5 proxy: Authentication failed'],
    ['a missing password', '', 'receiver.test', 'SOCKS5 proxy: No acceptable authentication method'],
    ['an unknown host', 'me:right@', 'unknown.test', 'SOCKS5 proxy: Host unreachable'],
  ])('reports %s', async (_, user, host, message) => {
    const { port } = await startProxy('me:right');
    const client = clientWith({ url: new Secret(`socks5://${user}127.0.0.1:${port}`) });
    expect(await client.post(`http://${host}/`, {})).toMatchObject({ kind: 'error', code: 'network', message });
  });

  it('reports a proxy that closes the connection', async () => {
    const peer = await startTarget(false);
    const client = clientWith({ url: new Secret(peer.origin().replace('http:', 'socks5:')) });
    const result = await client.post('http://receiver.test/', {});
    expect(result).toMatchObject({ kind: 'error', message: expect.stringContaining('SOCKS5 proxy: ') });
  });

  it('connects again after the proxy has broken an idle tunnel', async () => {
    const target = await startTarget(false);
    const { port, sockets } = await startProxy();
    const client = clientWith({ url: new Secret(`socks5://127.0.0.1:${port}`) });
    await client.post(target.origin('receiver.test'), {});
    sockets[0]?.resetAndDestroy();
    const again = await client.post(target.origin('receiver.test'), { isRepeatable: true });
    expect(again).toMatchObject({ status: 200 });
  });
});
