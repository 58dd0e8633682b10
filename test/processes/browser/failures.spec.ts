import type { PrometheusResponse, Rules } from '@tocsin/api/rules';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { Started } from '../../support/started';
import { startStandalone, type Tocsin } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { WebhookSink } from '../../support/webhook-sink';
import { openPage, startBrowser, type WatchedPage } from './browser';
import { checkLayout } from './page-checks';

const started = new Started();
let busy: WebhookSink;
let tocsin: Tocsin;
let browser: Browser;
let opened: WatchedPage;
let page: Page;

beforeAll(async () => {
  busy = await started.add(WebhookSink.start());
  const rejecting = await started.add(WebhookSink.start());
  const chat = await started.add(WebhookSink.start());
  await busy.behave({ kind: 'status', status: 503 });
  await rejecting.behave({ kind: 'status', status: 400 });
  const config = `
route:
  { receiver: none, group_by: [alertname], group_wait: 0s, group_interval: 1h, routes: [
    { matchers: [team="ledger"], receiver: busy },
    { matchers: [team="shop"], receiver: shop },
    { matchers: [team="db"], receiver: db },
    { matchers: [team="chat"], receiver: chat },
    { matchers: [team="web"], receiver: rejecting, group_interval: 1s }] }
receivers:
  - { name: none }
  - { name: db }
  - { name: shop }
  - { name: chat, webhook_configs: [{ url: '${chat.url}' }] }
  - { name: busy, webhook_configs: [{ url: '${busy.url}' }] }
  - { name: rejecting, webhook_configs: [{ url: '${rejecting.url}' }] }
schedules: { db: { rotations: [{ people: [busy], start: 2099-01-05 }] } }
escalation_policies:
  db: { steps: [{ notify: [schedule: db] }] }
  chat: { steps: [{ notify: [schedule: db] }] }
  shop: { steps: [{ notify: [receiver: rejecting] }] }
`;
  const rules = 'groups: [{ name: replication, rules: [{ alert: ReplicationLagHigh, expr: lag > 5 }] }]';
  tocsin = await started.add(startStandalone({ config, rules }));
  browser = await startBrowser();
  await started.add({ stop: () => browser.close() });
});
afterAll(() => started.stopAll());
afterEach(async () => {
  expect(opened.errors).toEqual([]);
  await page.context().close();
});

async function open(address: string): Promise<void> {
  opened = await openPage(browser, `${tocsin.url}/${address}`);
  page = opened.page;
}

describe('an alert whose notification is retried', () => {
  it('is marked after the first failed attempt, and soon every screen says that no one was notified', async () => {
    await open('#/alerts');
    await postAlerts(tocsin.url, [anAlert({ alertname: 'LedgerDown', severity: 'critical', team: 'ledger' })]);
    await page.getByRole('button', { name: /LedgerDown.*not delivered yet/ }).waitFor();
    await checkLayout(page, 'not delivered yet');
    await page.getByText('No one was notified').waitFor();
    await page.getByRole('button', { name: /LedgerDown.*no one notified/ }).waitFor();
    await checkLayout(page, 'no one notified');
    await busy.behave({ kind: 'accept' });
    await page.getByText('No one was notified').waitFor({ state: 'detached' });
    await page.getByRole('button', { name: /LedgerDown.*(not delivered|no one)/ }).waitFor({ state: 'detached' });
  });
});

