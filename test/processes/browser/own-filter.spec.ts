import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { WebhookSink } from '../../support/webhook-sink';
import { openPage, startBrowser } from './browser';
import { checkLayout } from './page-checks';

const started = new Started();
let tocsin: Tocsin;
let browser: Browser;
let page: Page;
let errors: string[];

const critical = (alertname: string, team: string) =>
  anAlert({ alertname, team, severity: 'critical' }, { startsAtMs: Date.now() - 60_000 });

beforeAll(async () => {
  const rejecting = await started.add(WebhookSink.start());
  await rejecting.behave({ kind: 'status', status: 400 });
  const config = `
route: { receiver: db, group_by: [alertname], group_wait: 0s, routes: [{ matchers: [team="web"], receiver: web }] }
receivers: [{ name: db }, { name: web, webhook_configs: [{ url: '${rejecting.url}' }] }]
schedules:
  storage: { rotations: [{ people: [db], start: 2020-01-06 }] }
  shop: { rotations: [{ people: [web], start: 2020-01-06 }] }
`;
  tocsin = await started.add(startNotifier({ config }));
  await postAlerts(tocsin.url, [critical('DbDown', 'db'), critical('WebDown', 'web'), critical('WebSlow', 'web')]);
  browser = await startBrowser();
  await started.add({ stop: () => browser.close() });
});
afterAll(() => started.stopAll());
beforeEach(async () => {
  ({ page, errors } = await openPage(browser, tocsin.url));
  await page.getByText('No one was notified of 2 critical alerts').waitFor();
});
afterEach(async () => {
  expect(errors).toEqual([]);
  await page.context().close();
});

const link = (name: string, tab = page) => tab.getByRole('link', { name, exact: true });
const banner = () => page.getByRole('region', { name: 'Active filter' });
const listed = async () => (await page.locator('[data-row]').allInnerTexts()).join().match(/(Db|Web)(Down|Slow)/g);

async function filterBy(text: string): Promise<void> {
  await page.getByLabel('Filter alerts').fill(text);
  await page.keyboard.press('Enter');
}

