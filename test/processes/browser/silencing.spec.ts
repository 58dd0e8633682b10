import type { Silence } from '@tocsin/api/silences';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { openPage, startBrowser, type WatchedPage } from './browser';
import { accessibilityViolations, horizontalOverflow, saveScreenshot, SCREENS } from './page-checks';

const config = `
route: { receiver: team, group_by: [alertname], routes: [{ matchers: [alertname="Nightly"], receiver: team, active_time_intervals: [never] }] }
receivers: [{ name: team }]
time_intervals: [{ name: never, time_intervals: [{ years: ['1999'] }] }]
`;
const disks = ['1', '2', '10'].map((node) =>
  anAlert({ alertname: 'DiskFull', severity: 'critical', team: 'db', node }),
);
const load = anAlert({ alertname: 'HighLoad', severity: 'warning', team: 'web', node: '4' });
const nightly = anAlert({ alertname: 'Nightly', severity: 'critical', team: 'db', node: '5' });

let notifier: Tocsin;
let browser: Browser;
let opened: WatchedPage;
let page: Page;

beforeAll(async () => {
  // Browsers have no `navigator.clipboard` on a page from this name over plain HTTP.
  [notifier, browser] = await Promise.all([
    startNotifier({ config }),
    startBrowser(['--host-resolver-rules=MAP tocsin.test 127.0.0.1']),
  ]);
  await postAlerts(notifier.url, [...disks, load, nightly]);
});
afterAll(async () => {
  await browser.close();
  await notifier.stop();
});
afterEach(async () => {
  expect(opened.errors).toEqual([]);
  await page.context().close();
  for (const { id } of await silences('active'))
    await fetch(`${notifier.url}/api/v2/silence/${id}`, { method: 'DELETE' });
});

async function open(address = '#/alerts', options: BrowserContextOptions = {}, url = notifier.url): Promise<void> {
  opened = await openPage(browser, `${url}/${address}`, options);
  page = opened.page;
}

async function silences(state: Silence['status']['state']): Promise<readonly Silence[]> {
  const all = (await (await fetch(`${notifier.url}/api/v2/silences`)).json()) as readonly Silence[];
  return all.filter(({ status }) => status.state === state);
}

const matchersOf = ({ matchers }: Silence): string =>
  matchers
    .map(({ name, value }) => `${name}=${value}`)
    .toSorted()
    .join(' ');
const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
const dialog = () => page.getByRole('dialog');
const panel = () => page.getByRole('complementary', { name: 'Alert' });
const row = (text: string) => page.locator('[data-row] [data-main]').filter({ hasText: text });
const activeCount = (): Promise<string | null> => page.locator('main [role=status] strong').first().textContent();

async function rememberAuthor(): Promise<void> {
  await page.evaluate(`localStorage.setItem('tocsin.author', '"jane"')`);
}

async function silenceHighLoad(comment: string): Promise<void> {
  const silence = {
    matchers: [{ name: 'alertname', value: 'HighLoad', isRegex: false }],
    startsAt: new Date().toISOString(),
    endsAt: new Date(Date.now() + 3_600_000).toISOString(),
    createdBy: 'jane',
    comment,
  };
  await saveSilence(silence);
}

async function saveSilence(silence: object): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const body = JSON.stringify(silence);
  expect((await fetch(`${notifier.url}/api/v2/silences`, { method: 'POST', headers, body })).status).toBe(200);
}

