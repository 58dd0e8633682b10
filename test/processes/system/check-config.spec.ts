import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runToCompletion } from '@tocsin/common/time/slices';
import { checkConfig } from '@tocsin/notifier/config/check-config';
import { printConfig } from '@tocsin/notifier/config/print-config';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Alertmanager } from '../../support/alertmanager';
import { classifyMistake } from '../../support/classify-mistake';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';

/** Compares Tocsin's parser of `alertmanager.yml` with Alertmanager and amtool 0.25. */

const testdata = fileURLToPath(new URL('../../../apps/notifier/src/config/testdata', import.meta.url));
const started = new Started();
afterAll(() => started.stopAll());

/** Only settings that Alertmanager 0.25 has. */
const oldConfig = `
global:
  resolve_timeout: 10m
  smtp_from: a@example.test
  smtp_smarthost: 'mail.test:25'
  smtp_auth_password: secret
  opsgenie_api_key: 'yes'
  http_config:
    authorization: { credentials: secret }
route:
  receiver: default
  group_by: [alertname, job]
  group_wait: 90s
  routes:
  - receiver: team
    match: { owner: a }
    match_re: { service: 'x|y' }
    matchers: ['env != "test"', 'job=~".+"']
    group_by: ['...']
    repeat_interval: 1d12h
    continue: true
    routes:
    - matchers: ['a="quoted \\"b\\""']
      group_interval: 1w
receivers:
- name: default
- name: team
  webhook_configs:
  - url: http://127.0.0.1:9/hook
    max_alerts: 5
    http_config:
      basic_auth: { username: me, password: secret }
      tls_config: { insecure_skip_verify: true, server_name: x.test }
      follow_redirects: false
  - url: http://127.0.0.1:9/other
    send_resolved: false
- name: others
  discord_configs:
  - webhook_url: https://discord.test/hook
  opsgenie_configs:
  - responders: [{ name: a, type: Team }]
    details: { b: c, a: d }
  wechat_configs:
  - api_secret: secret
    corp_id: a
    api_url: https://wechat.test/api
  pushover_configs:
  - user_key: a
    token: b
    expire: 90m
    html: true
  victorops_configs:
  - api_key: a
    routing_key: b
  sns_configs:
  - topic_arn: a
    sigv4: { region: b }
  telegram_configs:
  - bot_token: a
    chat_id: -1
  webex_configs:
  - room_id: a
    http_config: { authorization: { credentials: secret } }
templates: []
`;

function amtool(...args: string[]): { status: number | null; text: string } {
  const { status, stdout, stderr } = spawnSync('amtool', args, { encoding: 'utf8' });
  return { status, text: stdout + stderr };
}

/**
 * Checks the files with one amtool process, and returns its output for each path. A file that crashes amtool gets the
 * text `crashed`, and another process continues with the rest.
 */
function checkInAmtool(paths: readonly string[]): ReadonlyMap<string, string> {
  const outputs = new Map<string, string>();
  while (outputs.size < paths.length) {
    const rest = paths.slice(outputs.size);
    const { stdout } = spawnSync('amtool', ['check-config', ...rest], { encoding: 'utf8' });
    for (const [index, text] of stdout
      .split(/^Checking '.*?'/m)
      .slice(1)
      .entries()) {
      outputs.set(rest[index] ?? '', text || 'crashed');
    }
    if (outputs.size + rest.length === paths.length) throw new Error(`amtool did not check ${rest[0]}`);
  }
  return outputs;
}

function original(text: string): string {
  const checked = runToCompletion(checkConfig(text, 'fallback'));
  if (!checked.ok) throw new Error(checked.findings.map(({ message }) => message).join());
  return runToCompletion(printConfig(checked.file, 'alertmanager'));
}

/** The last line of files that Alertmanager 0.25 reads differently contains the reason. Version 0.34 reads them like
 *  Tocsin. */
const DIFFERS = '# Alertmanager 0.25 differs';

/** Matches the results of `checkInAmtool` for files that amtool doesn't accept. */
const REJECTED = /FAILED|^crashed$/;

const isListed = (path: string): boolean => readFileSync(path, 'utf8').includes(DIFFERS);

function files(kind: 'good' | 'bad', listed: boolean): string[] {
  return readdirSync(`${testdata}/${kind}`).filter((name) => isListed(`${testdata}/${kind}/${name}`) === listed);
}

/** Files that Alertmanager 0.25 and Tocsin read in the same way. */
const comparable = (kind: 'good' | 'bad'): string[] => files(kind, false);

/** Whether amtool reports one of Tocsin's errors. It stops at the first error. */
function hasSameError(file: string, text: string): boolean {
  const checked = runToCompletion(checkConfig(readFileSync(file, 'utf8'), 'fallback'));
  const theirs = classifyMistake(text);
  return !checked.ok && checked.findings.some(({ message }) => theirs.includes(classifyMistake(message)));
}

