import { RedisConnection } from '@tocsin/state/redis/redis-connection';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { anAlert } from '../support/alerts';
import { Started } from '../support/started';
import { SimulatedCluster } from './support/simulated-cluster';

const started = new Started();
afterEach(() => started.stopAll());

/** Periodic tasks do the same work in any period of this length. */
const PERIOD_MS = 10_000;

async function startCluster(receiverCount: number): Promise<SimulatedCluster> {
  const names = Array.from({ length: receiverCount }, (_, index) => `r${index}`);
  const routes = names.map((name) => ({ receiver: name, matchers: [`team="${name}"`] }));
  const route = { receiver: 'r0', group_by: ['alertname'], group_wait: '0s', routes };
  const config = (url: string) =>
    JSON.stringify({ route, receivers: names.map((name) => ({ name, webhook_configs: [{ url }] })) });
  const cluster = await started.add(SimulatedCluster.start(config, { graceMs: 30_000, notifiers: 1 }));
  await cluster.pass(2_500 - (cluster.clock.nowMs() % 1_000));
  return cluster;
}

/** Fires a new alert, and throws unless its notification arrives within `limitMs` of simulated time. */
async function notify(cluster: SimulatedCluster, team: string, limitMs: number): Promise<void> {
  const { clock, sink, notifiers } = cluster;
  const count = sink.accepted.length;
  const times = { startsAtMs: clock.nowMs(), endsAtMs: clock.nowMs() + 3_600_000 };
  await cluster.during(postAlerts(notifiers[0]!.url, [anAlert({ alertname: `a${count}`, team }, times)]));
  await cluster.until('the notification', () => sink.accepted.length > count, limitMs);
}

/** Counts the commands on sorted sets and hashes in one period, including those that Lua commands run. */
async function countCommands(cluster: SimulatedCluster, notifications: number): Promise<number> {
  const endMs = cluster.clock.nowMs() + PERIOD_MS;
  await cluster.operator.config('RESETSTAT');
  for (let sent = 0; sent < notifications; sent++) await notify(cluster, 'r5', 1_000);
  await cluster.pass(endMs - cluster.clock.nowMs());
  const statistics = await cluster.operator.info('commandstats');
  return statistics.matchAll(/^cmdstat_[zh]\w+:calls=(\d+)/gm).reduce((sum, [, calls]) => sum + Number(calls), 0);
}

describe('a notifier with Redis and 600 receivers', () => {
  it('needs about as many commands for a notification as one with six receivers', async () => {
    const countAddedCommands = async (receiverCount: number): Promise<number> => {
      const cluster = await startCluster(receiverCount);
      const idle = await countCommands(cluster, 0);
      return (await countCommands(cluster, 5)) - idle;
    };
    const [few, many] = [await countAddedCommands(6), await countAddedCommands(600)];
    expect(few).toBeGreaterThan(0);
    expect(many / few).toBeGreaterThan(0.8);
    expect(many / few).toBeLessThan(1.2);
  });

  it('takes at most a second for the flush and one for the delivery if every wake-up is lost', async () => {
    const subscribe = vi.spyOn(RedisConnection.prototype, 'subscribe').mockResolvedValue();
    onTestFinished(() => subscribe.mockRestore());
    const cluster = await startCluster(600);
    expect(await cluster.operator.pubsub('CHANNELS', '*due-wake*')).toEqual([]);
    const teams = ['r0', 'r599', 'r300', 'r300', 'r300', 'r100'];
    for (const team of teams) await notify(cluster, team, 2_200);
    expect(cluster.sink.accepted).toHaveLength(teams.length);
  });
});
