import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { freePort } from '@tocsin/common/testing/free-port';
import { RemoteStore } from '@tocsin/remote-write/testing/remote-store';
import { CONSUMER_HEADER, NO_CONSUMER } from '@tocsin/state/queue/alerts.queue';
import { redisKeys } from '@tocsin/state/redis/redis-keys';
import { RedisServer } from '@tocsin/state/testing/redis-server';
import { afterAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { getAlerts, metric } from '../../support/alertmanager-api';
import { FakeQueryApi } from '../../support/fake-query-api';
import { RunningProcess } from '../../support/process';
import { RedisStalls } from '../../support/redis-stalls';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM, startEvaluator, startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterAll(() => started.stopAll());

/** Long enough that only the test's own outages lead to outage mode. */
const GRACE = '--redis.outage-grace=10s';
/** With this many groups, a second evaluator almost certainly takes over some of them. */
const GROUP_COUNT = 8;
/** This many problems in a row, each at least one evaluation long, outlast the recovery from a stall of Redis. */
const MAX_ROUNDS = 30;

const RULES = JSON.stringify({
  groups: Array.from({ length: GROUP_COUNT }, (_, at) => ({
    name: `group-${at}`,
    interval: '1s',
    on_no_data: 'resolve',
    rules: [{ alert: `Problem${at}`, expr: 'problem' }],
  })),
});

const toConfig = (sink: WebhookSink): string => `
route: { receiver: team, group_by: [problem], group_wait: 100ms, group_interval: 500ms }
receivers: [{ name: team, webhook_configs: [{ url: "${sink.url}" }] }]`;

/** Starts a datasource whose problems the test begins and ends, and a receiver. */
async function startSurroundings() {
  const sink = await started.add(WebhookSink.start());
  const datasource = await started.add(FakeQueryApi.start());
  const problems = new Set<string>();
  datasource.setResults((expr) =>
    (expr === 'problem' ? [...problems] : []).map((problem) => ({ labels: { problem }, value: 1 })),
  );
  const listNotified = () => sink.accepted.flatMap(({ body }) => body.alerts);
  const untilNotified = (status: string, problem: string) =>
    waitFor(`${problem} as ${status} for every rule`, () => {
      const alerts = listNotified().filter((alert) => alert.status === status && alert.labels['problem'] === problem);
      return new Set(alerts.map(({ labels }) => labels['alertname'])).size === GROUP_COUNT;
    });
  return { sink, datasource, problems, untilNotified };
}

/** Returns the number of alerts that a notifier has received through the queue or over HTTP (`v2`). */
async function countReceived(url: string, version: 'queue' | 'v2'): Promise<number> {
  const count = async (status: string): Promise<number> =>
    (await metric(url, `alertmanager_alerts_received_total{status="${status}",version="${version}"}`)) ?? 0;
  return (await count('firing')) + (await count('resolved'));
}

function untilMetric(url: string, series: string, value: number): Promise<unknown> {
  return waitFor(`${series} of ${url} to be ${value}`, async () => (await metric(url, series)) === value);
}

function untilAtLeast(url: string, series: string, value: number): Promise<unknown> {
  return waitFor(`${series} of ${url} to reach ${value}`, async () => ((await metric(url, series)) ?? 0) >= value);
}

/** Waits until a notifier tells evaluators that it reads the queue. Until then, they may post alerts to it (ADR 28). */
function untilQueueConsumer(notifierUrl: string): Promise<unknown> {
  return waitFor(`${notifierUrl} to read the queue`, async () => {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${notifierUrl}/api/v2/alerts`, { method: 'POST', headers, body: '[]' });
    return (response.headers.get(CONSUMER_HEADER) ?? NO_CONSUMER) !== NO_CONSUMER;
  });
}

/**
 * Checks that `play`, which begins a new problem, causes no alerts to be posted. Evaluators are right to post them
 * during and shortly after a stall of Redis, so if there was one, they only have to return to the queue.
 */
async function expectOnlyQueue(
  stalls: RedisStalls,
  countPosted: () => Promise<number>,
  play: (round: number) => Promise<void>,
): Promise<void> {
  for (let round = 1; ; round++) {
    const before = await countPosted();
    await play(round);
    if ((await countPosted()) === before) return;
    expect(await stalls.hasStalled(), 'alerts were posted although Redis has not stalled').toBe(true);
    expect(round, 'alerts are still posted long after Redis has stalled').toBeLessThan(MAX_ROUNDS);
  }
}

/** Runs the services of docker-compose.yml as processes, with other addresses and with faster rules and routes. */
async function prepareCompose(sink: WebhookSink, datasource: FakeQueryApi) {
  const text = readFileSync(new URL('../../../docker-compose.yml', import.meta.url), 'utf8');
  const { services } = parse(text, { merge: true }) as {
    services: Record<string, { command: string[]; environment?: Record<string, string> }>;
  };
  const directory = await started.add(new TempDirectory());
  directory.write('alertmanager.yml', toConfig(sink));
  directory.write('rules.yml', RULES);
  const store = await started.add(RemoteStore.start());
  const ports = new Map<string, number>();
  for (const name of Object.keys(services)) ports.set(name, await freePort());
  const toAddress = (name: string): string => `127.0.0.1:${ports.get(name)}`;
  const substitute = (word: string): string =>
    word
      .replace('/etc/tocsin', directory.path)
      .replace('http://prometheus:9090/api/v1/write', store.url)
      .replace('http://prometheus:9090', datasource.url)
      .replace(/\/\/(?!localhost)([a-z][\w-]*):\d+/, (_, name: string) => `//${toAddress(name)}`);

  const start = (name: string): Promise<RunningProcess> => {
    const { command = [], environment = {} } = services[name] ?? {};
    const env = Object.fromEntries(Object.entries(environment).map(([key, value]) => [key, substitute(value)]));
    const local = [`--web.listen-address=${toAddress(name)}`, `--storage.path=${directory.file(name)}`, GRACE];
    return started.add(RunningProcess.start({ command: PROGRAM, args: [...command.map(substitute), ...local], env }));
  };
  const startRedis = async (): Promise<RunningProcess> => {
    const [command = '', ...args] = services['redis']?.command ?? [];
    const local = ['--bind', '127.0.0.1', '--port', `${ports.get('redis')}`, '--dir', directory.path];
    const redis = await started.add(RunningProcess.spawn({ command, args: [...args, ...local] }));
    await waitFor('Redis to start', () => redis.output.includes('Ready to accept connections'));
    return redis;
  };
  const untilNewHeartbeats = (): Promise<unknown> => {
    const args = [
      '-p',
      `${ports.get('redis')}`,
      'ZCOUNT',
      redisKeys('tocsin').instances('notifier'),
      `${Date.now()}`,
      '+inf',
    ];
    return waitFor('a heartbeat of both notifiers', () => Number(execFileSync('redis-cli', args)) === 2);
  };
  const watchRedis = () => started.add(new RedisStalls(`redis://${toAddress('redis')}`));
  return { start, startRedis, watchRedis, untilNewHeartbeats, toUrl: (name: string) => `http://${toAddress(name)}` };
}

describe.concurrent('alerts from evaluators', { timeout: 600_000 }, () => {
  it('go through BullMQ in docker-compose.yml, arrive while Redis is stopped, and are never stale afterward', async () => {
    const { sink, datasource, problems, untilNotified } = await startSurroundings();
    const { start, startRedis, watchRedis, untilNewHeartbeats, toUrl } = await prepareCompose(sink, datasource);
    const notifierUrls = ['notifier-1', 'notifier-2'].map(toUrl);
    const evaluatorUrls = ['evaluator-1', 'evaluator-2'].map(toUrl);
    const countAll = async (version: 'queue' | 'v2'): Promise<number> => {
      const counts = await Promise.all(notifierUrls.map((url) => countReceived(url, version)));
      return counts.reduce((sum, count) => sum + count);
    };
    const untilAllArePosted = async (): Promise<void> => {
      for (const evaluatorUrl of evaluatorUrls) {
        for (const url of notifierUrls)
          await untilMetric(
            evaluatorUrl,
            `prometheus_notifications_queue_length{alertmanager="${url}/api/v2/alerts"}`,
            0,
          );
      }
    };
    const untilBacklogsAreEmpty = async (): Promise<void> => {
      for (const url of evaluatorUrls) await untilMetric(url, 'tocsin_alerts_queue_depth', 0);
      await untilAllArePosted();
    };
    const playProblem = async (problem: string): Promise<void> => {
      problems.add(problem);
      await untilNotified('firing', problem);
      problems.delete(problem);
      await untilNotified('resolved', problem);
      await untilBacklogsAreEmpty();
    };

    // Alerts fire before any notifier runs. Groups move to another evaluator while the second notifier is still down.
    const redis = await startRedis();
    const stalls = await watchRedis();
    problems.add('first');
    await start('evaluator-1');
    await untilAtLeast(toUrl('evaluator-1'), 'prometheus_notifications_sent_total{alertmanager="queue"}', GROUP_COUNT);
    const [firstNotifier] = await Promise.all([start('notifier-1'), start('evaluator-2')]);
    await untilNotified('firing', 'first');
    problems.delete('first');
    await untilNotified('resolved', 'first');
    const notifiers = [firstNotifier, await start('notifier-2')];
    for (const url of notifierUrls) await untilQueueConsumer(url);
    await untilBacklogsAreEmpty();
    expect(await countAll('queue')).toBeGreaterThanOrEqual(GROUP_COUNT);

    // Once both notifiers have started, alerts take only the queue.
    await expectOnlyQueue(
      stalls,
      () => countAll('v2'),
      (round) => playProblem(`second-${round}`),
    );
    const postedAtStart = await Promise.all(notifierUrls.map((url) => countReceived(url, 'v2')));

    // Redis stops with firing alerts in the queue, which resolve before it is back.
    for (const notifier of notifiers) notifier.pause();
    problems.add('queued');
    await untilAtLeast(toUrl('evaluator-1'), 'tocsin_alerts_queue_depth', GROUP_COUNT);
    // Reading the alerts loads every rule state. Otherwise an evaluator's copy could be a minute old.
    for (const url of evaluatorUrls) await (await fetch(`${url}/api/v1/alerts`)).text();
    await redis.stop();
    for (const notifier of notifiers) notifier.resume();
    problems.add('during');
    await untilNotified('firing', 'during');
    problems.clear();
    await untilNotified('resolved', 'during');
    // A notifier can tell that a job is stale only once it has the resolution, which may still be waiting for a retry.
    await untilAllArePosted();
    for (const [at, url] of notifierUrls.entries()) {
      const expected = (postedAtStart[at] ?? 0) + 2 * GROUP_COUNT;
      await waitFor(`${url} to get alerts over HTTP`, async () => (await countReceived(url, 'v2')) >= expected);
      await untilMetric(url, 'alertmanager_dispatcher_aggregation_groups', 0);
    }

    const notificationsBefore = sink.accepted.length;
    await startRedis();
    const laterStalls = await watchRedis();
    for (const url of notifierUrls) await untilQueueConsumer(url);
    await untilNewHeartbeats();
    await untilBacklogsAreEmpty();
    await playProblem('after');
    await expectOnlyQueue(
      laterStalls,
      () => countAll('v2'),
      (round) => playProblem(`after-${round}`),
    );
    const sinceOutage = sink.accepted.slice(notificationsBefore).flatMap(({ body }) => body.alerts);
    const firing = sinceOutage.filter(({ status }) => status === 'firing');
    expect(firing.filter(({ labels }) => !labels['problem']?.startsWith('after'))).toEqual([]);
  });

  it('arrive if only one side loses Redis, and reach a notifier with another prefix over HTTP', async () => {
    const { sink, datasource, problems, untilNotified } = await startSurroundings();
    const users = ['notifier', 'evaluator'].map((user) => `user ${user} on nopass ~* &* +@all`);
    const server = await started.add(RedisServer.start(users));
    const stalls = await started.add(new RedisStalls(server.url));
    const toPlace = (user: string) => ({ url: server.url.replace('//', `//${user}:any@`), prefix: 'tocsin' });
    const cli = (command: string) => execFileSync('redis-cli', ['-p', `${server.port}`, ...command.split(' ')]);
    const silent = 'route: { receiver: none }\nreceivers: [{ name: none }]';
    const [own, foreign] = await Promise.all([
      started.add(startNotifier({ config: toConfig(sink), redis: toPlace('notifier'), flags: [GRACE] })),
      started.add(startNotifier({ config: silent, redis: { url: server.url, prefix: 'other' } })),
    ]);
    await untilQueueConsumer(own.url);
    // One URL comes from a flag, and the other from prometheus.yml.
    const targets = { static_configs: [{ targets: [new URL(own.url).host] }] };
    const configFile = own.directory.write(
      'prometheus.yml',
      JSON.stringify({ alerting: { alertmanagers: [targets] } }),
    );
    const flags = [GRACE, `--config.file=${configFile}`, `--notifier.url=${foreign.url}`];
    const evaluator = await started.add(
      startEvaluator({ rules: RULES, datasourceUrl: datasource.url, redis: toPlace('evaluator'), flags }),
    );

    const fire = async (round: number): Promise<void> => {
      problems.add(`healthy-${round}`);
      await untilNotified('firing', `healthy-${round}`);
      await waitFor('the foreign alerts', async () => (await getAlerts(foreign.url)).length >= round * GROUP_COUNT);
    };
    await expectOnlyQueue(stalls, () => countReceived(own.url, 'v2'), fire);
    expect(await countReceived(foreign.url, 'queue')).toBe(0);

    for (const user of ['notifier', 'evaluator']) {
      cli(`ACL SETUSER ${user} off`);
      cli(`CLIENT KILL USER ${user}`);
      if (user === 'notifier') await untilMetric(own.url, 'tocsin_outage_mode', 1);
      problems.add(user);
      await untilNotified('firing', user);
      cli(`ACL SETUSER ${user} on`);
      await untilQueueConsumer(own.url);
      // An evaluator reports the depth only while it can reach Redis.
      await untilMetric(evaluator.evaluatorUrl, 'tocsin_alerts_queue_depth', 0);
    }
  });
});