let outputsByPath: ReadonlyMap<string, string>;
beforeAll(() => {
  const listPaths = (kind: string) => readdirSync(`${testdata}/${kind}`).map((name) => `${testdata}/${kind}/${name}`);
  outputsByPath = checkInAmtool(['good', 'bad'].flatMap(listPaths));
});
const getOutput = (path: string): string => outputsByPath.get(path) ?? 'crashed';

describe('configuration files for tests', () => {
  it('include more than a hundred comparable ones', () => {
    expect(comparable('good').length).toBeGreaterThan(25);
    expect(comparable('bad').length).toBeGreaterThan(125);
  });

  it.each([
    ['good', 'SUCCESS', 0],
    ['bad', 'FAILED', 1],
  ] as const)('have the expected result in Tocsin: %s', (kind, verdict, exitCode) => {
    const paths = readdirSync(`${testdata}/${kind}`).map((name) => `${testdata}/${kind}/${name}`);
    const { status, stdout } = spawnSync(PROGRAM, ['check', 'config', ...paths], { encoding: 'utf8' });
    expect(status).toBe(exitCode);
    expect([...stdout.matchAll(/^Checking '(.*)' {2}(\S+)$/gm)].map(([, path, found]) => [path, found])).toEqual(
      paths.map((path) => [path, verdict]),
    );
  });

  it.each(comparable('good'))('are valid in amtool, too: %s', (name) => {
    expect(getOutput(`${testdata}/good/${name}`)).not.toMatch(REJECTED);
  });

  it.each(files('good', true))('contain the reason if only amtool 0.25 rejects them: %s', (name) => {
    const file = `${testdata}/good/${name}`;
    expect(readFileSync(file, 'utf8')).toMatch(new RegExp(`${DIFFERS}: \\w`));
    expect(getOutput(file)).toMatch(REJECTED);
  });
});

describe('invalid configuration', () => {
  it.each(comparable('bad'))('has the same error in amtool: %s', (name) => {
    const file = `${testdata}/bad/${name}`;
    const text = getOutput(file);
    expect(text).toMatch(REJECTED);
    expect(hasSameError(file, text), text).toBe(true);
  });

  it.each(files('bad', true))('contains the reason if amtool 0.25 reports another error: %s', (name) => {
    const file = `${testdata}/bad/${name}`;
    expect(readFileSync(file, 'utf8')).toMatch(new RegExp(`${DIFFERS}: \\w`));
    expect(hasSameError(file, getOutput(file))).toBe(false);
  });
});

describe('printed configuration', () => {
  it.each([
    ['old', oldConfig] as const,
    ...comparable('good').map((name) => [name, readFileSync(`${testdata}/good/${name}`, 'utf8')] as const),
  ])('is valid in amtool and has the same routes as the file: %s', async (_, text) => {
    const directory = await started.add(Promise.resolve(new TempDirectory()));
    const file = directory.write('file.yml', text);
    const shown = directory.write('shown.yml', original(text));
    const routes = amtool('config', 'routes', `--config.file=${file}`);
    expect(routes.status).toBe(0);
    expect(amtool('config', 'routes', `--config.file=${shown}`)).toEqual(routes);
  });

  it.each(['on-muted', 'ntfy'])("is valid in amtool without Tocsin's own settings: %s", async (name) => {
    const directory = await started.add(Promise.resolve(new TempDirectory()));
    const shown = directory.write('shown.yml', original(readFileSync(`${testdata}/good/${name}.yml`, 'utf8')));
    expect(amtool('config', 'routes', `--config.file=${shown}`).status).toBe(0);
  });

  it('is the same as in Alertmanager', async () => {
    const peer = await started.add(Alertmanager.start(oldConfig));
    const response = await fetch(`${peer.url}/api/v2/status`);
    const status = (await response.json()) as { config: { original: string } };
    // Alertmanager 0.25 does not treat URLs as secrets.
    const theirs = status.config.original.replaceAll(/ url: http.*$/gm, ' url: http://<secret>');
    expect(original(oldConfig)).toBe(theirs.replace("- '...'", '- ...'));
  });

  it.each(['intervals-every-form', 'intervals-quoted-names', 'intervals-zones', 'inhibit-every-form'])(
    'has the same content and order as in Alertmanager: %s',
    async (name) => {
      const text = readFileSync(`${testdata}/good/${name}.yml`, 'utf8');
      const peer = await started.add(Alertmanager.start(text));
      const response = await fetch(`${peer.url}/api/v2/status`);
      const status = (await response.json()) as { config: { original: string } };
      expect(JSON.stringify(parse(original(text)))).toBe(JSON.stringify(parse(status.config.original)));
    },
  );
});
