import { AppError } from '@tocsin/common/errors/app-error';
import { describe, expect, it } from 'vitest';
import { hideRedisPassword, parseRedisUrl, toDisplayRedisUrl } from './redis-url';

const node = (host: string, port: number) => ({ host, port });

describe('parseRedisUrl and toDisplayRedisUrl', () => {
  it.each([
    ['redis://localhost', { kind: 'single', tls: false, node: node('localhost', 6379), db: 0 }],
    ['redis://10.0.0.1:6380/3', { kind: 'single', tls: false, node: node('10.0.0.1', 6380), db: 3 }],
    [
      'rediss://me:p%40ss:word@r.example/',
      { kind: 'single', tls: true, username: 'me', password: 'p@ss:word', node: node('r.example', 6379), db: 0 },
    ],
    [
      'redis://:secret@localhost',
      { kind: 'single', tls: false, password: 'secret', node: node('localhost', 6379), db: 0 },
    ],
    ['redis://[::1]:7000', { kind: 'single', tls: false, node: node('::1', 7000), db: 0 }],
    [
      'redis+sentinel://a,b:26380/main',
      { kind: 'sentinel', tls: false, sentinels: [node('a', 26379), node('b', 26380)], master: 'main', db: 0 },
    ],
    [
      'rediss+sentinel://u:p@a/main/2',
      {
        kind: 'sentinel',
        tls: true,
        username: 'u',
        password: 'p',
        sentinels: [node('a', 26379)],
        master: 'main',
        db: 2,
      },
    ],
    ['redis+cluster://a:7000,b', { kind: 'cluster', tls: false, nodes: [node('a', 7000), node('b', 6379)], db: 0 }],
  ])('parseRedisUrl reads %s', (url, target) => expect(parseRedisUrl(url)).toEqual(target));

  it.each([
    ['', 'expected redis://'],
    ['localhost:6379', 'expected redis://'],
    ['http://localhost', 'expected redis://'],
    ['redis://', 'expected redis://'],
    ['redis://a,b', 'expected one host'],
    ['redis://a:99999', 'expected host[:port]'],
    ['redis://a:', 'expected host[:port]'],
    ['redis://a/one', 'expected the database'],
    ['redis://a/1/2', 'at most a database'],
    ['redis+sentinel://a', 'the master’s name'],
    ['redis+sentinel://a/main/0/x', 'the master’s name'],
    ['redis+cluster://a/1', 'no database number'],
  ])('reject "%s"', (url, reason) => expect(() => parseRedisUrl(url)).toThrow(reason));

  it.each(['50%off', 'a/b', 'a?b=c', 'a#b', 'a@b/c', 'a+b=='])('accept and hide the raw password %s', (password) => {
    const url = `redis://me:${password}@host:1/2`;
    expect(parseRedisUrl(url)).toMatchObject({ username: 'me', password, node: node('host', 1), db: 2 });
    expect([toDisplayRedisUrl(url), hideRedisPassword(url)]).toEqual(['redis://host:1/2', 'redis://me:xxxxx@host:1/2']);
  });

  it.each([
    ['valkey://a', { kind: 'single', tls: false }],
    ['valkeys+cluster://a', { kind: 'cluster', tls: true }],
    ['redis://a:1?family=0', { node: node('a', 1) }],
    ['rediss://a/0?ssl_cert_reqs=CERT_REQUIRED', { tls: true }],
    ['redis://a?db=3&ssl=True&password=a+b=', { db: 3, tls: true, password: 'a+b=' }],
  ])('accept %s', (url, target) => expect(parseRedisUrl(url)).toMatchObject(target));

  it.each([
    ['rediss://a?ssl_cert_reqs=none', 'the parameter "ssl_cert_reqs"'],
    ['redis://a:1?password=x@y', 'percent-encode'],
    ['a.example:6380,password=x,ssl=True', '.NET connection string'],
  ])('name the cause for %s', (url, reason) => expect(() => parseRedisUrl(url)).toThrow(reason));

  it('do not show the password in errors', () => {
    try {
      parseRedisUrl('redis://:topsecret@a:99999');
      expect.unreachable();
    } catch (error) {
      expect(error).toBeInstanceOf(AppError);
      expect(String(error)).not.toContain('topsecret');
    }
  });

  it.each([
    ['redis://host', 'redis://host'],
    ['rediss://user:p%40ss@host:1/2', 'rediss://host:1/2'],
    ['redis+sentinel://:secret@a,b:2/main', 'redis+sentinel://a,b:2/main'],
  ])('remove the user from %s', (url, shown) => expect(toDisplayRedisUrl(url)).toBe(shown));
});
