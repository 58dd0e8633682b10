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

const TEAMS = 500;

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
const routes = () => page.getByRole('region', { name: 'Routes' });

describe('the routing page with 2,000 routes', () => {
  it('shows the path of an alert, and folds the other routes', async () => {
    await page.goto(`${notifier.url}/${tested}`);
    await page.getByRole('heading', { name: '2 receivers' }).waitFor();
    const reached = await page.locator('[data-notifies]').allTextContents();
    expect(reached).toEqual([expect.stringContaining('pager'), expect.stringContaining('team-40')]);
    expect(await routes().getByRole('listitem').count()).toBeLessThan(60);
    await routes()
      .getByRole('button', { name: /routes do not match$/ })
      .first()
      .click();
    await routes().getByText('team="team-3"', { exact: true }).waitFor();
    expect(await routes().locator(':focus').textContent()).toBe('20 routes do not match');
  });

  it('marks a near miss, and tests the label that would match', async () => {
    await page.goto(`${notifier.url}/${tested.replace('critical', 'Critical')}`);
    const pager = routes().locator('[data-route=near]').filter({ hasText: 'pager' });
    expect(await pager.locator('mark').textContent()).toBe('C');
    await page.getByText('pager would be notified').waitFor();
    await page.getByRole('link', { name: 'Test with "critical"' }).first().click();
    await page.locator('[data-notifies]').filter({ hasText: 'pager' }).waitFor();
  });

  it('draws few routes at first, and finds any route by its receiver', async () => {
    await page.goto(`${notifier.url}/#/routing`);
    const team = routes().getByRole('listitem').filter({ hasText: 'team="team-7"' }).last();
    await team.getByRole('button', { name: '3 child routes' }).click();
    await routes().getByText('severity=~"warning|critical"').waitFor();
    expect(await routes().getByRole('listitem').count()).toBeLessThan(60);
    await page.getByLabel('Search routes').fill('team-499');
    await routes().getByText('team="team-499"').waitFor();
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
    const team = routes().getByRole('listitem').filter({ hasText: 'team="team-2"' }).last();
    await team.getByRole('button', { name: '3 child routes, 2 alerts' }).click();
    const link = page.getByRole('link', { name: '1 alert', exact: true });
    await expect.poll(() => link.count()).toBe(2);
    await saveScreenshot(page, 'routes with alerts');
    await link.first().click();
    await page.getByRole('button', { name: /^SlowStart · / }).waitFor();
    await expect.poll(() => page.getByRole('button', { name: /^DiskSlow/ }).count()).toBe(0);
    await saveScreenshot(page, 'alerts of a route');
  });
});

describe('the receivers page', () => {
  it('shows the notifications of the last 24 hours, and why fallback messages were sent', async () => {
    await page.goto(`${notifier.url}/#/receivers`);
    const problems = page.getByRole('list', { name: 'Problems' });
    await problems.getByText('2 fallback messages sent instead').waitFor();
    await problems.getByText('pager was not notified').waitFor();
    const first = page.getByRole('list', { name: 'Receivers' }).getByRole('listitem').nth(1);
    expect(await first.innerText()).toMatch(/^pager[^]*Failing/);
    await first.getByRole('img', { name: '1 failed' }).waitFor();
    await page.getByRole('button', { name: 'team-1', exact: true }).click();
    const panel = page.getByRole('region', { name: 'Receiver', exact: true });
    await panel.getByText('2 sent in the last 24 hours').waitFor();
    await panel.getByRole('link', { name: 'History' }).click();
    await page
      .getByRole('listitem')
      .filter({ hasText: /HighLoad.*team-1/ })
      .waitFor();
  });

  it('does not show another receiver in place of one that was removed', async () => {
    await page.goto(`${notifier.url}/#/receivers?receiver=removed`);
    await page.getByText("The selected receiver doesn't exist.").waitFor();
    expect(await page.getByRole('region', { name: 'Receiver', exact: true }).count()).toBe(0);
  });
});

describe('the panel of a row on a phone', () => {
  it("covers the list until the browser's Back button is pressed", async () => {
    await page.setViewportSize({ width: 390, height: 844 });
    await page.goto(`${notifier.url}/#/receivers`);
    await page.getByRole('button', { name: 'team-1', exact: true }).click();
    await page.getByRole('heading', { name: 'team-1', level: 1 }).waitFor();
    expect(await page.getByRole('list', { name: 'Receivers' }).count()).toBe(0);
    await page.goBack();
    await page.getByRole('list', { name: 'Receivers' }).waitFor();
  });
});

describe('both pages', () => {
  it.each(SCREENS)('are accessible and fit the window: %s', async (screen, { colorScheme, viewport }) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    const shown = {
      '#/routing': 'Default route',
      [tested]: 'do not match',
      '#/receivers': 'fallback messages sent instead',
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
