import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { createLogger } from '@tocsin/common/log/logger';
import { integrationKinds } from '@tocsin/notifier/receivers/integration-kinds';
import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { apiLeaks, leaks, stateLines } from '../support/leaks';
import { NotifierRun } from '../support/notifier-run';
import { INVALID_INTEGRATIONS, canaryConfig } from './canaries';

const started = new Started();
afterEach(() => started.stopAll());

const read = (path: string): string =>
  readFileSync(fileURLToPath(new URL(`../../../${path}`, import.meta.url)), 'utf8');

describe('secret fields', () => {
  it('are all set by the configuration of these tests', () => {
    const receivers = 'apps/notifier/src/receivers';
    const schemas = integrationKinds.map((kind) => read(`${receivers}/integrations/${kind}/${kind}.schema.ts`));
    const others = [
      `${receivers}/settings/global`,
      'libs/http/src/client/http-config',
      'libs/http/src/client/tls-config',
    ];
    const fields = new Set(
      [...schemas, ...others.map((path) => read(`${path}.schema.ts`))]
        .flatMap((text) => [...text.matchAll(/(\w+): secret(?:s|Text|Url)?,/g)])
        .map(([, name]) => name!.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)),
    );
    expect(fields.size).toBeGreaterThan(30);
    const config = canaryConfig({ broken: 'http://127.0.0.1:2/' }) + INVALID_INTEGRATIONS.join('\n');
    // A global app token excludes the global URL.
    const set = (name: string) =>
      name === 'slack_app_token' || new RegExp(`\\b${name}: ["{[]*[^,\\n]*CANARY`).test(config);
    expect([...fields].filter((name) => !set(name))).toEqual([]);
    expect(integrationKinds.filter((kind) => !config.includes(`${kind}_configs:`))).toEqual([]);
  });
});

describe('secrets (AM#1479, AM#2247; VM header fixes)', () => {
  it('do not appear in API, log or state if every receiver fails', async () => {
    const lines: string[] = [];
    const log = createLogger({ level: 'debug', format: 'json', write: (line) => void lines.push(line) });
    const run = await NotifierRun.start(started, (url) => canaryConfig({ broken: url }), { log });
    const { notifier, sink } = run;
    await sink.behave({ kind: 'status', status: 503 });
    await notifier.fire(['a']);
    // Each wait outlasts one `group_interval`, after which a notification has failed.
    await notifier.pass(12_000);
    await sink.behave({ kind: 'status', status: 400 });
    await notifier.pass(12_000);
    expect(sink.arrivals.length).toBeGreaterThan(10);

    const found: string[] = [];
    const tested = (await notifier.request('POST', '/api/tocsin/v1/receivers/all/test')) as { integrations: object[] };
    expect(tested.integrations.length).toBeGreaterThan(integrationKinds.length);
    found.push(...leaks('test notification', JSON.stringify(tested)));
    found.push(...(await apiLeaks(notifier, 'a')));
    const { failedNotifications } = (await notifier.request('GET', '/api/tocsin/v1/failed-notifications')) as {
      failedNotifications: unknown[];
    };
    expect(failedNotifications.length).toBeGreaterThan(integrationKinds.length);
    expect(lines.some((line) => line.includes('Notify'))).toBe(true);
    found.push(...lines.flatMap((line) => leaks('log', line)));
    expect([...new Set(found)]).toEqual([]);
    // The state does not contain the configuration.
    const state = stateLines(notifier);
    expect(state.length).toBeGreaterThan(20);
    expect(state.flatMap((line) => leaks('state', line))).toEqual([]);
    // Hundreds of attempts, one after the other, take minutes on an overloaded machine.
  }, 600_000);

  it('do not appear in errors about an invalid configuration', async () => {
    const lines: string[] = [];
    const log = createLogger({ level: 'debug', format: 'logfmt', write: (line) => void lines.push(line) });
    const valid = (url: string) =>
      `route: { receiver: r }\nreceivers: [{ name: r, webhook_configs: [{ url: "${url}" }] }]\n`;
    const run = await NotifierRun.start(started, valid, { log });
    const { notifier } = run;
    const found: string[] = [];
    for (const invalid of INVALID_INTEGRATIONS) {
      const config = `route: { receiver: r }\nreceivers:\n  - name: r\n    ${invalid}\n`;
      const result = await notifier.reload(config);
      expect([invalid, result.ok]).toEqual([invalid, false]);
      found.push(...leaks(invalid, result.ok ? '' : result.error));
      const response = await fetch(`${notifier.url}/api/tocsin/v1/simulate`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ config, alerts: [{ labels: { a: 'b' } }] }),
      });
      found.push(...leaks(`simulate ${invalid}`, await response.text()));
    }
    await notifier.pass(5_000);
    found.push(
      ...leaks('timeline', JSON.stringify(await notifier.request('GET', '/api/tocsin/v1/timeline?limit=1000'))),
    );
    found.push(...lines.flatMap((line) => leaks('log', line)));
    expect(found).toEqual([]);
  });

  it('do not appear in errors about an invalid web configuration', async () => {
    const lines: string[] = [];
    const log = createLogger({ level: 'debug', format: 'json', write: (line) => void lines.push(line) });
    const valid = (url: string) =>
      `route: { receiver: r }\nreceivers: [{ name: r, webhook_configs: [{ url: "${url}" }] }]\n`;
    const invalidConfigs = [
      'basic_auth_users: { me: CANARY-no-hash }',
      'tls_server_config: { cert: cert, key: CANARY-key }',
      'tls_server_config: { cert: cert, key: CANARY-key, key_file: file }',
      'tls_server_config: { cert: cert, key: [CANARY-key] }',
      'basic_auth_users: { me: [CANARY-list] }',
    ];
    for (const invalid of invalidConfigs) {
      const run = await runWithWebConfig(invalid, valid, { log }).catch((error: unknown) => error);
      expect([invalid, run instanceof Error]).toEqual([invalid, true]);
      expect(leaks(invalid, `${(run as Error).message} ${(run as Error).stack} ${JSON.stringify(lines)}`)).toEqual([]);
    }
  });
});

async function runWithWebConfig(text: string, config: (url: string) => string, options: object): Promise<NotifierRun> {
  const { TempDirectory } = await import('../../support/temp-directory');
  const directory = await started.add(new TempDirectory());
  return NotifierRun.start(started, config, { ...options, webConfigFile: directory.write('web.yml', `${text}\n`) });
}