describe("a user's own filter", () => {
  it('applies to the counts, badges, banners, and tab, on every screen', async () => {
    await filterBy('team=db');
    await link('1 critical').waitFor();
    await link('Receivers').click();
    await page.reload();
    await link('Alerts 1 critical').waitFor();
    await banner().getByText('team="db" hides 2 active alerts.').waitFor();
    expect(await page.getByText('No one was notified').count()).toBe(0);
    await expect.poll(() => page.title()).toBe('Receivers · team="db" · Tocsin');
    await expect.poll(() => page.locator('link[rel=icon]').getAttribute('href')).toContain(encodeURIComponent('>1<'));
    await link('Alerts 1 critical').click();
    await expect.poll(listed).toEqual(['DbDown']);
    await checkLayout(page, 'own filter');
    await banner().getByRole('button', { name: 'Show all' }).click();
    await link('Alerts 3 critical').waitFor();
    await banner().waitFor({ state: 'detached' });
  });

  it("keeps the team's own failures in sight", async () => {
    await filterBy('WebDown');
    await page.getByText('No one was notified of WebDown').waitFor();
    await link('Receivers 1 failed').locator('[data-severity=critical]').waitFor();
  });

  it('keeps warning during a look at silenced alerts', async () => {
    await filterBy('team=web @state=silenced');
    await banner().getByText('hides 3 active alerts.').waitFor();
    await link('Alerts 2 critical').waitFor();
    await link('2 critical alerts').click();
    await expect.poll(listed).toHaveLength(2);
  });

  it('is replaced by a saved view', async () => {
    const views = JSON.stringify([{ name: 'Databases', address: '#/alerts?filter=team%3D~"(%3Fi)(DB)%2B"' }]);
    await page.evaluate(`localStorage.setItem('tocsin.views', ${JSON.stringify(views)})`);
    await page.reload();
    await filterBy('team=web');
    await link('Alerts 2 critical').waitFor();
    await page.getByRole('button', { name: 'Saved views' }).click();
    await page.getByRole('menuitem', { name: 'Databases' }).click();
    await link('Alerts 1 critical').waitFor();
    await expect.poll(listed).toEqual(['DbDown']);
  });

  it("neither hides the alerts of a notification's link nor is replaced by the link", async () => {
    await filterBy('team=db');
    await page.goto(`${tocsin.url}/#/alerts?receiver=web`);
    await expect.poll(listed).toHaveLength(2);
    await filterBy('WebSlow');
    await expect.poll(listed).toEqual(['WebSlow']);
    await checkLayout(page, 'filter of a link');
    await link('Back to your filter team="db"').click();
    await expect.poll(listed).toEqual(['DbDown']);
  });

  it('is taken from a link only on request', async () => {
    await page.goto(`${tocsin.url}/#/alerts?receiver=web`);
    await expect.poll(listed).toHaveLength(2);
    await link('Alerts 3 critical').waitFor();
    await link('3 critical').waitFor();
    await banner().getByRole('button', { name: 'Keep as my filter' }).click();
    await link('Alerts 2 critical').waitFor();
  });

  it('is inherited by a new tab, which then cannot change it', async () => {
    await filterBy('team=~"(?i)(DB)+"');
    await link('Alerts 1 critical').waitFor();
    const other = await page.context().newPage();
    await other.goto(`${tocsin.url}/#/silences`);
    await link('Alerts 1 critical', other).waitFor();
    await other.getByRole('region', { name: 'Active filter' }).getByRole('button', { name: 'Show all' }).click();
    await link('Alerts 3 critical', other).waitFor();
    await page.reload();
    await link('Alerts 1 critical').waitFor();
  });

  it('hides nothing if part of it has become invalid', async () => {
    await page.evaluate(`sessionStorage.setItem('tocsin.own-filter', '["team=db", "@removed=1"]')`);
    await page.reload();
    await banner().getByText('Your filter is invalid').waitFor();
    await expect.poll(listed).toHaveLength(3);
  });

  it("says what it hides if it matches nothing, and still shows Tocsin's own faults", async () => {
    await filterBy('team=renamed');
    await page.getByText('It hides 3 active alerts.').waitFor();
    const fault = critical('TocsinDown', 'platform');
    await postAlerts(tocsin.url, [fault]);
    await link('1 about Tocsin itself').click();
    await page.locator('[data-row]').getByText('TocsinDown').waitFor();
    await postAlerts(tocsin.url, toResolved([fault]));
  });
});

describe('one team among others', () => {
  it('finds only its own failures in Receivers', async () => {
    await link('Receivers 2 failed').click();
    const failures = () => page.getByText('web was not notified').count();
    await page.getByLabel('Search receivers').fill('web');
    await expect.poll(failures).toBe(2);
    await page.getByLabel('Search receivers').fill('db');
    await expect.poll(failures).toBe(0);
  });

  it('finds its schedule in On call', async () => {
    await link('On call').click();
    await page.getByLabel('Search on call').fill('storage');
    await page.getByText('1 of 2 schedules').waitFor();
    expect(await page.getByRole('main').innerText()).not.toContain('shop');
  });

  it('reaches Status without More at 1,200 pixels, and sees whose receiver fails', async () => {
    await page.setViewportSize({ width: 1200, height: 800 });
    await link('Status').click();
    await page.getByText('Failing: web. 1 other receiver has no failures.').waitFor();
  });

  it("sees no red for another team's broken rules and past failures", async () => {
    const overLimit = critical('TocsinRuleOverLimit', 'web');
    await postAlerts(tocsin.url, [overLimit, anAlert({ alertname: 'TocsinRuleFailing', rule: 'WebSlow' })]);
    await page.getByText('No one was notified of 3 critical alerts').waitFor();
    await link('Rules 1 failing').locator('[data-severity=critical]').waitFor();
    await filterBy('team=db');
    await link('Rules 1 failing').locator('[data-severity=warning]').waitFor();
    expect(await page.getByText('No one was notified').count()).toBe(0);
    await postAlerts(tocsin.url, toResolved([overLimit]));
    await banner().getByText('hides 3 active alerts').waitFor();
    await link('Receivers').waitFor();
  });
});
