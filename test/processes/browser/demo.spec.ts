import type { Explanation } from '@tocsin/api/explanation';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { PROGRAM } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { openPage, startBrowser } from './browser';
import { checkLayout } from './page-checks';

const START_LIMIT_MS = 240_000;
const PHONE = { viewport: { width: 390, height: 844 } };

let demo: RunningProcess;
let browser: Browser;
let url: string;

beforeAll(async () => {
  const args = ['demo', '--web.listen-address=127.0.0.1:0', '--evaluator.web.listen-address=127.0.0.1:0'];
  // The demo ignores it, so that it cannot notify real people.
  demo = await RunningProcess.spawn({ command: PROGRAM, args, env: { REDIS_URL: 'redis://127.0.0.1:1' } });
  await waitFor(
    () => `the demo; it printed:\n${demo.output}`,
    () => demo.output.includes('Ctrl-C'),
    { limitMs: START_LIMIT_MS },
  );
  url = /open (\S+)/.exec(demo.output)![1]!;
  browser = await startBrowser();
}, START_LIMIT_MS);
afterAll(async () => {
  await demo.kill();
  await browser.close();
});

describe('tocsin demo', () => {
  it('shows its progress while it plays the day', () =>
    expect(demo.output).toMatch(/ 10 %\n[^]* 90 %\n[^]*is running/));

  it('has firing alerts, and pages from the day before', async () => {
    expect(await (await fetch(`${url}/api/v2/alerts`)).json()).toHaveLength(41);
    const until = new Date(Date.now() - 12 * 3_600_000).toISOString();
    const earlier = await (await fetch(`${url}/api/tocsin/v1/timeline?receiver=erin&to=${until}`)).text();
    expect(earlier).toContain('SearchLatencyHigh');
  });

  it('warns only of the gap that it has on purpose', async () => {
    const findings = await (await fetch(`${url}/api/tocsin/v1/config/lint`)).text();
    expect(findings.match(/(?<="code":")[^"]+/g)).toEqual(['schedule-gap']);
  });

  it('explains its healthy alerts without suggesting a fault', async () => {
    const response = await fetch(`${url}/api/v2/alerts?silenced=false&inhibited=false`);
    const summaries = [];
    for (const { labels } of (await response.json()) as { labels: object }[]) {
      const body = JSON.stringify({ labels, exact: true });
      const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
      const explanation = (await (await fetch(`${url}/api/tocsin/v1/explain`, request)).json()) as Explanation;
      summaries.push(explanation.summary.sentence);
    }
    expect(summaries.length).toBeGreaterThan(30);
    // These two faults are in the demo on purpose.
    const healthy = summaries.filter(
      (text) => !/but (not delivered to alice|it has no data: target worker-7)/.test(text),
    );
    expect(healthy.filter((text) => !/^Firing since [\d :-]+, and /.test(text))).toEqual([]);
  });

  it.each([390, 1360])('shows four weeks of pages and a suggestion in Insights, at a width of %i', async (width) => {
    const { page, errors } = await openPage(browser, `${url}/#/insights`, { viewport: { width, height: 844 } });
    const panel = page.getByRole('region', { name: 'Suggested change' });
    await panel.getByText('Let SearchLatencyHigh wait 10 minutes longer').waitFor();
    expect(await panel.locator('pre').innerText()).toMatch(/for: 1m\s+for: 11m/);
    await page.getByRole('region', { name: 'Nights interrupted' }).getByText('dave').waitFor();
    await checkLayout(page, 'insights');
    await panel.getByRole('button', { name: 'Try another value' }).click();
    await panel.getByText('Let SearchLatencyHigh wait 15 minutes longer').waitFor();
    expect(errors).toEqual([]);
  });

  it('shows on a phone, with one tap and without scrolling, who is on call now and next', async () => {
    const { page, errors } = await openPage(browser, `${url}/#/silences`, PHONE);
    await page.getByRole('link', { name: 'On call' }).click();
    const search = page.getByText(/^search · until .+, then \w+$/);
    expect((await search.boundingBox())!.y).toBeLessThan(700);
    await page
      .getByText(/^No one is on call for /)
      .first()
      .waitFor();
    await page
      .getByRole('listitem')
      .getByText(/alice was paged.*failed/)
      .waitFor();
    const contacts = page.getByRole('region', { name: 'Contact methods' }).getByRole('listitem');
    expect(await contacts.first().innerText()).toMatch(/^alice[^]*ntfy failed \w+ ago/);
    await checkLayout(page, 'on call');
    expect(errors).toEqual([]);
  });

  it.each([390, 1360])('moves nothing when data arrives late, at a width of %i', async (width) => {
    const found = await fetch(`${url}/api/v2/alerts?filter=alertname=KubePersistentVolumeFillingUp`);
    const [{ fingerprint }] = (await found.json()) as [{ fingerprint: string }];
    const { page } = await openPage(browser, 'about:blank', { viewport: { width, height: 844 } });
    await page.route(/api\/(?!.*events)/, (route) => setTimeout(() => void route.continue().catch(() => {}), 150));
    await page.addInitScript(`window.moved = 0;
      new PerformanceObserver((list) => list.getEntries().forEach(({ value }) => (moved += value))).observe({ type: 'layout-shift' });`);
    const lastToArrive = {
      [`alerts?alert=${fingerprint}`]: /^Now \d/,
      history: 'still firing',
      'on-call': 'alice was paged',
      receivers: 'alice cannot be paged',
    };
    for (const [address, text] of Object.entries(lastToArrive)) {
      await page.goto('about:blank');
      await page.goto(`${url}/#/${address}`);
      await page.getByText(text).first().waitFor();
      await page.evaluate('new Promise((painted) => requestAnimationFrame(() => requestAnimationFrame(painted)))');
      // The layout shift score is the fraction of the screen that moved, times the distance.
      expect(await page.evaluate<number>('moved'), address).toBeLessThan(0.01);
    }
    await page.context().close();
  });

  it('lists in the history the people who were not notified after those who were', async () => {
    const { page } = await openPage(browser, `${url}/#/history`);
    await page.getByText('bob · alice not notified').waitFor();
    // The demo keeps running, so a second alert may have escalated to carol by now.
    await page.getByText('bob, carol', { exact: true }).first().waitFor();
    await page.context().close();
  });

  it('names schedules and people in the steps of a policy', async () => {
    const { page } = await openPage(browser, `${url}/#/receivers`);
    await page.getByRole('button', { name: 'platform-oncall' }).click();
    const steps = page.getByRole('region', { name: 'Receiver', exact: true }).locator('ol > li');
    await expect
      .poll(() => steps.allTextContents())
      .toEqual([expect.stringMatching(/^0m\w+, on call for platform/), expect.stringMatching(/^15m\s*carol/)]);
    await page.context().close();
  });

  it('lists critical rules first, with their threshold, their value, and when they fired', async () => {
    const { page } = await openPage(browser, `${url}/#/rules`);
    const rules = page.getByRole('list', { name: 'Rules' }).getByRole('listitem');
    await rules.getByText('24h ago').waitFor();
    expect(await rules.nth(1).innerText()).toMatch(/(Above|Below) [\d.]+[^]*\d critical$/);
    expect(await rules.locator('[data-current=false]').count()).toBeGreaterThan(0);
    await checkLayout(page, 'rules');
    await page.context().close();
  });

  it('has buttons for a thumb, and closes the note about an action with its page', async () => {
    const { page } = await openPage(browser, `${url}/#/alerts?filter=TargetDown`, PHONE);
    await page.locator('[data-main]').click();
    await page.getByRole('button', { name: 'Silence', exact: true }).click();
    await page.getByLabel('Your name').fill('jane');
    await page.getByRole('button', { name: '1 h' }).click();
    await page.getByRole('button', { name: 'Undo' }).waitFor();
    await page.getByRole('link', { name: 'Silences' }).click();
    await page.getByRole('button', { name: 'Undo' }).waitFor({ state: 'detached', timeout: 15_000 });
    await page.getByRole('link', { name: 'A larger quota is ordered' }).click();
    expect((await page.getByRole('button', { name: 'Expire' }).first().boundingBox())!.height).toBeGreaterThanOrEqual(
      44,
    );
    await page.context().close();
  });

  it('counts critical alerts, failed notifications and targets that are down in the menu', async () => {
    const { page } = await openPage(browser, `${url}/#/silences`, PHONE);
    await page.getByRole('link', { name: 'Alerts 3 critical' }).waitFor();
    await page.getByRole('button', { name: 'More 2 problems' }).click();
    await page.getByRole('link', { name: /^Receivers.*1 failed/ }).waitFor();
    await page.getByRole('link', { name: /^Targets.*1 down/ }).waitFor();
    await page.getByText('UTC', { exact: true }).click();
    await page.getByTitle('All times are in UTC').waitFor();
  });
});
