import type { HttpResponse } from '@tocsin/http/client/http-result';
import { describe, expect, it } from 'vitest';
import {
  toDeliveryOutcome,
  isConfirmedBy,
  parseJsonObject,
  findErrorInBody,
  stringList,
  getStringProperty,
} from './http-outcome';

const nowMs = Date.UTC(2026, 0, 1);

function response(status: number, headers: HttpResponse['headers'] = {}): HttpResponse {
  return { kind: 'response', status, headers, body: 'why', truncated: false };
}

describe('toDeliveryOutcome', () => {
  it.each([200, 201, 204, 299])('status %i is a success', (status) => {
    expect(toDeliveryOutcome(response(status), nowMs)).toEqual({ kind: 'delivered' });
  });

  it.each([
    [199, 'rejected', 'other'],
    [301, 'rejected', 'other'],
    [400, 'rejected', 'clientError'],
    [401, 'rejected', 'authError'],
    [403, 'rejected', 'authError'],
    [404, 'rejected', 'clientError'],
    [429, 'rejected', 'rateLimited'],
    [500, 'retryable', 'serverError'],
    [503, 'retryable', 'serverError'],
    [599, 'retryable', 'serverError'],
  ])('status %i is %s with reason %s', (status, kind, reason) => {
    const message = `unexpected status code ${status}: why`;
    expect(toDeliveryOutcome(response(status), nowMs)).toEqual({ kind, reason, message });
  });

  it('retries the given status codes', () => {
    expect(toDeliveryOutcome(response(429), nowMs, new Set([429]))).toMatchObject({
      kind: 'retryable',
      reason: 'rateLimited',
    });
    expect(toDeliveryOutcome(response(403), nowMs, new Set([429]))).toMatchObject({ kind: 'rejected' });
  });

  it('contains the error message in the response, or the whole response', () => {
    const describeError = ({ body }: HttpResponse): string => (body === 'why' ? 'because' : '');
    expect(toDeliveryOutcome(response(400), nowMs, new Set(), describeError)).toMatchObject({
      message: 'unexpected status code 400: because',
    });
    expect(toDeliveryOutcome({ ...response(400), body: 'so' }, nowMs, new Set(), describeError)).toMatchObject({
      message: 'unexpected status code 400: so',
    });
  });

  it('has no colon before an empty response', () => {
    expect(toDeliveryOutcome({ ...response(503), body: '\n' }, nowMs)).toMatchObject({
      message: 'unexpected status code 503',
    });
  });

  it.each([
    ['timeout', 'contextDeadlineExceeded'],
    ['aborted', 'contextCanceled'],
    ['network', 'other'],
    ['tls', 'other'],
    ['credentials', 'other'],
  ] as const)('retries the error %s with reason %s', (code, reason) => {
    const unsent = { kind: 'error', code, message: 'why', isSent: false } as const;
    const failed = { kind: 'retryable', reason, message: 'why' };
    expect(toDeliveryOutcome(unsent, nowMs)).toEqual(failed);
    expect(toDeliveryOutcome({ ...unsent, isSent: true }, nowMs)).toEqual({ ...failed, mayBeDelivered: true });
  });

  it.each([
    ['1.5', 1_500],
    ['Thu, 01 Jan 2026 00:01:30 GMT', 90_000],
    ['soon', undefined],
  ])('parses Retry-After: %s', (value, retryAfterMs) => {
    const outcome = toDeliveryOutcome(response(503, { 'retry-after': value }), nowMs);
    expect(outcome).toMatchObject({ kind: 'retryable' });
    expect('retryAfterMs' in outcome ? outcome.retryAfterMs : undefined).toBe(retryAfterMs);
  });

  it('returns the Retry-After time of a retried 429', () => {
    const outcome = toDeliveryOutcome(response(429, { 'retry-after': '7' }), nowMs, new Set([429]));
    expect(outcome).toMatchObject({ kind: 'retryable', reason: 'rateLimited', retryAfterMs: 7_000 });
  });

  it('always retries a 429 with a valid Retry-After', () => {
    const outcome = toDeliveryOutcome(response(429, { 'retry-after': '7' }), nowMs);
    expect(outcome).toMatchObject({ kind: 'retryable', reason: 'rateLimited', retryAfterMs: 7_000 });
    expect(toDeliveryOutcome(response(429, { 'retry-after': 'soon' }), nowMs)).toMatchObject({ kind: 'rejected' });
    expect(toDeliveryOutcome(response(404, { 'retry-after': '7' }), nowMs)).toMatchObject({ kind: 'rejected' });
  });

  it.each([408, 423, 425])('retries status %i only if it has a Retry-After', (status) => {
    expect(toDeliveryOutcome(response(status, { 'retry-after': '7' }), nowMs)).toMatchObject({
      kind: 'retryable',
      retryAfterMs: 7_000,
    });
    expect(toDeliveryOutcome(response(status), nowMs)).toMatchObject({ kind: 'rejected' });
  });

  it('names the address to which the request was redirected', () => {
    const redirected = { ...response(302), redirectedTo: 'https://login.test/start' };
    expect(toDeliveryOutcome(redirected, nowMs)).toMatchObject({
      kind: 'rejected',
      message: 'unexpected status code 302 (redirected to https://login.test/start): why',
    });
  });

  it('uses the first of several Retry-After headers', () => {
    const outcome = toDeliveryOutcome(response(503, { 'retry-after': ['3', '5'] }), nowMs);
    expect(outcome).toMatchObject({ retryAfterMs: 3_000 });
  });
});

