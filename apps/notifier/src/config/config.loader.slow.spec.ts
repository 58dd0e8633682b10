import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { testDirectory } from '@tocsin/common/testing/test-directory';
import { runToCompletion } from '@tocsin/common/time/slices';
import type { Variables } from '@tocsin/config/variables';
import { formatFindings, type YamlFinding } from '@tocsin/config/yaml-document';
import { describe, expect, it } from 'vitest';
import type { WebhookConfig } from '../receivers/integrations/webhook/webhook.schema';
import type { Receiver } from '../receivers/receiver.schema';
import { checkConfig } from './check-config';
import { compileConfig } from './compile-config';
import { loadConfig, readConfig } from './config.loader';
import type { NotifierConfig } from './notifier-config';

const folder = fileURLToPath(new URL('testdata', import.meta.url));

function texts(findings: readonly YamlFinding[]): string[] {
  return findings.map(({ line, column, message }) => `${line}:${column} ${message}`);
}

async function good(name: string): Promise<NotifierConfig> {
  const loaded = await loadConfig(`${folder}/good/${name}.yml`, { matcherMode: 'fallback' });
  if (!loaded.ok) throw new Error(formatFindings(name, loaded.findings));
  return loaded.config;
}

function webhooksOf(receiver: Receiver | undefined): WebhookConfig[] {
  return (receiver?.integrations ?? []).flatMap(({ kind, config }) => (kind === 'webhook' ? [config] : []));
}

