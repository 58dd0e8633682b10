import { Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { HttpServer } from '@tocsin/http/server/http-server';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type ReceiverTestResult, TestNotificationsService } from './test-notifications.service';
import { ReceiverHealthService } from './receiver-health.service';
import { ReceiversController } from './receivers.controller';

let requests: unknown[] = [];
let result: ReceiverTestResult = { kind: 'done', integrations: [] };
const testNotifications: Pick<TestNotificationsService, 'send'> = {
  send: async (name, request) => {
    requests.push([name, request]);
    return result;
  },
};

@Module({
  controllers: [ReceiversController],
  providers: [
    { provide: ReceiverHealthService, useValue: {} },
    { provide: TestNotificationsService, useValue: testNotifications },
  ],
})
class TestModule {}

let server: HttpServer;
let url: string;
beforeAll(async () => {
  server = await HttpServer.create({ module: TestModule, log: nullLog });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  url = `http://127.0.0.1:${port}/api/tocsin/v1/receivers`;
});
afterAll(() => server.close());
beforeEach(() => {
  requests = [];
  result = { kind: 'done', integrations: [] };
});

const post = async (name: string, body?: unknown) => {
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const init = body === undefined ? {} : { headers: { 'content-type': 'application/json' }, body: text };
  const response = await fetch(`${url}/${encodeURIComponent(name)}/test`, { method: 'POST', ...init });
  return { status: response.status, text: await response.text(), retryAfter: response.headers.get('retry-after') };
};

describe('POST /api/tocsin/v1/receivers/{name}/test', () => {
  it('returns the result for each integration', async () => {
    result = {
      kind: 'done',
      integrations: [
        {
          integration: 'a/b/slack/0',
          outcome: 'delivered',
          ended: true,
          fallbackReason: 'template: x',
          durationMs: 12,
        },
        {
          integration: 'a/b/slack/1',
          outcome: 'delivered',
          durationMs: 3,
        },
        { integration: 'a/b/email/0', outcome: 'failed', error: 'no', durationMs: 4 },
      ],
    };
    expect(await post('a/b')).toEqual({
      status: 200,
      text:
        '{"receiver":"a/b","integrations":[' +
        '{"integration":"a/b/slack/0","outcome":"delivered","ended":true,"fallbackReason":"template: x","durationMs":12},' +
        '{"integration":"a/b/slack/1","outcome":"delivered","durationMs":3},' +
        '{"integration":"a/b/email/0","outcome":"failed","error":"no","durationMs":4}]}',
      retryAfter: null,
    });
  });

  it.each([
    ['no body', undefined, {}],
    ['an empty body', '', {}],
    ['an empty object', {}, {}],
    [
      'all fields',
      { labels: { a: 'b' }, annotations: { c: 'd' }, status: 'resolved', integration: 'slack/0', resolve: false },
      { labels: { a: 'b' }, annotations: { c: 'd' }, status: 'resolved', integration: 'slack/0', resolve: false },
    ],
  ])('accepts %s', async (_, body, request) => {
    expect((await post('team', body)).status).toBe(200);
    const defaults = { labels: {}, annotations: {}, status: 'firing', integration: null, resolve: null };
    expect(requests).toEqual([['team', { ...defaults, ...request }]]);
  });

  it.each([
    ['malformed JSON', '[', 'the body is not JSON: Unexpected end of JSON input\n'],
    ['a list', [], 'expected an object, got a list\n'],
    ['an unknown status', { status: 'pending' }, 'status: expected firing or resolved\n'],
    ['labels without a value', { labels: { a: '' } }, 'labels: expected at least one label with a value\n'],
    ['an unknown field', { label: {} }, 'label: unknown field\n'],
    [
      'numbers',
      { annotations: { a: 1 }, resolve: 1 },
      'annotations.a: expected a string, got a number\nresolve: expected true or false, got a number\n',
    ],
  ])('rejects %s', async (_, body, text) => {
    expect(await post('team', body)).toEqual({ status: 400, text, retryAfter: null });
    expect(requests).toEqual([]);
  });

  it.each<[string, ReceiverTestResult, object, number, string, string | null]>([
    ['an unknown receiver', { kind: 'unknown receiver' }, {}, 404, 'unknown receiver "te\\"am"\n', null],
    [
      'an unknown integration',
      { kind: 'unknown integration', known: ['email/0', 'slack/0'] },
      { integration: 'slack/1' },
      400,
      'receiver "te\\"am" has no integration "slack/1"; available: email/0, slack/0\n',
      null,
    ],
    [
      'a receiver without integrations',
      { kind: 'unknown integration', known: [] },
      {},
      400,
      'receiver "te\\"am" has no integrations\n',
      null,
    ],
    [
      'too many tests',
      { kind: 'rate limited', retryAfterMs: 4_001 },
      {},
      429,
      'too many tests of receiver "te\\"am"\n',
      '5',
    ],
  ])('rejects %s', async (_, given, body, status, text, retryAfter) => {
    result = given;
    expect(await post('te"am', body)).toEqual({ status, text, retryAfter });
  });
});
