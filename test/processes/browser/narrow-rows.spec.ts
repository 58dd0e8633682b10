import type { FiringGroups } from '@tocsin/api/acknowledgements';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { Started } from '../../support/started';
import { startStandalone, type Tocsin } from '../../support/tocsin';
import { WebhookSink } from '../../support/webhook-sink';
import { openPage, startBrowser } from './browser';
import { saveScreenshot } from './page-checks';

const LONG_NAME = 'DiskWillFillInTheNextFourHoursOnAPostgresPrimaryWithAVeryLongName';
const phone = { width: 390, height: 844 };
const desktop = { width: 1440, height: 900 };

const started = new Started();
let tocsin: Tocsin;
let browser: Browser;

beforeAll(async () => {
  const rejecting = await started.add(WebhookSink.start());
  await rejecting.behave({ kind: 'status', status: 400 });
  [tocsin, browser] = await Promise.all([
    started.add(
      startStandalone({
        config: `
route:
  { receiver: database-on-call, group_by: [alertname, cluster], group_wait: 0s, routes: [
    { matchers: [severity="info"], receiver: database-on-call, active_time_intervals: [office-hours] },
    { receiver: payments-pager, continue: true }, { receiver: database-on-call }] }
receivers: [{ name: database-on-call }, { name: payments-pager, webhook_configs: [{ url: '${rejecting.url}' }] }]
time_intervals: [{ name: office-hours, time_intervals: [{ years: ['1999'] }] }]
`,
        rules: `groups: [{ name: disks, rules: [{ alert: ${LONG_NAME}, expr: vector(1) > 2 }] }]`,
      }),
    ),
    startBrowser(),
  ]);
  const ofGroup = (alertname: string, severity: string) =>
    ['1', '2'].map((node) => anAlert({ alertname, severity, cluster: 'eu1', node }));
  await postAlerts(tocsin.url, [
    ...ofGroup('CertificateExpires', 'info'),
    ...ofGroup('BackupFailed', 'warning'),
    ...ofGroup(LONG_NAME, 'critical'),
  ]);
  const { groups } = (await (await fetch(`${tocsin.url}/api/tocsin/v1/groups`)).json()) as FiringGroups;
  for (const { id, labels } of groups) {
    if (labels['alertname'] !== 'BackupFailed') continue;
    const headers = { 'content-type': 'application/json' };
    const url = `${tocsin.url}/api/tocsin/v1/groups/${id}/acknowledgement`;
    await fetch(url, { method: 'POST', headers, body: JSON.stringify({ by: 'dave' }) });
  }
});
afterAll(async () => {
  await browser.close();
  await started.stopAll();
});

async function look(viewport: typeof phone, address: string, check: (page: Page) => Promise<void>): Promise<void> {
  const { page, errors } = await openPage(browser, `${tocsin.url}/${address}`, { viewport });
  await check(page);
  await saveScreenshot(page, `narrow rows, ${viewport.width}, ${address.replace(/\W+/g, ' ')}`);
  expect(errors).toEqual([]);
  await page.context().close();
}

const header = (page: Page, name: string) => page.locator('[data-row] [aria-expanded]').filter({ hasText: name });

/** Whether the text in a group's header is cut off. */
const isCutOff = (page: Page, name: string, text: string): Promise<boolean> =>
  page.evaluate<boolean>(`(() => {
    const headers = [...document.querySelectorAll('[data-row] [aria-expanded]')];
    const header = headers.find(({ textContent }) => textContent.includes(${JSON.stringify(name)}));
    const nodes = document.createTreeWalker(header, NodeFilter.SHOW_TEXT);
    while (nodes.nextNode().data !== ${JSON.stringify(text)});
    const range = document.createRange();
    range.selectNodeContents(nodes.currentNode);
    const { right } = range.getBoundingClientRect();
    for (let box = nodes.currentNode.parentElement; box !== header; box = box.parentElement)
      if (getComputedStyle(box).overflowX !== 'visible' && box.getBoundingClientRect().right < right - 0.5) return true;
    return false;
  })()`);

describe('narrow rows', () => {
  it('of muted groups keep clear of their buttons', () =>
    look(phone, '#/alerts', async (page) => {
      const row = header(page, 'CertificateExpires');
      await row.waitFor();
      const age = await row.locator('time').boundingBox();
      const button = await page.getByRole('button', { name: 'Acknowledge CertificateExpires' }).boundingBox();
      expect(age!.x + age!.width).toBeLessThanOrEqual(button!.x);
    }));

  it('show who has acknowledged a group', () =>
    look(phone, '#/alerts', async (page) => {
      await header(page, 'BackupFailed').getByText('dave').waitFor();
      expect(await isCutOff(page, 'BackupFailed', 'dave')).toBe(false);
    }));

  it('show the labels of a group rather than its long name and its receivers', () =>
    look(desktop, '#/alerts', async (page) => {
      const row = header(page, LONG_NAME);
      await row.getByText('notification failed').waitFor();
      await header(page, 'BackupFailed').click();
      await page.locator('[data-alert] [data-main]').first().click();
      await page.getByRole('complementary', { name: 'Alert' }).waitFor();
      expect(await isCutOff(page, LONG_NAME, 'eu1')).toBe(false);
    }));

  it('of rules break long names', () =>
    look(phone, '#/rules', async (page) => {
      const name = page.getByText(LONG_NAME);
      await name.waitFor();
      const { x = 0, width = Infinity } = (await name.boundingBox()) ?? {};
      expect(x + width).toBeLessThanOrEqual(phone.width);
    }));
});
