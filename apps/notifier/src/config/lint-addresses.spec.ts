import { describe, expect, it } from 'vitest';
import { readConfig } from './config.loader';

async function findingsOf(entries: readonly string[], from = 'alarms@example.com'): Promise<string[]> {
  const text = [
    `global: {smtp_smarthost: 'mail.example.com:587', smtp_from: '${from}'}`,
    'route: {receiver: team}',
    'receivers:',
    '- name: team',
    '  email_configs:',
    ...entries.map((entry) => `  - ${entry}`),
  ].join('\n');
  const loaded = await readConfig(text, '/', { matcherMode: 'fallback' });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.findings));
  const found = loaded.config.lint.filter(({ code }) => code === 'address-invalid' || code === 'copy-not-sent');
  return found.map(({ line, column, code, message }) => `${line}:${column} ${code} ${message}`);
}

describe('lintAddresses', () => {
  it('finds addresses that no email can be sent to or from, with their place', async () => {
    expect(await findingsOf(['to: root', 'to: a@', '{to: a@x.org, from: "a@x.org, b@x.org"}'])).toEqual([
      expect.stringMatching(/^6:9 address-invalid no email can be sent with the address "root" \(mail: missing '@'/),
      expect.stringMatching(/^7:9 address-invalid no email can be sent with the address "a@" \(mail: no domain/),
      '8:25 address-invalid "a@x.org, b@x.org" must be only one address',
    ]);
  });

  it('finds what Alertmanager cannot read', async () => {
    const message = (text: string): unknown => expect.stringContaining(`Alertmanager cannot read "${text}"`);
    expect(await findingsOf(['to: a@x.org; b@x.org'])).toEqual([message('a@x.org; b@x.org')]);
    const inherited = await findingsOf(['to: a@x.org', 'to: b@x.org'], 'Alarms, Inc <alarms@example.com>');
    expect(inherited).toEqual([message('Alarms, Inc <alarms@example.com>')]);
    expect(inherited[0]).toMatch(/^1:\d+ /);
  });

  it('finds copies that are not sent', async () => {
    expect(await findingsOf(['{to: a@x.org, headers: {bcc: "B <b@x.org>", Cc: A@x.org}}'])).toEqual([
      expect.stringContaining('copy-not-sent Bcc sends no email to b@x.org: add all recipients to "to"'),
    ]);
  });

  it('finds invalid addresses that templates give for all alerts', async () => {
    const gives = (text: string): string => `to: '{{ if true }}${text}{{ end }}'`;
    expect(await findingsOf([gives('root'), gives('a@x.org'), "to: '{{ .CommonLabels.owner }}@'"])).toEqual([
      expect.stringMatching(/^6:9 address-invalid no email can be sent with the address "root"/),
    ]);
  });

  it.each([
    ['{{ "hooks.example" }}/x', 'unsupported scheme "" for URL'],
    ['{{ "ftp" }}://h/', 'unsupported scheme "ftp" for URL'],
    ['hooks.example/{{ .CommonLabels.team }}', 'unsupported scheme "" for URL'],
    ['{{ template "hook" . }}', null],
    ['{{ .CommonLabels.url }}/x', null],
    ['{{ index .CommonAnnotations "a.url" }}/x', null],
    ['{{ range .Alerts }}{{ .GeneratorURL }}{{ end }}', null],
    ['http{{ if .CommonLabels.tls }}s{{ end }}://hooks.example/', null],
    ['https://{{ .CommonLabels.team }}.hooks.example/', null],
    ['{{ if eq .Status "firing" }}http://a.example/{{ else }}http://b.example/{{ end }}', null],
  ])('checks the URL of a webhook: %s', async (url, error) => {
    const text = `route: {receiver: a}\nreceivers:\n- name: a\n  webhook_configs:\n  - url: '${url}'\n`;
    const loaded = await readConfig(text, '/', { matcherMode: 'fallback' });
    const found = loaded.ok ? loaded.config.lint.filter(({ code }) => code === 'address-invalid') : [];
    const message = `5:10 the template gives an invalid URL: ${error}`;
    expect(found.map((one) => `${one.line}:${one.column} ${one.message}`)).toEqual(error === null ? [] : [message]);
  });

  it('finds the connectors that Teams has ended, but not bridges with their format', async () => {
    const entries =
      "[{webhook_url: 'https://a.webhook.office.com/webhookb2/x'}, {webhook_url: 'https://bridge.example/'}]";
    const text = `route: {receiver: a}\nreceivers: [{name: a, msteams_configs: ${entries}}]`;
    const loaded = await readConfig(text, '/', { matcherMode: 'fallback' });
    expect(loaded.ok && loaded.config.lint).toMatchObject([{ message: expect.stringContaining('msteamsv2_configs') }]);
  });

  it('accepts valid addresses and templates', async () => {
    const names = ['"Ops, Berlin" <a@x.org>, b@x.org', '{{ .CommonLabels.owner }}@x.org', 'Ops: a@x.org, b@x.org;'];
    const entries = names.map((to) => `{to: '${to}', headers: {Cc: 'a@x.org'}}`);
    expect(await findingsOf(entries.slice(0, 2))).toEqual([]);
    expect(await findingsOf(entries.slice(2))).toEqual([]);
  });
});

describe('lintAddresses for settings that never work', () => {
  async function lintOf(integration: string, global = ''): Promise<string[]> {
    const text = `global: {${global}}\nroute: {receiver: a}\nreceivers: [{name: a, ${integration}}]`;
    const loaded = await readConfig(text, '/', { matcherMode: 'fallback' });
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.findings));
    return loaded.config.lint.map(({ line, message }) => `${line} ${message}`);
  }
  const mail = 'to: a@x.org, from: b@x.org, smarthost: "x.org:25", auth_password: pa55';

  it.each([
    ['webhook_configs: [url: "http://am/prefix/api/v2/alerts"]', "Alertmanager's own API"],
    ['webhook_configs: [url: "http://localhost:9093"]', "Alertmanager's own API"],
    ['webhook_configs: [url: "https://hooks.slack.com/services/T1/B2/c3"]', 'use slack_configs'],
    ['webhook_configs: [url: "https://discord.com/api/webhooks/1/a"]', 'use discord_configs'],
    ['webhook_configs: [url: "https://oapi.dingtalk.com/robot/send?access_token=a"]', 'use dingtalk_configs'],
    ['webhook_configs: [{url: "https://oapi.dingtalk.com/robot/send", payload: {text: a}}]', 'use dingtalk_configs'],
    ['webhook_configs: [url: "https://open.feishu.cn/open-apis/bot/v2/hook/a"]', 'use feishu_configs'],
    ['webhook_configs: [url: "https://open.larksuite.com/open-apis/bot/v2/hook/a"]', 'use feishu_configs'],
    ['webhook_configs: [url: "https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=a"]', 'use wecom_configs'],
    ['webhook_configs: [url: "https://chat.googleapis.com/v1/spaces/a/messages?key=a"]', 'use googlechat_configs'],
    ['slack_configs: [api_url: "https://hooks.slack.com/services/"]', 'lacks its end'],
    ['slack_configs: [api_url: "https://hooks.slack.com/services/T1/B2/"]', 'lacks its end'],
    ['slack_configs: [api_url: "https://discord.com/api/webhooks/1/a"]', 'add /slack'],
    [`email_configs: [{${mail}}]`, 'add auth_username'],
    ['wecom_configs: [webhook_url: "http://a/?key=1", webhook_url: "http://a/?key=1"]', 'uses the same bot'],
    ['dingtalk_configs: [webhook_url_file: /dev/null, webhook_url_file: /dev/null]', 'divide 0.25 requests'],
  ])('finds %s', async (integration, advice) => {
    expect(await lintOf(integration)).toEqual([expect.stringContaining(advice)]);
  });

  it('names the setting in global from which the URL is inherited', async () => {
    const found = await lintOf('slack_configs: [{}, {}]', 'slack_api_url: "https://hooks.slack.com/services"');
    expect(found).toEqual([expect.stringMatching(/^1 this URL lacks its end/)]);
  });

  it.each([
    'webhook_configs: [url: "http://other/api/v1/alerts"]',
    'webhook_configs: [{url: "https://hooks.slack.com/services/T1/B2/c3", payload: {text: a}}]',
    'slack_configs: [api_url: "https://hooks.slack.com/services/T1/B2/c3"]',
    'slack_configs: [api_url: "https://discord.com/api/webhooks/1/a/slack"]',
    `email_configs: [{${mail}, auth_username: me}]`,
    'wecom_configs: [webhook_url: "http://a/?key=1", webhook_url: "http://a/?key=2"]',
    'wecom_configs: [&half {webhook_url: "http://a/", delivery: {rate_limit: {per_second: 0.125}}}, *half]',
  ])('accepts %s', async (integration) => expect(await lintOf(integration)).toEqual([]));
});