describe.each(SCREENS)('on %s', (screen, options) => {
  async function check(name: string): Promise<void> {
    expect(await accessibilityViolations(page), name).toEqual([]);
    expect(await horizontalOverflow(page), name).toBeLessThanOrEqual(0);
    // The content has a scroll bar of its own.
    const overflow = `(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)(document.querySelector('main'))`;
    expect(await page.evaluate(overflow), name).toBe(0);
    await saveScreenshot(page, `${name}, ${screen}`);
  }

  it('a group is silenced with two clicks, and that can be undone', async () => {
    await open('#/alerts', options);
    await rememberAuthor();
    await expect.poll(activeCount).toBe('4');
    await button('Silence DiskFull').click();
    await dialog().getByText('Silence 3 alerts').waitFor();
    await check('silence dialog');
    await button('1 h').click();
    await page.getByText('3 alerts silenced for 1 h.').waitFor();
    await expect.poll(activeCount).toBe('1');
    await check('silenced group');
    const [silence] = await silences('active');
    expect(matchersOf(silence!)).toBe('alertname=DiskFull');
    expect(silence?.createdBy).toBe('jane');
    await button('Undo').click();
    await expect.poll(activeCount).toBe('4');
  });

  it('the silence form with the labels that identify an alert fits the screen', async () => {
    await open('#/alerts', options);
    await row('DiskFull').first().waitFor();
    await row('HighLoad').focus();
    await page.keyboard.press('s');
    await page.getByRole('link', { name: 'More options' }).click();
    await button('Create silence').waitFor();
    const { y = 0, height = 0 } = (await button('Create silence').boundingBox()) ?? {};
    expect(y + height).toBeLessThanOrEqual(options.viewport.height);
    await check('silence form');
  });
});

describe('a silence', () => {
  it('of an alert has the labels that identify it, lasts until it resolves, and shows that', async () => {
    const later = anAlert({ alertname: 'Later', severity: 'critical', team: 'db', node: '7' });
    await postAlerts(notifier.url, [later]);
    await open();
    await row('Later').click();
    await panel().getByRole('button', { name: 'Silence', exact: true }).click();
    await button('Until resolved').click();
    await page.getByText('Enter your name').waitFor();
    await page.getByLabel('Your name').fill('jane');
    await button('Until resolved').click();
    await page.getByText('1 alert silenced until resolved.').waitFor();
    expect((await silences('active')).map(matchersOf)).toEqual(['alertname=Later node=7 severity=critical team=db']);
    await page.getByRole('link', { name: 'Show' }).click();
    await page.getByText('expires when resolved', { exact: true }).waitFor();
    await postAlerts(notifier.url, toResolved([later]));
    await page.getByText(/^expired \d+s ago$/).waitFor();
  });

  it('of the filter has its matchers, and is expired in its panel', async () => {
    await open(`#/alerts?filter=${encodeURIComponent('{team="db",severity="critical"}')}`);
    await rememberAuthor();
    await button('Silence the alerts that match the filter').click();
    await button('4 h').click();
    await page.getByText('4 alerts silenced for 4 h.').waitFor();
    expect((await silences('active')).map(matchersOf)).toEqual(['severity=critical team=db']);
    await page.goto(`${notifier.url}/#/silences`);
    await page.route('**/api/v2/silence/*', (route) => route.abort(), { times: 1 });
    await page.getByRole('list', { name: 'Active and scheduled silences' }).getByRole('link').first().click();
    await button('Expire').click();
    await button('Expire now').click();
    await page.getByText(/^Not expired: /).waitFor();
    expect(opened.errors.splice(0)).toEqual([expect.stringContaining('ERR_FAILED')]);
    await button('Expire').click();
    await button('Expire now').click();
    await page.getByText('No active silences').waitFor();
    expect(await silences('active')).toEqual([]);
  });
});

describe('the silence form', () => {
  it('says that someone has changed the silence meanwhile, and can load the change', async () => {
    await silenceHighLoad('one');
    const [silence] = await silences('active');
    await open(`#/silences/${silence!.id}/edit`);
    await page.getByLabel('Comment').fill('two');
    await saveSilence({ ...silence!, endsAt: new Date(Date.now() + 8 * 3_600_000).toISOString() });
    await page.getByText(/^Someone changed this silence at/).waitFor();
    await button('Overwrite their version').waitFor();
    await button('Load their version').click();
    await page.getByLabel('Comment').fill('two');
    await button('Save').click();
    await page.getByText('expires in 7h 59m').waitFor();
  });

  it('does not start a silence now because a part of its start is missing', async () => {
    const start = new Date(Date.now() + 86_400_000).toISOString();
    await open(`#/silences/new?filter=${encodeURIComponent('{team="db"}')}&start=${start}&author=jane`);
    await page.getByLabel('Start (default: now)').focus();
    await page.keyboard.press('End');
    await page.keyboard.press('Backspace');
    await page.keyboard.press('Enter');
    await page.getByLabel('Creator').focus();
    await button('Create silence').click();
    await page.getByText(/^starts at/).waitFor();
    expect(await silences('active')).toEqual([]);
    for (const { id } of await silences('pending'))
      await fetch(`${notifier.url}/api/v2/silence/${id}`, { method: 'DELETE' });
  });
});

