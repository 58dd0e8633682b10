import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterAll, afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { formatReceiverTest } from './receivers-test';
import { stripControlCharacters } from '../command-line/text-output';
import { FakeServer, tocsin } from '../testing/fake-server';

let notifier: FakeServer;
beforeEach(async () => (notifier = await FakeServer.start('unknown receiver "x"')));
afterEach(() => notifier.stop());

const path = 'POST /api/tocsin/v1/receivers/team%20%2F%20a/test';
const delivered = { integration: 'team / a/slack/0', outcome: 'delivered', durationMs: 12 };
const failed = { integration: 'team / a/email/0', outcome: 'failed', error: 'no\n mail', durationMs: 3_000 };
const bodies = () => notifier.requests.map(({ body }) => JSON.parse(body) as unknown);
const test = (...argv: string[]) => notifier.tocsin('receivers', 'test', ...argv);

describe('tocsin receivers test --config.file', () => {
  const directory = mkdtempSync(join(tmpdir(), 'tocsin-receivers-test-'));
  afterAll(() => rmSync(directory, { recursive: true }));

  /** The fake server is the webhook here. */
  function testLocally(...argv: string[]) {
    const config = `
route: { receiver: team, routes: [{ receiver: elsewhere }] }
receivers:
  - { name: team, webhook_configs: [{ url: '${notifier.url}/hook' }] }
  - { name: gone, webhook_configs: [{ url: '${notifier.url}/gone' }] }
  - { name: empty }
  - name: elsewhere
    webhook_configs: [{ url: 'https://example.com', http_config: { tls_config: { ca_file: missing.pem } } }]
`;
    writeFileSync(join(directory, 'alertmanager.yml'), config);
    writeFileSync(
      join(directory, 'oncall.yml'),
      `people: { ann: { contacts: [{ webhook: '${notifier.url}/hook' }] } }`,
    );
    notifier.responses = { 'POST /hook': '' };
    return tocsin('receivers', 'test', `--config.file=${join(directory, 'alertmanager.yml')}`, ...argv);
  }

  it('sends without a notifier, even if the certificate of another receiver is missing', async () => {
    const result = await testLocally('team', '--label=a=b');
    expect(result).toEqual({ code: 0, out: expect.stringMatching(/^ok +team\/webhook\/0 /), err: '' });
    expect(bodies()).toMatchObject([{ receiver: 'team', commonLabels: { a: 'b', alertname: 'TocsinTest' } }]);
  });

  it.each([
    ['dingtalk', 200, { errcode: 310000, errmsg: 'sign not match' }, 'error 310000 from DingTalk: sign not match'],
    ['feishu', 200, { code: 19024, msg: 'Key Words Not Found' }, 'error 19024 from Feishu: Key Words Not Found'],
    [
      'wecom',
      200,
      { errcode: 45009, errmsg: 'api freq out of limit' },
      'error 45009 from WeCom: api freq out of limit',
    ],
    ['googlechat', 400, { error: { code: 400, message: 'API key not valid.' } }, '400: API key not valid.'],
  ])("shows the service's own error for %s", async (kind, status, body, message) => {
    const chat = await HttpPeer.start((_, response) => response.writeHead(status).end(JSON.stringify(body)));
    onTestFinished(() => chat.stop());
    const receivers = [{ name: 'team', [`${kind}_configs`]: [{ webhook_url: chat.origin() }] }];
    const file = join(directory, 'chat.yml');
    writeFileSync(file, JSON.stringify({ route: { receiver: 'team' }, receivers }));
    const { code, out } = await tocsin('receivers', 'test', `--config.file=${file}`, 'team');
    expect([code, out]).toEqual([1, expect.stringMatching(`^FAIL .*${message}`)]);
  });

  it('sends to a person of the on-call file', async () => {
    expect(await testLocally('ann', `--oncall.file=${join(directory, 'oncall.yml')}`)).toMatchObject({ code: 0 });
    expect(bodies()).toMatchObject([{ receiver: 'ann' }]);
  });

  it.each([
    ['gone', 'FAIL  gone/webhook/0'],
    ['empty', 'receiver "empty" has no integrations'],
    ['teams', 'unknown receiver "teams"'],
    ['elsewhere', 'missing.pem'],
  ])('exits with 1 for the receiver %s', async (name, message) => {
    const { code, out, err } = await testLocally(name);
    expect([code, out + err]).toEqual([1, expect.stringContaining(message)]);
  });
});