describe('loadConfig with invalid files', () => {
  // Each file ends with its expected errors, as `# LINE:COLUMN message`.
  it.each(readdirSync(`${folder}/bad`))('rejects %s', async (name) => {
    const file = `${folder}/bad/${name}`;
    const expected = [...readFileSync(file, 'utf8').matchAll(/^# (\d+:\d+ .*)$/gm)].map(([, text]) => text);
    const loaded = await loadConfig(file, { matcherMode: 'fallback' });
    expect(loaded.ok ? [] : texts(loaded.findings)).toEqual(expected);
    expect(expected).not.toEqual([]);
  });

  it('reports all syntax errors', () => {
    const checked = runToCompletion(checkConfig('route:\n  receiver: default\n receivers: [\n', 'fallback'));
    expect(checked.ok ? [] : checked.findings.map(({ line }) => line)).toEqual([3, 4]);
  });

  it('reports file, line and column', async () => {
    const file = `${folder}/bad/bad-matcher.yml`;
    const loaded = await loadConfig(file, { matcherMode: 'fallback' });
    expect(loaded.ok ? '' : formatFindings(file, loaded.findings)).toBe(`${file}:4:18: bad matcher format: severity`);
  });

  it('reports a missing file', async () => {
    const loaded = await loadConfig(`${folder}/none.yml`, { matcherMode: 'fallback' });
    expect(loaded).toMatchObject({
      ok: false,
      findings: [{ message: 'cannot read the configuration: no such file' }],
    });
  });
});

describe('loadConfig with valid files', () => {
  // Each file ends with its expected warnings, as `# LINE:COLUMN message`.
  it.each(readdirSync(`${folder}/good`))('accepts %s, with warnings', async (name) => {
    const file = `${folder}/good/${name}`;
    const expected = [...readFileSync(file, 'utf8').matchAll(/^# (\d+:\d+ .*)$/gm)].map(([, text]) => text);
    const loaded = await loadConfig(file, { matcherMode: 'fallback' });
    expect(texts(loaded.ok ? loaded.warnings : loaded.findings)).toEqual(expected);
  });

  it('warns of a schedule in which no one is on call now', async () => {
    const text = `route: {receiver: a}
receivers: [{name: a, webhook_configs: [url: http://a.test]}]
schedules: {db: {rotations: [{people: [a], start: 2099-01-05}]}}
escalation_policies: {a: {steps: [{notify: [schedule: db]}]}}`;
    const loaded = await readConfig(text, '/', { matcherMode: 'fallback' });
    expect(loaded.ok && loaded.config.lint.map(({ code }) => code)).toEqual(['schedule-gap']);
  });

  it('warns if no receiver has an integration', async () => {
    const loaded = await readConfig('route: {receiver: a}\nreceivers: [{name: a}]', '/', { matcherMode: 'fallback' });
    expect(loaded.ok && loaded.config.lint).toMatchObject([{ line: 2, code: 'no-one-notified' }]);
  });

  it('names a variable that is empty or in quotes, as an error only if the configuration is invalid', async () => {
    const read = async (URL: string, PASSWORD: string) => {
      const hook = '{url: ${URL}, http_config: {basic_auth: {password: ${PASSWORD}}}}';
      const text = `route: {receiver: a}\nreceivers: [{name: a, webhook_configs: [${hook}]}]`;
      const loaded = await readConfig(text, '/', { matcherMode: 'fallback', variables: { URL, PASSWORD } });
      return [loaded.ok, ...(loaded.ok ? loaded.warnings : loaded.findings).map(({ message }) => message)];
    };
    expect(await read('"http://a.test"', 'x')).toEqual([false, expect.stringContaining('URL is in quotes')]);
    expect(await read('', 'x')).toContainEqual(expect.stringContaining('URL is empty'));
    expect(await read('http://a.test', "'x'")).toEqual([true, expect.stringContaining('PASSWORD is in quotes')]);
    expect(await read('http://a.test', '')).toEqual([true, expect.stringContaining('PASSWORD is empty')]);
  });

  it('has default values', async () => {
    const config = await good('minimal');
    expect(config).toMatchObject({
      resolveTimeoutMs: 300_000,
      receivers: [{ name: 'nowhere', labels: { name: 'nowhere' }, integrations: [] }],
    });
    expect(config.routes.root).toMatchObject({
      key: '{}',
      receiver: 'nowhere',
      matchers: [],
      groupBy: [],
      groupWaitMs: 30_000,
      groupIntervalMs: 300_000,
      repeatIntervalMs: 14_400_000,
      continue: false,
      labels: {},
      children: [],
    });
  });

  it('passes options to child routes', async () => {
    const { root } = (await good('every-field')).routes;
    const [first, second] = root.children;
    expect(root).toMatchObject({ receiver: 'team.a', groupBy: ['alertname', 'job'], groupWaitMs: 0 });
    expect(root).toMatchObject({ groupIntervalMs: 60_000, repeatIntervalMs: 5_400_000, labels: { region: 'eu' } });
    expect(first).toMatchObject({ receiver: 'team-b', groupBy: 'all', groupWaitMs: 0, continue: true });
    expect(first).toMatchObject({ groupIntervalMs: 60_000, labels: { region: 'eu', team: 'b' } });
    // `[]` disables inherited grouping. `continue` and matchers are not inherited.
    expect(first?.children[0]).toMatchObject({ receiver: 'team-b', groupBy: [], continue: false });
    expect(first?.children[0]?.matchers).toHaveLength(1);
    expect(second).toMatchObject({ groupBy: ['alertname', 'job'], groupWaitMs: 10_000, labels: { region: 'eu' } });
  });

  it('combines and sorts all forms of matchers', async () => {
    const { root } = (await good('every-field')).routes;
    expect(root.children[0]?.key).toBe('{}/{env!="test",foo🙂="bar",service=~"^(?:a|b)$",severity="page",x=~"y.*"}');
    const service = root.children[0]?.matchers.find(({ name }) => name === 'service');
    expect([service?.matches('a'), service?.matches('ab')]).toEqual([true, false]);
  });

  it('has receivers with labels and webhooks', async () => {
    const [a, b, unused] = (await good('every-field')).receivers;
    expect(a).toMatchObject({ name: 'team.a', labels: { 'team-name': 'a', name: 'team.a' } });
    expect(webhooksOf(a)).toMatchObject([
      { sendResolved: false, maxAlerts: 3, timeoutMs: 90_000, urlFile: '', httpConfig: { followRedirects: false } },
    ]);
    expect(webhooksOf(a)[0]?.url.reveal()).toBe('https://example.test/canary-url');
    // `http_config` replaces the global one completely.
    expect(webhooksOf(a)[0]?.httpConfig).toMatchObject({ basicAuth: null, authorization: { type: 'Key' } });
    expect(webhooksOf(b)).toMatchObject([{ sendResolved: true, maxAlerts: 0, timeoutMs: 0, urlFile: 'url' }]);
    expect(webhooksOf(b)[0]?.httpConfig).toMatchObject({ basicAuth: { username: 'me' }, followRedirects: true });
    expect(unused).toMatchObject({ name: 'unused', integrations: [] });
  });

  it('resolves the same relative paths as Alertmanager', async () => {
    const [a, b] = (await good('every-field')).receivers;
    expect(webhooksOf(a)[0]?.httpConfig.tls.caFile).toBe(`${folder}/good/ca.pem`);
    expect(webhooksOf(b)[0]?.httpConfig.headers['X-Team']?.files).toEqual([`${folder}/good/header`]);
    expect(webhooksOf(b)[0]?.urlFile).toBe('url');
    const { original } = await good('every-field');
    expect(await original()).toContain(`templates:\n- ${folder}/good/*.tmpl\n- /etc/templates/*.tmpl\n`);
  });

  it('supports anchors, and booleans and numbers of YAML 1.1', async () => {
    const config = await good('anchors');
    const [route] = config.routes.root.children;
    expect(config.routes.root).toMatchObject({ receiver: '1234', groupBy: ['alertname', 'yes'] });
    expect(route).toMatchObject({ groupBy: ['alertname', 'yes'], continue: true });
    expect(webhooksOf(config.receivers[0])).toMatchObject([
      { sendResolved: false, maxAlerts: 16 },
      { sendResolved: false, maxAlerts: 1000 },
    ]);
  });

  it('has the same hash as in Alertmanager', () => {
    const text = 'route: {receiver: a}\nreceivers: [{name: a}]\n';
    const checked = runToCompletion(checkConfig(text, 'fallback'));
    // `alertmanager_config_hash` of Alertmanager 0.25.
    expect(checked.ok && compileConfig(checked.file, text).hash).toBe(184_816_797_860_636);
  });
});

describe('loadConfig with variables', () => {
  const text = `
route: {receiver: '%{TEAM}'}
receivers:
- name: team
  slack_configs: [{api_url: ${'${SLACK_URL}'}, channel: '#${'${TEAM}'}'}]
  # ${'${NOBODY}'}
`;
  const load = (variables: Variables | null) => readConfig(text, '/', { matcherMode: 'fallback', variables });

  it('replaces them, and hides them in secret settings', async () => {
    const loaded = await load({ TEAM: 'team', SLACK_URL: 'http://slack.example/canary' });
    if (!loaded.ok) throw new Error(formatFindings('', loaded.findings));
    const { receivers, original, lint } = loaded.config;
    expect(receivers[0]?.integrations).toMatchObject([{ config: { channel: '#team' } }]);
    const shown = (await original()) + JSON.stringify([lint, loaded.config]);
    expect(shown).toContain('#team');
    expect(shown).not.toContain('canary');
  });

  it('has another hash if a value changes', async () => {
    const hashes = ['a', 'b', 'b'].map(async (name) => {
      const loaded = await load({ TEAM: 'team', SLACK_URL: `http://slack.example/${name}` });
      return loaded.ok && loaded.config.hash;
    });
    const [first, second, third] = await Promise.all(hashes);
    expect([first === second, second === third]).toEqual([false, true]);
  });

  it('reports one error for a variable that is not set', async () => {
    const loaded = await load({ TEAM: 'team' });
    expect(loaded.ok ? [] : texts(loaded.findings)).toEqual([
      '5:29 environment variable SLACK_URL is not set: set it, or write $${SLACK_URL} for the text itself',
    ]);
  });

  it.each([
    ['slack_configs: [{api_url: $URL}]', '4:29 unsupported scheme "" for URL: write variables as ${NAME}'],
    [
      'telegram_configs: [{chat_id: "${ID}", bot_token: a}]',
      '4:32 expected a whole number, got "-1": remove the quotes',
    ],
  ])('explains %s', async (entry, error) => {
    const file = `route: {receiver: team}\nreceivers:\n- name: team\n  ${entry}\n`;
    const loaded = await readConfig(file, '/', { matcherMode: 'fallback', variables: { ID: '-1' } });
    expect(loaded.ok ? [] : texts(loaded.findings)).toEqual([error]);
  });

  const withEntry = (entry: string): string => `route: {receiver: team}\nreceivers:\n- name: team\n  ${entry}\n`;

  it.each([
    'telegram_configs:\n  - bot_token: a\n    chat_id: ${TELEGRAM_CHAT_ID}',
    'telegram_configs: [{bot_token: a, chat_id: ${TELEGRAM_CHAT_ID}}]',
    'telegram_configs: [{bot_token: a, chat_id: $TELEGRAM_CHAT_ID}]',
    'webhook_configs: [{url: "http://a/", send_resolved: "%{SEND_RESOLVED}"}]',
    'webhook_configs:\n  - url: https://${HOST}:${PORT}/',
    'webhook_configs: ${ALL_OF_THE_WEBHOOKS}',
  ])('names --config.expand-env for %j', async (entry) => {
    const loaded = await readConfig(withEntry(entry), '/', { matcherMode: 'fallback' });
    expect(loaded.ok ? [] : texts(loaded.findings)).toEqual([expect.stringMatching(/ --config\.expand-env$/)]);
  });

  it('names --config.expand-env for a variable in the on-call file', async () => {
    const onCall = 'escalation_policies:\n  team:\n    steps: ${ALL_OF_THE_STEPS}\n';
    const onCallFile = `${testDirectory()}/oncall.yml`;
    writeFileSync(onCallFile, onCall);
    const loaded = await readConfig(withEntry(''), '/', { matcherMode: 'fallback', onCallFile });
    expect(loaded.ok ? [] : texts(loaded.findings)).toContainEqual(
      expect.stringMatching(/^3:12 .* --config\.expand-env$/),
    );
  });

  it("doesn't blame a variable for another mistake on its line", async () => {
    const entry = 'telegram_configs: [{bot_token: "${TOKEN}", chat_id: abc}]';
    const loaded = await readConfig(withEntry(entry), '/', { matcherMode: 'fallback' });
    expect(loaded.ok ? [] : texts(loaded.findings)).toEqual(['4:55 expected a whole number, got "abc"']);
  });

  it('still reports an invalid value of which an empty variable is a part', async () => {
    const entry = 'webhook_configs: [{url: "${PREFIX}example.org"}]';
    const loaded = await readConfig(withEntry(entry), '/', { matcherMode: 'fallback', variables: { PREFIX: '' } });
    expect(loaded.ok ? [] : texts(loaded.findings)).toEqual([
      expect.stringContaining('PREFIX is empty'),
      expect.stringContaining('unsupported scheme'),
    ]);
  });

  it('leaves them as they are by default', async () => {
    const loaded = await readConfig(text.replace(/(\$\{\w+\}),/, "'$1',"), '/', { matcherMode: 'fallback' });
    expect(loaded.ok ? [] : texts(loaded.findings)).toEqual([
      expect.stringMatching(/^2:19 undefined receiver "%\{TEAM\}" .* without --config\.expand-env$/),
      expect.stringMatching(/^5:\d+ unsupported scheme .* not replaced in this file without --config\.expand-env$/),
    ]);
  });
});

describe('checkConfig, matchers', () => {
  const withMatcher = (matcher: string): string =>
    `route:\n  receiver: a\n  routes:\n  - matchers:\n    - '${matcher}'\nreceivers: [{name: a}]\n`;

  it('returns a warning for matchers that depend on the syntax', () => {
    const checked = runToCompletion(checkConfig(withMatcher('foo=bar\\baz'), 'fallback'));
    expect(checked.ok ? texts(checked.warnings) : checked).toEqual([
      expect.stringMatching(
        /^5:7 matchers "foo=bar\\\\baz" are valid only in the classic grammar \(.*\); write ".*", which/,
      ),
    ]);
  });

  it('explains a comparison that has the form of another language', () => {
    const checked = runToCompletion(checkConfig(withMatcher('severity == critical'), 'fallback'));
    expect(checked.ok ? texts(checked.warnings) : checked).toEqual([
      '5:7 matchers "severity == critical" compare with a text that begins with "=", write severity="critical"',
    ]);
  });

  it.each([
    ['classic', 'foo🙂=bar', false],
    ['fallback', 'foo🙂=bar', true],
    ['utf8', 'foo=bar\\baz', false],
    ['fallback', 'foo=bar\\baz', true],
  ] as const)('in mode %s, %s is valid: %s', (mode, matcher, valid) => {
    expect(runToCompletion(checkConfig(withMatcher(matcher), mode)).ok).toBe(valid);
  });

  it('rejects UTF-8 label names in classic mode', () => {
    const text = 'route: {receiver: a, group_by: [a-b], labels: {c-d: e}}\nreceivers: [{name: a}]\n';
    expect(runToCompletion(checkConfig(text, 'fallback')).ok).toBe(true);
    const classic = runToCompletion(checkConfig(text, 'classic'));
    expect(classic.ok ? [] : classic.findings.map(({ message }) => message)).toEqual([
      'invalid label name "a-b" in group_by list',
      'invalid label name "c-d" in route labels',
    ]);
  });
});
