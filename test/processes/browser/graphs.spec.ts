import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { Started } from '../../support/started';
import { startStandalone, type Tocsin } from '../../support/tocsin';
import { WebhookSink } from '../../support/webhook-sink';
import { openPage, startBrowser, type WatchedPage } from './browser';
import { accessibilityViolations, horizontalOverflow, saveScreenshot } from './page-checks';

const EXPR = 'label_replace(vector(7), "node", "a", "", "") > 5';

const started = new Started();
let tocsin: Tocsin;
let browser: Browser;

beforeAll(async () => {
  const [accepting, rejecting] = await Promise.all([
    started.add(WebhookSink.start()),
    started.add(WebhookSink.start()),
  ]);
  await rejecting.behave({ kind: 'status', status: 400 });
  const group = `{ name: nodes, interval: 1s, rules: [{ alert: DiskFull, expr: '${EXPR}', labels: { team: storage } }] }`;
  [tocsin, browser] = await Promise.all([
    started.add(
      startStandalone({
        config: `
route: { receiver: team, group_wait: 0s, group_interval: 1h, routes: [{ receiver: broken, continue: true }, { receiver: team }] }
receivers:
  - { name: team, webhook_configs: [{ url: '${accepting.url}' }] }
  - { name: broken, webhook_configs: [{ url: '${rejecting.url}' }] }
`,
        rules: `groups: [${group}]`,
      }),
    ),
    startBrowser(),
  ]);
});
afterAll(async () => {
  await browser.close();
  await started.stopAll();
});

/** Opens the page, calls `look`, and checks what holds for every page. */
async function check(name: string, address: string, look: (page: WatchedPage['page']) => Promise<void>): Promise<void> {
  for (const [colorScheme, width, height] of [
    ['light', 1440, 900],
    ['dark', 390, 844],
  ] as const) {
    const { page, errors } = await openPage(browser, `${tocsin.url}/${address}`, {
      colorScheme,
      viewport: { width, height },
    });
    await look(page);
    expect(await accessibilityViolations(page)).toEqual([]);
    expect(await horizontalOverflow(page)).toBeLessThanOrEqual(0);
    await saveScreenshot(page, `${name}, ${colorScheme}`);
    expect(errors).toEqual([]);
    await page.context().close();
  }
}

describe('graphs', () => {
  it("show an alert's series with its threshold, and its notifications on a time axis", async () => {
    await check('alert with graph', '#/alerts', async (page) => {
      await page.locator('[data-alert] [data-main]').filter({ hasText: 'DiskFull' }).first().click();
      const panel = page.getByRole('complementary', { name: 'Alert' });
      await panel.getByText('Fires above 5.').waitFor();
      await panel.locator('canvas').waitFor();
      await panel.getByRole('button', { name: 'All events' }).click();
      await panel.getByRole('img', { name: /^Alert: firing/ }).waitFor();
      await panel.getByRole('img', { name: /^team: sent/ }).waitFor();
      await panel.getByRole('img', { name: /^broken: failed/ }).waitFor();
    });
  });

  it('show what an alerting rule looks at', async () => {
    await check('rule with graph', '#/rules', async (page) => {
      await page.getByRole('button', { name: /^DiskFull/ }).click();
      await page.getByText('Fires above 5.').waitFor();
      await page.locator('canvas').waitFor();
    });
  });

  it('open from the links in alerts', async () => {
    const link = `${tocsin.evaluatorUrl}/graph?${new URLSearchParams({ 'g0.expr': EXPR, 'g0.tab': '1' }).toString()}`;
    const location = (await fetch(link, { redirect: 'manual' })).headers.get('location') ?? '';
    await check('query from a link', location.slice(location.indexOf('#')), async (page) => {
      await page.getByRole('img', { name: 'Graph of 1 series' }).waitFor();
    });
  });

  it('are not shown for the alerts of another Prometheus, whose metrics may be different ones', async () => {
    const url = 'http://prometheus.example.org/graph?g0.expr=vector%281%29';
    await postAlerts(tocsin.url, [{ ...anAlert({ alertname: 'FromElsewhere' }), generatorURL: url }]);
    await check('alert from elsewhere', '#/alerts', async (page) => {
      await page.locator('[data-alert] [data-main]').filter({ hasText: 'FromElsewhere' }).first().click();
      const panel = page.getByRole('complementary', { name: 'Alert' });
      expect(await panel.getByRole('link', { name: 'Open query' }).getAttribute('href')).toBe(url);
      expect(await panel.locator('figure').count()).toBe(0);
    });
  });

  it('are replaced by the query if the host of that Prometheus has a name that only its cluster knows', async () => {
    const generatorURL = 'http://prometheus-k8s-0:9090/graph?g0.expr=vector%287%29';
    await postAlerts(tocsin.url, [{ ...anAlert({ alertname: 'FromAPod' }), generatorURL }]);
    await check('alert from a pod', '#/alerts', async (page) => {
      await page.locator('[data-alert] [data-main]').filter({ hasText: 'FromAPod' }).first().click();
      await page.getByText('vector(7)').waitFor();
      expect(await page.locator('a[href*="prometheus-k8s-0"]').count()).toBe(0);
    });
  });

  it('are not loaded before one is shown', async () => {
    await postAlerts(tocsin.url, [anAlert({ alertname: 'WithoutQuery' })]);
    const { page } = await openPage(browser, `${tocsin.url}/#/alerts`);
    await page.locator('[data-alert] [data-main]').filter({ hasText: 'WithoutQuery' }).first().click();
    await page.getByRole('button', { name: 'All events' }).click();
    await page.getByRole('img', { name: /^Alert: firing/ }).waitFor();
    const isLoaded = `performance.getEntriesByType('resource').some(({ name }) => /\\/graph-/.test(name))`;
    expect(await page.evaluate(isLoaded)).toBe(false);
    await page.locator('[data-alert] [data-main]').filter({ hasText: 'DiskFull' }).first().click();
    await page.locator('canvas').waitFor();
    expect(await page.evaluate(isLoaded)).toBe(true);
    await page.context().close();
  });
});