describe('tocsin receivers test', () => {
  it('sends a test notification, and exits with 0 if all are delivered', async () => {
    notifier.responses = { [path]: { receiver: 'team / a', integrations: [delivered] } };
    expect(await test('team / a')).toEqual({ code: 0, out: 'ok  team / a/slack/0  12 ms  delivered\n', err: '' });
    expect(bodies()).toEqual([{ annotations: {}, status: 'firing', integration: null, resolve: null }]);
  });

  it('does not mistake the JSON of another server for a result', async () => {
    notifier.responses = { [path]: {} };
    expect(await test('team / a')).toMatchObject({ code: 1, err: expect.stringContaining('is not a Tocsin notifier') });
  });

  it('exits with 1 if one integration fails', async () => {
    const answer = { receiver: 'team / a', integrations: [delivered, failed] };
    notifier.responses = { [path]: answer };
    expect(await test('team / a')).toEqual({
      code: 1,
      out: 'ok    team / a/slack/0  12 ms    delivered\nFAIL  team / a/email/0  3000 ms  no mail\n',
      err: '',
    });
    const { code, out } = await test('team / a', '-o', 'json');
    expect([code, JSON.parse(out)]).toEqual([1, answer]);
  });

  it('sends the alert and options of its flags', async () => {
    notifier.responses = { [path]: { receiver: 'team / a', integrations: [delivered] } };
    const flags = [
      '--label',
      'alertname=X',
      '--label=a="b c"',
      '--annotation=summary=It is',
      '--integration',
      'slack/0',
    ];
    expect(await test('team / a', ...flags, '--resolved', '--no-resolve')).toMatchObject({ code: 0 });
    expect(bodies()).toEqual([
      {
        labels: { alertname: 'X', a: 'b c' },
        annotations: { summary: 'It is' },
        status: 'resolved',
        integration: 'slack/0',
        resolve: false,
      },
    ]);
  });

  it.each([
    ['an invalid label', ['x', '--label=a!=b'], /labels must be specified as name=value pairs: a!=b/],
    ['no name', [], /required argument 'NAME' not provided/],
    ['two names', ['x', 'y'], /unexpected y: expected only NAME/],
    ['an unknown receiver', ['x'], /: 404: unknown receiver "x"/],
  ])('rejects %s', async (_, argv, message) => {
    const { code, out, err } = await test(...argv);
    expect([code, out]).toEqual([1, '']);
    expect(err).toMatch(message);
  });

  it.each([
    [{ ...delivered, response: { status: 200, body: 'ok' } }, 'delivered; response: 200 ok'],
    [{ ...delivered, response: { status: 204, body: '' } }, 'delivered; response: 204'],
    [
      { ...delivered, response: { status: 200, body: '<html>', redirectedTo: 'https://a.test/login' } },
      'delivered; response: 200 (redirected to https://a.test/login) <html>',
    ],
    [{ ...failed, error: 'no chat', response: { status: 200, body: '{}' } }, 'no chat; response: 200 {}'],
    [{ ...failed, error: 'status code 500: busy', response: { status: 500, body: 'busy' } }, 'status code 500: busy'],
  ])("prints the receiver's response unless the error contains it: %j", async (result, text) => {
    notifier.responses = { [path]: { receiver: 'team / a', integrations: [result] } };
    const { out } = await test('team / a');
    expect(out.split(' ms  ')[1]).toBe(`${text}\n`);
  });

  it('shows resolved notifications and fallback messages', () => {
    const integrations = [
      { ...delivered, outcome: 'delivered' as const, ended: true as const },
      { ...delivered, outcome: 'delivered' as const, fallbackReason: 'template:\n :1' },
    ];
    expect(formatReceiverTest(stripControlCharacters({ receiver: 'team', integrations }))).toBe(
      'ok  team / a/slack/0  12 ms  delivered, resolved sent\n' +
        'ok  team / a/slack/0  12 ms  delivered with the fallback message: template: :1\n',
    );
  });
});
