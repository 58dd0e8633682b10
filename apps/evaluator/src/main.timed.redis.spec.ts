import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nullLog } from '@tocsin/common/log/log';
import { machineClock, sleep } from '@tocsin/common/time/clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { openBackend } from '@tocsin/state/instance/backend';
import { type AlertsMessage, alertsQueue } from '@tocsin/state/queue/alerts.queue';
import { openBullmqConsumer } from '@tocsin/state/testing/bullmq-queue';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { RedisServer } from '@tocsin/state/testing/redis-server';
import { Queue } from 'bullmq';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { PROBE_COMMENT } from './cluster/query-probe.task';
import { startEvaluator } from './main';
import { AlertmanagerAlertSender } from './sending/alertmanager-alert.sender';
import { aDatasource } from './testing/a-datasource';
import { DEFAULT_OPTIONS } from './testing/default-options';

const redis = useRedis();

const GROUPS = 20;
/** Long enough that a busy machine misses no evaluation. */
const INTERVAL_MS = 2_000;

let folder: string;
let prometheus: HttpPeer;
/** Evaluation times by expression, from queries. */
let queried: Map<string, number[]>;
/** Cleans up after a test, in reverse order. */
let cleanUps: (() => Promise<unknown>)[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tocsin-evaluators-'));
  queried = new Map();
  prometheus = await HttpPeer.start(({ target, body }, response) => {
    if (target !== '/api/v1/query') return void response.writeHead(404).end();
    const form = new URLSearchParams(body);
    const expr = form.get('query') ?? '';
    // Alerts of a new group are first restored from its series.
    const isRule = !expr.includes('ALERTS_FOR_STATE') && !expr.endsWith(PROBE_COMMENT);
    if (isRule) queried.set(expr, [...(queried.get(expr) ?? []), Math.round(Number(form.get('time')) * 1000)]);
    const result = isRule ? [{ metric: { instance: expr }, value: [0, '1'] }] : [];
    response.end(JSON.stringify({ status: 'success', data: { resultType: 'vector', result } }));
  });
  cleanUps = [() => rm(folder, { recursive: true }), () => prometheus.stop()];
});

afterEach(async () => {
  for (const end of cleanUps.reverse()) await end();
});

function writeRules(...groups: readonly string[]): Promise<void> {
  return writeFile(join(folder, 'rules.yml'), `groups: [${groups.join(', ')}]`);
}

async function start(instance: string, redisUrl = redis.url) {
  const backend = await openBackend({
    redisUrl,
    redisPrefix: redis.prefix,
    storagePath: '',
    clock: machineClock,
    log: nullLog,
  });
  if (backend.kind !== 'redis') throw new Error('expected Redis');
  const evaluator = await startEvaluator({
    ...DEFAULT_OPTIONS,
    ruleFiles: [join(folder, 'rules.yml')],
    datasource: aDatasource(prometheus.origin()),
    instance,
    backend,
  });
  let isStopped = false;
  const stop = async (): Promise<void> => {
    if (isStopped) return;
    isStopped = true;
    await evaluator.stop();
    await backend.close();
  };
  cleanUps.push(stop);
  return { evaluator, backend, stop };
}

/** All alerts for notifiers. */
function receiveAlerts({ backend }: Awaited<ReturnType<typeof start>>): AlertsMessage[] {
  const received: AlertsMessage[] = [];
  const handle = async (message: AlertsMessage): Promise<void> => void received.push(message);
  const consumer = openBullmqConsumer({ ...backend, definition: alertsQueue, log: nullLog, concurrency: 4, handle });
  cleanUps.push(() => consumer.close());
  return received;
}

/** Missed evaluations of an instance, as on a busy machine. */
async function missedBy({ evaluator }: Awaited<ReturnType<typeof start>>): Promise<number> {
  const metrics = await (await fetch(`${evaluator.url}/metrics`)).text();
  const counts = metrics.matchAll(/^prometheus_rule_group_iterations_missed_total\{.*\} (\d+)$/gm);
  return Array.from(counts, ([, count]) => Number(count)).reduce((sum, count) => sum + count, 0);
}

