import type { Overrides } from '@tocsin/api/overrides';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { DB_POLICY, formatPeople, SHIFT_CONFIG } from '../../in-process/support/shift-run';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { WebhookSink } from '../../support/webhook-sink';
import { openPage, startBrowser, type WatchedPage } from './browser';
import { checkLayout } from './page-checks';

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true };

const started = new Started();
let tocsin: Tocsin;
let browser: Browser;
let opened: WatchedPage;

beforeAll(async () => {
  const sink = await started.add(WebhookSink.start());
  const directory = await started.add(new TempDirectory());
  const start = new Date(Date.now() - 2 * 24 * 3_600_000).toISOString().slice(0, 10);
  const schedules = `schedules: { db: { rotations: [{ people: [alice, bob, carol], start: ${start} 09:00 }] } }\n`;
  const policy = DB_POLICY.replace('}] }', '}, { after: 10m, notify: [person: dave] }] }');
  const flags = [`--oncall.file=${directory.write('oncall.yml', formatPeople(sink.url) + schedules + policy)}`];
  [tocsin, browser] = await Promise.all([started.add(startNotifier({ config: SHIFT_CONFIG, flags })), startBrowser()]);
});
afterAll(async () => {
  await browser.close();
  await started.stopAll();
});
afterEach(async () => {
  expect(opened.errors).toEqual([]);
  await opened.page.context().close();
});

async function openAs(name: string, options: object = {}): Promise<Page> {
  opened = await openPage(browser, 'about:blank', options);
  await opened.page.addInitScript(`localStorage.setItem('tocsin.author', '"${name}"')`);
  await opened.page.goto(`${tocsin.url}/#/on-call`);
  return opened.page;
}

async function listOverrides(): Promise<string[]> {
  const { overrides } = (await (await fetch(`${tocsin.url}/api/tocsin/v1/overrides`)).json()) as Overrides;
  return overrides.map(({ person, insteadOf, by }) => `${person} for ${insteadOf} by ${by}`).sort();
}

describe('the On call screen', () => {
  it('takes over a shift with two taps on a phone, warns without blocking, and expires the override', async () => {
    const page = await openAs('dave', PHONE);
    await page.getByRole('button', { name: 'Take over', exact: true }).first().tap();
    await page.getByRole('dialog').getByText('dave is then in steps 1 and 2 of db').waitFor();
    const submit = page.getByRole('button', { name: /^Take over until / });
    expect((await submit.boundingBox())!.y).toBeLessThan(PHONE.viewport.height - 44);
    await submit.tap();
    await page.getByText('You are on call for db').waitFor();
    expect(await listOverrides()).toEqual(['dave for null by dave']);

    await page.getByRole('button', { name: 'Expire' }).click();
    await page.getByText('You are on call for db').waitFor({ state: 'hidden' });
    expect(await listOverrides()).toEqual([]);
    await page.getByRole('button', { name: 'Take over', exact: true }).first().click();
    await page.getByRole('dialog').getByText('dave is then in steps 1 and 2 of db').waitFor();
    await checkLayout(page, 'take over');
  });

  it("swaps a shift for the next person's, and links to the user's calendar", async () => {
    const page = await openAs('bob');
    const calendar = await page.getByRole('link', { name: 'Add to calendar' }).getAttribute('href');
    expect(calendar).toContain(`${tocsin.url}/a/calendar.ics?person=bob&signature=`);
    await page.getByRole('button', { name: 'Swap', exact: true }).first().click();
    await page.getByRole('dialog').getByText('carol gets a message').waitFor();
    await checkLayout(page, 'swap');
    await page.getByRole('button', { name: 'Swap shifts' }).click();
    await page.getByRole('list', { name: 'Overrides' }).getByText('carol instead of bob').waitFor();
    expect(await listOverrides()).toEqual(['bob for carol by bob', 'carol for bob by bob']);
    await checkLayout(page, 'swapped');
  });

  it('asks for the name before a swap, and adds an override for someone else', async () => {
    const page = await openAs('');
    await page.getByRole('button', { name: 'Swap', exact: true }).click();
    await page.getByRole('dialog').getByLabel('Your name').selectOption('alice');
    await page.getByRole('button', { name: 'Swap shifts' }).waitFor();
    await page.getByRole('button', { name: 'Cancel' }).click();
    await page.getByRole('button', { name: 'Add override' }).click();
    await page.getByLabel('Who is on call').selectOption('dave');
    await page.getByRole('dialog').getByRole('button', { name: 'Add override' }).click();
    await expect.poll(listOverrides).toContain('dave for null by alice');
  });
});
