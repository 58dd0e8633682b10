import type { LookupFunction } from 'node:net';
import { Secret } from '@tocsin/config/secret';
import { describe, expect, it } from 'vitest';
import { egressPolicy, type EgressRules, getEmbeddedIpv4, restrictLookup, selectProxy } from './egress';
import { NO_PROXY_CONFIG } from './http-config';

const policyOf = (rules: Partial<EgressRules>) => {
  const made = egressPolicy({ allowedHosts: [], blockPrivate: false, ...rules });
  if (!made.ok) throw new Error(made.wrong.join());
  return made.policy;
};

describe('allowed hosts', () => {
  const policy = policyOf({
    allowedHosts: ['hooks.slack.com', '*.Example.org', '10.1.0.0/16', '2001:db8::/32', '192.0.2.7'],
  });

  it.each([
    ['the name itself', 'hooks.slack.com', '1.2.3.4'],
    ['in any case, with a final dot', 'HOOKS.slack.com.', '1.2.3.4'],
    ['below a name', 'a.b.example.org', '1.2.3.4'],
    ['an address range', 'internal.test', '10.1.2.3'],
    ['an address', '192.0.2.7', '192.0.2.7'],
    ['IPv6', '[2001:db8::1]', '2001:db8::1'],
    ['IPv4 as IPv6', 'internal.test', '::ffff:10.1.2.3'],
    ['a name that a proxy looks up', 'hooks.slack.com', null],
  ])('allows %s', (_, host, address) => expect(policy.refusal(host, address)).toBeNull());

  it.each([
    ['another name', 'slack.com', '1.2.3.4', 'slack.com is not an allowed host'],
    ['the domain of a pattern', 'example.org', '1.2.3.4', 'example.org is not an allowed host'],
    ['a longer name', 'hooks.slack.com.evil.test', '1.2.3.4', 'hooks.slack.com.evil.test is not an allowed host'],
    ['an address beside a range', 'x.test', '10.2.0.1', 'x.test is not an allowed host'],
    ['an address for a proxy', '10.2.0.1', null, '10.2.0.1 is not an allowed host'],
  ])('rejects %s', (_, host, address, reason) => expect(policy.refusal(host, address)).toBe(reason));

  it('returns invalid entries', () => {
    const allowedHosts = ['ok.test', 'http://x.test', '10.0.0.0/33', '10.0.0', '*', '', 'a b'];
    expect(egressPolicy({ allowedHosts, blockPrivate: false })).toEqual({
      ok: false,
      wrong: ['http://x.test', '10.0.0.0/33', '10.0.0', '*', '', 'a b'],
    });
  });
});

describe('private addresses', () => {
  it.each(['127.0.0.1', '10.0.0.1', '172.31.255.255', '192.168.1.1', '169.254.169.254', '100.64.0.1', '0.0.0.0'])(
    'refuses %s',
    (address) => {
      const policy = policyOf({ blockPrivate: true });
      expect(policy.refusal(address, null)).toBe(`${address} is a private address`);
      expect(policy.refusal('x.test', address)).toBe(`x.test resolves to the private address ${address}`);
      expect(policy.refusal('x.test', `::ffff:${address}`)).toContain('private address');
    },
  );

  it.each([
    ['::1'],
    ['::'],
    ['::1%lo'],
    ['::127.0.0.1'],
    ['fe80::1%eth0'],
    ['fd00:ec2::254'],
    ['fe80::1'],
    ['::ffff:7f00:1'],
    ['64:ff9b::a9fe:a9fe'],
    ['64:ff9b::10.0.0.1'],
    ['2002:a9fe:a9fe::1'],
  ])('rejects %s', (address) => {
    expect(policyOf({ blockPrivate: true }).refusal('x.test', address)).toContain('private address');
  });

  it('allows public addresses, and private ones in allowed ranges', () => {
    const policy = policyOf({ blockPrivate: true, allowedHosts: ['x.test', '10.0.0.0/8'] });
    expect(policy.refusal('x.test', '1.2.3.4')).toBeNull();
    expect(policy.refusal('x.test', '64:ff9b::1.2.3.4')).toBeNull();
    expect(policy.refusal('y.test', '64:ff9b::10.1.1.1')).toBeNull();
    expect(policy.refusal('y.test', '10.1.1.1')).toBeNull();
    expect(policy.refusal('x.test', '127.0.0.1')).toBe('x.test resolves to the private address 127.0.0.1');
  });

  it('rejects nothing by default', () => expect(policyOf({}).refusal('localhost', '127.0.0.1')).toBeNull());
});

