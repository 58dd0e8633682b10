import { listAclRules } from '@tocsin/state/redis/needed-commands';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { webhookConfig } from '../../support/configs';
import { FakeQueryApi } from '../../support/fake-query-api';
import { RunningProcess } from '../../support/process';
import { type RedisEndpoint, startOwnRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { PROGRAM, startNotifier, startStandalone } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { gist, WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterEach(() => started.stopAll());

const TIMERS = { groupWaitMs: 100, groupIntervalMs: 1_000 };
const RULES = '{groups: [{name: g, interval: 1s, rules: [{alert: FromRule, expr: up == 0}]}]}';

interface LimitedRedis extends RedisEndpoint {
  readonly admin: Redis;
  /** Changes the rules of the program's user. */
  permit(...rules: string[]): Promise<unknown>;
}

/** Commands that managed servers do not offer. */
const ADMINISTRATIVE = [
  'ACL',
  'CLIENT',
  'COMMAND',
  'CONFIG',
  'DEBUG',
  'INFO',
  'KEYS',
  'LATENCY',
  'MEMORY',
  'SCRIPT',
  'WAIT',
];

/** A Redis whose user may only do what the documentation asks for. */
async function startLimitedRedis(): Promise<LimitedRedis> {
  const { url, prefix } = await started.add(startOwnRedis());
  const admin = new Redis(url);
  await started.add({ stop: async () => admin.disconnect() });
  const permit = (...rules: string[]) => admin.call('ACL', 'SETUSER', 'tocsin', 'on', 'nopass', ...rules);
  await permit(...listAclRules(prefix));
  return { url: url.replace('//', '//tocsin:any@'), prefix, admin, permit };
}

/** The commands that Redis has rejected. */
async function rejected(admin: Redis): Promise<string[]> {
  const entries = (await admin.call('ACL', 'LOG', '100')) as string[][];
  return [...new Set(entries.map((entry) => entry[entry.indexOf('object') + 1] ?? ''))].sort();
}

describe('the built program with limited permissions in Redis', () => {
  it('runs with the documented ones', async () => {
    const redis = await startLimitedRedis();
    const sink = await started.add(WebhookSink.start());
    const datasource = await started.add(FakeQueryApi.start());
    datasource.setResults((expr) => (expr === 'up == 0' ? [{ labels: { job: 'a' }, value: 0 }] : []));
    const config = webhookConfig(sink.url, TIMERS);
    const tocsin = await started.add(startStandalone({ config, rules: RULES, datasourceUrl: datasource.url, redis }));
    await postAlerts(tocsin.url, [anAlert({ alertname: 'Posted', group: 'posted' })]);
    const gists = () => sink.accepted.map((arrival) => gist(arrival)).sort();
    await waitFor('both notifications', () => gists().length === 2);
    expect(gists()).toEqual(['firing FromRule', 'firing Posted']);
    datasource.setResults(() => []);
    await waitFor('the resolved notification', () => gists().includes('resolved FromRule'));
    await sink.behave({ kind: 'status', status: 400 });
    await postAlerts(tocsin.url, [anAlert({ alertname: 'Refused', group: 'refused' })]);
    const failed = async () => (await fetch(`${tocsin.url}/api/tocsin/v1/failed-notifications`)).text();
    await waitFor('the failed notification', async () => (await failed()).includes('"refused"'));
    expect((await tocsin.process.stop()).code).toBe(0);
    // Only what it can do without.
    const optional = ['client|setinfo', 'client|setname', 'config|get', 'info'];
    const rejections = await rejected(redis.admin);
    expect(rejections).toContain('info');
    expect(rejections.filter((command) => !optional.includes(command))).toEqual([]);
    expect(tocsin.process.output).toContain('INFO is not allowed');
    const errors = tocsin.process.output.split('\n').filter((line) => /level=ERROR|NOPERM/.test(line));
    expect(errors).toEqual([expect.stringContaining('Notify for alerts failed')]);
  });

  it('runs without administrative commands', async () => {
    const redis = await started.add(startOwnRedis(ADMINISTRATIVE.flatMap((name) => ['--rename-command', name, ''])));
    const sink = await started.add(WebhookSink.start());
    const tocsin = await started.add(startNotifier({ config: webhookConfig(sink.url, TIMERS), redis }));
    await postAlerts(tocsin.url, [anAlert({ alertname: 'Posted' })]);
    await waitFor('a notification', () => sink.accepted.length === 1);
    expect((await tocsin.process.stop()).code).toBe(0);
    expect(tocsin.process.output).not.toMatch(/level=ERROR|unknown command/);
  });

  it('exits and names what is missing', async () => {
    const redis = await startLimitedRedis();
    await redis.permit('-xadd', '-eval');
    const flags = [`--redis.url=${redis.url}`, `--redis.prefix=${redis.prefix}`, '--web.listen-address=127.0.0.1:0'];
    const tocsin = await started.add(RunningProcess.spawn({ command: PROGRAM, args: ['evaluator', ...flags] }));
    expect((await tocsin.exited).code).toBe(1);
    expect(tocsin.output).toContain('Missing: +xadd +eval. ');
  });

  it('responds, waits and stops when it loses them', async () => {
    const redis = await startLimitedRedis();
    const sink = await started.add(WebhookSink.start());
    const flags = ['--redis.outage-grace=1s'];
    const tocsin = await started.add(startNotifier({ config: webhookConfig(sink.url, TIMERS), redis, flags }));
    await redis.permit('resetkeys', 'nocommands');
    await waitFor('the log line', () => tocsin.process.output.includes('Redis rejects commands'));
    await waitFor('work without Redis', async () =>
      (await (await fetch(`${tocsin.url}/-/ready`)).text()).includes('is in outage mode'),
    );
    await postAlerts(tocsin.url, [anAlert({ alertname: 'Alone' })]);
    await waitFor('a notification', () => sink.accepted.length === 1);
    expect((await fetch(`${tocsin.url}/-/healthy`)).status).toBe(200);
    expect((await tocsin.process.stop()).code).toBe(0);
    expect(tocsin.process.output.match(/Redis rejects commands/g)).toHaveLength(1);
  });
});
