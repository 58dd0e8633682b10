import { freePort } from '@tocsin/common/testing/free-port';
import { afterEach, describe, expect, it } from 'vitest';
import { Alertmanager } from '../../support/alertmanager';
import { getAlerts, postAlerts } from '../../support/alertmanager-api';
import { realisticAlert } from '../../support/alerts';
import { playToShadow } from '../../support/differential/play';
import { makeScenario } from '../../support/differential/scenario';
import { Prometheus } from '../../support/prometheus';
import { randomFrom, seededRandom } from '../../support/random';
import { Shadow } from '../../support/shadow';
import { Started } from '../../support/started';
import { sleep, waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const TIMEOUT_MS = 600_000;

const RULES = `
groups:
  - name: shadow
    rules:
      - { alert: HostDown, expr: vector(1) }
      - { alert: Inhibited, expr: vector(1) }
      - { alert: DiskFull, expr: vector(1), labels: { team: db } }
      - { alert: Flapping, expr: vector(time()) % 12 < 6 }
`;

function printConfig(webhookUrl: string): string {
  return `
route:
  receiver: web
  group_by: [alertname]
  group_wait: 2s
  group_interval: 2s
  routes: [{ matchers: ['team="db"'], receiver: db }]
inhibit_rules: [{ source_matchers: ['alertname="HostDown"'], target_matchers: ['alertname="Inhibited"'] }]
receivers:
  - { name: web, webhook_configs: [{ url: "${webhookUrl}" }] }
  - { name: db, webhook_configs: [{ url: "${webhookUrl}" }] }
`;
}

const random = seededRandom('scenarios for a shadow');
const started = new Started();
afterEach(() => started.stopAll());

describe('tocsin shadow', { timeout: TIMEOUT_MS }, () => {
  it('follows Prometheus and two Alertmanagers through a rolling restart without a difference', async () => {
    const sink = await started.add(WebhookSink.start());
    const gossip = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
    const replicas: Alertmanager[] = [];
    for (const address of gossip) {
      const flags = [`--cluster.listen-address=${address}`, ...gossip.map((peer) => `--cluster.peer=${peer}`)];
      replicas.push(await started.add(Alertmanager.start(printConfig(sink.url), flags)));
    }
    const urls = replicas.map(({ url }) => url);
    const shadow = await started.add(Shadow.start(urls));
    const alertmanagers = urls.map((url) => new URL(url).host);
    // An alert lasts four resend delays. With one second, it would time out during a restart on a busy machine.
    await started.add(Prometheus.start({ rules: RULES, alertmanagers, resendDelay: '5s' }));
    const hasCounts = async () => ((await shadow.report()).notifications['webhook']?.alertmanager ?? 0) >= 2;
    await waitFor('the first notifications', hasCounts, { limitMs: 120_000 });

    for (const replica of replicas) {
      await replica.process.stop(20_000);
      await shadow.waitForComparisons();
      await replica.restart();
      await waitFor('Prometheus to resend', async () => (await getAlerts(replica.url)).length >= 3);
      await shadow.waitForComparisons();
    }

    expect(await shadow.report()).toMatchObject({ differences: [], gaps: [], warnings: [] });
    const timeline = await fetch(`${shadow.url}/api/tocsin/v1/timeline?kind=delivered&limit=1000`);
    const { events } = (await timeline.json()) as { events: { message: string; groupKey: string }[] };
    const steady = events.filter(({ groupKey }) => /HostDown|DiskFull/.test(groupKey));
    expect(steady.map(({ message }) => message).join()).not.toContain('resolved');
    expect(steady).toHaveLength(2);
  });

  it.each(['quick', 'slow'] as const)("finds no difference in the differential test's %s scenarios", async (pace) => {
    const source = randomFrom(random.integer(1, 2 ** 31));
    const scenarios = Array.from({ length: 40 }, (_, index) => makeScenario(`${pace}${index}`, pace, source));

    const report = await playToShadow(scenarios, 2_000);

    console.log(`${report.alerts} alerts, notifications: ${JSON.stringify(report.notifications)}`);
    expect(report.differences).toEqual([]);
    expect(report.alerts).toBeGreaterThan(50);
  });

  it('costs Alertmanager at most two seconds of CPU time a minute with 5,000 alerts', async () => {
    const config = 'route: { receiver: none, group_by: [cluster], group_interval: 1h }\nreceivers: [{ name: none }]';
    const alertmanager = await started.add(Alertmanager.start(config));
    const times = { startsAtMs: Date.now() - 60_000, endsAtMs: Date.now() + 3_600_000 };
    await postAlerts(
      alertmanager.url,
      Array.from({ length: 5_000 }, (_, index) => realisticAlert(index, times)),
    );
    const shadow = await started.add(Shadow.start([alertmanager.url], { interval: '5s' }));

    const beforeSeconds = alertmanager.process.cpuSeconds();
    await sleep(60_000);
    const usedSeconds = alertmanager.process.cpuSeconds() - beforeSeconds;

    console.log(`Alertmanager used ${usedSeconds.toFixed(2)} s of CPU time in a minute`);
    expect(await shadow.report()).toMatchObject({ alerts: 5_000, differences: [] });
    expect(usedSeconds).toBeLessThanOrEqual(2);
  });
});
