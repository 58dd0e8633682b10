import { describe, expect, it } from 'vitest';
import { acceptsGzip, acceptsJson, findMediaTypeError } from './negotiation';
import { corsHeaders } from './other-origin';

describe('findMediaTypeError', () => {
  it.each([
    ['application/json', null],
    [' Application/JSON ;charset=utf-8', null],
    ['application/json;', null],
    ['application/json; a="x;\\"y"; b=c', null],
    ['application/json; a*=x; a*0=b', null],
    ['*/*', null],
    ['', 'mime: no media type'],
    ['; a=b', 'mime: no media type'],
    ['/json', 'mime: no media type'],
    ['json', 'mediatype: malformed: "json" has no subtype'],
    ['a b/c', 'mime: expected slash after first token'],
    ['app()/x', 'mime: expected slash after first token'],
    ['a/', 'mime: expected token after slash'],
    ['a/b/c', 'mime: unexpected content after media subtype'],
    ['application/xml, application/json', 'mime: unexpected content after media subtype'],
    ['application/json; foo', 'mime: invalid media parameter'],
    ['application/json; ;', 'mime: invalid media parameter'],
    ['application/json; a="x', 'mime: invalid media parameter'],
    ['application/json;a=', 'mime: invalid media parameter'],
    ['application/json; A=b;a=c', 'mime: duplicate parameter name'],
  ])('%j: %s', (header, error) => expect(findMediaTypeError(header)).toBe(error));
});

describe('content negotiation and CORS', () => {
  it.each([
    [undefined, true],
    ['', true],
    ['*/*', true],
    ['application/json', true],
    ['Application/JSON; charset=utf-8', true],
    ['text/html, application/*;q=0.5', true],
    ['text/html', false],
    ['application/json;q=0', false],
    ['text/html, */*; q=0.0', false],
  ])('Accept %s allows JSON: %s', (accept, expected) => expect(acceptsJson(accept)).toBe(expected));

  it.each([
    [undefined, false],
    ['', false],
    ['gzip', true],
    ['br, GZIP;q=0.5', true],
    ['deflate', false],
    ['*', false],
    ['gzip;q=0, br', false],
  ])('Accept-Encoding %s allows gzip: %s', (encodings, expected) => expect(acceptsGzip(encodings)).toBe(expected));

  it('reads only the start of a huge header', () => {
    const filler = 'a,'.repeat(5_000);
    expect([acceptsGzip(`gzip,${filler}`), acceptsGzip(`${filler}gzip`)]).toEqual([true, false]);
  });

  it.each<[string, string, string | undefined, { isPreflight: boolean; allowed: boolean }]>([
    ['GET', 'http://x', undefined, { isPreflight: false, allowed: true }],
    ['GET', '', undefined, { isPreflight: false, allowed: false }],
    ['DELETE', 'null', undefined, { isPreflight: false, allowed: true }],
    ['PATCH', 'http://x', undefined, { isPreflight: false, allowed: false }],
    ['OPTIONS', 'http://x', undefined, { isPreflight: false, allowed: true }],
    ['OPTIONS', 'http://x', '', { isPreflight: false, allowed: true }],
    ['OPTIONS', 'http://x', 'GET', { isPreflight: true, allowed: true }],
    ['OPTIONS', '', 'GET', { isPreflight: true, allowed: false }],
    ['OPTIONS', 'http://x', 'get', { isPreflight: true, allowed: false }],
  ])('%s of origin %j for %j: %j', (method, origin, wanted, { isPreflight, allowed }) => {
    const headers = { origin, ...(wanted !== undefined && { 'access-control-request-method': wanted }) };
    const answer = corsHeaders(method, headers, 'without credentials');
    expect([answer.isPreflight, 'Access-Control-Allow-Origin' in answer.headers]).toEqual([isPreflight, allowed]);
  });

  it.each([
    ['none', [undefined, undefined]],
    ['without credentials', ['http://x', undefined]],
    ['with credentials', ['http://x', 'true']],
  ] as const)('a page with the access %s gets the headers %j', (access, expected) => {
    const { headers } = corsHeaders('GET', { origin: 'http://x' }, access);
    expect([headers['Access-Control-Allow-Origin'], headers['Access-Control-Allow-Credentials']]).toEqual(expected);
  });
});