describe('a recurring silence', () => {
  it('is created, skipped, and stopped on a phone', async () => {
    const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, timezoneId: 'Europe/Berlin' };
    await open(`#/silences/new?filter=${encodeURIComponent('{job="backup"}')}&author=jane&comment=Patches`, phone);
    // The series must not be under way, so it runs on a day that is neither today nor yesterday.
    const inThreeDays = new Date(Date.now() + 3 * 86_400_000);
    const weekday = inThreeDays.toLocaleDateString('en', { weekday: 'long', timeZone: 'Europe/Berlin' });
    await page.getByText('Weekly', { exact: true }).tap();
    await button('Tue').tap();
    await button(weekday.slice(0, 3)).tap();
    await page.getByLabel('From', { exact: true }).fill('03:30');
    const nextTimes = page.getByRole('list', { name: 'Next times' }).locator('b');
    await expect.poll(() => nextTimes.count()).toBe(3);
    const [first, second] = await nextTimes.allTextContents();
    expect(first).toMatch(new RegExp(`^${weekday.slice(0, 3)} .*03:30 to 04:00$`));
    expect(await accessibilityViolations(page)).toEqual([]);
    expect(await horizontalOverflow(page)).toBeLessThanOrEqual(0);
    await saveScreenshot(page, 'recurring silence form, phone');

    await button('Create recurring silence').tap();
    await button('Skip next').tap();
    await expect.poll(() => nextTimes.first().textContent()).toBe(second);
    const annotations = { tocsin_repeat: `30 3 * * ${weekday.slice(0, 3).toLowerCase()}` };
    expect(await silences('pending')).toMatchObject([{ annotations }]);
    expect(await accessibilityViolations(page)).toEqual([]);

    await button('Silences').tap();
    await page.getByRole('listitem').getByText(`every ${weekday} 03:30 Europe/Berlin`).waitFor();
    await page.getByRole('link', { name: 'Patches' }).tap();
    await button('Stop repeating').tap();
    await button('Stop the series').tap();
    await page.getByRole('link', { name: 'Recreate', exact: true }).waitFor();
    expect(await silences('pending')).toEqual([]);
  });
});

describe('in Safari, where pressing a button takes the focus away', () => {
  it('a silence is expired in its panel', async () => {
    await silenceHighLoad('one');
    await open('#/silences');
    await page.evaluate(
      `addEventListener('mousedown', (event) => event.defaultPrevented || document.activeElement.blur())`,
    );
    await page.getByRole('link', { name: 'one', exact: true }).first().click();
    await button('Expire').click();
    await button('Expire now').click();
    await page.getByText('No active silences').waitFor();
  });
});

describe('suppressed alerts', () => {
  it('are not counted anywhere, even if a time interval mutes them', async () => {
    await open();
    await expect.poll(activeCount).toBe('4');
    await page.getByText('· 1 muted').waitFor();
    await row('Nightly').getByText('muted', { exact: true }).waitFor();
    expect(await row('Nightly').getAttribute('data-severity')).toBe('suppressed');
    await button('critical 3').waitFor();
    const icon = () => page.locator('link[rel=icon]').getAttribute('href');
    await waitFor('the icon with the number', async () =>
      decodeURIComponent((await icon()) ?? '').includes('>4</text>'),
    );
  });
});

