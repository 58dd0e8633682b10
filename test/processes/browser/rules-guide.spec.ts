import { readFileSync } from 'node:fs';
import { freePort } from '@tocsin/common/testing/free-port';
import type { Browser } from 'playwright-core';
import PostalMime from 'postal-mime';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Reader, ROOT } from '../../support/documentation/reader';
import { parseSteps, type Step } from '../../support/documentation/steps';
import { startMailServer, type Surroundings } from '../../support/documentation/surroundings';
import { Prometheus } from '../../support/prometheus';
import { startOwnRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { waitFor } from '../../support/wait-for';
import { startBrowser } from './browser';
import { saveScreenshot } from './page-checks';

const SECTIONS = readFileSync(`${ROOT}docs/evaluating-rules.md`, 'utf8').split(/^## /m).map(parseSteps);

const started = new Started();
let browser: Browser;
let mail: Surroundings;
let reader: Reader;

beforeAll(async () => {
  const address = `127.0.0.1:${await freePort()}`;
  await started.add(Prometheus.start({ address, scrape: address, flags: ['--web.enable-remote-write-receiver'] }));
  const redis = await started.add(startOwnRedis([]));
  mail = await startMailServer(started);
  browser = await startBrowser();
  reader = await started.add(
    Reader.create([
      ...mail.standIns,
      ['localhost:9090', address],
      ['redis://localhost:6379', redis.url],
      ['  receiver: me\n', '  receiver: me\n  group_wait: 1s\n'],
      // The alert stays pending until the test has seen that.
      ['for: 1m', 'for: 1d'],
    ]),
  );
});
afterAll(async () => {
  await browser.close();
  await started.stopAll();
});

async function follow(steps: readonly Step[] = []): Promise<void> {
  for (const step of steps) {
    await reader.follow(step);
    const isPending = step.kind === 'command' && step.output.some((line) => line.startsWith('pending'));
    if (!isPending) continue;
    expect(mail.emails).toEqual([]);
    await reader.follow({ kind: 'edit', name: 'rules/hello.yml', before: 'for: 1d', after: 'for: 5s' });
    await reader.run('tocsin reload');
  }
}

/** Waits for an email, and opens its links as its recipient would. */
async function checkEmail(index: number, alertname: string): Promise<void> {
  const { subject, html = '' } = await PostalMime.parse(await waitFor('an email', () => mail.emails[index]));
  expect(subject?.trim()).toBe(`[FIRING:1] ${alertname}`);
  const page = await browser.newPage();
  // A graph that loads before the first sample has data only after its refresh.
  page.setDefaultTimeout(90_000);
  await page.setContent(html);
  const links = await page.getByRole('link').all();
  expect(links.length).toBeGreaterThan(1);
  for (const link of links) {
    const url = new URL((await link.getAttribute('href')) ?? '');
    expect([url.hostname, (await fetch(url)).status]).toEqual(['127.0.0.1', 200]);
  }
  await page.goto((await page.getByRole('link', { name: 'Graph' }).getAttribute('href')) ?? '');
  await page.locator('canvas').waitFor();
  await saveScreenshot(page, `graph of email ${index + 1}`);
  await page.close();
}

describe('the guide "Evaluate your rules"', () => {
  it('leads from a pending alert to an email in one process', async () => {
    await follow(SECTIONS.slice(1, 3).flat());
    await checkEmail(0, 'HelloRules');
  });

  it('then leads to an email through the queue in Redis', async () => {
    await follow(SECTIONS[3]);
    await checkEmail(1, 'HelloRules');
    // An evaluator that posted its alerts over HTTP would be listed as a sender.
    expect(JSON.parse(await reader.run('tocsin status --output=json'))).toMatchObject({ senders: [] });
  });

  it('then leads to an email about a recorded series', async () => {
    await follow(SECTIONS.slice(4).flat());
    await checkEmail(2, 'HelloRecording');
  });
});
