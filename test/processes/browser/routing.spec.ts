import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';
import { openPage, startBrowser, type WatchedPage } from './browser';
import { accessibilityViolations, horizontalOverflow, saveScreenshot, SCREENS } from './page-checks';

const TEAMS = 80;

const started = new Started();
let notifier: Tocsin;
let browser: Browser;
let opened: WatchedPage;
let page: Page;

/** Four routes for each team. The templates of `team-1` fail. */
function configOf(accepting: string, rejecting: string): string {
  const teams = Array.from({ length: TEAMS }, (_, n) => `team-${n}`);
  const routes = teams.map((team) => ({
    receiver: team,
    matchers: [`team="${team}"`],
    routes: [
      { receiver: 'pager', matchers: ['severity="critical"', 'env!="staging"'], continue: true },
      { receiver: team, matchers: ['namespace=~"kube-.*|monitoring"'], group_interval: '1h' },
      { receiver: team, matchers: ['severity=~"warning|critical"'] },
    ],
  }));
  const receivers = teams.map((name) => ({
    name,
    webhook_configs: [
      { url: accepting, ...(name === 'team-1' && { payload: { a: '{{ (index .Alerts 9).Status }}' } }) },
    ],
  }));
  return JSON.stringify({
    route: { receiver: 'team-0', group_by: ['alertname'], group_wait: '1s', group_interval: '5m', routes },
    receivers: [{ name: 'pager', webhook_configs: [{ url: rejecting }] }, ...receivers],
  });
}

beforeAll(async () => {
  const [accepting, rejecting] = [await started.add(WebhookSink.start()), await started.add(WebhookSink.start())];
  await rejecting.behave({ kind: 'status', status: 400 });
  notifier = await started.add(startNotifier({ config: configOf(accepting.url, rejecting.url) }));
  browser = await startBrowser();
  await started.add({ stop: () => browser.close() });
  const labels = { severity: 'critical', team: 'team-1' };
  await postAlerts(notifier.url, [
    anAlert({ alertname: 'DiskFull', ...labels }),
    anAlert({ alertname: 'HighLoad', ...labels, env: 'staging' }),
  ]);
  await waitFor('all notifications', () => accepting.accepted.length === 2 && rejecting.arrivals.length === 1);
});
afterAll(() => started.stopAll());

beforeEach(async () => {
  opened = await openPage(browser, 'about:blank');
  page = opened.page;
});
afterEach(async () => {
  expect(opened.errors).toEqual([]);
  await page.context().close();
});

const tested = '#/routing?filter=%7Balertname%3D%22DiskFull%22,severity%3D%22critical%22,team%3D%22team-40%22%7D';
const tree = () => page.getByRole('listitem').filter({ hasText: 'Default route' }).first();

describe('the routing page with hundreds of routes', () => {
  it('shows the path of an alert, and the matcher that failed in the other routes', async () => {
    await page.goto(`${notifier.url}/${tested}`);
    await page.getByText('40 routes do not match').waitFor();
    expect(await page.getByText('Default route').count()).toBe(1);
    const reached = await page.locator('[data-notifies]').allTextContents();
    expect(reached).toEqual([expect.stringContaining('→ pager'), expect.stringContaining('→ team-40')]);
    expect(await tree().getByText('team="team-3"', { exact: true }).isVisible()).toBe(false);
    await page.getByText('40 routes do not match').click();
    await page.locator('code[data-matches=false]').filter({ hasText: 'team="team-3"' }).first().waitFor();
  });

  it('collapses the routes below the teams without an alert', async () => {
    await page.goto(`${notifier.url}/#/routing`);
    const team = page.getByText('team="team-7"', { exact: true });
    await team.waitFor();
    const below = tree().getByText('severity=~"warning|critical"').nth(7);
    expect(await below.isVisible()).toBe(false);
    await team.click();
    await below.waitFor();
  });
});

describe('the number of alerts of a route', () => {
  it('leads to these alerts, not to all of its receiver', async () => {
    // Two routes to the same receiver.
    await postAlerts(notifier.url, [
      anAlert({ alertname: 'DiskSlow', severity: 'warning', team: 'team-2' }),
      anAlert({ alertname: 'SlowStart', severity: 'info', team: 'team-2', namespace: 'kube-system' }),
    ]);
    await page.goto(`${notifier.url}/#/routing`);
    await page.getByText('team="team-2"', { exact: true }).click();
    const link = page.getByRole('link', { name: '1 alert', exact: true });
    await expect.poll(() => link.count()).toBe(2);
    await saveScreenshot(page, 'routes with alerts');
    await link.first().click();
    await page.getByRole('button', { name: /^SlowStart/ }).waitFor();
    await expect.poll(() => page.getByRole('button', { name: /^DiskSlow/ }).count()).toBe(0);
    await saveScreenshot(page, 'alerts of a route');
  });
});

describe('the receivers page', () => {
  it('shows the notifications of the last 24 hours, and why fallback messages were sent', async () => {
    await page.goto(`${notifier.url}/#/receivers`);
    const row = (name: string) =>
      page.getByRole('listitem').filter({ has: page.getByRole('heading', { name, exact: true }) });
    await row('team-1').getByText('2 fallback messages, because a template failed').waitFor();
    await row('pager').getByText('1 failed', { exact: true }).waitFor();
    await row('team-1').getByRole('link', { name: '2 sent' }).click();
    await page
      .getByRole('listitem')
      .filter({ hasText: /HighLoad.*team-1/ })
      .waitFor();
  });
});

describe('both pages', () => {
  it.each(SCREENS)('are accessible and fit the window: %s', async (screen, { colorScheme, viewport }) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    const shown = {
      '#/routing': 'Default route',
      [tested]: 'do not match',
      '#/receivers': 'because a template failed',
    };
    for (const [address, text] of Object.entries(shown)) {
      await page.goto(`${notifier.url}/${address}`);
      await page.getByText(text).first().waitFor();
      expect(await accessibilityViolations(page), address).toEqual([]);
      expect(await horizontalOverflow(page), address).toBeLessThanOrEqual(0);
      await saveScreenshot(page, `${text}, ${screen}`);
    }
  });
});
