import { describe, expect, it } from 'vitest';
import { formatHostPort, localUrl, parseExternalUrl, parseListenAddress, listSystemdSockets } from './listen-address';

describe('listen addresses', () => {
  it.each([
    [':9093', undefined, 9093],
    ['127.0.0.1:0', '127.0.0.1', 0],
    ['host.example:65535', 'host.example', 65_535],
    ['[::1]:80', '::1', 80],
  ])('%s', (text, host, port) => {
    expect(parseListenAddress(text)).toEqual({ ok: true, address: { host, port } });
  });

  it.each(['9093', 'host', 'host:', '::1:80', ':65536', 'host:x'])('rejects %s', (text) => {
    const error = `listen address "${text}": expected host:port or :port`;
    expect(parseListenAddress(text)).toEqual({ ok: false, error });
  });

  it.each([
    ['127.0.0.1', '127.0.0.1:80'],
    ['::', '[::]:80'],
  ])('prints %s', (host, text) => expect(formatHostPort(host, 80)).toBe(text));

  it.each([
    ['[::]:80', 'http://localhost:80'],
    ['0.0.0.0:80', 'http://localhost:80'],
    ['[::1]:80', 'http://[::1]:80'],
    ['10.0.0.0:80', 'http://10.0.0.0:80'],
  ])('makes a URL of %s', (address, url) => expect(localUrl('http', address)).toBe(url));

  it('rejects vsock', () =>
    expect(parseListenAddress('vsock://:9093')).toMatchObject({ error: expect.stringMatching('vsock') }));

  it.each([
    ['two sockets for this process', { LISTEN_PID: '7', LISTEN_FDS: '2' }, [{ fd: 3 }, { fd: 4 }]],
    ['those of another process', { LISTEN_PID: '8', LISTEN_FDS: '2' }, []],
    ['none', { LISTEN_PID: '7', LISTEN_FDS: '0' }, []],
    ['nonsense', { LISTEN_PID: '7', LISTEN_FDS: 'x' }, []],
    ['nothing at all', {}, []],
  ])('reads sockets of systemd: %s', (_, environment, sockets) =>
    expect(listSystemdSockets(environment, 7)).toEqual(sockets),
  );
});

const own = { isSecure: false, hostname: 'box', port: 9093, externalUrl: undefined, routePrefix: undefined };

describe('parseExternalUrl', () => {
  it.each([
    ['nothing given', {}, 'http://box:9093', ''],
    ['an empty flag', { externalUrl: '' }, 'http://box:9093', ''],
    ['a server with TLS', { isSecure: true }, 'https://box:9093', ''],
    [
      'a URL of a proxy before a server with TLS',
      { isSecure: true, externalUrl: 'http://am.example' },
      'http://am.example',
      '',
    ],
    ['a host', { externalUrl: 'https://am.example/' }, 'https://am.example', ''],
    ['a path is the prefix', { externalUrl: 'http://am.example:80/a/b//' }, 'http://am.example/a/b', '/a/b'],
    [
      'the prefix counts for itself',
      { externalUrl: 'http://am.example/a', routePrefix: '/' },
      'http://am.example/a',
      '',
    ],
    ['in any form', { externalUrl: 'http://am.example/a', routePrefix: 'x/y/' }, 'http://am.example/a', '/x/y'],
    ['credentials stay', { externalUrl: 'http://u:p@am.example/' }, 'http://u:p@am.example', ''],
  ])('%s', (_, given, externalUrl, routePrefix) => {
    expect(parseExternalUrl({ ...own, ...given })).toEqual({ ok: true, externalUrl, routePrefix });
  });

  it.each([
    ['ftp://am.example/', `"ftp://am.example/": invalid "ftp" scheme, only 'http' and 'https' are supported`],
    ['am.example', '"am.example" is not a URL; write it as in --web.external-url=https://alerts.example.org'],
    ['"http://am.example"', 'URL must not begin or end with quotes'],
  ])('rejects %s', (externalUrl, reason) => {
    const error = `failed to determine external URL: ${reason}`;
    expect(parseExternalUrl({ ...own, externalUrl })).toEqual({ ok: false, error });
  });
});
