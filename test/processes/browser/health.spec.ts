import { setTimeout as sleep } from 'node:timers/promises';
import type { Health } from '@tocsin/api/health';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Exporter } from '../../support/exporter';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM, startStandalone, type Tocsin } from '../../support/tocsin';
import { WebhookSink } from '../../support/webhook-sink';
import { openPage, startBrowser } from './browser';
import { checkLayout } from './page-checks';

const CONFIG = `route:
  receiver: none
  group_by: [alertname]
  routes:
    - matchers: [team="db"]
      receiver: db-oncall
      group_wait: 0s
receivers: [{ name: none }, { name: db-oncall }]
`;
const RULES = 'groups: [{ name: g, interval: 1s, rules: [{ alert: Hot, expr: temperature > 40 }] }]\n';
const POLL = { timeout: 20_000 };

const started = new Started();
let browser: Browser;
let exporter: Exporter;
let tocsin: Tocsin;

beforeAll(async () => {
  exporter = await Exporter.start();
  const sink = await started.add(WebhookSink.start());
  const directory = new TempDirectory();
  const job = `{ job_name: node, scrape_interval: 1s, static_configs: [{ targets: ["${exporter.address}"] }] }`;
  directory.write('prometheus.yml', `scrape_configs: [${job}]\n`);
  directory.write(
    'oncall.yml',
    `people:
  alice: { contacts: [{ webhook: "${sink.url}" }] }
  bob: { contacts: [{ webhook: "${sink.url}" }] }
schedules: { db: { rotations: [{ people: [alice, bob], start: 2026-01-05 09:00, shift: 1w }] } }
escalation_policies:
  db-oncall: { steps: [{ notify: [schedule: db] }, { after: 1s, notify: [person: alice, person: bob] }] }
`,
  );
  const flags = ['--evaluator.config.file=prometheus.yml', '--oncall.file=oncall.yml'];
  const starting = started.add(startStandalone({ config: CONFIG, rules: RULES, flags, directory }));
  [browser, tocsin] = await Promise.all([startBrowser(), starting]);
});
afterAll(async () => {
  await browser.close();
  await exporter.stop();
  await started.stopAll();
});

async function send(labels: Record<string, string>, generatorURL = ''): Promise<void> {
  const request = { method: 'POST', headers: { 'content-type': 'application/json' } };
  await fetch(`${tocsin.url}/api/v2/alerts`, { ...request, body: JSON.stringify([{ labels, generatorURL }]) });
}

async function readHealth(url: string): Promise<Health> {
  return (await fetch(`${url}/api/tocsin/v1/health`)).json() as Promise<Health>;
}

/** Sends a heartbeat every second until the signal is aborted. */
async function sendHeartbeats(signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    await send({ alertname: 'Watchdog' }, 'http://prometheus-us/graph');
    await sleep(1_000);
  }
}

const banner = (page: Page, text: string | RegExp) => page.getByRole('alert').filter({ hasText: text });

