// cspell:words onepush wechatworkbot
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NOON_MS, NotifierRun } from '../../in-process/support/notifier-run';
import { Started } from '../../support/started';

// Clients that other people wrote for the real services check the requests that Tocsin sends to chats.

const REQUIREMENTS = ['google-apps-chat==0.10.7', 'onepush==1.10.0', 'slack-sdk==3.47.0'];
const PACKAGES = fileURLToPath(
  new URL(`../../../node_modules/.cache/tocsin-${REQUIREMENTS.join('-')}`, import.meta.url),
);
const SECRET = 'SEC-秘密+1';

const started = new Started();
let chat: HttpPeer;

beforeAll(async () => {
  if (!existsSync(PACKAGES)) {
    execFileSync('python3', ['-m', 'pip', 'install', '--quiet', '--target', PACKAGES, ...REQUIREMENTS]);
  }
  chat = await started.add(HttpPeer.start((_, response) => response.end('{"ok":true,"code":0,"errcode":0}')));
  const config = `
route: { receiver: team, group_wait: 0s }
receivers:
  - name: team
    dingtalk_configs: [{ webhook_url: '${chat.origin()}/dingtalk?access_token=t', secret: ${SECRET} }]
    feishu_configs: [{ webhook_url: ${chat.origin()}/feishu, secret: ${SECRET} }]
    wecom_configs: [{ webhook_url: ${chat.origin()}/wecom }]
    googlechat_configs: [{ webhook_url: ${chat.origin()}/googlechat, mentions: [all] }]
    slack_configs: [{ api_url: ${chat.origin()}/slack }]
buttons: { slack: { secret: s } }
`;
  const { notifier } = await NotifierRun.start(started, () => config, { externalUrl: 'http://tocsin.test' });
  await notifier.fire(['DiskFull'], { instance: '数据库' });
}, 300_000);
afterAll(() => started.stopAll());

function findRequest(kind: string) {
  const { target, body } = chat.requests.find((request) => request.target.startsWith(`/${kind}`))!;
  return { url: new URL(target, chat.origin()), body: JSON.parse(body) as Record<string, unknown> };
}

/** Runs a script that reads `given` and sets `result`, both as JSON. Python's clock shows the notifier's time. */
function runPython(script: string, given: unknown): unknown {
  const prelude = `import json, sys, time\ngiven = json.load(sys.stdin.buffer)\ntime.time = lambda: ${NOON_MS / 1_000}`;
  const program = [prelude, script.replace(/^ +/gm, ''), 'print(json.dumps(result))'].join('\n');
  const options = { input: JSON.stringify(given), env: { ...process.env, PYTHONPATH: PACKAGES } };
  return JSON.parse(execFileSync('python3', ['-c', program], options).toString());
}

/** Returns the request that `onepush` would send. */
function buildWithOnePush(provider: string, parameters: object) {
  const script = `
    import onepush
    provider = onepush.get_notifier(given['provider'])
    provider.request = lambda method, url, json, **others: {'url': url, 'body': json}
    result = provider.notify(**given['parameters'])`;
  return runPython(script, { provider, parameters }) as { url: string; body: Record<string, unknown> };
}

describe('onepush', () => {
  it("builds the same signed URL and message as Tocsin's DingTalk integration", () => {
    const { url, body } = findRequest('dingtalk');
    const { title, text } = body['markdown'] as Record<string, string>;
    const expected = buildWithOnePush('dingtalk', { token: 't', secret: SECRET, title, content: text, markdown: true });
    expect(url.search).toBe(new URL(expected.url).search);
    expect(body).toMatchObject(expected.body);
  });

  it("computes the same signature as Tocsin's Feishu integration", () => {
    const { timestamp, sign } = buildWithOnePush('lark', { webhook: '', keyword: '', content: '', sign: SECRET }).body;
    expect(findRequest('feishu').body).toMatchObject({ timestamp, sign });
  });

  it("builds the same message as Tocsin's WeCom integration", () => {
    const { body } = findRequest('wecom');
    const { content } = body['markdown'] as Record<string, string>;
    expect(body).toEqual(buildWithOnePush('wechatworkbot', { key: 'k', content, markdown: 1 }).body);
  });
});

describe("Google's client for Chat", () => {
  it('knows every field and parameter of the request, and finds the thread key', () => {
    const { url, body } = findRequest('googlechat');
    const script = `
      from google.apps.chat_v1 import CreateMessageRequest
      request = CreateMessageRequest.from_json(json.dumps(given), ignore_unknown_fields=False)
      result = [request.message_reply_option.name, request.message.thread.thread_key, request.message.text]`;
    expect(runPython(script, { ...Object.fromEntries(url.searchParams), message: body })).toEqual([
      'REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD',
      expect.stringMatching(/^\w+$/),
      expect.stringContaining('数据库'),
    ]);
  });
});

describe("Slack's SDK for Python", () => {
  it('validates the buttons, and writes them back unchanged', () => {
    const [, { blocks }] = findRequest('slack').body['attachments'] as [unknown, { blocks: unknown }];
    const script = `
      from slack_sdk.models.blocks import Block
      result = [block.to_dict() for block in Block.parse_all(given)]`;
    expect(runPython(script, blocks)).toEqual(blocks);
  });
});
