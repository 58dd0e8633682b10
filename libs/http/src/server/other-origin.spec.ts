import { describe, expect, it } from 'vitest';
import { isFromOtherOrigin } from './other-origin';

const json = { 'content-type': 'application/json' };
const hidden = { origin: 'null', ...json };
const allowed = () => ['https://alerts.example/tocsin', 'http://karma.example:8080'];

describe('isFromOtherOrigin', () => {
  it.each([
    ['curl, Prometheus, amtool', 'POST', {}],
    ['the page over HTTPS', 'POST', { 'sec-fetch-site': 'same-origin', origin: 'https://proxy.example' }],
    ['the address bar', 'POST', { 'sec-fetch-site': 'none' }],
    ['the page over HTTP', 'POST', { origin: 'http://10.0.0.5:9093' }],
    ['the page behind a proxy that sets X-Forwarded-Host', 'POST', { origin: 'http://a.b', 'x-forwarded-host': 'a.b' }],
    ['the page behind a proxy that only replaces Host', 'POST', { origin: 'http://a.b', 'x-tocsin-page': '1' }],
    ['the external URL', 'POST', { origin: 'https://alerts.example' }],
    ['an allowed origin', 'DELETE', { origin: 'http://karma.example:8080', 'sec-fetch-site': 'cross-site' }],
    ['karma with `proxy: true`, POST', 'POST', { origin: 'http://k.test', 'x-forwarded-for': '10.0.0.9', ...json }],
    ['karma with `proxy: true`, DELETE', 'DELETE', { origin: 'http://k.test', 'x-forwarded-for': '10.0.0.9' }],
    ['Grafana, which removes Origin', 'POST', { 'sec-fetch-site': 'same-origin', ...json }],
  ])('is false for %s', (_, method, headers) => {
    expect(isFromOtherOrigin(method, { host: '10.0.0.5:9093', ...headers }, allowed, null)).toBe(false);
  });

  it.each([
    ['another site', 'POST', { origin: 'http://evil.test', 'sec-fetch-site': 'cross-site' }],
    ['another site without Origin', 'POST', { 'sec-fetch-site': 'cross-site' }],
    ['another subdomain', 'POST', { origin: 'https://x.alerts.example', 'sec-fetch-site': 'same-site' }],
    ['another port', 'DELETE', { origin: 'http://10.0.0.5:8080' }],
    ['another site over HTTP', 'POST', { origin: 'http://evil.test' }],
    ['another site over HTTP, DELETE', 'DELETE', { origin: 'http://evil.test' }],
    ['a sandboxed frame', 'POST', { origin: 'null' }],
    ['a page that hides its origin and sends the headers of the real one', 'POST', { ...hidden, 'x-tocsin-page': '1' }],
    ['a page that hides its origin, through a proxy', 'POST', { ...hidden, 'x-forwarded-for': '10.0.0.9' }],
    ['another site through a proxy', 'POST', { origin: 'http://evil.test', 'x-forwarded-for': '10.0.0.9' }],
    [
      'a form of another site through a proxy',
      'POST',
      { origin: 'http://evil.test', 'x-forwarded-for': '10.0.0.9', 'content-type': 'text/plain;charset=UTF-8' },
    ],
  ])('is true for %s', (_, method, headers) => {
    expect(isFromOtherOrigin(method, { host: '10.0.0.5:9093', ...headers }, allowed, null)).toBe(true);
  });
});

describe('isFromOtherOrigin for a page that the browser takes for the page of this server', () => {
  const atHost = (host: string, headers = {}) =>
    isFromOtherOrigin('POST', { host, origin: `http://${host}`, ...headers }, allowed, ['am-1.example', 'AM-1']);

  it.each([
    '10.0.0.5:9093',
    '[fd00::1]:9093',
    'localhost:9093',
    'am-1',
    'tocsin.monitoring.svc:9093',
    'tocsin.monitoring.svc.cluster.local:9093',
    'am-1.example:9093',
    'AM-1.example.:9093',
    'karma.example:8080',
  ])('is false for %s', (host) => expect(atHost(host)).toBe(false));

  it.each([
    ['its own headers', {}],
    ['the claim to be of the same origin', { 'sec-fetch-site': 'same-origin' }],
    ['a header of the real page', { 'x-tocsin-page': '1' }],
    ['headers of a proxy', { 'x-forwarded-for': '10.0.0.9', 'x-forwarded-host': 'evil.test:9093', ...json }],
  ])('is true for an unknown public name with %s', (_, headers) =>
    expect(atHost('evil.test:9093', headers)).toBe(true),
  );

  it('is false for karma with `proxy: true`, which replaces Host, also under a public name', () => {
    const headers = { host: 'am-1.example:9093', origin: 'http://karma.test', 'x-forwarded-for': '10.0.0.9', ...json };
    expect(isFromOtherOrigin('POST', headers, allowed, ['am-1.example'])).toBe(false);
  });

  it('is false over HTTPS, where an attacker has no certificate', () => {
    const headers = { host: 'alias.test', origin: 'https://alias.test' };
    expect(isFromOtherOrigin('POST', headers, allowed, [])).toBe(false);
  });

  it('is false for clients that are not browsers, whatever name they use', () => {
    expect(isFromOtherOrigin('POST', { host: 'alias.test' }, allowed, [])).toBe(false);
  });
});
