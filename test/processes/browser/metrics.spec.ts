import type { Browser, Page, Route } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { startStandalone, type Tocsin } from '../../support/tocsin';
import { openPage, startBrowser, type WatchedPage } from './browser';
import { accessibilityViolations, checkLayout, horizontalOverflow, saveScreenshot } from './page-checks';

let tocsin: Tocsin;
let browser: Browser;
let opened: WatchedPage;
let page: Page;

beforeAll(async () => {
  [tocsin, browser] = await Promise.all([
    startStandalone({
      config: 'route: { receiver: none }\nreceivers: [{ name: none }]\n',
      rules: 'groups: [{ name: g, rules: [{ alert: QueueTooLong, expr: queue_length > 100 }] }]',
    }),
    startBrowser(),
  ]);
  for (const [queue, length] of [
    ['orders', 120],
    ['mails', 7],
  ] as const) {
    const body = `queue_length{queue="${queue}"} ${length}\n`;
    const url = `${tocsin.evaluatorUrl}/metrics/job/demo/instance/${queue}`;
    expect((await fetch(url, { method: 'POST', body })).status).toBe(200);
  }
});
afterAll(async () => {
  await browser.close();
  await tocsin.stop();
});

beforeEach(async () => {
  opened = await openPage(browser, `${tocsin.url}/#/query`);
  page = opened.page;
});
afterEach(async () => {
  expect(opened.errors).toEqual([]);
  await page.context().close();
});

const editor = () => page.getByLabel('PromQL expression');
const results = () => page.getByRole('list', { name: 'Result' }).getByRole('listitem');
const entry = (name: string) => page.getByRole('button', { name });

describe('the query page', () => {
  it('completes a metric, and shows its series as graph and table', async () => {
    await editor().pressSequentially('queue_len');
    await page.getByRole('option', { name: 'queue_length' }).waitFor();
    // The first Enter takes the completion, the second one runs the expression.
    await expect
      .poll(async () => {
        await page.keyboard.press('Enter');
        return page.url();
      })
      .toContain('expr=queue_length');
    await entry('instance orders queue orders 120').click();
    expect(await entry('instance mails queue mails 7').getAttribute('aria-pressed')).toBe('false');
    expect(await page.getByRole('img', { name: 'Graph of 2 series' }).locator('canvas').count()).toBe(1);
    await saveScreenshot(page, 'query');

    await page.getByText('Table').click();
    await expect.poll(() => results().allInnerTexts()).toHaveLength(2);
    const rows = (await results().allInnerTexts()).sort();
    expect(rows).toEqual([expect.stringMatching(/mails\s+7$/), expect.stringMatching(/orders\s+120$/)]);
  });

  it('shows what is wrong with an expression', async () => {
    await editor().fill('sum by (');
    await page.getByRole('button', { name: 'Run' }).click();
    await page.getByRole('alert').getByText('unclosed left parenthesis').waitFor();
    // The browser reports the rejected request.
    expect(opened.errors.splice(0).every((error) => error.includes('400'))).toBe(true);
  });

  it('says why a result is empty', async () => {
    const group = `${tocsin.evaluatorUrl}/metrics/job/once`;
    await fetch(group, { method: 'POST', body: 'gone_ratio 1\n' });
    await page.goto(`${tocsin.url}/#/query?view=table&expr=gone_ratio`);
    await results().waitFor();
    // The web UI searches for the last value in steps of one second.
    await page.waitForTimeout(1_000);
    await fetch(group, { method: 'DELETE' });
    const responses = {
      queue_lengths: 'No metric queue_lengths. Did you mean queue_length?',
      'queue_length{queue="order"}': 'queue_length exists, but not with queue="order"; there is orders.',
      '{queue="order"}': 'No series has queue="order"; there is orders.',
      'queue_length > 1000': 'The series exist, but the expression filters all of them out',
      'sum(gone_ratio)': /^Last value of gone_ratio \w+ ago/,
    };
    for (const [expr, response] of Object.entries(responses)) {
      await page.goto(`${tocsin.url}/#/query?view=table&expr=${encodeURIComponent(expr)}`);
      await page.getByText(response).waitFor();
    }
  });

  it('is linked from a rule', async () => {
    await page.goto(`${tocsin.url}/#/rules`);
    await page.getByRole('button', { name: /^QueueTooLong/ }).click();
    await page.getByRole('link', { name: 'Open query' }).click();
    await entry('queue_length').waitFor();
    expect(decodeURIComponent(page.url())).toContain('expr=queue_length+>+100');
  });
});

describe('while the evaluator is down', () => {
  it('screens say so until it responds again, without "Loading …" at each attempt', async () => {
    let isDown = true;
    const refuse = (route: Route) =>
      isDown ? route.fulfill({ status: 502, json: 'The evaluator is unreachable' }) : route.continue();
    await page.route(/tocsin\/v1\/(rules|metrics)/, refuse);
    for (const path of ['rules', 'query?expr=queue_length', 'targets']) {
      await page.goto(`${tocsin.url}/#/${path}`);
      await page.getByText('The evaluator is unreachable').waitFor();
    }
    await page.getByText(/^Failing since \d/).waitFor();
    const seen = await page.evaluate<string[]>(`new Promise((done) => {
      const seen = new Set();
      const timer = setInterval(() => seen.add(document.querySelector('main').innerText), 50);
      setTimeout(() => (clearInterval(timer), done([...seen])), 13_000);
    })`);
    expect(seen).toEqual([expect.stringContaining('The evaluator is unreachable')]);
    await checkLayout(page, 'evaluator is down');
    isDown = false;
    await page.getByRole('button', { name: 'Retry' }).click();
    await page.getByText('Nothing is scraped').waitFor();
    expect(opened.errors.splice(0).every((error) => error.includes('502'))).toBe(true);
  });
});

describe('query and targets', () => {
  it.each(['light', 'dark'] as const)('are accessible and fit on a phone, %s', async (colorScheme) => {
    for (const path of ['query?expr=queue_length', 'query?expr=queue_length&view=table', 'targets']) {
      const { page: phone, errors } = await openPage(browser, `${tocsin.url}/#/${path}`, {
        colorScheme,
        viewport: { width: 390, height: 844 },
      });
      await phone
        .getByText(path === 'targets' ? 'Nothing is scraped' : 'orders')
        .first()
        .waitFor();
      expect(await accessibilityViolations(phone), path).toEqual([]);
      expect(await horizontalOverflow(phone), path).toBeLessThanOrEqual(0);
      await saveScreenshot(phone, `${path.replace('?', ' ')}, phone, ${colorScheme}`);
      expect(errors).toEqual([]);
      await phone.context().close();
    }
  });
});
