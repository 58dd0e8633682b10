import { describe, expect, it } from 'vitest';
import type { HttpResponse } from './http-result';
import { retryAfter } from './retry-after';

const nowMs = Date.UTC(2026, 0, 1);

function waitOf(status: number, headers: HttpResponse['headers'], body: unknown = ''): number | null {
  return retryAfter({ kind: 'response', status, headers, body: JSON.stringify(body), truncated: false }, nowMs);
}

describe('retryAfter', () => {
  it.each([
    ['120', 120_000],
    ['0', 0],
    ['1.5', 1_500],
    ['Thu, 01 Jan 2026 00:01:30 GMT', 90_000],
    ['Thu, 01 Jan 2020 00:00:00 GMT', 0],
    ['soon', null],
    ['-5', null],
    ['', null],
  ])('reads %j', (value, expected) => expect(waitOf(503, { 'retry-after': value })).toBe(expected));

  it.each<[string, HttpResponse['headers'], unknown, number]>([
    ['Telegram', {}, { ok: false, parameters: { retry_after: 35 } }, 35_000],
    ['Discord', {}, { retry_after: 64.57 }, 64_570],
    ['the old API of Discord', { 'retry-after': '64570', 'x-ratelimit-reset-after': '64.57' }, {}, 64_570],
    ['Slack', { 'retry-after': '30' }, { ok: false, error: 'ratelimited' }, 30_000],
  ])('reads the response of %s to too many requests', (_, headers, body, expected) => {
    expect(waitOf(429, headers, body)).toBe(expected);
  });
});
