import { freePort } from '@tocsin/common/testing/free-port';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { Exporter } from '../../support/exporter';
import { RunningProcess } from '../../support/process';
import { Prometheus } from '../../support/prometheus';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { openPage, startBrowser } from './browser';
import { checkLayout, saveScreenshot } from './page-checks';

const CONFIG = 'route: { receiver: team }\nreceivers: [{ name: team }]';
/** A scrape that times out on a busy machine doesn't resolve this alert. */
const FIRING_EXPR = 'last_over_time(disk_percent[1h]) > 80';
const RULES = `
groups:
  - name: hosts
    rules:
      - { alert: HighLoad, expr: load > 4 }
      - { alert: DiskFull, expr: 'last_over_time(disk_percent[1h]) > 95', labels: { severity: critical } }
      - { alert: DiskFull, expr: '${FIRING_EXPR}', labels: { severity: warning } }
`;

const started = new Started();
let browser: Browser;
let exporter: Exporter;
let prometheus: Prometheus;
let tocsin: Tocsin;

beforeAll(async () => {
  const address = `127.0.0.1:${await freePort()}`;
  [browser, exporter, tocsin] = await Promise.all([
    startBrowser(),
    started.add(Exporter.start()),
    started.add(startNotifier({ config: CONFIG, flags: [`--evaluator.url=http://${address}`] })),
  ]);
  exporter.set('disk_percent', 85);
  prometheus = await started.add(
    Prometheus.start({
      address,
      scrapeConfigs: [{ job_name: 'node', static_configs: [{ targets: [exporter.address, '127.0.0.1:1'] }] }],
      rules: RULES,
      externalLabels: { cluster: 'eu' },
      alertmanagers: [new URL(tocsin.url).host],
      resendDelay: '10s',
    }),
  );
});
afterAll(async () => {
  await browser.close();
  await started.stopAll();
});

/** Opens the web UI. A graph that loads before the first sample has data only after its refresh, 30 seconds later. */
async function open(url: string) {
  const opened = await openPage(browser, url);
  opened.page.setDefaultTimeout(90_000);
  return opened;
}

/** Waits for the alert of a cluster, and opens its panel. */
async function openAlert(cluster: string) {
  const alert = await waitFor(`the alert of ${cluster}`, async () => {
    const response = await fetch(`${tocsin.url}/api/v2/alerts?filter=cluster=${cluster}`);
    const alerts = (await response.json()) as { fingerprint: string }[];
    return alerts[0];
  });
  return open(`${tocsin.url}/#/alerts?alert=${alert.fingerprint}`);
}

/** Selects the rule that shares its name with the firing one, and returns its panel. */
async function openCriticalRule(page: Page) {
  await page
    .getByRole('navigation')
    .getByRole('link', { name: /^Rules/ })
    .click();
  await page.getByText('Above 95', { exact: true }).locator('..').getByRole('button').click();
  const panel = page.getByRole('region', { name: 'Rule', exact: true });
  await panel.getByText('last_over_time(disk_percent[1h]) > 95').waitFor();
  return panel;
}

describe('the web UI with a plain Prometheus', () => {
  it('shows the graph of an alert, the selected rule, its explanation, and the targets', async () => {
    const { page, errors } = await openAlert('eu');
    await page.getByText('Fires above 80.').waitFor();
    await saveScreenshot(page, 'alert of Prometheus');

    const panel = await openCriticalRule(page);
    await panel.getByRole('link', { name: 'Open query' }).waitFor();
    expect(await panel.innerText()).not.toContain('Recent evaluations');
    await saveScreenshot(page, 'rules of Prometheus');
    await panel.getByRole('link', { name: 'Why is it not firing?' }).click();
    await page
      .getByText(/threshold 95/)
      .first()
      .waitFor();

    await page.getByRole('link', { name: /^Targets.*1/ }).click();
    await page.getByText('127.0.0.1:1 is not monitored').waitFor();
    await page.getByText('Alerts may be missing').waitFor({ state: 'detached' });
    await saveScreenshot(page, 'targets of Prometheus');
    expect(errors).toEqual([]);
    await page.context().close();
  });

  it("shows no graph for another server's alert from the same rule", async () => {
    const labels = { alertname: 'DiskFull', severity: 'warning', job: 'node', instance: exporter.address };
    const generatorURL = `http://us.example.org/graph?g0.expr=${encodeURIComponent(FIRING_EXPR)}`;
    await postAlerts(tocsin.url, [{ labels: { ...labels, cluster: 'us' }, annotations: {}, generatorURL }]);
    const { page } = await openAlert('us');
    // The expression takes the place of the graph.
    await page.getByText(FIRING_EXPR).waitFor();
    expect(await page.locator('canvas').count()).toBe(0);
    await page.context().close();
  });

  it('draws nothing if the query has failed over to a server without the alert', async () => {
    const { page } = await openAlert('eu');
    await page.getByText('Fires above 80.').waitFor();
    const address = page.url();
    await page.goto('about:blank');
    let hasFailedOver = false;
    await page.route(/query_range/, (route) => {
      hasFailedOver = true;
      return route.continue();
    });
    await page.route(/v1\/rules\?/, (route) =>
      hasFailedOver ? route.fulfill({ json: { data: { groups: [] } } }) : route.continue(),
    );
    await Promise.all([page.waitForResponse(/query_range/), page.goto(address)]);
    await page.locator('figure').getByRole('status').waitFor({ state: 'detached' });
    expect(await page.getByText('Fires above 80.').count()).toBe(0);
    await page.context().close();
  });

  it('keeps the graph of an alert that Prometheus no longer lists', async () => {
    const { page } = await openAlert('eu');
    await page.getByText('Fires above 80.').waitFor();
    exporter.set('disk_percent', 10);
    await waitFor('the alert to resolve', async () => {
      const response = await fetch(`${prometheus.url}/api/v1/alerts`);
      return !(await response.text()).includes('DiskFull');
    });
    await page.reload();
    await page.getByText('Fires above 80.').waitFor();
    await page.context().close();
  });
});

describe('the web UI with vmalert', () => {
  it('shows how to send the first alert, and the rules, but nothing that needs metrics', async () => {
    const address = `127.0.0.1:${await freePort()}`;
    const args = [
      `-rule=${tocsin.directory.write('vmalert.yml', RULES)}`,
      `-datasource.url=${prometheus.url}`,
      '-notifier.url=http://127.0.0.1:1',
      '-evaluationInterval=1s',
      `-httpListenAddr=${address}`,
    ];
    await started.add(RunningProcess.spawn({ command: 'vmalert', args }));
    await waitFor('vmalert', async () => (await fetch(`http://${address}/health`)).ok);
    const notifier = await started.add(startNotifier({ config: CONFIG, flags: [`--evaluator.url=http://${address}`] }));
    const { page, errors } = await open(`${notifier.url}/#/alerts`);
    await page.getByText(`targets: ['${new URL(notifier.url).host}']`).waitFor();
    await page.getByText('3 evaluated').waitFor();
    await page.getByRole('link', { name: 'Query', exact: true }).waitFor({ state: 'detached' });
    await checkLayout(page, 'no alert yet');

    const panel = await openCriticalRule(page);
    await panel.locator('figure').waitFor({ state: 'detached' });
    await saveScreenshot(page, 'rules of vmalert');
    expect(errors).toEqual([]);
  });
});