describe('evaluators with shared Redis', () => {
  it('evaluate each rule group once over all instances, even if one stops', async () => {
    await writeRules(
      ...Array.from({ length: GROUPS }, (_, n) => {
        return `{name: g${n}, interval: ${INTERVAL_MS}ms, rules: [{alert: A${n}, expr: e${n}}]}`;
      }),
    );
    const [one, two] = [await start('one'), await start('two')];
    const received = receiveAlerts(two);
    await sleep(machineClock, 3 * INTERVAL_MS);
    const missedByOne = await missedBy(one);
    await one.stop();
    await sleep(machineClock, 3 * INTERVAL_MS);
    await expect.poll(() => received.length).toBe(GROUPS);

    const answer = await fetch(`${two.evaluator.url}/api/v1/rules`);
    const { data } = (await answer.json()) as { data: { groups: { rules: { state: string }[] }[] } };
    expect(data.groups.flatMap(({ rules }) => rules.map(({ state }) => state))).toEqual(Array(GROUPS).fill('firing'));
    const missed = missedByOne + (await missedBy(two));
    await two.stop();
    expect(queried.size).toBe(GROUPS);
    // Each instance asks for the scrape pools, and stops asking after the 404.
    expect(prometheus.requests.filter(({ target }) => target === '/api/v1/scrape_pools')).toHaveLength(2);
    let gaps = 0;
    for (const times of queried.values()) {
      // The evaluation that the stop cancelled is repeated by the other instance.
      const once = [...new Set(times)];
      expect(times.length - once.length).toBeLessThanOrEqual(1);
      const [first = 0, last = 0] = [once.at(0), once.at(-1)];
      expect(once).toEqual([...once].sort((a, b) => a - b));
      expect((last - first) / INTERVAL_MS).toBeGreaterThanOrEqual(4);
      gaps += (last - first) / INTERVAL_MS + 1 - once.length;
    }
    expect(gaps).toBeLessThanOrEqual(missed);
  });

  it('keep the queue open until they stop sending, although their HTTP server closes earlier', async () => {
    await writeRules();
    const { stop } = await start('one');
    const closeQueue = vi.spyOn(Queue.prototype, 'close');
    const stopSending = vi.spyOn(AlertmanagerAlertSender.prototype, 'close');
    cleanUps.push(async () => vi.restoreAllMocks());
    await stop();
    expect(closeQueue).toHaveBeenCalledAfter(stopSending);
  });

  it('resolve alerts of removed rule groups once over all instances', async () => {
    const [kept, lost] = ['kept', 'lost'].map(
      (name) => `{name: ${name}, interval: 200ms, rules: [{alert: ${name}, expr: up}]}`,
    );
    await writeRules(kept ?? '', lost ?? '');
    const before = await start('before');
    const first = receiveAlerts(before);
    await expect.poll(() => first.length).toBe(2);
    await before.stop();
    await writeRules(kept ?? '');
    const [one] = [await start('one'), await start('two')];
    const received = receiveAlerts(one);
    await expect.poll(() => received.length).toBe(1);
    await sleep(machineClock, 2_000);
    expect(
      received.flatMap(({ slotMs, alerts }) =>
        alerts.map((alert) => [alert.labels['alertname'], alert.endsAtMs - slotMs]),
      ),
    ).toEqual([['lost', 0]]);
  });

  it('are not ready before they have reached Redis', async () => {
    await writeRules();
    const server = await RedisServer.start();
    cleanUps.push(() => server.stop());
    server.signal('SIGKILL');
    const { evaluator } = await start('early', server.url);
    const ready = async () => (await fetch(`${evaluator.url}/-/ready`)).status;
    expect(await ready()).toBe(503);
    await server.restart();
    await expect.poll(ready).toBe(200);
  });
});
