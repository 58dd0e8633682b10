import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { webhookConfig } from '../../support/configs';
import { Started } from '../../support/started';
import { NotifierRun } from './notifier-run';
import { SimulatedCluster } from './simulated-cluster';

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string) => webhookConfig(url, { groupWaitMs: 1_000, groupIntervalMs: 60_000 });
const SLOWLY = { kind: 'accept', delayMs: 300 } as const;

describe('simulated time stands still while a receiver takes real time to respond', () => {
  it('for a single notifier', async () => {
    const { notifier, sink } = await NotifierRun.start(started, config);
    await sink.behave(SLOWLY);
    await notifier.fire(['a']);
    await notifier.pass(5_000);
    expect(sink.arrivals).toMatchObject([{ status: 200 }]);
  });

  it('for a cluster', async () => {
    const cluster = await started.add(SimulatedCluster.start(config, { graceMs: 30_000, notifiers: 1 }));
    await cluster.sink.behave(SLOWLY);
    await cluster.during(postAlerts(cluster.notifiers[0]!.url, [{ labels: { alertname: 'a' }, annotations: {} }]));
    await cluster.until('an attempt', () => cluster.sink.arrivals.length > 0);
    await cluster.pass(1_000);
    expect(cluster.sink.arrivals).toMatchObject([{ status: 200 }]);
  });
});
