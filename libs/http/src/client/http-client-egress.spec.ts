import { machineClock } from '@tocsin/common/time/clock';
import { Secret } from '@tocsin/config/secret';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { HttpPeer } from '../testing/http-peer';
import { egressPolicy } from './egress';
import { HttpClient } from './http-client';
import { DEFAULT_HTTP_CONFIG, type HttpConfig, type OAuth2 } from './http-config';

/** Uses `localhost`, which needs no DNS server. */
describe('HttpClient with an egress policy', () => {
  let peer: HttpPeer;
  let clients: HttpClient[] = [];

  beforeEach(async () => {
    peer = await HttpPeer.start();
    clients = [];
  });
  afterEach(async () => {
    await Promise.all(clients.map((client) => client.close()));
    await peer.stop();
  });

  function client(
    allowedHosts: string[],
    blockPrivate: boolean,
    config: Partial<HttpConfig> = {},
    environment = {},
  ): HttpClient {
    const made = egressPolicy({ allowedHosts, blockPrivate });
    if (!made.ok) throw new Error(made.wrong.join());
    const options = { userAgent: 'test', clock: machineClock, environment, egress: made.policy };
    const opened = new HttpClient({ ...DEFAULT_HTTP_CONFIG, ...config }, options);
    clients.push(opened);
    return opened;
  }

  it.each([
    ['an allowed name', ['localhost'], false, 'localhost'],
    ['an allowed address', ['127.0.0.0/8'], true, '127.0.0.1'],
    ['a name with an allowed address', ['127.0.0.0/8', '::1'], true, 'localhost'],
    ['anything without rules', [], false, '127.0.0.1'],
  ])('sends to %s', async (_, allowed, blockPrivate, host) => {
    expect(await client(allowed, blockPrivate).post(peer.origin(host), {})).toMatchObject({ status: 200 });
  });

  it.each([
    ['another name', ['hooks.test'], false, 'localhost', 'localhost is not an allowed host'],
    ['another address', ['hooks.test'], false, '127.0.0.1', '127.0.0.1 is not an allowed host'],
    ['a private address', [], true, '127.0.0.1', '127.0.0.1 is a private address'],
    ['a name with a private address', ['localhost'], true, 'localhost', 'localhost resolves to the private address '],
  ])('does not send to %s', async (_, allowed, blockPrivate, host, reason) => {
    const result = await client(allowed, blockPrivate).post(peer.origin(host), {});
    expect(result).toMatchObject({
      kind: 'error',
      code: 'refused',
      isSent: false,
      message: expect.stringContaining(reason),
    });
    expect(peer.requests).toEqual([]);
  });

  it('does not follow a redirect to a host that is not allowed', async () => {
    const redirecting = await HttpPeer.start((_, response) =>
      response.writeHead(307, { location: peer.origin('127.0.0.1') }).end(),
    );
    const result = await client(['localhost'], false).post(redirecting.origin('localhost'), {});
    await redirecting.stop();
    expect(result).toMatchObject({
      code: 'refused',
      message: expect.stringContaining('127.0.0.1 is not an allowed host'),
    });
    expect(peer.requests).toEqual([]);
  });

  it('checks the name if a proxy looks it up, but not a proxy from the environment', async () => {
    const proxy = { ...DEFAULT_HTTP_CONFIG.proxy, fromEnvironment: true };
    const allowed = client(['hooks.test'], true, { proxy }, { HTTP_PROXY: peer.origin() });
    expect(await allowed.post('http://hooks.test/x', {})).toMatchObject({ status: 200 });
    expect(await allowed.post('http://other.test/x', {})).toMatchObject({ code: 'refused' });
  });

  it.each([
    ['http', 'http://127.0.0.1', 'proxy_url: 127.0.0.1 is not an allowed host'],
    ['https', 'http://127.0.0.1', 'proxy_url: 127.0.0.1 is not an allowed host'],
    ['http', 'socks5://127.0.0.1', 'proxy_url: 127.0.0.1 is not an allowed host'],
    ['http', 'http://localhost', 'localhost resolves to the private address '],
    ['https', 'http://localhost', 'localhost resolves to the private address '],
    ['http', 'socks5://localhost', 'localhost resolves to the private address '],
  ])('does not send to %s://hooks.test through a proxy_url at %s', async (scheme, address, reason) => {
    const proxy = { ...DEFAULT_HTTP_CONFIG.proxy, url: new Secret(`${address}:${peer.port}`) };
    const result = await client(['hooks.test', 'localhost'], true, { proxy }).post(`${scheme}://hooks.test/x`, {});
    expect(result).toMatchObject({ code: 'refused', message: expect.stringContaining(reason) });
    expect(peer.requests).toEqual([]);
  });

  it('sends through a proxy_url in an allowed range', async () => {
    const proxy = { ...DEFAULT_HTTP_CONFIG.proxy, url: new Secret(peer.origin()) };
    const allowed = client(['hooks.test', '127.0.0.0/8'], true, { proxy });
    expect(await allowed.post('http://hooks.test/x', {})).toMatchObject({ status: 200 });
  });

  it.each([
    ['a token_url', '', 'http://127.0.0.1:1/token'],
    ['the proxy_url of a token_url', 'http://127.0.0.1:1', 'http://hooks.test/token'],
  ])('does not send to %s at a private address', async (_, proxyUrl, tokenUrl) => {
    const oauth2: OAuth2 = {
      clientId: 'x',
      clientSecret: new Secret('s'),
      clientSecretFile: '',
      signedGrant: null,
      tokenUrl,
      scopes: [],
      endpointParams: {},
      tls: DEFAULT_HTTP_CONFIG.tls,
      proxy: { ...DEFAULT_HTTP_CONFIG.proxy, url: new Secret(proxyUrl) },
    };
    const result = await client(['hooks.test'], true, { oauth2 }).post('http://hooks.test/x', {});
    expect(result).toMatchObject({ kind: 'error', message: expect.stringContaining('127.0.0.1 is ') });
  });
});
