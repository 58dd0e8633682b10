import { setTimeout as delay } from 'node:timers/promises';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterEach, describe, expect, it } from 'vitest';
import { Alertmanager } from '../../support/alertmanager';
import { Exporter } from '../../support/exporter';
import { Prometheus } from '../../support/prometheus';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startStandalone } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';

const started = new Started();
afterEach(() => started.stopAll());

const notifyAt = (url: string) => `
route: { receiver: team, group_by: [alertname, region], group_wait: 0s, group_interval: 1s }
receivers: [{ name: team, webhook_configs: [{ url: "${url}" }] }]
`;

/** `Noisy` is missing from every third result, so it never fires. */
const formatRules = (groupName: string, forText: string) => `
groups:
  - name: ${groupName}
    interval: 2s
    rules: [{ alert: Moved, expr: memory > 80 }]
  - name: edited
    interval: 2s
    rules:
      - { alert: Raised, expr: sum(memory) > 80, for: ${forText} }
      - { alert: Noisy, expr: "up * (time() % 6 < bool 4) > 0", for: 10s }
`;

function startSlowProxy(origin: string): Promise<HttpPeer> {
  return HttpPeer.start(({ method, target, body }, response) => {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    void delay(400)
      .then(() => fetch(origin + target, { method, headers, body: body || null }))
      .then(async (result) => response.writeHead(result.status).end(await result.text()))
      .catch(() => response.destroy());
  });
}

/** Returns the statuses that each group's notifications have had, by `<alertname> <region>`. */
function listIncidents({ accepted }: WebhookSink): Record<string, string> {
  const byGroup = Map.groupBy(
    accepted,
    ({ body: { groupLabels } }) => `${groupLabels['alertname']} ${groupLabels['region']}`,
  );
  return Object.fromEntries(Array.from(byGroup, ([name, some]) => [name, some.map(({ body }) => body.status).join()]));
}

describe('with 0.4 s for each query, and across reloads', () => {
  it('webhooks get the same incidents as from Prometheus and Alertmanager', { timeout: 180_000 }, async () => {
    const files = await started.add(new TempDirectory());
    const exporter = await started.add(Exporter.start());
    const sinks = [await started.add(WebhookSink.start()), await started.add(WebhookSink.start())] as const;
    const ruleFile = files.write('rules.yml', formatRules('first', '0s'));
    const toSettings = (region: string) => ({ global: { scrape_interval: '1s', external_labels: { region } } });
    const configFile = files.write('prometheus.yml', JSON.stringify(toSettings('east')));
    const scrapeConfigs = [{ job_name: 'node', static_configs: [{ targets: [exporter.address] }] }];
    const alertmanager = await started.add(Alertmanager.start(notifyAt(sinks[0].url)));
    const prometheus = await started.add(
      Prometheus.start({
        scrapeConfigs,
        ruleFiles: [ruleFile],
        alertmanagers: [new URL(alertmanager.url).host],
        externalLabels: { region: 'east' },
        flags: ['--web.enable-lifecycle'],
      }),
    );
    const proxy = await started.add(startSlowProxy(prometheus.url));
    const flags = [`--evaluator.config.file=${configFile}`, '--rules.alert.resend-delay=1s'];
    const options = { config: notifyAt(sinks[1].url), ruleFile, datasourceUrl: proxy.origin(), flags };
    const tocsin = await started.add(startStandalone(options));
    const reload = async (rules: string): Promise<void> => {
      files.write('rules.yml', rules);
      files.write('prometheus.yml', JSON.stringify(toSettings('west')));
      await prometheus.reload(scrapeConfigs, toSettings('west'));
      expect((await fetch(`${tocsin.evaluatorUrl}/-/reload`, { method: 'POST' })).status).toBe(200);
    };
    const waitForBoth = (count: number) =>
      waitFor(`${count} notifications each`, () => sinks.every(({ accepted }) => accepted.length >= count));

    exporter.set('memory', 90);
    await waitForBoth(2);
    await reload(formatRules('renamed', '0s'));
    await waitForBoth(6);
    await reload(formatRules('renamed', '1h'));
    await delay(10_000);
    exporter.set('memory', 70);
    await waitForBoth(8);

    expect(listIncidents(sinks[1])).toEqual(listIncidents(sinks[0]));
    expect(Object.values(listIncidents(sinks[1]))).toEqual(Array(4).fill('firing,resolved'));
    expect(JSON.stringify(sinks[1].accepted)).not.toMatch(/no.data/i);
  });
});
