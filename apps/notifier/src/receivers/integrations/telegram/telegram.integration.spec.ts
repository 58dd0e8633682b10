import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { encodeJson } from '@tocsin/go/encoding/json';
import type { PeerHandler } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../integration.contract';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { parseChatId, buildTelegramMessage } from './telegram.integration';

const json =
  (status: number, body: object): PeerHandler =>
  (_, response) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));

const success = json(200, { ok: true, result: { message_id: 1 } });
const kept = { receiverData: { messageId: 1 } };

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
  kept,
  retried: [500, 502, 400, 401, 403, 404, 429, 302],
  rejected: [],
  refusals: [
    ['JSON with ok false', json(200, { ok: false, description: 'no' }), 'retryable'],
    ['JSON with only an error', json(200, { error: 'no' }), 'retryable'],
  ],
});

describe('sending to telegram', () => {
  const peer = peerForTests(success);
  const { signal } = new AbortController();

  it('calls the API with the bot token', async () => {
    const integration = builtIntegration('telegram', { api_url: peer.origin(), bot_token: '1:x', chat_id: 5 });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered', ...kept });
    expect(peer.only).toMatchObject({ method: 'POST', target: '/bot1:x/sendMessage' });
  });

  it.each(['{}', '<html>Log in</html>', ''])('sends the message again after the response %j', async (body) => {
    peer.answer = (_, response) => response.end(body);
    const integration = builtIntegration('telegram', { api_url: peer.origin(), bot_token: '1:x', chat_id: 5 });
    expect(await integration.notify(aNotification(), signal)).toMatchObject({ kind: 'retryable' });
  });

  it('reads the files of token and chat ID for each notification', async () => {
    const [token, chat] = [join(testDirectory(), 'token'), join(testDirectory(), 'chat')];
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
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered', ...kept });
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
        ...kept,
        fallbackReason: `Telegram rejected the markup: ${description}`,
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

const entry = { bot_token: 't', chat_id: -100123 };

function jsonOf(own: object, templates?: Parameters<typeof rendered>[2]): string {
  const config = configOf('telegram', { ...entry, ...own });
  return encodeJson(rendered((rendering) => buildTelegramMessage(config, rendering, '-100123'), {}, templates));
}

const textOf = (own: object, templates?: Parameters<typeof rendered>[2]): string =>
  JSON.parse(jsonOf(own, templates)).text;

describe('buildTelegramMessage', () => {
  it('is HTML by default', () => {
    expect(jsonOf({})).toBe(
      '{"chat_id":"-100123","disable_web_page_preview":"true","parse_mode":"HTML","text":"telegram.default.message"}\n',
    );
  });

  it('contains all settings', () => {
    const own = { disable_notifications: true, parse_mode: 'MarkdownV2', message_thread_id: 7, message: '*a*' };
    expect(jsonOf(own)).toBe(
      '{"chat_id":"-100123","disable_notification":"true","disable_web_page_preview":"true","message_thread_id":"7",' +
        '"parse_mode":"MarkdownV2","text":"*a*"}\n',
    );
  });

  it.each([
    [{}, undefined],
    [{ loudness: 'page' }, undefined],
    [{ loudness: 'quiet' }, 'true'],
  ] as const)('has for %j the value %s of disable_notification', (notification, silent) => {
    const config = configOf('telegram', entry);
    const message = rendered((rendering) => buildTelegramMessage(config, rendering, '5'), notification);
    expect(message.get('disable_notification')).toBe(silent);
  });

  it('has a text even if the template gives none', () => {
    expect(textOf({ message: '{{ nothing }}' }, fakeTemplates({ nothing: ' \n' }))).toBe('[FIRING:1] DiskFull');
  });

  it('omits an empty parse_mode', () => {
    expect(jsonOf({ parse_mode: '' })).not.toContain('parse_mode');
  });

  it('truncates the text to the limit of Telegram', () => {
    const templates = fakeTemplates({ huge: '😀'.repeat(5_000) });
    expect(textOf({ parse_mode: '', message: '{{ huge }}' }, templates)).toBe(`${'😀'.repeat(4_095)}…`);
  });

  it.each(['HTML', 'Markdown', 'MarkdownV2'])('is a fallback message instead of truncated %s', (mode) => {
    const own = { message: '{{ huge }}', parse_mode: mode };
    const fits = JSON.parse(jsonOf(own, fakeTemplates({ huge: '😀'.repeat(4_096) })));
    expect(fits).toMatchObject({ text: '😀'.repeat(4_096), parse_mode: mode });
    const message = JSON.parse(jsonOf(own, fakeTemplates({ huge: '😀'.repeat(4_097) })));
    expect(message.text).toMatch(
      /^\[FIRING:1\] DiskFull\n\nfiring \{alertname="DiskFull"[^]*the message is too long for Telegram/,
    );
    expect(message).not.toHaveProperty('parse_mode');
  });

  it('counts only the visible text of HTML', () => {
    const link = `<a href="http://a.test/${'x'.repeat(5_000)}">`;
    const ofLength = (length: number, parse_mode = 'HTML') => {
      const huge = `${link}${'&lt;'.repeat(length)}</a>`;
      return JSON.parse(jsonOf({ message: '{{ huge }}', parse_mode }, fakeTemplates({ huge }))).parse_mode;
    };
    expect([ofLength(4_096), ofLength(4_097), ofLength(10, 'Markdown')]).toEqual(['HTML', undefined, undefined]);
  });

  it('is a fallback message if the markup has more than 32 KiB', () => {
    const withLink = (length: number) => fakeTemplates({ huge: `<a href="${'x'.repeat(length - 16)}">b</a>` });
    const modes = [32_768, 32_769].map((length) => JSON.parse(jsonOf({ message: '{{ huge }}' }, withLink(length))));
    expect(modes.map(({ parse_mode }) => parse_mode)).toEqual(['HTML', undefined]);
  });

  it('is a fallback message without markup if a template fails', () => {
    const message = JSON.parse(jsonOf({ message: '{{ broken }}', parse_mode: 'Markdown' }));
    expect(message.text).toMatch(/^\[FIRING:1\] DiskFull\n\n[^]*it is broken/);
    expect(message).not.toHaveProperty('parse_mode');
  });
});

describe('the buttons of a Telegram message', () => {
  const buttons = { acknowledge: 'a', silence: 's' };
  const keyboard =
    '{"inline_keyboard":[[{"text":"Acknowledge","callback_data":"a"},{"text":"Silence 1 h","callback_data":"s"}]]}';

  it.each(['text', '{{ broken }}'])('are also in a fallback message: %s', (message) => {
    const config = configOf('telegram', { ...entry, message });
    const made = rendered((rendering) => buildTelegramMessage(config, rendering, '5'), { buttons });
    expect(made.get('reply_markup')).toBe(keyboard);
  });
});

describe('parseChatId', () => {
  it.each([
    ['-1001234567890', '-1001234567890'],
    ['+5', '5'],
    ['@ops', null],
    ['', null],
    ['1 2', null],
  ])('parses %j as %j', (text, expected) => expect(parseChatId(text)).toBe(expected));
});
