import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFolder } from '@tocsin/common/testing/test-folder';
import type { Answer } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../notifications/integration.contract';
import { builtIntegration } from '../testing/built-integration';

const json =
  (status: number, body: object): Answer =>
  (_, response) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));

const success = json(200, { ok: true, result: { message_id: 1 } });

httpIntegrationContract({
  kind: 'telegram',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'telegram',
      {
        api_url: address,
        bot_token: `123:${secret}`,
        chat_id: 5,
        message: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success,
  retried: [500, 502, 400, 401, 403, 404, 429, 302],
  rejected: [],
  refusals: [
    ['JSON with ok false', json(200, { ok: false, description: 'no' }), 'retryable'],
    ['JSON with only an error', json(200, { error: 'no' }), 'retryable'],
  ],
});

describe('TelegramSender', () => {
  const peer = peerForTests(success);
  const { signal } = new AbortController();

  it('calls the API with the bot token', async () => {
    const integration = builtIntegration('telegram', { api_url: peer.origin(), bot_token: '1:x', chat_id: 5 });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only).toMatchObject({ method: 'POST', target: '/bot1:x/sendMessage' });
  });

  it.each(['{}', '<html>Log in</html>', ''])('sends the message again after the response %j', async (body) => {
    peer.answer = (_, response) => response.end(body);
    const integration = builtIntegration('telegram', { api_url: peer.origin(), bot_token: '1:x', chat_id: 5 });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'retryable' });
  });

  it('reads the files of token and chat ID for each notification', async () => {
    const [token, chat] = [join(testFolder(), 'token'), join(testFolder(), 'chat')];
    const integration = builtIntegration('telegram', {
      api_url: peer.origin(),
      bot_token_file: token,
      chat_id_file: chat,
    });
    writeFileSync(token, '1:x\n');
    writeFileSync(chat, 'ops');
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'retryable',
      reason: 'other',
      message: 'chat_id_file does not contain a number',
    });
    writeFileSync(chat, ' -7\n');
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.only).toMatchObject({ target: '/bot1:x/sendMessage', body: expect.stringContaining('"chat_id":"-7"') });
  });

  it('returns the error message and the retry time of Telegram', async () => {
    const integration = builtIntegration('telegram', { api_url: peer.origin(), bot_token: '1:x', chat_id: 5 });
    peer.answer = json(429, {
      ok: false,
      description: 'Too Many Requests: retry after 9',
      parameters: { retry_after: 9 },
    });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'retryable',
      reason: 'rateLimited',
      message: 'unexpected status code 429: Too Many Requests: retry after 9',
      retryAfterMs: 9_000,
    });
  });

  describe('if Telegram rejects the markup', () => {
    const description = "Bad Request: can't parse entities: Can't find end of the entity starting at byte offset 5";
    const rejection = json(400, { ok: false, error_code: 400, description });
    const sent = (): { parse_mode?: string; text: string }[] => peer.requests.map(({ body }) => JSON.parse(body));

    it.each(['HTML', 'Markdown', 'MarkdownV2'])('sends a fallback message without %s', async (mode) => {
      const own = { parse_mode: mode, message: '*a', bot_token: '1:x', chat_id: 5 };
      const integration = builtIntegration('telegram', { api_url: peer.origin(), ...own });
      peer.answer = (request, ...rest) => (request.body.includes('parse_mode') ? rejection : success)(request, ...rest);
      expect(await integration.notify(aNotification(), signal)).toEqual({
        kind: 'delivered',
        degraded: `Telegram rejected the markup: ${description}`,
      });
      const [first, second] = sent();
      expect(peer.requests).toHaveLength(2);
      expect(first).toMatchObject({ parse_mode: mode, text: '*a' });
      expect(second?.text).toMatch(/^\[FIRING:1\] DiskFull\n\n[^]*can't parse entities/);
      expect(second).not.toHaveProperty('parse_mode');
    });

    it('sends the fallback message only once', async () => {
      const integration = builtIntegration('telegram', { api_url: peer.origin(), bot_token: '1:x', chat_id: 5 });
      peer.answer = rejection;
      expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'retryable' });
      expect(peer.requests).toHaveLength(2);
    });

    it.each([
      ['the message has no markup', { parse_mode: '' }, rejection],
      ['the error is another one', {}, json(400, { ok: false, description: 'Bad Request: chat not found' })],
    ])('sends no fallback message if %s', async (_, own, response) => {
      const integration = builtIntegration('telegram', {
        api_url: peer.origin(),
        bot_token: '1:x',
        chat_id: 5,
        ...own,
      });
      peer.answer = response;
      expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'retryable' });
      expect(peer.requests).toHaveLength(1);
    });
  });
});
