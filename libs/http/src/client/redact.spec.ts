import { expect, it, describe } from 'vitest';
import { decodePercent, redact, redactWords, formatRedirectTarget, listUrlSecrets } from './redact';

describe('redact', () => {
  it.each([
    ['every occurrence', 'a s1 b s1', ['s1'], 'a <redacted> b <redacted>'],
    ['the longest first', 'token-long', ['token', 'token-long'], '<redacted>'],
    ['percent-encoded ones', 'x=a%2Fb', ['a/b'], 'x=<redacted>'],
    ['ones inside JSON', '{"x":"a\\"b"}', ['a"b'], '{"x":"<redacted>"}'],
    ['short ones where they stand alone', 'xp: p@host, up, p', ['p'], 'xp: <redacted>@host, up, <redacted>'],
    ['short paths, also after a host', 'GET host/x, /xyz, "/x"', ['/x'], 'GET host<redacted>, /xyz, "<redacted>"'],
    ['short ones that mean something in a pattern', 'a .* b', ['.*'], 'a <redacted> b'],
    ['nothing for empty secrets', 'text', [''], 'text'],
  ])('removes %s', (_, text, secrets, expected) => {
    expect(redact(text, secrets)).toBe(expected);
  });
});

describe('redactWords', () => {
  const parts = ['/hooks/12345678%2F', '?1=8765-4321'];

  it.each([
    ['words of the URL', 'no /hooks/12345678%2F?1=8765-4321', 'no /hooks/<redacted>%2F?1=<redacted>'],
    ['encoded ones', 'from=%2F12345678%252F%3F1%3D8765-4321', 'from=%2F<redacted>%252F%3F1%3D<redacted>'],
    ['decoded ones', 'no "/hooks/12345678/"', 'no "/hooks/<redacted>/"'],
    ['no others', '123456789 is unavailable', '123456789 is unavailable'],
  ])('replaces %s', (_, text, expected) => expect(redactWords(text, parts)).toBe(expected));
});

describe('formatRedirectTarget', () => {
  it.each([
    ['https://u:p@login.test:8443/accounts/start?next=1#x', 'https://login.test:8443/accounts/start'],
    ['http://a.test/hooks/T0/abcdefgh', 'http://a.test/hooks/T0/<redacted>'],
    ['http://a.test/again/CANARY-x/0a1b2c3d', 'http://a.test/again/<redacted>/<redacted>'],
  ])('hides what may be secret in %s', (url, expected) => {
    expect(formatRedirectTarget(new URL(url), new URL('http://a.test/hooks/abcdefgh'))).toBe(expected);
  });
});

describe('listUrlSecrets', () => {
  it('returns password, path, query and long words', () => {
    const secrets = listUrlSecrets(new URL('https://me:p%40ss@host.test/services/T0/abcdefgh%2F?key=ijklmnop&n=1'));
    const wanted = ['p@ss', 'services', 'abcdefgh%2F', 'abcdefgh/', 'ijklmnop', '?key=ijklmnop&n=1'];
    expect(secrets).toEqual(expect.arrayContaining(wanted));
    expect(secrets).not.toContain('host.test');
    expect(secrets).not.toContain('T0');
    expect(secrets).not.toContain('me');
  });

  it('does not make texts unreadable', () => {
    const secrets = listUrlSecrets(new URL('http://u:p@host.test/x'));
    const text = 'POST "http://u:p@host.test/x": open /etc/xyz: no such path, proxy refused';
    expect(redact(text, secrets)).toBe('POST "<redacted>": open /etc/xyz: no such path, proxy refused');
  });

  it('ignores the root path', () => {
    expect(redact('GET / failed', listUrlSecrets(new URL('http://host.test/')))).toBe('GET / failed');
  });
});

describe('decodePercent', () => {
  it.each([
    ['nothing to decode', 'abc', 'abc'],
    ['what is encoded', 'p%40ss%20%C3%A4', 'p@ss ä'],
    ['a stray %', '50%', '50%'],
    ['a stray % beside what is encoded', '50%%20%C3%A4', '50% ä'],
    ['bytes that are no UTF-8', '%FF', '%FF'],
  ])('decodes %s', (_, text, decoded) => expect(decodePercent(text)).toBe(decoded));
});