describe('getEmbeddedIpv4', () => {
  it.each([
    ['::ffff:10.1.2.3', '10.1.2.3'],
    ['::ffff:a01:203', '10.1.2.3'],
    ['64:ff9b::a9fe:a9fe', '169.254.169.254'],
    ['64:FF9B::169.254.169.254', '169.254.169.254'],
    ['0064:ff9b:0:0:0:0:7f00:1', '127.0.0.1'],
    ['2002:c0a8:101::1', '192.168.1.1'],
    ['2002:7f00:1:0:0:0:0:1', '127.0.0.1'],
    ['2002::', '0.0.0.0'],
    ['64:ff9b:1::a01:203', null],
    ['2001:db8::1', null],
    ['fe80::1%eth0', null],
    ['::1', null],
    ['::', null],
  ])('%s contains %s', (ipv6, ipv4) => expect(getEmbeddedIpv4(ipv6)).toBe(ipv4));
});

describe('restrictLookup', () => {
  it('checks each lookup, and returns only the addresses that it has checked', async () => {
    const answers = [['1.2.3.4', '10.0.0.1'], ['10.0.0.1']];
    const lookup: LookupFunction = (_host, _options, callback) =>
      callback(
        null,
        (answers.shift() ?? []).map((address) => ({ address, family: 4 })),
      );
    const within = restrictLookup(policyOf({ blockPrivate: true }), lookup);
    const found = () =>
      new Promise((resolve) =>
        within('x.test', { all: true }, (error, addresses) => resolve(error?.message ?? addresses)),
      );
    expect(await found()).toEqual([{ address: '1.2.3.4', family: 4 }]);
    expect(await found()).toBe('x.test resolves to the private address 10.0.0.1');
  });
});

const proxy = 'http://proxy.test:3128/';

function chosen(url: string, config: { url?: string; noProxy?: string; fromEnvironment?: boolean }, environment = {}) {
  const full = { ...NO_PROXY_CONFIG, ...config, url: new Secret(config.url ?? '') };
  return selectProxy(full, new URL(url), environment)?.href ?? null;
}

describe('proxy_url', () => {
  it.each(['http://example.test/', 'https://example.test/', 'http://localhost/', 'http://127.0.0.1:9093/'])(
    'takes %s when nothing is excepted',
    (url) => expect(chosen(url, { url: proxy })).toBe(proxy),
  );

  it('without it, the environment is ignored', () => {
    expect(chosen('http://example.test/', {}, { HTTP_PROXY: proxy })).toBeNull();
  });
});

describe('no_proxy', () => {
  it.each([
    ['*', 'http://example.test/', true],
    ['example.test', 'http://example.test/', true],
    ['example.test', 'http://sub.example.test/', true],
    ['example.test', 'http://notexample.test/', false],
    ['EXAMPLE.test', 'http://Example.Test/', true],
    ['.example.test', 'http://example.test/', false],
    ['.example.test', 'http://sub.example.test/', true],
    ['*.example.test', 'http://sub.example.test/', true],
    ['*.example.test', 'http://example.test/', false],
    ['a.test, example.test ,', 'http://example.test/', true],
    ['example.test:8080', 'http://example.test:8080/', true],
    ['example.test:8080', 'http://example.test/', false],
    ['example.test:443', 'https://example.test/', true],
    ['10.0.0.0/8', 'http://10.1.2.3/', true],
    ['10.0.0.0/8', 'http://11.1.2.3/', false],
    ['10.0.0.0/8', 'http://ten.test/', false],
    ['10.1.2.3', 'http://10.1.2.3/', true],
    ['10.1.2.3:80', 'http://10.1.2.3/', true],
    ['2.3', 'http://10.1.2.3/', false],
    ['fd00::/8', 'http://[fd00::1]/', true],
    ['fd00::1', 'http://[fd00::1]/', true],
    ['[fd00::1]:81', 'http://[fd00::1]:81/', true],
    ['nonsense/99', 'http://10.1.2.3/', false],
    ['other', 'http://localhost/', true],
    ['other', 'http://127.0.0.1/', true],
    ['other', 'http://[::1]/', true],
  ])('%s with %s: direct %s', (noProxy, url, direct) => {
    expect(chosen(url, { url: proxy, noProxy })).toBe(direct ? null : proxy);
  });
});

describe('proxy_from_environment', () => {
  const both = { HTTP_PROXY: 'http://plain.test/', https_proxy: 'secure.test:8443', NO_PROXY: 'direct.test' };

  it.each([
    ['http://example.test/', 'http://plain.test/'],
    ['https://example.test/', 'http://secure.test:8443/'],
    ['http://direct.test/', null],
    ['http://localhost/', null],
  ])('%s goes through %s', (url, expected) => {
    expect(chosen(url, { fromEnvironment: true }, both)).toBe(expected);
  });

  it.each([
    ['ftp://proxy.test/', 'HTTP_PROXY: unsupported proxy scheme "ftp": use http, https or socks5'],
    ['http://me:canary@a b/', 'HTTP_PROXY: cannot parse the URL of the proxy'],
  ])('rejects %s', (url, message) => {
    expect(() => chosen('http://example.test/', { fromEnvironment: true }, { HTTP_PROXY: url })).toThrow(message);
  });

  it('needs no proxy in an empty environment', () => {
    expect(chosen('http://example.test/', { fromEnvironment: true })).toBeNull();
  });
});
