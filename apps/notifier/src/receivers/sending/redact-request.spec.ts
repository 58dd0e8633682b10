import { encodeJson } from '@tocsin/go/encoding/json';
import { describe, expect, it } from 'vitest';
import { listUrlTokens, redactRequest } from './redact-request';

const LIMIT = 64 * 1024;

describe('redactRequest', () => {
  it.each([
    ['keeps a body at the limit', 'x'.repeat(LIMIT), LIMIT, false],
    ['cuts a longer body', 'x'.repeat(LIMIT + 1), LIMIT, true],
    ['cuts between characters', '€'.repeat(LIMIT), LIMIT - 1, true],
  ])('%s', (_, text, bytes, isTruncated) => {
    const request = redactRequest('id', text, []);
    expect([Buffer.byteLength(request.body), request.isTruncated]).toEqual([bytes, isTruncated]);
  });

  it("finds a secret in Go's JSON escapes", () => {
    const secret = 'a&b<"c';
    expect(redactRequest('id', encodeJson([secret]), [secret]).body).toBe('["<redacted>"]\n');
  });

  it('leaves no part of a secret at the cut, or between two chunks', () => {
    const secret = `S${'s'.repeat(29)}`;
    for (let offset = 0; offset < secret.length; offset++) {
      const bytes = Buffer.from('x'.repeat(offset) + secret.repeat(3_000));
      const body = { totalBytes: bytes.length, readChunks: () => [bytes.subarray(0, 100), bytes.subarray(100)] };
      expect(redactRequest('id', body, [secret]).body).not.toMatch(/s/i);
    }
  });
});

describe('listUrlTokens', () => {
  it.each([
    ['https://tickets1.example.com/alertmanager/notification?team=database', []],
    ['https://me:p%40ss@example.com/hooks/T0123456?token=abc', ['p%40ss', 'p@ss', 'abc', 'T0123456']],
  ])('finds in %s: %j', (url, tokens) => {
    expect(new Set(listUrlTokens(url).filter(Boolean))).toEqual(new Set(tokens));
  });
});
