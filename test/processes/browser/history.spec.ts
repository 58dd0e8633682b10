import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert, toResolved } from '../../support/alerts';
import { Started } from '../../support/started';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';
import { openPage, startBrowser, type WatchedPage } from './browser';
import { accessibilityViolations, checkLayout, horizontalOverflow, saveScreenshot, SCREENS } from './page-checks';

const started = new Started();
const disk = {
  ...anAlert({ alertname: 'DiskFull', severity: 'critical', node: 'db-3' }, { startsAtMs: Date.now() - 60_000 }),
  annotations: { summary: 'Disk of db-3 is full' },
};
const load = anAlert({ alertname: 'HighLoad', severity: 'warning', node: 'web-1' });
const rejected = anAlert({ alertname: 'Rejected', severity: 'critical', node: 'db-4' });

let pager: WebhookSink;
let notifier: Tocsin;
let browser: Browser;
let opened: WatchedPage;
let page: Page;

beforeAll(async () => {
  const team = await started.add(WebhookSink.start());
  pager = await started.add(WebhookSink.start());
  await pager.behave({ kind: 'status', status: 400 });
  const config = `
route:
  { receiver: team, group_by: [alertname], group_wait: 1s, group_interval: 2s, routes: [
    { matchers: [alertname="Rejected"], receiver: pager, group_interval: 1h },
    { matchers: [alertname="HighLoad"], receiver: team, continue: true },
    { matchers: [alertname="HighLoad"], receiver: on-call }] }
receivers:
  - { name: team, webhook_configs: [{ url: '${team.url}' }] }
  - { name: pager, webhook_configs: [{ url: '${pager.url}' }] }
  - { name: on-call }
  - { name: bob, webhook_configs: [{ url: '${team.url}' }] }
escalation_policies: { on-call: { steps: [{ notify: [receiver: bob] }] } }
`;
  notifier = await started.add(startNotifier({ config }));
  browser = await startBrowser();
  await started.add({ stop: () => browser.close() });
  await postAlerts(notifier.url, [disk, load, rejected]);
  const isNotified = (name: string) => team.accepted.some(({ body }) => body.groupLabels['alertname'] === name);
  await waitFor('the notifications', () => isNotified('DiskFull') && isNotified('HighLoad'));
  await postAlerts(notifier.url, toResolved([disk]));
  await waitFor('the resolved notification', () => team.accepted.some(({ body }) => body.status === 'resolved'));
});
afterAll(() => started.stopAll());

beforeEach(async () => {
  opened = await openPage(browser, `${notifier.url}/#/alerts`);
  page = opened.page;
});
afterEach(async () => {
  expect(opened.errors).toEqual([]);
  await page.context().close();
});

/** Responds as if the minute after which resolved alerts are deleted had passed. */
async function forgetAlerts(): Promise<void> {
  await page.route('**/api/tocsin/v1/explain', async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, json: { ...((await response.json()) as object), alert: null } });
  });
}

const entry = (text: string | RegExp) => page.getByRole('listitem').filter({ hasText: text });
const panel = () => page.getByRole('complementary', { name: 'Alert' });

