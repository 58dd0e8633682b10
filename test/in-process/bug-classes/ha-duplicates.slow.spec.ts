import { LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import { afterEach, describe, expect, it } from 'vitest';
import { metric, postAlerts } from '../../support/alertmanager-api';
import { anAlert, type PostableAlert, toResolved } from '../../support/alerts';
import { Started } from '../../support/started';
import { gist } from '../../support/webhook-sink';
import { SimulatedCluster } from '../support/simulated-cluster';

const started = new Started();
afterEach(() => started.stopAll());

const NAMES = Array.from({ length: 25 }, (_, index) => `a${index}`);

function startCluster(notifiers: number, { delivery = '', groupInterval = '1s' } = {}): Promise<SimulatedCluster> {
  const config = (url: string) => `
global: { delivery: { ${delivery} } }
route: { receiver: team, group_by: [alertname], group_wait: 500ms, group_interval: ${groupInterval}, repeat_interval: 24h }
receivers:
  - { name: team, webhook_configs: [{ url: "${url}" }] }
`;
  return started.add(SimulatedCluster.start(config, { graceMs: 30_000, notifiers }));
}

function buildAlerts({ clock }: SimulatedCluster, names: readonly string[]): PostableAlert[] {
  const startsAtMs = clock.nowMs();
  return names.map((alertname) => anAlert({ alertname }, { startsAtMs, endsAtMs: startsAtMs + 3_600_000 }));
}

async function post(cluster: SimulatedCluster, alerts: PostableAlert[], notifiers = cluster.notifiers): Promise<void> {
  await cluster.during(Promise.all(notifiers.map(({ url }) => postAlerts(url, alerts))));
}

/** Waits for these notifications, and checks that no other follows, not even after a lease has expired. */
async function expectOnly(cluster: SimulatedCluster, gists: readonly string[]): Promise<void> {
  const { sink } = cluster;
  await cluster.until('all notifications', () => sink.accepted.length >= gists.length);
  await cluster.pass(LEASE_MS + 1_000);
  expect(sink.accepted.map((arrival) => gist(arrival)).sort()).toEqual(gists.toSorted());
}

describe('notifiers that share a Redis (AM#1005, AM#2447, AM#4008, PR#3283, G#55938, G PR#64635)', () => {
  const firing = NAMES.map((name) => `firing ${name}`);

  it('send one firing and one resolved notification for each group if all three receive every alert', async () => {
    const cluster = await startCluster(3);
    const alerts = buildAlerts(cluster, NAMES);
    await post(cluster, alerts);
    await cluster.recorded(NAMES.length);
    await post(cluster, alerts);
    await expectOnly(cluster, firing);
    // At different times, as senders with different clocks do.
    for (const notifier of cluster.notifiers) {
      await post(cluster, toResolved(alerts, cluster.clock.nowMs()), [notifier]);
      await cluster.pass(200);
    }
    await expectOnly(cluster, [...firing, ...NAMES.map((name) => `resolved ${name}`)]);
  });

  it('send each notification once while one of them stops and another one starts', async () => {
    const cluster = await startCluster(2);
    const older = cluster.notifiers[0]!;
    await post(cluster, buildAlerts(cluster, NAMES), [older]);
    const halting = older.halt();
    const newer = await cluster.addNotifier();
    await cluster.during(halting);
    await cluster.recorded(NAMES.length);
    await post(cluster, buildAlerts(cluster, NAMES), [newer]);
    await expectOnly(cluster, firing);
  });
});

describe('failed notification in a cluster (AM#3865)', () => {
  it('is retried by one notifier at a time, as often as without a cluster, and sent once', async () => {
    const countAttempts = async (size: number): Promise<number> => {
      // A flush would replace the notification, and its backoff would start over.
      const cluster = await startCluster(size, { groupInterval: '5m' });
      const { sink } = cluster;
      await sink.behave({ kind: 'status', status: 500 });
      await post(cluster, buildAlerts(cluster, ['a']));
      await cluster.until('the first attempt', () => sink.arrivals.length > 0);
      // This ends halfway between two retries, at 10 s and 16 s.
      await cluster.pass(13_000);
      const failed = sink.arrivals.length;

      const response = Promise.withResolvers<void>();
      await sink.behave({ kind: 'accept', after: response.promise });
      await cluster.until('another attempt', () => sink.arrivals.length > failed);
      await cluster.pass(LEASE_MS + 1_000);
      expect(sink.arrivals).toHaveLength(failed + 1);
      response.resolve();
      await expectOnly(cluster, ['firing a']);
      return failed;
    };
    const alone = await countAttempts(1);
    expect(alone).toBe(7);
    // The two other notifiers each get one attempt without a delay, in case only the first one is broken.
    expect(await countAttempts(3)).toBeLessThanOrEqual(alone + 2);
  });

  it('is taken over by another notifier if the first one stops while its attempt hangs', async () => {
    const cluster = await startCluster(2, { delivery: 'timeout: 2s' });
    const { notifiers, sink } = cluster;
    await sink.behave({ kind: 'hang' });
    // Only the first attempt hangs.
    sink.onArrival(() => void sink.behave({ kind: 'accept' }));
    await post(cluster, buildAlerts(cluster, ['a']));
    await cluster.until('an attempt', () => sink.arrivals.length > 0);
    const inFlight = await Promise.all(
      notifiers.map(({ url }) => metric(url, 'tocsin_deliveries_in_flight{integration="webhook"}')),
    );
    await cluster.during(notifiers[inFlight.indexOf(1)]!.halt());
    await expectOnly(cluster, ['firing a']);
    expect(sink.arrivals).toHaveLength(2);
  });
});
