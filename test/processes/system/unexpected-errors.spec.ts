import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';

const PROGRAM = process.env['TOCSIN_PROGRAM'] ?? fileURLToPath(new URL('../../../bin/tocsin', import.meta.url));
const SECRET = 'T0P-SECRET-123456789';

/** Makes built-in functions throw for marked values, which stands in for bugs in Tocsin. */
const BUGS = `
const { stringify } = JSON;
function plantedBug(place) { throw new TypeError(place + ' at http://127.0.0.1:1/?token=${SECRET}'); }
JSON.stringify = (...args) => {
  const text = stringify(...args);
  if (text?.includes('marked-comment')) plantedBug('in-request');
  if (text?.includes('marked-text-Disk')) plantedBug('in-delivery ${SECRET}');
  return text;
};
const { exec } = RegExp.prototype;
RegExp.prototype.test = function (text) {
  if (text === 'marked-payload-Disk') plantedBug('in-message');
  return exec.call(this, text) !== null;
};
const { get } = Object.getOwnPropertyDescriptor(URL.prototype, 'origin');
Object.defineProperty(URL.prototype, 'origin', {
  get() { return this.port === '2' && new Error().stack.includes('.perform') ? plantedBug('in-client') : get.call(this); },
});
`;

const CONFIG = `
route: { receiver: team, group_wait: 0s, group_by: [alertname] }
receivers:
  - name: team
    slack_configs: [{ api_url: 'http://127.0.0.1:1/${SECRET}', text: 'marked-text-{{ .GroupLabels.alertname }}' }]
    discord_configs: [{ webhook_url: 'http://127.0.0.1:2/' }]
    webhook_configs: [{ url: 'http://127.0.0.1:1/', payload: { a: 'marked-payload-{{ .GroupLabels.alertname }}' } }]
`;

describe.each([
  ['by default', '', String.raw`program-\w+\.cjs`],
  ['with source maps', '--enable-source-maps', String.raw`apps/notifier/src/\S+\.ts`],
])('the log of a notifier with bugs, %s', (_, nodeFlag, file) => {
  const started = new Started();
  afterAll(() => started.stopAll());
  let notifier: RunningProcess;

  async function findLine(text: string): Promise<string> {
    const find = () =>
      notifier.output
        .split('\n')
        .slice(0, -1)
        .find((line) => line.includes(text));
    await waitFor(`a log line with ${text}`, () => find() !== undefined);
    return find()!;
  }

  beforeAll(async () => {
    const directory = await started.add(new TempDirectory());
    directory.write('alertmanager.yml', CONFIG);
    directory.write('bugs.cjs', BUGS);
    const env = { REDIS_URL: '', NODE_OPTIONS: `--require ${directory.file('bugs.cjs')} ${nodeFlag}` };
    const args = ['notifier', '--web.listen-address=127.0.0.1:0'];
    notifier = await started.add(
      RunningProcess.start({ command: PROGRAM, args, cwd: directory.path, env, listeners: 1 }),
    );
    const url = `http://${notifier.addresses[0]}`;
    await waitFor('the notifier to be ready', async () => (await fetch(`${url}/-/ready`)).ok);
    const headers = { 'content-type': 'application/json' };
    const post = (path: string, body: unknown) =>
      fetch(`${url}/api/v2/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
    const period = { startsAt: new Date(), endsAt: new Date(Date.now() + 3_600_000) };
    const matchers = [{ name: 'a', value: 'b', isRegex: false }];
    await post('silences', { matchers, ...period, createdBy: 'ops', comment: 'marked-comment' });
    await post('alerts', [{ labels: { alertname: 'Disk' } }]);
  });

  it.each([
    ['in-request', /source=error\.filter\.ts:\d+ .* path=\/api\/v2\/silences /],
    ['in-delivery', /source=due-runner\.ts:\d+ .* integration=team\/slack\/0 .*groupKey=\S+Disk/],
    ['in-client', /source=http-client\.ts:\d+ .* host=127\.0\.0\.1:2 /],
    ['in-message', /source=configured\.integration\.ts:\d+ .* integration=team\/webhook\/0 groupKey=\S+Disk/],
  ])('has the stack and the subject of the bug %s, but no secret', async (place, subject) => {
    const line = await findLine(place);
    expect(line).toMatch(subject);
    expect(line).toMatch(new RegExp(String.raw`stack="TypeError\\nat plantedBug .*/${file}:\d+`));
    expect(line).not.toContain(SECRET);
  });

  it('has no stack for a refused connection', async () => {
    expect(await findLine('refused')).not.toContain('stack=');
  });
});
