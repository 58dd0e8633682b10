import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { openPage, startBrowser, type WatchedPage } from './browser';
import { accessibilityViolations, horizontalOverflow, saveScreenshot, SCREENS } from './page-checks';

const config = `
route: { receiver: team, group_by: [alertname] }
receivers: [{ name: team }]
`;
const disk = (node: string) => anAlert({ alertname: 'DiskFull', severity: 'critical', team: 'db', node });
const load = anAlert({ alertname: 'HighLoad', severity: 'warning', team: 'web', node: '4' });

let notifier: Tocsin;
let browser: Browser;
let opened: WatchedPage[] = [];
let page: Page;

beforeAll(async () => {
  [notifier, browser] = await Promise.all([startNotifier({ config }), startBrowser()]);
  await postAlerts(notifier.url, [disk('1'), disk('2'), load]);
});
afterAll(async () => {
  await browser.close();
  await notifier.stop();
});
afterEach(async () => {
  for (const { page: each, errors } of opened) {
    expect(errors).toEqual([]);
    await each.context().close();
  }
  opened = [];
  for (const { id, acknowledgements } of await groups()) {
    const path = `${notifier.url}/api/tocsin/v1/groups/${id}/acknowledgement`;
    if (acknowledgements !== undefined) await fetch(path, { method: 'DELETE' });
  }
});

async function groups(): Promise<FiringGroups['groups']> {
  return ((await (await fetch(`${notifier.url}/api/tocsin/v1/groups`)).json()) as FiringGroups).groups;
}

/** Returns who has acknowledged alerts, for each group that has an acknowledgement. */
async function people(): Promise<string[]> {
  return (await groups()).flatMap(({ acknowledgements = [] }) => acknowledgements.map(({ by }) => by));
}

/** Opens the web UI as a person. With '', the browser doesn't know the user's name yet. */
async function openAs(name: string, address = '#/alerts', options: BrowserContextOptions = {}): Promise<Page> {
  const watched = await openPage(browser, `${notifier.url}/${address}`, options);
  opened.push(watched);
  if (name !== '') await watched.page.evaluate(`localStorage.setItem('tocsin.author', '"${name}"')`);
  return watched.page;
}

const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
const dialog = () => page.getByRole('dialog');
const panel = () => page.getByRole('complementary', { name: 'Alert' });
const row = (text: string, on = page) => on.locator('[data-row] [data-main]').filter({ hasText: text });
const activeCount = (on = page) => on.locator('main [role=status] strong').first().textContent();

describe.each(SCREENS)('on %s', (screen, options) => {
  async function check(name: string): Promise<void> {
    expect(await accessibilityViolations(page), name).toEqual([]);
    expect(await horizontalOverflow(page), name).toBeLessThanOrEqual(0);
    await saveScreenshot(page, `${name}, ${screen}`);
  }

  it('a group is acknowledged with one tap, everyone sees it, and a new alert needs another tap', async () => {
    const other = await openAs('omar');
    page = await openAs('jane', '#/alerts', options);
    await expect.poll(() => activeCount()).toBe('3');
    await check('active group');
    await button('Acknowledge DiskFull').click();
    await page.getByText('2 alerts acknowledged as jane.').waitFor();
    await row('acknowledged by jane', other).first().waitFor();
    await expect.poll(() => activeCount(other)).toBe('1');
    await button('Change acknowledgement of DiskFull').waitFor();
    await check('acknowledged group');

    const later = disk('3');
    await postAlerts(notifier.url, [later]);
    await expect.poll(() => activeCount()).toBe('2');
    await button('Acknowledge DiskFull').waitFor();
    await check('new alert in an acknowledged group');
    await postAlerts(notifier.url, toResolved([later]));
    await button('Change acknowledgement of DiskFull').waitFor();
    await button('Undo').click();
    await expect.poll(() => activeCount(other)).toBe('3');
  });

  it('the panel and the dialog fit the screen', async () => {
    page = await openAs('jane', '#/alerts', options);
    await row('HighLoad').click();
    await panel().getByRole('button', { name: 'Acknowledge', exact: true }).click();
    await panel().getByText('Acknowledged by jane').first().waitFor();
    await check('acknowledged alert');
    await button('Change').click();
    await page.getByLabel('Note (optional)').fill('Restarting it, see https://tickets.example.org/OPS-1');
    await check('acknowledge dialog');
    await page.keyboard.press('Enter');
    await panel().getByRole('link', { name: 'https://tickets.example.org/OPS-1' }).first().waitFor();
  });
});

