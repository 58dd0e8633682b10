import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { encodeJson } from '@tocsin/go/encoding/json';
import type { PeerHandler } from '@tocsin/http/testing/http-peer';
import { peerForTests } from '@tocsin/http/testing/peer-for-tests';
import { describe, expect, it } from 'vitest';
import { aNotification, httpIntegrationContract } from '../../integration.contract';
import { fakeTemplates } from '../../templates/testing/fake-templates';
import { builtIntegration, configOf, rendered } from '../../testing/built-integration';
import { buildWechatMessage } from './wechat.integration';

/** Responds with `token` to token requests, and with `message` to messages. */
const wechat =
  (message: string, token = '{"access_token":"tok-0123456789","errcode":0}'): PeerHandler =>
  ({ target }, response) =>
    response.end(target.includes('/gettoken') ? token : message);

httpIntegrationContract({
  kind: 'wechat',
  create: (address, secret, templates, broken) =>
    builtIntegration(
      'wechat',
      {
        api_url: address,
        api_secret: secret,
        corp_id: 'corp',
        to_user: '@all',
        message: broken ? '{{ broken }}' : '{{ huge }}',
        http_config: { authorization: { credentials: secret } },
      },
      { templates },
    ),
  success: wechat('{"errcode":0,"errmsg":"ok"}'),
  retried: [500, 503, 400, 401, 404, 429],
  rejected: [],
  refusals: [
    ['an expired token', wechat('{"errcode":42001,"errmsg":"access_token expired"}'), 'retryable'],
    ['an invalid token', wechat('{"errcode":40014,"errmsg":"invalid access_token"}'), 'retryable'],
    ['busy', wechat('{"errcode":-1,"errmsg":"system error"}'), 'retryable'],
    ['no recipients', wechat('{"errcode":81013,"errmsg":"user & party & tag all invalid"}'), 'rejected'],
    ['text instead of JSON', wechat('hello'), 'retryable'],
    ['invalid credentials', wechat('', '{"errcode":40001,"errmsg":"invalid credential"}'), 'rejected'],
    ['busy instead of a token', wechat('', '{"errcode":-1}'), 'retryable'],
    ['text instead of a token', wechat('', 'hello'), 'retryable'],
  ],
});

describe('sending to wechat', () => {
  const { signal } = new AbortController();
  const ok = '{"errcode":0,"errmsg":"ok"}';
  const peer = peerForTests(wechat(ok));

  it('requests a token, and sends the message with it', async () => {
    const api_secret_file = join(testDirectory(), 'secret');
    writeFileSync(api_secret_file, 'a b\n');
    const integration = builtIntegration('wechat', {
      api_url: `${peer.origin()}/cgi-bin`,
      api_secret_file,
      corp_id: 'c',
    });
    expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    expect(peer.requests.map(({ method, target }) => `${method} ${target}`)).toEqual([
      'GET /cgi-bin/gettoken?corpid=c&corpsecret=a+b',
      'POST /cgi-bin/message/send?access_token=tok-0123456789',
    ]);
  });

  it('uses a token for two hours or until WeChat rejects it', async () => {
    const clock = new FakeClock();
    const entry = { api_url: peer.origin(), api_secret: 's', corp_id: 'c' };
    const integration = builtIntegration('wechat', entry, { clock });
    const tokens = (): number => peer.requests.filter(({ method }) => method === 'GET').length;
    const notify = () => integration.notify(aNotification(), signal);
    await notify();
    await clock.advance(2 * 3_600_000);
    await notify();
    expect(tokens()).toBe(1);
    await clock.advance(1);
    await notify();
    expect(tokens()).toBe(2);
    peer.answer = wechat('{"errcode":42001,"errmsg":"access_token expired"}');
    expect(await notify()).toEqual({ kind: 'retryable', reason: 'other', message: 'access_token expired' });
    peer.answer = wechat(ok);
    expect(await notify()).toEqual({ kind: 'delivered' });
    expect(tokens()).toBe(3);
  });

  it('caches a token for each corporation', async () => {
    peer.answer = ({ target }, response) => {
      const corp = new URL(target, peer.origin()).searchParams.get('corpid');
      response.end(corp === null ? ok : JSON.stringify({ access_token: `tok-of-${corp}`, errcode: 0 }));
    };
    const values = { corp: 'a' };
    const entry = { api_url: peer.origin(), api_secret: 's', corp_id: '{{ corp }}' };
    const integration = builtIntegration('wechat', entry, { templates: fakeTemplates(values) });
    for (const corp of ['a', 'b', 'a']) {
      values.corp = corp;
      expect(await integration.notify(aNotification(), signal)).toEqual({ kind: 'delivered' });
    }
    expect(peer.requests.map(({ target }) => target.replace(/.*(?:corpid|access_token)=/, ''))).toEqual([
      'a&corpsecret=s',
      'tok-of-a',
      'b&corpsecret=s',
      'tok-of-b',
      'tok-of-a',
    ]);
  });

  it('redacts the secret in an error response without token', async () => {
    peer.answer = wechat('', '{"errcode":40001,"errmsg":"invalid credential canary-0123456789"}');
    const integration = builtIntegration('wechat', {
      api_url: peer.origin(),
      api_secret: 'canary-0123456789',
      corp_id: 'c',
    });
    expect(await integration.notify(aNotification(), signal)).toEqual({
      kind: 'rejected',
      reason: 'other',
      message: 'invalid APISecret for CorpID: c: invalid credential <redacted>',
    });
  });
});

const entry = { api_secret: 's', corp_id: 'c' };
const noRecipients = { to_user: '', to_party: '', to_tag: '', agent_id: '' };

function jsonOf(own: object, templates?: Parameters<typeof rendered>[2]): string {
  const config = configOf('wechat', { ...entry, ...own });
  return encodeJson(rendered((rendering) => buildWechatMessage(config, rendering), {}, templates));
}

describe('buildWechatMessage', () => {
  it('is a text by default', () => {
    expect(jsonOf({})).toBe(
      '{"text":{"content":"wechat.default.message"},"touser":"wechat.default.to_user",' +
        '"toparty":"wechat.default.to_party","totag":"wechat.default.to_tag","agentid":"wechat.default.agent_id",' +
        '"safe":"0","msgtype":"text","markdown":{"content":""}}\n',
    );
  });

  it('can be Markdown', () => {
    expect(jsonOf({ ...noRecipients, message_type: 'markdown', message: '*a*' })).toBe(
      '{"text":{"content":""},"safe":"0","msgtype":"markdown","markdown":{"content":"*a*"}}\n',
    );
  });

  it('truncates the text to the limit of WeChat', () => {
    const { text } = JSON.parse(jsonOf({ message: '{{ huge }}' }, fakeTemplates({ huge: '😀'.repeat(5_000) })));
    expect(text.content).toBe(`${'😀'.repeat(511)}…`);
  });

  it('is a fallback message if the template fails', () => {
    const { text, touser } = JSON.parse(jsonOf({ message: '{{ broken }}' }));
    expect(text.content).toContain('firing {alertname="DiskFull"');
    expect(touser).toBe('wechat.default.to_user');
    const markdown = JSON.parse(jsonOf({ message: '{{ broken }}', message_type: 'markdown' }));
    expect(markdown).toMatchObject({ msgtype: 'text', text, markdown: { content: '' } });
  });
});
