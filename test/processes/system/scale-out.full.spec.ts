/** Runs the recipe under "Scale out" in docs/sizing.md. Only its host names and ports are replaced. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseSteps } from '../../support/documentation/steps';
import { RunningProcess } from '../../support/process';
import { provideRecentPrometheus } from '../../support/recent-prometheus';
import { startOwnRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const GUIDE = readFileSync(new URL('../../../docs/sizing.md', import.meta.url), 'utf8');
const RECIPE = GUIDE.slice(GUIDE.indexOf('\n## Scale out'));
const PREFIXES = ['payments', 'shared'];
const BUILD_LIMIT_MS = 1_200_000;

const RULES = `
groups:
  - name: test
    interval: 1s
    rules:
      - { alert: CheckoutDown, expr: vector(1), labels: { team: payments } }
      - { alert: IndexStale, expr: vector(1), labels: { team: search } }
      - { alert: NoTeam, expr: vector(1) }
`;

const started = new Started();
/** The real `host:port` for each one in the guide. */
const addressesByName = new Map<string, string>();
const notifiers: RunningProcess[] = [];
let sink: WebhookSink;

beforeAll(async () => {
  const prometheus = await provideRecentPrometheus();
  sink = await started.add(WebhookSink.start());
  await startRedisCluster(['redis-1:6379', 'redis-2:6379', 'redis-3:6379']);
  for (const prefix of PREFIXES) await Promise.all([startNotifier(prefix, 1), startNotifier(prefix, 2)]);
  await startPrometheus(prometheus);
  await waitFor('three notifications', () => sink.arrivals.length >= 3);
}, BUILD_LIMIT_MS);
afterAll(() => started.stopAll());

describe('installations with their own prefixes on one Redis Cluster', () => {
  it.each([
    ['payments-1:9093', ['CheckoutDown']],
    ['payments-2:9093', ['CheckoutDown']],
    ['shared-1:9093', ['IndexStale', 'NoTeam']],
    ['shared-2:9093', ['IndexStale', 'NoTeam']],
  ])('give %s only the alerts of its installation', async (name, expected) => {
    const listNames = async () => {
      const alerts = await getJson<{ labels: { alertname: string } }[]>(name, '/api/v2/alerts');
      return alerts.map(({ labels }) => labels.alertname).sort();
    };
    await expect.poll(listNames).toEqual(expected);
  });

  it('keep their keys on different shards', () => {
    const listShards = (prefix: string) =>
      ['redis-1:6379', 'redis-2:6379', 'redis-3:6379'].filter((name) => askRedis(name, 'KEYS', `{${prefix}}:*`) !== '');
    expect(PREFIXES.map(listShards)).toEqual([['redis-2:6379'], ['redis-1:6379']]);
  });

  it('share a silence only within an installation', async () => {
    const silence = {
      matchers: [{ name: 'alertname', value: 'Other', isRegex: false }],
      startsAt: new Date(),
      endsAt: new Date(Date.now() + 3_600_000),
      createdBy: 'alice',
      comment: 'maintenance',
    };
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(silence) };
    await fetch(localize('http://payments-1:9093/api/v2/silences'), request);
    await expect.poll(() => getJson('payments-2:9093', '/api/v2/silences')).toHaveLength(1);
    expect(await getJson('shared-1:9093', '/api/v2/silences')).toEqual([]);
  });

  it('notify once about each alert', async () => {
    // A notifier finishes its deliveries before it exits, so no duplicate can still be on its way.
    await Promise.all(notifiers.map((notifier) => notifier.stop(30_000)));
    const notified = sink.arrivals.map(({ path, body }) => `${path} ${body.groupLabels['alertname']}`);
    expect(notified.sort()).toEqual(['/payments CheckoutDown', '/shared IndexStale', '/shared NoTeam']);
  });
});

async function startRedisCluster(names: readonly string[]): Promise<void> {
  for (const name of names) {
    const flags = ['--cluster-enabled', 'yes', '--cluster-announce-ip', '127.0.0.1', '--appendonly', 'yes'];
    const { url } = await started.add(startOwnRedis(flags));
    addressesByName.set(name, new URL(url).host);
  }
  execFileSync('redis-cli', ['--cluster', 'create', ...names.map(localize), '--cluster-yes']);
  const isReady = (name: string) => askRedis(name, 'CLUSTER', 'INFO').includes('cluster_state:ok');
  await waitFor('the Redis Cluster', () => names.every(isReady));
}

/** Runs the guide's command for a prefix in a directory of its own, as if on the machine `PREFIX-NUMBER`. */
async function startNotifier(prefix: string, number: number): Promise<void> {
  const commands = parseSteps(RECIPE).flatMap((step) => (step.kind === 'command' ? [step.text] : []));
  const command = commands.find((text) => text.includes(`--redis.prefix=${prefix}`));
  if (command === undefined) throw new Error(`the guide has no command for the prefix ${prefix}`);
  const directory = await started.add(new TempDirectory());
  const config = {
    route: { receiver: 'sink', group_by: ['alertname'], group_wait: '1s' },
    receivers: [{ name: 'sink', webhook_configs: [{ url: sink.url + prefix }] }],
  };
  directory.write('alertmanager.yml', JSON.stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const line = `exec ${localize(command).replace(/^tocsin/, '"$0"')} --web.listen-address=${address}`;
  const notifier = await started.add(
    RunningProcess.start({ command: 'sh', args: ['-c', line, PROGRAM], cwd: directory.path }),
  );
  await waitFor('the notifier to be ready', async () => (await fetch(`http://${address}/-/ready`)).ok);
  addressesByName.set(`${prefix}-${number}:9093`, address);
  notifiers.push(notifier);
}

async function startPrometheus(program: string): Promise<void> {
  const [, alerting = ''] = /```yaml\n(.*?)```/s.exec(RECIPE) ?? [];
  const directory = await started.add(new TempDirectory());
  directory.write('rules.yml', RULES);
  directory.write('prometheus.yml', `rule_files: [rules.yml]\n${localize(alerting)}`);
  // Prometheus drops alerts until it has discovered the notifiers, and by default resends them only after a minute.
  const args = [`--web.listen-address=127.0.0.1:${await freePort()}`, '--rules.alert.resend-delay=1s'];
  await started.add(RunningProcess.start({ command: program, args, cwd: directory.path }));
}

/** Replaces each `host:port` of the guide with the address of the process that plays that host. */
function localize(text: string): string {
  return text.replace(/[a-z]+-\d:\d+/g, (name) => addressesByName.get(name) ?? name);
}

function askRedis(name: string, ...command: readonly string[]): string {
  return execFileSync('redis-cli', ['-u', `redis://${localize(name)}`, ...command], { encoding: 'utf8' }).trim();
}

async function getJson<T>(name: string, path: string): Promise<T> {
  const response = await fetch(`http://${localize(name)}${path}`);
  return (await response.json()) as T;
}
