import { describe, expect, it } from 'vitest';
import { encodeQuery, joinUrl, parseQuery, pathEscape, queryEscape, queryUnescape } from './url';

describe('joinUrl', () => {
  it.each([
    ['appends a path', 'http://a.test/', 'v2/alerts', {}, 'http://a.test/v2/alerts'],
    ['appends a path to another one', 'http://a.test/x/', 'k/r', {}, 'http://a.test/x/k/r'],
    ['inserts a path before the query', 'http://a.test/?y=1', 'k', {}, 'http://a.test/k?y=1'],
    ['escapes spaces, ?, # and %', 'http://a.test/', 'a b/c?d#e%2F', {}, 'http://a.test/a%20b/c%3Fd%23e%252F'],
    [
      'leaves the characters that Go leaves',
      'http://a.test/',
      "$&+,:;=@-_.~!'()*",
      {},
      'http://a.test/$&+,:;=@-_.~%21%27%28%29%2A',
    ],
    ['adds parameters to the query', 'http://a.test/?z=1&b=2', '', { a: 'x y' }, 'http://a.test/?a=x+y&b=2&z=1'],
    ['returns an invalid URL unchanged', 'http://a:b/', 'x', {}, 'http://a:b/'],
    ['replaces an unpaired surrogate', 'http://a.test/', '\ud83d', {}, 'http://a.test/%EF%BF%BD'],
  ])('%s', (_, base, path, parameters, expected) => {
    expect(joinUrl(base, path, parameters)).toBe(expected);
  });
});

describe('encodeQuery', () => {
  it('sorts by name and escapes', () => {
    expect(encodeQuery({ b: "a b+c&d=e/~*'", a: '😀', c: '' })).toBe('a=%F0%9F%98%80&b=a+b%2Bc%26d%3De%2F~%2A%27&c=');
  });
});

// Printed by Go's net/url.
describe('queryEscape and pathEscape', () => {
  it.each([
    ['', '', ''],
    ['a b+c', 'a+b%2Bc', 'a%20b+c'],
    ['AZaz09-_.~', 'AZaz09-_.~', 'AZaz09-_.~'],
    [
      "!*'();:@&=+$,/?#[]",
      '%21%2A%27%28%29%3B%3A%40%26%3D%2B%24%2C%2F%3F%23%5B%5D',
      '%21%2A%27%28%29%3B:@&=+$%2C%2F%3F%23%5B%5D',
    ],
    ['up{job="a"} > 1', 'up%7Bjob%3D%22a%22%7D+%3E+1', 'up%7Bjob=%22a%22%7D%20%3E%201'],
    ['é😀\udcff', '%C3%A9%F0%9F%98%80%FF', '%C3%A9%F0%9F%98%80%FF'],
    ['100%', '100%25', '100%25'],
  ])('%j', (text, query, path) => {
    expect(queryEscape(text)).toBe(query);
    expect(pathEscape(text)).toBe(path);
    expect(queryUnescape(query)).toEqual({ ok: true, text });
  });
});

describe('queryUnescape', () => {
  it.each([
    ['', ''],
    ['a+b%20c', 'a b c'],
    ['%C3%A9', 'é'],
    ['%ff+', '\udcff '],
    ['%2B', '+'],
  ])('%j', (text, query) => {
    expect(queryUnescape(text)).toEqual({ ok: true, text: query });
  });

  it.each([
    ['%', 'invalid URL escape "%"'],
    ['a%4', 'invalid URL escape "%4"'],
    ['%zz1', 'invalid URL escape "%zz"'],
    ['%4é', 'invalid URL escape "%4\\xc3"'],
  ])('rejects %j', (text, error) => {
    expect(queryUnescape(text)).toEqual({ ok: false, error });
  });
});

describe('parseQuery', () => {
  it.each<[string, Record<string, string | string[]>]>([
    ['', {}],
    ['a', { a: '' }],
    ['a=', { a: '' }],
    ['=b', { '': 'b' }],
    ['a=b=c&&d=e', { a: 'b=c', d: 'e' }],
    ['a=1&a=2&b=3', { a: ['1', '2'], b: '3' }],
    ['a=b+c%2Bd', { a: 'b c+d' }],
    ['%C3%A9=%F0%9F%99%82x', { é: '🙂x' }],
    ['a=%FFx', { a: '\ufffdx' }],
    ['a=é', { a: 'é' }],
    ['a=%zz&b=%4&c=1', { c: '1' }],
    ['%=x&c=1', { c: '1' }],
    ['a=1;b=2&c=3', { c: '3' }],
  ])('reads %j', (text, expected) => expect(parseQuery(text)).toEqual(expected));

  it('keeps names such as __proto__ as own keys', () => {
    const query = parseQuery('__proto__=x&constructor=y');
    expect([Object.hasOwn(query, '__proto__'), query['constructor']]).toEqual([true, 'y']);
  });
});
