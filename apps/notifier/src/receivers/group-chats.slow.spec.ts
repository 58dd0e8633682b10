import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { PeerHandler } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import type { Notification } from './integration';
import { aNotification, aNotifiedAlert, httpIntegrationContract } from './integration.contract';
import { getBuiltInTemplates } from './templates/go-templates';
import { builtIntegration, configOf } from './testing/built-integration';

// The responses and limits in this file come from the vendors' documentation and from their users' reports.
// `test/processes/system/chat-clients.full.spec.ts` checks the requests with independent clients.

type ChatKind = 'dingtalk' | 'feishu' | 'wecom' | 'googlechat';

const NOW_MS = Date.UTC(2026, 0, 1);
const links = { acknowledge: 'http://tocsin.test/a/ack', silence: 'http://tocsin.test/a/silence' };
const GROUP_URL =
  'http://tocsin.test/#/alerts?receiver=team&filter=%7Balertname%3D%22DiskFull%22%7D&alert=5ae90ff6f82ebe6b';
const SINCE = 'Firing since 1 Jan 2026 00:00 UTC';
const LINKS = Object.entries({
  Acknowledge: links.acknowledge,
  Silence: links.silence,
  'Open alert': GROUP_URL,
  Graph: aNotifiedAlert().generatorURL,
});
const MARKDOWN = `**Disk is full**\n${SINCE}\n${LINKS.map(([label, url]) => `[${label}](${url})`).join(' · ')}`;

const respondWith =
  (body: object | string, status = 200): PeerHandler =>
  (_, response) =>
    response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));

const SERVICES: Record<ChatKind, { success: object; maxBytes: number; limitedPart?: (body: string) => string }> = {
  dingtalk: { success: { errcode: 0, errmsg: 'ok' }, maxBytes: 20_000 },
  feishu: { success: { code: 0, msg: 'success', data: {} }, maxBytes: 20_000 },
  wecom: {
    success: { errcode: 0, errmsg: 'ok' },
    maxBytes: 4_096,
    limitedPart: (body) => (JSON.parse(body) as { markdown: { content: string } }).markdown.content,
  },
  googlechat: { success: { name: 'spaces/A/messages/B' }, maxBytes: 32_000 },
};
const KINDS = Object.keys(SERVICES) as ChatKind[];
const LONGEST_MENTIONS = Array.from({ length: 20 }, () => 'u'.repeat(64));

for (const kind of KINDS) {
  const { success, maxBytes, limitedPart = (body: string) => body } = SERVICES[kind];
  httpIntegrationContract({
    kind,
    create: (address, secret, templates, broken) => {
      const texts = { title: '{{ huge }}', message: broken ? '{{ broken }}' : '{{ huge }}' };
      const entry = { webhook_url: `${address}/send?key=${secret}`, ...texts, mentions: LONGEST_MENTIONS };
      return builtIntegration(kind, entry, { templates });
    },
    success: respondWith(success),
    retried: [429, 500, 503],
    rejected: [400, 401, 404],
    tooLarge: ([request]) => (Buffer.byteLength(limitedPart(request!.body)) > maxBytes ? 'too large' : undefined),
    ...(kind === 'googlechat' && { kept: { receiverData: { threadKey: expect.any(String) } } }),
    refusals: [
      ['a login screen', respondWith('<html>Sign in</html>'), 'retryable'],
      ['an empty response', respondWith(''), 'retryable'],
    ],
  });
}

