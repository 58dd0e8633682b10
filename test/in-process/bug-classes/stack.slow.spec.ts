import { chunk, sumBy } from '@tocsin/common/collections';
import { nullLog } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { LEASE_MS, POISON_INTERVAL_MS } from '@tocsin/state/due-queue/due-queue';
import { openBackend } from '@tocsin/state/instance/backend';
import { type AlertsMessage, alertsQueue } from '@tocsin/state/queue/alerts.queue';
import { openBullmqConsumer, openBullmqProducer } from '@tocsin/state/testing/bullmq-queue';
import { Queue } from 'bullmq';
import { Redis } from 'ioredis';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { getAlerts, metric, postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { type RedisEndpoint, startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { waitFor } from '../../support/wait-for';
import { gist, type WebhookSink } from '../../support/webhook-sink';
import { GROUP_INTERVAL_MS, GROUP_WAIT_MS, Pipeline } from '../support/pipeline';
import { SimulatedCluster } from '../support/simulated-cluster';

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string, by = 'alertname') => `
route: { receiver: team, group_by: [${by}], group_wait: 300ms, group_interval: 1s, repeat_interval: 24h }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
`;

const gists = (sink: WebhookSink): string[] => sink.accepted.map((arrival) => gist(arrival)).sort();

/** The message that an evaluator sends after an evaluation. */
function message(slotMs: number, ...alertnames: string[]): AlertsMessage {
  const alerts = alertnames.map((alertname) => ({
    labels: { alertname },
    annotations: {},
    startsAtMs: slotMs,
    endsAtMs: slotMs + 600_000,
    generatorURL: '',
  }));
  return { v: 1, ruleGroupId: 'rules', slotMs, alerts } as unknown as AlertsMessage;
}

function startCluster(notifiers: number, toConfig: (url: string) => string = config): Promise<SimulatedCluster> {
  return started.add(SimulatedCluster.start(toConfig, { graceMs: 30_000, notifiers }));
}

/** Posts alerts with these labels to the first notifier. */
function fire(cluster: SimulatedCluster, labelSets: readonly Record<string, string>[]): Promise<void> {
  const startsAtMs = cluster.clock.nowMs();
  const alerts = labelSets.map((labels) => anAlert(labels, { startsAtMs, endsAtMs: startsAtMs + 3_600_000 }));
  return cluster.during(postAlerts(cluster.notifiers[0]!.url, alerts));
}

async function redisBackend(place: RedisEndpoint) {
  const backend = await openBackend({
    redisUrl: place.url,
    redisPrefix: place.prefix,
    storagePath: '',
    clock: machineClock,
    log: nullLog,
  });
  if (backend.kind !== 'redis') throw new Error('expected Redis');
  await started.add({ stop: () => backend.close() });
  return backend;
}

describe('work done twice (BMQ#439, OptimalBits/bull#1310, PR#311)', () => {
  it('on the same alerts message leads to one notification', async () => {
    const cluster = await startCluster(2);
    const { sink } = cluster;
    const backend = await redisBackend(cluster.place);
    const slotMs = cluster.clock.nowMs();
    const countReceived = async (): Promise<number> => {
      const series = 'alertmanager_alerts_received_total{status="firing",version="queue"}';
      const counts = await Promise.all(cluster.notifiers.map(({ url }) => metric(url, series)));
      return sumBy(counts, (count) => count ?? 0);
    };
    // Each copy has its own key, so that none of them replaces another.
    for (let copy = 0; copy < 3; copy++) {
      const producer = openBullmqProducer({
        ...backend,
        definition: { ...alertsQueue, key: () => `copy-${copy}` },
        log: nullLog,
      });
      await producer.add(message(slotMs, 'a', 'b'));
      await producer.close();
      await waitFor('the copy to be received', async () => (await countReceived()) >= 2 * (copy + 1));
      await cluster.pass(1_500);
    }
    await cluster.until('both notifications', () => sink.accepted.length >= 2);
    await cluster.pass(2_500);
    expect(gists(sink)).toEqual(['firing a', 'firing b']);
  });

  it('by a worker that was paused until its lease expired leads to one notification', async () => {
    const pipeline = Pipeline.inMemory();
    await pipeline.fire('a');
    pipeline.clock.set(pipeline.clock.nowMs() + GROUP_WAIT_MS);
    await pipeline.flush();
    // The worker is paused between claim and sending, and another one takes the delivery over.
    let isPaused = false;
    pipeline.resetPoints();
    pipeline.pause = async (_, what) => {
      if (what !== 'after load' || isPaused) return;
      isPaused = true;
      pipeline.clock.set(pipeline.clock.nowMs() + LEASE_MS + 1);
      await pipeline.deliver();
    };
    await pipeline.deliver();
    expect(isPaused).toBe(true);
    pipeline.pause = async () => {};
    await pipeline.workFor(2 * GROUP_INTERVAL_MS);
    expect(pipeline.received).toEqual(['firing a']);
  });
});

describe('failed job', () => {
  it('does not prevent jobs of later evaluations (BMQ#977, BMQ#1662)', async () => {
    const redis = await started.add(startRedis());
    const backend = await redisBackend(redis);
    const definition = { ...alertsQueue, attempts: 2, backoffMs: 10 };
    const handled: number[] = [];
    const consumer = openBullmqConsumer({
      ...backend,
      definition,
      concurrency: 1,
      log: nullLog,
      handle: async ({ slotMs }) => {
        handled.push(slotMs);
        if (slotMs === 1) throw new Error('cannot be handled');
      },
    });
    const producer = openBullmqProducer({ ...backend, definition, log: nullLog });
    await producer.add(message(1, 'a'));
    await waitFor('both attempts', () => handled.length >= 2);
    const queue = new Queue(definition.name, { connection: backend.redis.commands, prefix: backend.keys.jobs() });
    await waitFor('the failed job', async () => (await queue.getFailedCount()) === 1);
    for (const slotMs of [2, 3, 4]) {
      await producer.add(message(slotMs, 'a'));
      await waitFor('the next evaluation', () => handled.includes(slotMs));
    }
    // BullMQ may hand out a job again if Redis responds late.
    expect([...new Set(handled)]).toEqual([1, 2, 3, 4]);
    // Completed jobs are removed, so they cannot prevent others.
    await waitFor(
      'removal of the completed jobs',
      async () => (await queue.getJobCounts('completed', 'active', 'wait', 'delayed'))['completed'] === 0,
    );
    await Promise.all([producer.close(), consumer.close(), queue.close()]);
  });
});

describe('group that is due while Redis is unavailable', () => {
  it('is notified once Redis is available again (BMQ#1658)', async () => {
    const cluster = await startCluster(1, (url) => config(url).replace('group_wait: 300ms', 'group_wait: 2s'));
    const { sink } = cluster;
    await fire(cluster, [{ alertname: 'a' }]);
    // Redis hangs when the group is due, but for less than the grace period.
    await cluster.interruptRedis('SIGSTOP');
    await cluster.pass(3_500);
    expect(sink.accepted).toEqual([]);
    await cluster.resumeRedis();
    // Claims pause for 4 s after Redis stopped responding, so that notifiers can first record what they have sent.
    await cluster.until('the notification', () => sink.accepted.length === 1);
    await cluster.pass(1_500);
    expect(gists(sink)).toEqual(['firing a']);
  });
});

describe('notification that crashes the process (OptimalBits/bull#1822)', () => {
  class Killed extends Error {}

  it('does not delay others, and is retried with the fallback message, then once a minute', async () => {
    const pipeline = Pipeline.inMemory({ groupBy: ['alertname'] });
    const attempts: { atMs: number; isFallback: boolean }[] = [];
    pipeline.respond = async ({ groupLabels, useFallback }) => {
      if (groupLabels['alertname'] !== 'poison') return { kind: 'delivered' };
      attempts.push({ atMs: pipeline.clock.nowMs(), isFallback: useFallback === true });
      throw new Killed();
    };
    // After each crash, another process continues with the same state.
    const live = async (ms: number): Promise<void> => {
      for (let passed = 0; passed < ms; passed += 1_000) {
        try {
          await pipeline.workFor(1_000, 1_000);
        } catch (error) {
          if (!(error instanceof Killed)) throw error;
          await pipeline.restart();
        }
      }
    };
    await pipeline.fire('poison');
    for (let turn = 0; turn < 12; turn++) {
      await pipeline.fire(`other${turn}`);
      await live(20_000);
    }
    const others = pipeline.received.map((text) => text.replace('firing ', ''));
    expect(new Set(others).size).toBe(12);
    expect(attempts.slice(0, 3).map(({ isFallback }) => isFallback)).toEqual([false, false, false]);
    expect(attempts.slice(3).every(({ isFallback }) => isFallback)).toBe(true);
    const pauses = attempts.slice(5).map(({ atMs }, index) => atMs - (attempts[index + 4]?.atMs ?? 0));
    expect(pauses.length).toBeGreaterThan(1);
    expect(Math.min(...pauses)).toBeGreaterThanOrEqual(POISON_INTERVAL_MS);
  });
});

describe('Redis that lost its data', () => {
  it('is restored without resolved or repeated notifications', async () => {
    const cluster = await startCluster(1);
    const { sink } = cluster;
    await fire(cluster, [{ alertname: 'a' }, { alertname: 'b' }, { alertname: 'c' }]);
    await cluster.recorded(3);
    await cluster.operator.flushall();
    await cluster.pass(10_000);
    expect(gists(sink)).toEqual(['firing a', 'firing b', 'firing c']);
    expect(await getAlerts(cluster.notifiers[0]!.url)).toHaveLength(3);
  });
});

describe('Redis commands for thousands of alerts', () => {
  it('are batched, limited in size, and read no complete sets (AM#924, AM#3297)', async () => {
    const cluster = await startCluster(1, (url) => config(url, 'group'));
    const { sink, operator: admin } = cluster;
    const alerts = Array.from({ length: 4_000 }, (_, index) => ({ alertname: `a${index}`, group: `g${index % 20}` }));
    await admin.config('RESETSTAT');
    const sendCommand = vi.spyOn(Redis.prototype, 'sendCommand');
    onTestFinished(() => sendCommand.mockRestore());
    for (const batch of chunk(alerts, 500)) await fire(cluster, batch);
    await cluster.until('all groups', () => sink.accepted.length >= 20);
    await cluster.pass(1_500);
    const stats = await admin.info('commandstats');
    const calls = (command: string): number =>
      Number(new RegExp(`cmdstat_${command}:calls=(\\d+)`).exec(stats)?.[1] ?? 0);
    for (const command of ['keys', 'hkeys', 'hvals']) expect([command, calls(command)]).toEqual([command, 0]);
    // SMEMBERS reads the list of instances, HGETALL the notification records of a group.
    expect(calls('smembers')).toBeLessThan(20);
    expect(calls('hgetall')).toBeLessThan(alerts.length / 10);
    // One round trip handles a batch of alerts or groups.
    const trips = ['evalsha', 'eval', 'fcall'].reduce((sum, command) => sum + calls(command), 0);
    expect(trips).toBeLessThan(alerts.length / 4);
    // A large command blocks Redis for all clients.
    const largest = Math.max(...sendCommand.mock.calls.map(([{ args }]) => args.join('').length));
    expect(largest).toBeGreaterThan(10_000);
    expect(largest).toBeLessThan(1_500_000);
  });
});
