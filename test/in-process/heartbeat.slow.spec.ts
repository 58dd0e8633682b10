import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { afterEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../support/alertmanager-api';
import { anAlert } from '../support/alerts';
import { Started } from '../support/started';
import { NOON_MS, NotifierRun } from './support/notifier-run';
import { SimulatedCluster } from './support/simulated-cluster';

const MINUTE_MS = 60_000;

const started = new Started();
afterEach(() => started.stopAll());

const config = (url: string) => `
route: { receiver: heartbeat, group_wait: 0s, group_interval: 30s, repeat_interval: 55s }
receivers: [{ name: heartbeat, webhook_configs: [{ url: "${url}", send_resolved: false }] }]
`;

/** Sends `Watchdog` once a minute, with a lifetime of four minutes, as Prometheus does. */
async function sendWatchdog({ notifier }: NotifierRun, minutes: number): Promise<void> {
  for (let minute = 0; minute < minutes; minute++) {
    const endsAtMs = notifier.clock.nowMs() + 4 * MINUTE_MS;
    await notifier.post([{ labels: { alertname: 'Watchdog' }, startsAtMs: NOON_MS, endsAtMs }]);
    await notifier.pass(MINUTE_MS);
  }
}

describe('a heartbeat', () => {
  it('goes on unchanged if someone acknowledges its alert', async () => {
    const run = await NotifierRun.start(started, config);
    await sendWatchdog(run, 1);
    const { groups } = (await run.notifier.request('GET', '/api/tocsin/v1/groups')) as FiringGroups;
    const path = `/api/tocsin/v1/groups/${groups[0]?.id}/acknowledgement`;
    await run.notifier.request('POST', path, { by: 'bob' });
    await sendWatchdog(run, 2);
    await run.notifier.request('DELETE', path);
    await sendWatchdog(run, 1);
    expect(run.notifications).toEqual([0, 60, 120, 180, 240].map((seconds) => `${seconds}s firing Watchdog`));
    expect(JSON.stringify(run.sink.accepted)).not.toMatch(/acknowledge/i);
  });

  it('stops with its alert during a Redis outage, and does not start again when Redis is back', async () => {
    const quick = (url: string) => config(url).replace('30s', '2s').replace('55s', '1s');
    const cluster = await started.add(SimulatedCluster.start(quick, { graceMs: 2_000, notifiers: 1 }));
    const { clock, sink } = cluster;
    const { url } = cluster.notifiers[0]!;
    const times = { startsAtMs: clock.nowMs(), endsAtMs: clock.nowMs() + 20_000 };
    await cluster.during(postAlerts(url, [anAlert({ alertname: 'Watchdog' }, times)]));
    await cluster.recorded(1);
    await cluster.interruptRedis('SIGKILL');
    const before = sink.accepted.length;
    await cluster.pass(22_000);
    const untilEnd = sink.accepted.length;
    expect(untilEnd).toBeGreaterThan(before);
    await cluster.pass(10_000);
    expect(await (await cluster.during(fetch(`${url}/api/v2/alerts`))).json()).toHaveLength(1);
    await cluster.resumeRedis();
    await cluster.pass(30_000);
    expect(sink.accepted).toHaveLength(untilEnd);
  });

  it('is not sent after a downtime until its alert arrives again, although the alert is kept firing', async () => {
    const run = await NotifierRun.start(started, config);
    const { notifier } = run;
    await sendWatchdog(run, 1);
    await notifier.halt();
    notifier.clock.set(NOON_MS + 10 * MINUTE_MS);
    await notifier.start();
    await notifier.pass(2 * MINUTE_MS);
    expect(await notifier.request('GET', '/api/v2/alerts')).toHaveLength(1);
    expect(run.notifications).toEqual(['0s firing Watchdog', '60s firing Watchdog']);
    const explanation = await notifier.request('POST', '/api/tocsin/v1/explain', { labels: { alertname: 'Watchdog' } });
    expect(JSON.stringify(explanation)).toContain('No repeats until its sender sends the alert again');
    await sendWatchdog(run, 1);
    expect(run.notifications).toHaveLength(3);
  });
});