describe('a schedule in which no one is on call', () => {
  it('is named at the top of every screen', async () => {
    await open('#/history');
    await page.getByRole('alert').getByText('No one is on call in schedule db.').waitFor();
    await checkLayout(page, 'nobody on call');
    await page.getByRole('alert').getByRole('link', { name: 'schedule db' }).click();
    await page.waitForURL(/#\/on-call$/);
  });

  it('marks the alerts that it should get, and says that no one was notified unless their chat was', async () => {
    const alerts = [
      anAlert({ alertname: 'DbDown', severity: 'critical', team: 'db' }),
      anAlert({ alertname: 'DbSlow', severity: 'critical', team: 'chat' }),
    ];
    await postAlerts(tocsin.url, alerts);
    await open('#/alerts?filter=@notification=failed');
    await page.getByRole('button', { name: /^DbDown.*no one is on call/ }).waitFor();
    await page.getByRole('button', { name: /^DbSlow.*no one is on call/ }).waitFor();
    await page.goto(`${tocsin.url}/#/receivers`);
    await page
      .getByText(/^Failed at [^a-z]+: no one is on call$/)
      .nth(1)
      .waitFor();
    expect(await page.getByRole('alert').allInnerTexts()).toEqual([
      expect.stringMatching(
        /^No one was notified of DbDown, firing for .+: no one is on call\. Tell someone directly\.$/,
      ),
    ]);
  });
});

describe('an alert about a failing rule', () => {
  it('is counted in the menu, and leads to the rule', async () => {
    const response = await fetch(`${tocsin.evaluatorUrl}/api/v1/rules?rule_name[]=ReplicationLagHigh`);
    const { data } = (await response.json()) as Extract<PrometheusResponse<Rules>, { status: 'success' }>;
    const [group] = data.groups;
    // Send the alert that the evaluator would send after five minutes.
    const place = {
      rule: 'ReplicationLagHigh',
      rule_group: `${group!.file};${group!.name}`,
      rule_id: group!.rules[0]!.id,
    };
    await postAlerts(tocsin.url, [anAlert({ alertname: 'TocsinRuleFailing', ...place })]);
    await open('#/alerts');
    await page.getByRole('link', { name: 'Rules 1 failing' }).waitFor();
    await page.getByRole('button', { name: /^TocsinRuleFailing.* rule/ }).click();
    await page.getByRole('link', { name: 'Open rule' }).waitFor();
    await checkLayout(page, 'failing rule');
    await page.getByRole('link', { name: 'Open rule' }).click();
    await page.getByRole('region', { name: 'Rule' }).getByRole('heading', { name: 'ReplicationLagHigh' }).waitFor();
  });
});

describe('the history of a receiver that rejects everything', () => {
  const failures = () => page.getByRole('listitem').filter({ hasText: /PageSlow.*not notified/ });

  it('has one entry for equal failures, and can start from an earlier time', async () => {
    await postAlerts(tocsin.url, [anAlert({ alertname: 'PageSlow', team: 'web' })]);
    // The screen refreshes only once a minute.
    const readFailed = async () => (await fetch(`${tocsin.url}/api/tocsin/v1/timeline/history?kind=failed`)).text();
    await waitFor('the failure', async () => (await readFailed()).includes('PageSlow'));
    await open('#/history');
    await failures().waitFor();
    expect(await failures().count()).toBe(1);
    await checkLayout(page, 'joined history');
    await page.getByLabel('Until').fill('2026-01-01 12:00');
    await page.getByText('No entries found').waitFor();
    expect(page.url()).toContain('until=2026-01-01T');
    await page.reload();
    await page.getByText('No entries found').waitFor();
    expect(await page.getByLabel('Until').inputValue()).toBe('2026-01-01 12:00');
    const picker = page.locator('input[type=datetime-local]');
    await picker.click({ trial: true });
    await picker.fill('2026-01-02T18:00');
    await expect.poll(() => page.getByLabel('Until').inputValue()).toBe('2026-01-02 18:00');
    await page.getByLabel('Until').fill('');
    await failures().waitFor();
  });
});

describe('an alert for which all pages fail', () => {
  it('is named at the top of every screen', async () => {
    await postAlerts(tocsin.url, [anAlert({ alertname: 'CartSlow', severity: 'warning', team: 'shop' })]);
    await open('#/silences');
    await page.getByRole('alert').getByText('Everyone on call is unreachable for CartSlow.').waitFor();
  });
});