describe('acknowledging', () => {
  it('asks for the name if it is not known, shows it, and lets the next user of the browser change it', async () => {
    page = await openAs('');
    await page.route('**/acknowledgement', (route) => route.fulfill({ status: 503, json: 'Redis is unavailable' }), {
      times: 1,
    });
    await button('Acknowledge HighLoad, node 4').click();
    await dialog().getByText('Acknowledge 1 alert').waitFor();
    await dialog().getByRole('button', { name: 'Acknowledge', exact: true }).click();
    await page.getByText('Enter your name').waitFor();
    await page.getByLabel('Your name').fill('jane');
    await page.keyboard.press('Enter');
    await dialog().getByText('Not acknowledged: Redis is unavailable').waitFor();
    expect(opened[0]?.errors.splice(0)).toEqual([expect.stringContaining('503')]);
    await page.keyboard.press('Enter');
    await page.getByText('1 alert acknowledged as jane.').waitFor();
    await button('Acknowledge DiskFull').click();
    await page.getByText('2 alerts acknowledged as jane.').waitFor();
    await button('Change').click();
    expect(await page.getByLabel('Your name').inputValue()).toBe('jane');
    await page.getByLabel('Your name').fill('omar');
    await page.keyboard.press('Enter');
    await row('acknowledged by omar').first().waitFor();
  });

  it('with a double tap does not acknowledge the group that moves up', async () => {
    page = await openAs('jane');
    await row('HighLoad').waitFor();
    await button('Acknowledge DiskFull').dblclick();
    await row('acknowledged by jane').first().waitFor();
    await expect.poll(() => activeCount()).toBe('1');
    expect(await people()).toEqual(['jane']);
  });

  it('is for the alerts that the row or the panel shows, and leaves the others to those who have them', async () => {
    page = await openAs('jane', `#/alerts?filter=${encodeURIComponent('{node="1"}')}`);
    await button('Acknowledge DiskFull, node 1').click();
    await page.getByText('1 alert acknowledged as jane.').waitFor();
    page = await openAs('omar');
    await expect.poll(() => activeCount()).toBe('2');
    await button('Acknowledge DiskFull').click();
    await page.getByText('1 alert acknowledged as omar.').waitFor();
    expect((await people()).sort()).toEqual(['jane', 'omar']);
    await button('Undo').click();
    await expect.poll(people).toEqual(['jane']);
  });

  it('is undone without ending what the same person has acknowledged before in the group', async () => {
    page = await openAs('jane', `#/alerts?filter=${encodeURIComponent('{node="1"}')}`);
    await button('Acknowledge DiskFull, node 1').click();
    await page.getByText('1 alert acknowledged as jane.').waitFor();
    page = await openAs('jane');
    await expect.poll(() => activeCount()).toBe('2');
    await button('Acknowledge DiskFull').click();
    await expect.poll(() => activeCount()).toBe('1');
    await button('Undo').click();
    await expect.poll(() => activeCount()).toBe('2');
    expect(await people()).toEqual(['jane']);
  });

  it('of all alerts that match the filter first says how many groups they are in', async () => {
    page = await openAs('jane', `#/alerts?filter=${encodeURIComponent('{node!="2"}')}`);
    await page.setViewportSize({ width: 390, height: 844 });
    await button('Filters (1)').click();
    await button('Acknowledge the alerts that match the filter').waitFor();
    expect(await horizontalOverflow(page)).toBeLessThanOrEqual(0);
    await saveScreenshot(page, 'filter, a phone');
    await button('Acknowledge the alerts that match the filter').click();
    await dialog().getByText('Acknowledge 2 alerts in 2 groups').waitFor();
    expect(await people()).toEqual([]);
    await saveScreenshot(page, 'acknowledge filter, a phone');
    await button('Acknowledge').click();
    await page.getByText('2 alerts acknowledged as jane.').waitFor();
    expect(await people()).toEqual(['jane', 'jane']);
    await page.goto(`${notifier.url}/#/alerts`);
    await expect.poll(() => activeCount()).toBe('1');
  });

  it('offers another try if one tap was not enough, also on another page', async () => {
    page = await openAs('jane');
    await page.route('**/acknowledgement', (route) => route.abort(), { times: 1 });
    await button('Acknowledge HighLoad, node 4').click();
    await page.goto(`${notifier.url}/#/status`);
    await page.getByText('HighLoad not acknowledged: The notifier is unreachable.').waitFor();
    expect(opened[0]?.errors.splice(0)).toEqual([expect.stringContaining('ERR_FAILED')]);
    await button('Try again').click();
    await dialog().getByText('Acknowledge 1 alert').waitFor();
    await dialog().getByText('HighLoad', { exact: true }).waitFor();
    await dialog().getByRole('button', { name: 'Acknowledge', exact: true }).click();
    await page.getByText('HighLoad: 1 alert acknowledged as jane.').waitFor();
  });

  it('says who was faster, if someone else taps at the same instant', async () => {
    page = await openAs('jane');
    const tapAs = (by: string, url: string) =>
      fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ by }) });
    await page.route('**/acknowledgement', async (route) => {
      await tapAs('omar', route.request().url());
      await route.continue();
    });
    await button('Acknowledge HighLoad, node 4').click();
    await page.getByText('HighLoad not acknowledged: already acknowledged by omar').waitFor();
    expect(await people()).toEqual(['omar']);
  });

  it('says who was faster while the dialog was open, and does not replace them', async () => {
    page = await openAs('');
    await button('Acknowledge HighLoad, node 4').click();
    await page.getByLabel('Your name').fill('omar');
    const other = await openAs('jane');
    await other.getByRole('button', { name: 'Acknowledge HighLoad, node 4', exact: true }).click();
    await dialog().getByText('Acknowledged by jane').waitFor();
    await page.keyboard.press('Enter');
    await dialog().getByText('Not acknowledged: already acknowledged by jane').waitFor();
    expect(await people()).toEqual(['jane']);
  });

  it('no longer says that it failed once the alerts are acknowledged after all', async () => {
    page = await openAs('');
    const failures = page.getByRole('alert').filter({ hasText: 'The notifier is unreachable' });
    let answer = (): void => undefined;
    /** The request arrives after the web UI has stopped waiting for a response. */
    await page.route('**/acknowledgement', async (route) => {
      const [url, body] = [route.request().url(), route.request().postData()];
      const headers = { 'content-type': 'application/json' };
      answer = () => void fetch(url, { method: 'POST', headers, body });
      await route.abort();
    });
    for (const name of ['HighLoad, node 4', 'DiskFull']) {
      await button(`Acknowledge ${name}`).click();
      // The error appears in the dialog the first time, and in a toast after that.
      if (name !== 'DiskFull') {
        await page.getByLabel('Your name').fill('jane');
        await page.keyboard.press('Enter');
      }
      await failures.waitFor();
      answer();
      await failures.waitFor({ state: 'detached' });
      if (name !== 'DiskFull') await page.keyboard.press('Escape');
    }
    expect((await people()).sort()).toEqual(['jane', 'jane']);
    expect(opened[0]?.errors.splice(0)).toHaveLength(2);
  });

  it('does not undo what someone else has taken over', async () => {
    page = await openAs('jane');
    await button('Acknowledge HighLoad, node 4').click();
    await row('acknowledged by jane').waitFor();
    const [id = ''] = (await groups()).flatMap((group) => (group.acknowledgements ? group.id : []));
    const url = `${notifier.url}/api/tocsin/v1/groups/${id}/acknowledgement`;
    const headers = { 'content-type': 'application/json' };
    await fetch(url, { method: 'POST', headers, body: JSON.stringify({ by: 'omar' }) });
    await row('acknowledged by omar').waitFor();
    await button('Undo').click();
    await page.getByText('Still acknowledged: omar has taken over.').waitFor();
    expect(await people()).toEqual(['omar']);
  });

  it('with the keyboard has a note and an end; someone else can take over or unacknowledge', async () => {
    page = await openAs('jane');
    await row('HighLoad').focus();
    await page.keyboard.press('a');
    await page.getByLabel('Note (optional)').fill('looking at it');
    await button('For 1 h').click();
    await page.getByText('1 alert acknowledged as jane.').waitFor();
    const [acknowledgement] = (await groups()).flatMap((group) => group.acknowledgements ?? []);
    expect(acknowledgement).toMatchObject({ by: 'jane', note: 'looking at it' });
    expect(Math.round((acknowledgement!.until! - acknowledgement!.at) / 1_000)).toBe(3_600);

    page = await openAs('omar');
    await button('Change acknowledgement of HighLoad, node 4').click();
    await dialog()
      .getByText(/^Acknowledged by jane, \d+s ago, until .+: looking at it$/)
      .waitFor();
    await dialog().getByRole('button', { name: 'Acknowledge', exact: true }).click();
    await row('acknowledged by omar').waitFor();
    await button('Change acknowledgement of HighLoad, node 4').click();
    await button('Unacknowledge').click();
    await button('Acknowledge HighLoad, node 4').waitFor();
  });
});

describe('acknowledged alerts', () => {
  it('are found by a filter, and are in timeline, chart and history', async () => {
    page = await openAs('jane');
    await button('Acknowledge HighLoad, node 4').click();
    await row('acknowledged by jane').waitFor();
    await page.getByRole('link', { name: '1 acknowledged' }).click();
    await row('DiskFull').first().waitFor({ state: 'detached' });
    await row('HighLoad').click();
    await panel().getByRole('listitem').filter({ hasText: 'jane acknowledged' }).first().waitFor();
    await panel().getByRole('button', { name: 'All events' }).click();
    await panel()
      .getByRole('img', { name: /^Acknowledged: acknowledged .+ to/ })
      .waitFor();
    await page.goto(`${notifier.url}/#/history`);
    await page
      .getByRole('listitem')
      .filter({ hasText: /HighLoad.*jane acknowledged after/ })
      .first()
      .waitFor();
  });
});