describe('the history', () => {
  it('has a row for each alert with its outcome and receivers, by label and receiver', async () => {
    await page.goto(`${notifier.url}/#/history`);
    await entry(/HighLoad.*still firing.*bob/).waitFor();
    await entry(/Rejected.*pager not notified/).waitFor();
    await entry(/DiskFull.*db-3.*resolved by itself.*team/).waitFor();
    await page.getByLabel('Filter history').fill('node="db-3"');
    await page.keyboard.press('Enter');
    await entry(/HighLoad/).waitFor({ state: 'detached' });
    await entry(/DiskFull/).waitFor();
    await page.goto(`${notifier.url}/#/history?receiver=pager`);
    await entry(/pager/).waitFor();
    await expect.poll(() => entry('team').count()).toBe(0);
  });

  it.each([390, 1360])('says who was paged last night after two clicks, at a width of %i', async (width) => {
    // In this time zone, it is now between 03:00 and 04:00.
    const hours = ((new Date().getUTCHours() + 11) % 24) - 14;
    const options = { timezoneId: `Etc/GMT${hours < 0 ? '' : '+'}${hours}`, viewport: { width, height: 844 } };
    const night = (await openPage(browser, `${notifier.url}/#/alerts`, options)).page;
    await night.getByRole('link', { name: 'History' }).click();
    await night.getByRole('button', { name: 'Last night' }).click();
    await night
      .getByText(/18:00 – 08:00/)
      .filter({ visible: true })
      .waitFor();
    await night
      .getByRole('region', { name: 'Pages by person' })
      .filter({ hasText: /bob.*1 page/ })
      .waitFor();
    await night.getByRole('button', { name: 'People only' }).click();
    await expect
      .poll(() => night.locator('main li').allTextContents())
      .toEqual([expect.stringMatching(/HighLoad.*bob/)]);
    await night.context().close();
  });

  it('leads to Explain, which offers alerts to choose from', async () => {
    await page.goto(`${notifier.url}/#/history`);
    await page.getByRole('link', { name: 'Why was I (not) notified?' }).click();
    await page.getByRole('heading', { name: 'Notification failed' }).waitFor();
    await page.getByRole('link', { name: 'Rejected' }).first().click();
    await panel().getByRole('heading', { name: 'Notifications' }).click();
    await page.locator('samp', { hasText: 'unexpected status code 400' }).waitFor();
  });

  it('leads to a resolved alert with its labels, annotations, duration and notifications', async () => {
    await page.goto(`${notifier.url}/#/history`);
    await page.getByRole('link', { name: 'DiskFull' }).click();
    await panel()
      .getByText(/Resolved at .*, was firing for 1m$/)
      .waitFor();
    await panel().getByText('Disk of db-3 is full').waitFor();
    await panel().getByRole('heading', { name: 'Labels' }).click();
    await panel().getByRole('button').getByText('db-3', { exact: true }).waitFor();
  });

  it('has the notifications of an alert that the notifier has deleted', async () => {
    await forgetAlerts();
    await page.goto(`${notifier.url}/#/history`);
    await page.getByRole('link', { name: 'DiskFull' }).click();
    await panel().getByRole('listitem').filter({ hasText: 'team notified that it ended' }).waitFor();
    const story = await panel().getByRole('listitem').allInnerTexts();
    expect(story.map((text) => text.replace(/^\d\d:\d\d\s+/, '')).filter((text) => !/\d/.test(text))).toEqual([
      'Started firing',
      'team notified',
      'Resolved',
      'team notified that it ended',
    ]);
    await panel().getByRole('button', { name: 'All events' }).click();
    await panel().getByText('notification due: first notification').waitFor();
  });

  it.each([390, 1360])('keeps an alert in the history, at a width of %i', async (width) => {
    await page.setViewportSize({ width, height: 844 });
    await page.goto(`${notifier.url}/#/history?people=true`);
    await page.getByRole('link', { name: 'HighLoad' }).click();
    await panel().getByRole('heading', { name: 'HighLoad', exact: true }).waitFor();
    expect(page.url()).toMatch(/#\/history\?people=true&alert=/);
    await checkLayout(page, `history with an alert, ${width}`);
    await page.setViewportSize({ width, height: 844 });
    await panel()
      .getByRole('button', { name: width === 390 ? 'History' : 'Close' })
      .click();
    await entry(/HighLoad/).waitFor();
    expect(page.url()).toMatch(/#\/history\?people=true$/);
  });

  it('opens the short dialog for the link Silence of a notification', async () => {
    await page.goto(`${notifier.url}/#/alerts?alert=${fingerprint(load.labels)}&silence=1`);
    await page.getByRole('dialog', { name: 'Silence 1 alert' }).getByRole('button', { name: '1 h' }).waitFor();
  });

  it('shows the past alerts of a group to which a notification links', async () => {
    await page.goto(`${notifier.url}/#/alerts?receiver=team&filter=%7Balertname%3D%22DiskFull%22%7D`);
    await page.getByRole('heading', { name: 'Past alerts' }).waitFor();
    await entry(/DiskFull.*resolved/).waitFor();
    await page.goto(`${notifier.url}/#/alerts?receiver=other&filter=%7Balertname%3D%22DiskFull%22%7D`);
    await page.getByText('No entries found').waitFor();
  });

  it('does not count an alert that still fires as past', async () => {
    await page.goto(`${notifier.url}/#/alerts?receiver=bob`);
    await page.getByText('No entries found').waitFor();
  });
});

describe('pages with a failed notification', () => {
  it.each(SCREENS)('are accessible and fit the window: %s', async (screen, { colorScheme, viewport }) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    await forgetAlerts();
    const list = (await (await fetch(`${notifier.url}/api/tocsin/v1/timeline?kind=received`)).json()) as {
      events: { detail: { alerts?: { fingerprint: string }[] } }[];
    };
    const [resolved] = list.events.flatMap(({ detail }) => detail.alerts ?? []);
    const addresses = {
      alerts: '#/alerts',
      history: '#/history',
      'resolved alert': `#/alerts?alert=${resolved?.fingerprint}`,
      'resolved group': '#/alerts?receiver=team&filter=%7Balertname%3D%22DiskFull%22%7D',
    };
    for (const [name, address] of Object.entries(addresses)) {
      await page.goto(`${notifier.url}/${address}`);
      await page.getByText('No one was notified').waitFor();
      await page.getByText('Rejected').first().waitFor();
      await waitFor('the content of the page', () =>
        page.evaluate(`/^(?!.*Loading).{60}/s.test(document.querySelector('main').textContent)`),
      );
      expect(await accessibilityViolations(page), name).toEqual([]);
      expect(await horizontalOverflow(page), name).toBeLessThanOrEqual(0);
      await saveScreenshot(page, `${name}, ${screen}`);
    }
  });

  it('mark the alert and count the notification, until the alert reaches someone', async () => {
    await page.getByRole('button', { name: /Rejected.*no one notified/ }).waitFor();
    await page.getByRole('link', { name: 'Receivers 1 failed' }).waitFor();
    await page.getByRole('button', { name: 'undelivered 1' }).click();
    await expect.poll(() => page.locator('main [role=status] strong').textContent()).toBe('1');
    await pager.behave({ kind: 'accept' });
    await page.getByRole('link', { name: 'Receivers 1 failed' }).click();
    await page.getByRole('button', { name: 'Retry' }).click();
    await page.getByText('No one was notified').waitFor({ state: 'detached' });
    await page.getByRole('navigation').getByRole('link', { name: 'Receivers', exact: true }).waitFor();
  });
});

describe('alerts that the API has rejected', () => {
  it('are listed in History with their sender and reason, and can be filtered by label', async () => {
    const body = JSON.stringify([{ labels: { alertname: 'BadLink' }, generatorURL: 'grafana.example.com/explore' }]);
    await fetch(`${notifier.url}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body,
    });
    await page.goto(`${notifier.url}/#/history`);
    const section = page.getByRole('region', { name: 'Rejected alerts' });
    await section.getByText(/rejected BadLink from 127.0.0.1 \(status 422\): 0.generatorURL/).waitFor();
    await checkLayout(page, 'rejected alerts');
    await page.getByLabel('Filter history').fill('node="db-3"');
    await page.keyboard.press('Enter');
    await section.waitFor({ state: 'detached' });
  });
});