describe('the keyboard', () => {
  it('continues in the panel of an alert, and Esc returns to its row', async () => {
    await open();
    await row('HighLoad').focus();
    await page.keyboard.press('Enter');
    await panel().waitFor();
    const hasFocus = (selector: string) => page.evaluate(`document.activeElement.matches(${JSON.stringify(selector)})`);
    await waitFor('the focus in the panel', () => hasFocus('aside'));
    await expect.poll(() => page.title()).toBe('HighLoad · Tocsin');
    await page.keyboard.press('Escape');
    await waitFor('the focus in the row', () => hasFocus('[data-alert] [data-main]'));
    await expect.poll(() => page.title()).toBe('Alerts · Tocsin');
    await page.keyboard.press('s');
    await dialog().getByText('Silence 1 alert').waitFor();
    await button('alertname="HighLoad"').waitFor();
    await page.keyboard.press('Escape');
    await dialog().waitFor({ state: 'detached' });
    await page.keyboard.press('w');
    await panel().getByRole('heading', { name: 'Notifications' }).waitFor();
  });
});

describe('the filter', () => {
  it('selects several values of a label', async () => {
    await open();
    await button('db 3').click();
    await expect.poll(activeCount).toBe('3');
    await button('web 1').click();
    await expect.poll(activeCount).toBe('4');
    await page.getByRole('main').getByText('team=~"db|web"').waitFor();
    await button('db 3').click();
    await expect.poll(activeCount).toBe('1');
  });

  it('says what is wrong with a matcher', async () => {
    await open();
    await page.getByLabel('Filter alerts').fill('severity~"crit.*"');
    await page.keyboard.press('Enter');
    await page.getByText('bad matcher format: severity~"crit.*"').waitFor();
    await expect.poll(activeCount).toBe('4');
  });
});

describe('over plain HTTP', () => {
  it('the link to an alert is copied, which the button confirms', async () => {
    const url = notifier.url.replace('127.0.0.1', 'tocsin.test');
    await open('#/alerts', {}, url);
    expect(await page.evaluate('isSecureContext')).toBe(false);
    const copied = async (): Promise<string> => {
      await page.getByLabel('Filter alerts').fill('');
      await page.keyboard.press('Control+V');
      return page.getByLabel('Filter alerts').inputValue();
    };
    await row('HighLoad').click();
    await button('More about this alert').click();
    await page.getByRole('menuitem', { name: 'Copy link' }).click();
    await page.getByRole('menuitem', { name: 'Copied' }).waitFor();
    // An open menu takes the focus back.
    await page.keyboard.press('Escape');
    await page.getByRole('menu').waitFor({ state: 'detached' });
    expect(await copied()).toMatch(/\/#\/alerts\?alert=[0-9a-f]{16}$/);
  });
});

describe('the menu on a phone', () => {
  it('has all pages', async () => {
    await open('#/alerts', { viewport: { width: 390, height: 844 } });
    await page.getByRole('navigation').getByRole('button', { name: 'More' }).click();
    await page.getByRole('dialog').getByRole('link', { name: 'Status' }).click();
    await page.getByRole('heading', { name: 'Status' }).waitFor();
    await expect.poll(() => page.title()).toBe('Status · Tocsin');
  });
});

describe('the panel of an alert', () => {
  it('is closed by "back" in the browser, which keeps the filter', async () => {
    await open();
    await button('web 1').click();
    await row('HighLoad').click();
    await panel().waitFor();
    await page.goBack();
    await panel().waitFor({ state: 'detached' });
    await expect.poll(activeCount).toBe('1');
  });

  it('explains the alert again when its state changes', async () => {
    await open();
    await row('HighLoad').click();
    await panel().getByText('Firing since').first().waitFor();
    await panel().getByRole('heading', { name: 'Notifications' }).click();
    // Otherwise the periodic update would show it, too.
    await page.evaluate('for (let id = 1; id < 10_000; id++) clearInterval(id); window.setInterval = () => 0');
    for (const comment of ['one', 'two']) await silenceHighLoad(comment);
    await panel().getByRole('heading', { name: 'All matching silences' }).waitFor();
  });
});
