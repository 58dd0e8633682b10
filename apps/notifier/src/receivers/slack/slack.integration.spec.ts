import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '@tocsin/common/testing/test-folder';
import { Secret } from '@tocsin/config/secret';
import type { Answer } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../notifications/integration.contract';
import { builtIntegration, builtWithSender } from '../testing/built-integration';
import { SlackSender } from './slack.integration';

const json =
  (body: string, type = 'application/json; charset=utf-8'): Answer =>
  (_, response) =>
    response.writeHead(200, { 'content-type': type }).end(body);

const text: Answer = (_, response) => response.end('ok');

const refusals = [
  ['an error text', (_, response) => response.end('invalid_token'), 'rejected'],
  ['JSON with ok false', json('{"ok":false,"error":"channel_not_found"}'), 'rejected'],
  ['JSON with success false', json('{"success":false,"error":"no such room"}', 'text/plain'), 'rejected'],
  ['JSON with only an error', json('{"error":"no such room"}'), 'rejected'],
  ['JSON with a temporary error', json('{"ok":false,"error":"ratelimited"}'), 'retryable'],
] as const satisfies readonly (readonly [string, Answer, 'retryable' | 'rejected'])[];

httpIntegrationContract({
  kind: 'slack',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'slack',
      {
        api_url: `${address}/${secret}?key=${secret}`,
        title: '{{ huge }}',
        text: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: text,
  retried: [429, 500, 503],
  rejected: [400, 403, 404],
  refusals,
});

describe('SlackSender', () => {
  const peer = peerForTests(text);
  const signal = new AbortController().signal;

  it('reports errors with the channel', async () => {
    peer.answer = json('{"ok":false,"error":"channel_not_found"}');
    const integration = builtIntegration('slack', { api_url: peer.origin(), channel: '#ops' });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'clientError',
      message: 'channel "#ops": error response from Slack: channel_not_found',
    });
  });

  it('posts as an app with a token, also from a file', async () => {
    peer.answer = json('{"ok":true,"ts":"1","channel":"C"}');
    const file = join(testFolder(), 'token');
    writeFileSync(file, 'from-file\n');
    for (const token of [{ app_token: 'xoxb-1' }, { app_token_file: file }]) {
      const integration = builtIntegration('slack', { ...token, app_url: `${peer.origin()}/app`, channel: 'c' });
      // The message is only stored with `update_message` or `post_updates_to_thread`.
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ target, headers }) => [target, headers.authorization])).toEqual([
      ['/app', 'Bearer xoxb-1'],
      ['/app', 'Bearer from-file'],
    ]);
  });

  it('reads the URL file for each notification', async () => {
    const file = join(testFolder(), 'url');
    const integration = builtIntegration('slack', { api_url_file: file });
    for (const path of ['/old', '/new']) {
      writeFileSync(file, `${peer.origin()}${path}\n`);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ target }) => target)).toEqual(['/old', '/new']);
  });

  it('accepts a response that contains a long message', async () => {
    peer.answer = json(`{"message":"${'x'.repeat(500_000)}","ok":true}`);
    const integration = builtIntegration('slack', { api_url: peer.origin() });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
  });

  it.each([
    ['{"success":true}'],
    ['{"ok":true}'],
    ['{"id":"17","error":null}'],
    ['{}'],
    ['[]'],
    ['null'],
    [''],
    ['ok\n'],
    ['Message received.'],
    ['<html><body>OK</body></html>'],
    ['{"ok":true'],
  ])('takes the answer %j of other chats for a success', async (body) => {
    const integration = builtIntegration('slack', { api_url: peer.origin() });
    for (const type of ['application/json', 'text/html']) {
      peer.answer = json(body, type);
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
  });

  it('waits as long as Slack asks for in a response with status 200', async () => {
    peer.answer = (_, response) => response.writeHead(200, { 'retry-after': '7' }).end('rate_limited');
    const integration = builtIntegration('slack', { api_url: peer.origin() });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({
      kind: 'retryable',
      reason: 'rateLimited',
      retryAfterMs: 7_000,
    });
  });

  it('updates the previous message', async () => {
    const entry = { api_url: 'https://slack.com/api/chat.postMessage', update_message: true, channel: '#ops' };
    const integration = builtWithSender('slack', entry, (config) => {
      return new SlackSender({ ...config, apiUrl: new Secret(`${peer.origin()}/api/chat.postMessage`) });
    });
    peer.answer = json('{"ok":true,"ts":"1700.5","channel":"C1"}');
    const receiverData = { threadTs: '1700.5', channelId: 'C1' };
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered', receiverData });
    // The response does not identify a message, so the stored one is kept.
    peer.answer = json('{"ok":true}');
    expect(await integration.notify(aNotification({ receiverData }), signal)).toEqual({ kind: 'delivered' });
    const requests = peer.requests.map(({ target, body }) => [target, JSON.parse(body)]);
    expect(requests).toEqual([
      ['/api/chat.postMessage', expect.objectContaining({ channel: '#ops' })],
      ['/api/chat.update', expect.objectContaining({ channel: 'C1', ts: '1700.5' })],
    ]);
  });

  it.each([
    ['post_updates_to_thread', 'thread_not_found', '/api/chat.postMessage', { thread_ts: '1700.5' }],
    ['update_message', 'message_not_found', '/api/chat.update', { ts: '1700.5' }],
    ['update_message', 'edit_window_closed', '/api/chat.update', { ts: '1700.5' }],
    ['update_message', 'is_inactive', '/api/chat.update', { ts: '1700.5' }],
  ])('with %s posts a new message after the error %s', async (key, error, path, named) => {
    const entry = { api_url: 'https://slack.com/api/chat.postMessage', [key]: true, channel: '#ops' };
    const integration = builtWithSender('slack', entry, (config) => {
      return new SlackSender({ ...config, apiUrl: new Secret(`${peer.origin()}/api/chat.postMessage`) });
    });
    peer.answer = (request, response) => {
      const isGone = JSON.parse(request.body).channel === 'C1';
      const body = isGone ? `{"ok":false,"error":"${error}"}` : '{"ok":true,"ts":"1800.5","channel":"C2"}';
      response.writeHead(200, { 'content-type': 'application/json' }).end(body);
    };
    const receiverData = { threadTs: '1700.5', channelId: 'C1' };
    expect(await integration.notify(aNotification({ receiverData }), signal)).toEqual({
      kind: 'delivered',
      receiverData: { threadTs: '1800.5', channelId: 'C2' },
    });
    const requests = peer.requests.map(({ target, body }) => [target, JSON.parse(body)]);
    expect(requests).toEqual([
      [path, expect.objectContaining({ channel: 'C1', ...named })],
      ['/api/chat.postMessage', expect.objectContaining({ channel: '#ops' })],
    ]);
  });

  it.each([
    [{ post_updates_to_thread: true }, [['/api/chat.postMessage', { thread_ts: '1700.5' }]]],
    [{ thread: true }, [['/api/chat.postMessage', { thread_ts: '1700.5' }]]],
    [
      { post_updates_to_thread: true, update_message: true },
      [
        ['/api/chat.update', { ts: '1700.5' }],
        ['/api/chat.postMessage', { thread_ts: '1700.5' }],
      ],
    ],
  ])('with %j refers to the first message', async (own, expected) => {
    const entry = { api_url: 'https://slack.com/api/chat.postMessage', ...own, channel: '#ops' };
    const integration = builtWithSender('slack', entry, (config) => {
      return new SlackSender({ ...config, apiUrl: new Secret(`${peer.origin()}/api/chat.postMessage`) });
    });
    peer.answer = json('{"ok":true,"ts":"1900.5","channel":"C1"}');
    const receiverData = { threadTs: '1700.5', channelId: 'C1' };
    expect(await integration.notify(aNotification({ receiverData }), signal)).toEqual({ kind: 'delivered' });
    expect(peer.requests.map(({ target, body }) => [target, JSON.parse(body)])).toEqual(
      expected.map(([target, named]) => [target, expect.objectContaining({ channel: 'C1', ...(named as object) })]),
    );
  });
});