describe('parseJsonObject', () => {
  it.each([
    ['an object', '{"a":1}', { a: 1 }],
    ['a list', '[]', null],
    ['null', 'null', null],
    ['a string', '"a"', null],
    ['HTML', '<html>', null],
    ['an empty text', '', null],
  ])('reads %s', (_, text, value) => {
    expect(parseJsonObject(text)).toEqual(value);
  });
});

const object = { text: 'a', number: 1, list: ['a', 1, 'b'] };

describe('getStringProperty', () => {
  it('returns a string, or an empty one for anything else', () => {
    expect(['text', 'number', 'other'].map((name) => getStringProperty(object, name))).toEqual(['a', '', '']);
  });
});

describe('stringList', () => {
  it('returns the strings of a list, or none for anything else', () => {
    expect(['list', 'text', 'other'].map((name) => stringList(object, name))).toEqual([['a', 'b'], [], []]);
  });
});

describe('isConfirmedBy', () => {
  it.each([
    ['{"ok":true}', false, true],
    ['{"ok":"true"}', false, false],
    ['{"message":"a long', true, true],
    ['<html>a long login page', true, false],
  ])('reads %j, truncated: %s, as %s', (body, truncated, isConfirmed) => {
    expect(isConfirmedBy('ok', { ...response(200), body, truncated })).toBe(isConfirmed);
  });
});

describe('findErrorInBody', () => {
  it.each([
    ['Slack', 'ok'],
    ['Rocket.Chat', '{"success":true,"message":{"msg":"disk error"}}'],
    ['Zulip', '{"id":42,"msg":"","result":"success"}'],
    ['Telegram', '{"ok":true,"result":{"message_id":1}}'],
    ['Matrix', '{"event_id":"$a"}'],
    ['DingTalk', '{"errcode":0,"errmsg":"ok"}'],
    ['Feishu', '{"StatusCode":0,"code":0,"data":{},"msg":"success"}'],
    ['a bridge with a status', '{"status":200,"error":null}'],
    ['a bridge with another status', '{"status":0,"msg":"ok"}'],
    ['a bridge with an empty error', '{"error":"","errors":[]}'],
    ['a bridge with another false value', '{"error":false}'],
    ['a bridge without JSON', 'Message delivered_to 3 channels'],
    ['a bridge without text', ''],
    ['a bridge with a list', '[]'],
  ])('finds no error in the response of %s', (_, body) => expect(findErrorInBody(body)).toBeNull());

  it.each([
    ['Slack', 'account_inactive\n', 'account_inactive'],
    ['the API of Slack', '{"ok":false,"error":"channel_not_found"}', 'channel_not_found'],
    ['Rocket.Chat', '{"success":false,"error":"[invalid-channel]"}', '[invalid-channel]'],
    ['Synology Chat', '{"success":false,"error":{"code":407}}', '{"success":false,"error":{"code":407}}'],
    ['Zulip', '{"result":"error","msg":"Invalid API key"}', 'Invalid API key'],
    ['Telegram', '{"ok":false,"error_code":400,"description":"chat not found"}', 'chat not found'],
    ['DingTalk', '{"errcode":310000,"errmsg":"keywords not in content"}', 'keywords not in content'],
    ['Feishu', '{"code":9499,"msg":"Bad Request","data":{}}', 'Bad Request'],
    ['a bridge with texts for false', '{"ok":"False","message":"no"}', 'no'],
    ['a bridge with an object', '{"error":{"code":5,"message":"unknown hook"}}', 'unknown hook'],
    ['a bridge with a list', '{"errors":["unknown channel"]}', 'unknown channel'],
    ['a bridge with a status', '{"status":404,"message":"unknown hook"}', 'unknown hook'],
  ])('finds the error of %s', (_, body, error) => expect(findErrorInBody(body)).toBe(error));
});