describe('the health checks in the web UI', () => {
  it('prove that monitoring works, and show a banner for a dead exporter, a silent sender, and a failed reload', async () => {
    const sender = new AbortController();
    const sending = sendHeartbeats(sender.signal);
    const { page } = await openPage(browser, `${tocsin.url}/#/alerts`);
    try {
      await page.getByText('Sends Watchdog every').waitFor();
      await page.getByText('Monitoring is working.').waitFor();
      const checks = await page.getByRole('list', { name: 'Checks' }).innerText();
      expect(checks).toMatch(/1 of 1 up\s+Scraped \d+s ago[^]*1 evaluated\s+\d+s ago, no errors/);
      await checkLayout(page, 'quiet');
      await page.goto(`${tocsin.url}/#/silences`);
      await page.getByRole('heading', { name: 'Silences' }).first().waitFor();
      expect(await page.getByRole('alert').count()).toBe(0);

      await exporter.stop();
      await banner(page, 'Alerts may be missing. All targets of job node are down.').waitFor();
    } finally {
      sender.abort();
      await sending;
    }
    await banner(page, 'All targets of job node are down, and prometheus-us has stopped sending.').waitFor();
    tocsin.writeConfig(CONFIG.replace('receiver: db-oncall', 'receiver: db-on-call'));
    await tocsin.reload();
    await banner(page, 'The last reload failed. alertmanager.yml has an error in line 6.').waitFor();
    await checkLayout(page, 'banners of the health checks');

    await page.getByRole('link', { name: 'Show error' }).click();
    await page.getByText('Your changes are not in effect.').waitFor();
    expect(await page.locator('mark').innerText()).toContain('receiver: db-on-call');
    await checkLayout(page, 'status after a failed reload');

    await page.goto(`${tocsin.url}/#/alerts`);
    await page.getByRole('heading', { name: 'Alerts may be missing' }).waitFor();
    await checkLayout(page, 'blind');
    await page.getByRole('button', { name: 'Forget prometheus-us' }).click();
    await page.getByText('prometheus-us has stopped sending').waitFor({ state: 'detached' });

    tocsin.writeConfig(CONFIG);
    tocsin.writeRules(RULES.replace('> 40', '>'));
    await fetch(`${tocsin.evaluatorUrl}/-/reload`, { method: 'POST' });
    await page.goto(`${tocsin.url}/#/status`);
    await page.getByText('alertmanager.yml, line 6:').waitFor();
    tocsin.writeConfig(`${CONFIG}# edited\n`);
    await page.getByText('alertmanager.yml was edited at').waitFor();
    await checkLayout(page, 'status with a file that was not reloaded');
    await page.getByRole('button', { name: 'Reload' }).click();
    await page.getByText('alertmanager.yml, line 6:').waitFor({ state: 'detached' });
    await page.getByText('rules.yml, line 1:').waitFor();
    await page.context().close();
  }, 120_000);

  it('show a mistake in the setup as a banner and on Status', async () => {
    const config = 'route: { receiver: ops }\nreceivers: [{ name: ops, webhook_configs: [{ url_file: ops-url }] }]';
    const { url } = await started.add(startStandalone({ config, rules: RULES }));
    const { page } = await openPage(browser, `${url}/#/silences`);
    await banner(page, "Notifications to ops need a secret that can't be read.").getByRole('link').click();
    await page.getByRole('list', { name: 'Problems' }).getByText('fix the file ops-url').waitFor();
    await page.getByRole('list', { name: 'Checks' }).getByText('set --datasource.url').waitFor();
    await checkLayout(page, 'status with mistakes in the setup');
    await page.context().close();
  }, 120_000);

  it('link from Status only to other screens', async () => {
    const problems = ['storage', 'targets'].map((check) => ({ check, status: 'warning', title: check, detail: [] }));
    const json = { ...(await readHealth(tocsin.url)), problems };
    const { page } = await openPage(browser, `${tocsin.url}/#/status`);
    await page.route('**/tocsin/v1/health', (route) => route.fulfill({ json }));
    await page.reload();
    const list = page.getByRole('list', { name: 'Problems' });
    await list.getByText('storage').waitFor();
    expect(await list.getByRole('link', { name: /^Show/ }).allInnerTexts()).toEqual(['Show targets']);
    await page.context().close();
  });

  it('put an alert first and in red when its escalation has run out, until someone acknowledges it', async () => {
    await send({ alertname: 'ReplicaBehind', team: 'db', severity: 'warning' });
    await send({ alertname: 'CheckoutDown', severity: 'critical' });
    const { page } = await openPage(browser, `${tocsin.url}/#/alerts`);
    const firstRow = page.locator('[data-row="0"]');
    await firstRow.locator('[data-unanswered]').getByText('No one acknowledged').click();
    expect(await firstRow.innerText()).toMatch(/ReplicaBehind[^]*next page at /);
    const panel = page.getByRole('complementary', { name: 'Alert' });
    await panel
      .getByText(/no more steps\. The next page is due at .*\d\d:\d\d\.$/)
      .first()
      .waitFor();
    await panel.getByText('Next page', { exact: true }).waitFor();
    await checkLayout(page, 'nobody acknowledged');

    await panel.getByRole('button', { name: 'Acknowledge' }).click();
    await page.getByRole('dialog').getByRole('textbox').first().fill('bob');
    await page.getByRole('dialog').getByRole('button', { name: 'Acknowledge' }).click();
    await firstRow.getByText('CheckoutDown').waitFor();
    expect(await page.locator('[data-unanswered]').count()).toBe(0);
    await page.context().close();
  });

  it('find no problem at any time after the quick start', async () => {
    const directory = new TempDirectory();
    const addresses = ['--web.listen-address=127.0.0.1:0', '--evaluator.web.listen-address=127.0.0.1:0'];
    const args = ['quickstart', '--log.level=info', ...addresses];
    const options = { command: PROGRAM, args, env: { REDIS_URL: '' }, cwd: directory.path, listeners: 2 };
    const quickStart = await RunningProcess.start({ ...options, startLimitMs: 30_000 });
    try {
      const url = `http://${quickStart.addresses[0]}`;
      const problems: string[] = [];
      const listPassing = async (): Promise<string[]> => {
        const health = await readHealth(url);
        problems.push(...health.problems.map(({ title }) => title));
        return health.checks.filter(({ status }) => status === 'ok').map(({ name }) => name);
      };
      const { page } = await openPage(browser, `${url}/#/alerts`);
      await expect.poll(listPassing, POLL).toEqual(['targets', 'rules', 'configuration', 'notifications']);
      expect(problems).toEqual([]);
      await page.getByText('Watchdog').first().waitFor();
      expect(await page.getByRole('alert').count()).toBe(0);
      expect(await page.getByRole('navigation').innerText()).not.toMatch(/\d/);
      await page.getByText('Monitoring is working.').waitFor();
      await page.getByRole('button', { name: 'Send alert' }).click();
      await page.getByRole('listitem').filter({ hasText: 'console notified' }).waitFor();
      await page.context().close();
    } finally {
      await quickStart.stop(30_000);
      await directory.stop();
    }
  });
});