describe('group chats', () => {
  const peer = peerForTests();

  /** Sends a notification with the default templates, and returns the outcome and the request. */
  async function notify(kind: ChatKind, entry = {}, changes: Partial<Notification> = {}, answer?: PeerHandler) {
    peer.answer = answer ?? respondWith(SERVICES[kind].success);
    const context = { templates: getBuiltInTemplates().go, clock: new FakeClock(NOW_MS) };
    const integration = builtIntegration(kind, { webhook_url: `${peer.origin()}/send?key=k`, ...entry }, context);
    const outcome = await integration.notify(
      aNotification({ links, timeZone: 'UTC', ...changes }),
      new AbortController().signal,
    );
    const { target, body } = peer.requests.at(-1)!;
    const json: unknown = JSON.parse(body);
    return {
      outcome,
      query: Object.fromEntries(new URL(target, 'http://a').searchParams),
      json,
      text: JSON.stringify(json),
    };
  }

  it('sends DingTalk signed Markdown, and lists the people that it mentions', async () => {
    const { query, json } = await notify('dingtalk', { secret: 'SEC123', mentions: ['13800000000', 'ann', 'all'] });
    expect(query).toEqual({
      key: 'k',
      timestamp: '1767225600000',
      sign: '4EaC3Oi0u6RR+JHdv01Ls3jMQHTfxJDeCz8CYWQsce4=',
    });
    const title = 'DiskFull on a';
    expect(json).toEqual({
      msgtype: 'markdown',
      markdown: {
        title,
        text: `### 🔴 ${title}\n\n${MARKDOWN.replaceAll('\n', '  \n')}\n\n@13800000000 @ann @all · Sent by Tocsin`,
      },
      at: { atMobiles: ['13800000000'], atUserIds: ['ann'], isAtAll: true },
    });
  });

  it('sends Feishu a signed card', async () => {
    const { json } = await notify('feishu', { secret: 'SEC123', mentions: ['ou_1'] });
    expect(json).toEqual({
      timestamp: '1767225600',
      sign: 'F32AEAao4qGXC0cZuC3sgsNqQWXp+afaamj4wPPCFD8=',
      msg_type: 'interactive',
      card: {
        header: { title: { tag: 'plain_text', content: 'DiskFull on a' }, template: 'red' },
        elements: [{ tag: 'markdown', content: `${MARKDOWN}\n\n<at id=ou_1></at> · Sent by Tocsin` }],
      },
    });
  });

  it('sends WeCom Markdown', async () => {
    const { json } = await notify('wecom', { mentions: ['ann'] });
    const content = `### 🔴 DiskFull on a\n\n${MARKDOWN}\n\n<@ann> · Sent by Tocsin`;
    expect(json).toEqual({ msgtype: 'markdown', markdown: { content } });
  });

  it('sends Google Chat text in a thread', async () => {
    const { query, json } = await notify('googlechat', { mentions: ['all'] }, { receiverData: { threadKey: 't1' } });
    expect(query).toEqual({ key: 'k', messageReplyOption: 'REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD' });
    const chatLinks = LINKS.map(([label, url]) => `<${url}|${label}>`).join(' · ');
    const text = `*🔴 DiskFull on a*\n\n*Disk is full*\n${SINCE}\n${chatLinks}\n\n<users/all> · Sent by Tocsin`;
    expect(json).toEqual({ text, thread: { threadKey: 't1' } });
  });

  it("accepts a response of Google Chat that repeats a long message, and can't be read to its end", async () => {
    const answer = respondWith({ name: 'spaces/A/messages/B', text: 'a'.repeat(100_000) });
    expect((await notify('googlechat', {}, {}, answer)).outcome).toMatchObject({ kind: 'delivered' });
  });

  it.each(['dingtalk', 'feishu'] as const)("doesn't sign for %s without a secret", async (kind) => {
    const { query, json } = await notify(kind);
    expect({ ...query, ...(json as object) }).not.toHaveProperty('sign');
  });

  const paused = { kind: 'retryable', reason: 'rateLimited', retryAfterMs: 60_000 };

  it.each<[ChatKind, object, object]>([
    ['dingtalk', { errcode: '0', errmsg: 'ok' }, { kind: 'delivered' }],
    ['dingtalk', { errcode: 310000, errmsg: 'sign not match' }, { kind: 'rejected' }],
    ['dingtalk', { errcode: 410100, errmsg: '发送速度太快而限流' }, paused],
    ['dingtalk', { errcode: 130101, errmsg: 'send too fast, exceed 20 times per minute' }, paused],
    ['dingtalk', { errcode: 660026, errmsg: 'sending too many messages per minute' }, paused],
    ['dingtalk', { errcode: -1, errmsg: '系统繁忙' }, { kind: 'retryable', reason: 'serverError' }],
    ['dingtalk', { ok: true, errcode: null }, { kind: 'retryable' }],
    ['feishu', { code: '' }, { kind: 'retryable' }],
    ['wecom', { errcode: [0] }, { kind: 'retryable' }],
    ['feishu', { code: 19024, msg: 'Key Words Not Found' }, { kind: 'rejected' }],
    ['feishu', { code: 9499, msg: 'Bad Request' }, { kind: 'rejected' }],
    ['feishu', { code: 9499, msg: 'too many request' }, paused],
    ['feishu', { code: 11232, msg: 'create message service trigger rate limit' }, paused],
    ['wecom', { errcode: 93000, errmsg: 'invalid webhook url' }, { kind: 'rejected' }],
    ['wecom', { errcode: 45009, errmsg: 'api freq out of limit' }, paused],
  ])('reads the response of %s with status 200: %j', async (kind, body, expected) => {
    expect((await notify(kind, {}, {}, respondWith(body))).outcome).toMatchObject(expected);
  });

  it.each([
    [{ code: 9499, msg: 'too many request' }, paused],
    [
      { code: 9499, msg: 'Bad Request' },
      { kind: 'rejected', message: expect.stringContaining('Bad Request') },
    ],
    [{ code: 0 }, { kind: 'rejected' }],
  ])('reads the response of Feishu with status 400: %j', async (body, expected) => {
    expect((await notify('feishu', {}, {}, respondWith(body, 400))).outcome).toMatchObject(expected);
  });

  describe.each(KINDS)('%s', (kind) => {
    it('reports a URL file that contains no URL', async () => {
      // Any readable file will do.
      const integration = builtIntegration(kind, { webhook_url_file: import.meta.filename });
      const outcome = await integration.notify(aNotification(), new AbortController().signal);
      expect(outcome).toMatchObject({ kind: 'retryable', message: 'not a valid address' });
    });

    it.each<[string, Partial<Notification>]>([
      ['resolved alerts', { alerts: [aNotifiedAlert({ endsAtMs: 1 })] }],
      ['acknowledged alerts', { alerts: [aNotifiedAlert({ acknowledgedBy: 'bob' })] }],
      ['a quiet update', { loudness: 'quiet' }],
    ])('mentions no one for %s', async (_, changes) => {
      expect((await notify(kind, { mentions: ['ann'] }, changes)).text).not.toContain('ann');
    });

    it.each([
      ['default', {}],
      ['fallback', { message: '{{ template "missing" . }}' }],
    ])("doesn't let an alert add mentions, links, or images to the %s message", async (_, entry) => {
      const markup = '<@x> <<at id=x></at> <users/x> ![x](x)';
      const alerts = [aNotifiedAlert({ labels: { instance: markup }, annotations: { summary: markup } })];
      const { text } = await notify(kind, entry, { alerts, why: markup });
      // These titles are plain text.
      const withoutTitle = text.replace(/"title":(?:"[^"]*"|\{[^}]*\})/, '');
      expect(withoutTitle).toContain('users/x');
      expect(withoutTitle).not.toMatch(/<@x|<at id=x|<users\/x|\]\(x\)/);
    });

    it.each([{}, { message: 'Ours' }])('has the keyword Tocsin, which a bot may require, with %j', async (entry) => {
      expect((await notify(kind, entry)).text).toContain('Tocsin');
    });

    it('keeps the markup of a template, and the links and mentions of a truncated message', async () => {
      const message = `[Runbook](http://a) ${'磁盘已满'.repeat(5_000)}`;
      const { text } = await notify(kind, { message, mentions: ['ann'] });
      expect(text).toMatch(/ann.*\/a\/ack.*\[Runbook\]\(http:\/\/a\) [磁盘已满]+…"/);
    });
  });

  it.each<[ChatKind, object, string]>([
    ['dingtalk', { mentions: ['@ann'] }, 'mentions must be user IDs'],
    ['feishu', { mentions: ['{{ .CommonLabels.owner }}'] }, 'mentions must be user IDs'],
    ['googlechat', { mentions: [...LONGEST_MENTIONS, 'ann'] }, 'at most 20 users'],
    ['wecom', { mentions: ['all'] }, 'WeCom cannot mention everyone'],
    ['feishu', { secret: 'a', secret_file: 'b' }, 'at most one of secret & secret_file'],
  ])('rejects invalid settings of %s: %j', (kind, entry, message) => {
    expect(() => configOf(kind, { webhook_url: 'http://a.test/', ...entry })).toThrow(message);
  });
});
