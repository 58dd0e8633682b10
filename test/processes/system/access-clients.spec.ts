import { execFileSync } from 'node:child_process';
import { hashSync } from 'bcryptjs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Amtool } from '../../support/amtool';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM, startEvaluator, startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const rules = (name: string) => `groups: [{ name: a, interval: 1s, rules: [{ alert: ${name}, expr: vector(1) }] }]`;

const started = new Started();
let directory: TempDirectory;
let notifier: Tocsin;
let amtool: Amtool;
let accessFlag = '';

/** Creates a token with `tocsin token`, and writes an `http_config` for it to `NAME.yml`. Returns its line. */
function createToken(name: string): string {
  const [token, line = ''] = execFileSync(PROGRAM, ['token', name], { encoding: 'utf8', stdio: 'pipe' }).split('\n');
  directory.write(`${name}.yml`, `authorization: { credentials: ${token} }`);
  return line;
}

beforeAll(async () => {
  directory = await started.add(new TempDirectory());
  const access = `
tokens:
${createToken('evaluator')}
${createToken('web')}
roles:
  - { token: evaluator, role: sender }
  - { token: web, role: responder, only: ['team="web"'] }
  - { basic_auth: prometheus, role: sender }
`;
  accessFlag = `--access.file=${directory.write('access.yml', access)}`;
  const users = directory.write('users.yml', `basic_auth_users: { prometheus: '${hashSync('secret', 4)}' }`);
  const config = 'route: { receiver: a }\nreceivers: [{ name: a }]';
  notifier = await started.add(startNotifier({ config, flags: [accessFlag, `--web.config.file=${users}`] }));
  const flags = ['--no-version-check', `--http.config.file=${directory.file('web.yml')}`];
  amtool = await started.add(new Amtool(notifier.url, flags));
});
afterAll(() => started.stopAll());

const waitForAlert = (name: string) =>
  waitFor(name, async () => (await amtool.run(['alert', 'query'])).out.includes(name), { everyMs: 500 });

describe.concurrent('with an access file', () => {
  it('Prometheus sends alerts with a password', async () => {
    const alertmanager = {
      static_configs: [{ targets: [new URL(notifier.url).host] }],
      basic_auth: { username: 'prometheus', password: 'secret' },
    };
    const config = {
      rule_files: [directory.write('rules.yml', rules('FromPrometheus'))],
      alerting: { alertmanagers: [alertmanager] },
    };
    const args = [
      `--config.file=${directory.write('prometheus.yml', JSON.stringify(config))}`,
      `--storage.tsdb.path=${directory.file('data')}`,
      '--web.listen-address=127.0.0.1:0',
      '--rules.alert.resend-delay=1s',
    ];
    await started.add(RunningProcess.spawn({ command: 'prometheus', args }));
    await waitForAlert('FromPrometheus');
  });

  it('a separate evaluator sends alerts with a token, and applies the roles itself', async () => {
    const flags = [
      accessFlag,
      `--notifier.url=${notifier.url}`,
      `--notifier.http-config-file=${directory.file('evaluator.yml')}`,
    ];
    const evaluator = await started.add(startEvaluator({ rules: rules('FromEvaluator'), flags }));
    await waitForAlert('FromEvaluator');
    expect((await fetch(`${evaluator.evaluatorUrl}/api/v1/rules`)).status).toBe(401);
  });

  it('amtool silences with a token, and shows why a silence is rejected', async () => {
    const add = (matcher: string) => amtool.run(['silence', 'add', '--author=me', '--comment=test', matcher]);
    expect((await add('team=web')).code).toBe(0);
    expect(await add('team=db')).toMatchObject({ code: 1, err: expect.stringContaining('You may silence only team=') });
  });
});
