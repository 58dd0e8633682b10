import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../config/config.loader';
import { checkClocks, checkLint } from './notifier-setup';
import { listSecretFiles } from './secret-files';

const URL = 'http://pager.test/';
const EMAIL = { to: 'ops@mail.test', from: 'tocsin@mail.test', smarthost: 'mail.test:25' };

/** Loads a configuration in which `ops` has these settings, and the route uses `receiver`. */
async function load(settings: object, receiver = 'ops', global = {}) {
  const receivers = [
    { name: 'other', webhook_configs: [{ url: URL }] },
    { name: 'ops', ...settings },
  ];
  const loaded = await readConfig(JSON.stringify({ global, route: { receiver }, receivers }), '/etc', {
    matcherMode: 'fallback',
  });
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.findings));
  return loaded.config;
}

describe('listSecretFiles', () => {
  it.each<[object, string[], object?]>([
    [{ pagerduty_configs: [{ routing_key_file: '/key', details: { logFile: '/log' } }] }, ['/key']],
    [{ slack_configs: [{}, {}] }, ['/url'], { slack_api_url_file: '/url', opsgenie_api_key_file: '/other' }],
    [{ webhook_configs: [{ url: URL, http_config: { bearer_token_file: 'token' } }] }, ['/etc/token']],
    [{ webhook_configs: [{ url: URL, http_config: { http_headers: { Key: { files: ['/key'] } } } }] }, ['/key']],
    [{ webhook_configs: [{ url: URL, signing: { secret_files: ['/key'] } }] }, ['/key']],
    [{ email_configs: [{ ...EMAIL, auth_username: 'me' }] }, ['/password'], { smtp_auth_password_file: '/password' }],
    [{ email_configs: [EMAIL] }, [], { smtp_auth_password_file: '/password' }],
  ])('finds the files of %j, but only if the receiver is in use', async (settings, paths, global) => {
    expect(listSecretFiles(await load(settings, 'ops', global)).map(({ path }) => path)).toEqual(paths);
    expect(listSecretFiles(await load(settings, 'other', global))).toEqual([]);
  });
});

describe('checkLint', () => {
  it.each<[object, number, object?]>([
    [{ email_configs: [{ ...EMAIL, to: 'ops' }] }, 1],
    [{ email_configs: [{ ...EMAIL, to: 'a@mail.test; b@mail.test' }] }, 0],
    [{ webhook_configs: [{ url: 'https://hooks.slack.com/services/T/B/x' }] }, 1],
    [{ webhook_configs: [{ url: 'http://bridge.test:9093/' }] }, 0],
    [{}, 1],
    [{ email_configs: [{ ...EMAIL, auth_username: 'me' }] }, 0, { smtp_auth_password: 'changeme' }],
  ])('finds in %j %i problems, but only if the receiver is in use', async (settings, count, global) => {
    expect(checkLint(await load(settings, 'ops', global), '')).toHaveLength(count);
    expect(checkLint(await load(settings, 'other', global), '')).toEqual([]);
  });
});

describe('checkClocks', () => {
  it('warns from a difference of one minute in either direction, although measuring it takes time', () => {
    expect([59_000, 59_990, -59_990].map((skewMs) => checkClocks(skewMs).length)).toEqual([0, 1, 1]);
  });
});
