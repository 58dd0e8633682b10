import { copyFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import type { ServerOptions } from 'node:https';
import { type AddressInfo, createServer } from 'node:net';
import { machineClock } from '@tocsin/common/time/clock';
import { Secret } from '@tocsin/config/secret';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { TestAuthority } from '../testing/certificates';
import { type PeerHandler, HttpPeer } from '../testing/http-peer';
import { HttpClient } from './http-client';
import { DEFAULT_HTTP_CONFIG, NO_TLS_CONFIG, type TlsConfig } from './http-config';
import type { HttpResult } from './http-result';

let authority: TestAuthority;
let server: { cert: string; key: string };
let person: ReturnType<TestAuthority['issue']>;
let ends: (() => Promise<void>)[] = [];

beforeAll(() => {
  authority = new TestAuthority();
  server = authority.issue('server', 'DNS:localhost,DNS:other.test,IP:127.0.0.1');
  person = authority.issue('person', 'DNS:person.test');
});

afterAll(() => authority.remove());

afterEach(async () => {
  for (const end of ends) await end();
  ends = [];
});

async function tlsPeer(options: ServerOptions = {}, answer?: PeerHandler): Promise<HttpPeer> {
  const peer = await HttpPeer.start(answer, { ...server, ...options });
  ends.push(() => peer.stop());
  return peer;
}

function clientWith(tls: Partial<TlsConfig>): HttpClient {
  const options = { userAgent: 'Tocsin/test', clock: machineClock, environment: {} };
  const client = new HttpClient({ ...DEFAULT_HTTP_CONFIG, tls: { ...NO_TLS_CONFIG, ...tls } }, options);
  ends.push(() => client.close());
  return client;
}

function post(url: string, tls: Partial<TlsConfig>): Promise<HttpResult> {
  return clientWith(tls).post(url, { body: 'x' });
}

describe('tls_config', () => {
  it.each<[string, () => Partial<TlsConfig>]>([
    ['trusts an authority from a file', () => ({ caFile: authority.caFile })],
    ['trusts an authority written inline', () => ({ ca: authority.ca })],
    ['trusts every server with insecure_skip_verify', () => ({ insecureSkipVerify: true })],
    ['accepts the versions of the server', () => ({ ca: authority.ca, minVersion: 'TLS12', maxVersion: 'TLS13' })],
  ])('%s', async (_, tls) => {
    const peer = await tlsPeer();
    expect(await post(peer.origin(), tls())).toMatchObject({ status: 200 });
  });

  it.each<[string, () => Partial<TlsConfig>, ServerOptions]>([
    ['an unknown authority', () => ({}), {}],
    ['a certificate for another name', () => ({ ca: authority.ca, serverName: 'wrong.test' }), {}],
    ['a server that is too old', () => ({ ca: authority.ca, minVersion: 'TLS13' }), { maxVersion: 'TLSv1.2' }],
    ['a server that is too new', () => ({ ca: authority.ca, maxVersion: 'TLS12' }), { minVersion: 'TLSv1.3' }],
  ])('rejects %s', async (_, tls, options) => {
    const peer = await tlsPeer(options);
    expect(await post(peer.origin(), tls())).toMatchObject({ kind: 'error', code: 'tls' });
    expect(peer.requests).toEqual([]);
  });

  it.each([
    ['TLSv1', 'TLS10', 'TLS11'],
    ['TLSv1.1', 'TLS11', 'TLS12'],
  ] as const)('connects to a server that has only %s if min_version is %s', async (version, minVersion, newer) => {
    const peer = await tlsPeer({ minVersion: version, maxVersion: version, ciphers: 'DEFAULT:@SECLEVEL=0' });
    const { ca } = authority;
    expect(await post(peer.origin(), { ca, minVersion })).toMatchObject({ status: 200 });
    expect(await post(peer.origin(), { ca, minVersion: newer })).toMatchObject({ code: 'tls' });
    expect(await post(peer.origin(), { ca })).toMatchObject({ code: 'tls' });
    // The certificate is still verified.
    expect(await post(peer.origin(), { minVersion })).toMatchObject({ code: 'tls' });
  });

  it('still connects to a server that has only TLS 1.3 if min_version is TLS10', async () => {
    const peer = await tlsPeer({ minVersion: 'TLSv1.3' });
    expect(await post(peer.origin(), { ca: authority.ca, minVersion: 'TLS10' })).toMatchObject({ status: 200 });
  });

  it('checks server_name', async () => {
    const named = authority.issue('named', 'DNS:named.test');
    const peer = await tlsPeer(named);
    expect(await post(peer.origin(), { ca: authority.ca })).toMatchObject({ code: 'tls' });
    expect(await post(peer.origin(), { ca: authority.ca, serverName: 'named.test' })).toMatchObject({ status: 200 });
  });

  it.each<[string, () => Partial<TlsConfig>]>([
    ['files', () => ({ certFile: person.certFile, keyFile: person.keyFile })],
    ['inline', () => ({ cert: person.cert, key: new Secret(person.key) })],
  ])('sends a client certificate from %s', async (_, tls) => {
    const peer = await tlsPeer({ requestCert: true, rejectUnauthorized: true, ca: authority.ca });
    expect(await post(peer.origin(), { ca: authority.ca, ...tls() })).toMatchObject({ status: 200 });
    expect(await post(peer.origin(), { ca: authority.ca })).toMatchObject({ kind: 'error' });
  });

  it.each<[string, () => Partial<TlsConfig>, RegExp]>([
    [
      'a file that is not there',
      () => ({ caFile: authority.file('none') }),
      /^unable to read CA cert \(.*none\): no such file/,
    ],
    ['an authority that is not a certificate', () => ({ ca: 'nonsense' }), /^unable to use tls_config: /],
    ['another kind of file', () => ({ certFile: authority.file('server.ext') }), /^unable to use tls_config: /],
  ])('is rejected with %s', (_, tls, message) => {
    expect(() => clientWith(tls())).toThrow(message);
  });

  it('loads changed files', async () => {
    const other = new TestAuthority();
    ends.push(async () => other.remove());
    const caFile = authority.file('current.pem');
    copyFileSync(other.caFile, caFile);
    const peer = await tlsPeer();
    const client = clientWith({ caFile });
    expect(await client.post(peer.origin(), { body: '' })).toMatchObject({ code: 'tls' });
    copyFileSync(authority.caFile, caFile);
    expect(await client.post(peer.origin(), { body: '' })).toMatchObject({ status: 200 });
  });
});

describe('HttpClient', () => {
  it('connects to old servers without secure renegotiation', async () => {
    // ServerHello of TLS 1.2 without extensions, and the alert "access denied", which only a client that accepts the first one reads.
    const hello = `160303002a020000260303${'00'.repeat(32)}00c02b00`;
    const old = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', () => socket.end(Buffer.from(`${hello}15030300020231`, 'hex')));
    });
    await new Promise<void>((resolve) => old.listen(0, '127.0.0.1', resolve));
    ends.push(async () => void old.close());
    const result = await post(`https://127.0.0.1:${(old.address() as AddressInfo).port}/`, {});
    expect(result).toMatchObject({ code: 'tls', message: expect.stringContaining('alert access denied') });
  });

  it('uses HTTP/1.1 for servers that prefer HTTP/2', async () => {
    const versions: string[] = [];
    const peer = createSecureServer({ ...server, allowHTTP1: true }, (request, response) => {
      versions.push(request.httpVersion);
      response.end();
    });
    await new Promise<void>((resolve) => peer.listen(0, '127.0.0.1', resolve));
    ends.push(async () => void peer.close());
    const url = `https://127.0.0.1:${(peer.address() as AddressInfo).port}/`;
    expect(await post(url, { ca: authority.ca })).toMatchObject({ status: 200 });
    expect(versions).toEqual(['1.1']);
  });
});
