import { Queue } from 'bullmq';
import { Redis } from 'ioredis';
import { redisKeys } from '@tocsin/state/redis/redis-keys';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { anAlert } from '../../support/alerts';
import { startOwnRedis, type TestRedis } from '../../support/redis';
import { startNotifier, type Tocsin } from '../../support/tocsin';
import { openPage, startBrowser } from './browser';
import { accessibilityViolations, checkLayout, saveScreenshot } from './page-checks';
import { RoundRobinProxy } from './round-robin-proxy';

let redis: TestRedis;
let notifiers: Tocsin[];
let proxy: RoundRobinProxy;

beforeAll(async () => {
  redis = await startOwnRedis();
  const config = 'route: { receiver: none }\nreceivers: [{ name: none }]\n';
  const start = () => startNotifier({ config, redis });
  notifiers = await Promise.all([start(), start()]);
  proxy = await RoundRobinProxy.start(
    notifiers.map(({ url }) => url),
    '/ops',
  );
});
afterAll(async () => {
  await proxy.stop();
  await Promise.all(notifiers.map((notifier) => notifier.stop()));
  await redis.stop();
});

describe('the web UI of a cluster', () => {
  it('continues with the other notifier after one is killed, behind a proxy with a path prefix', async () => {
    const fire = async (name: string): Promise<void> => {
      const body = JSON.stringify([anAlert({ alertname: name })]);
      const headers = { 'content-type': 'application/json' };
      const running = notifiers.find(({ process }) => !process.hasEnded);
      const response = await fetch(`${running?.url}/api/v2/alerts`, { method: 'POST', headers, body });
      expect(response.status).toBe(200);
    };
    const browser = await startBrowser();
    try {
      const { page } = await openPage(browser, `${proxy.url}/#/alerts`);
      const shows = (name: string) => page.locator('[data-alert]').filter({ hasText: name }).waitFor();
      await fire('First');
      await shows('First');
      await notifiers[0]?.kill();
      await fire('Second');
      await shows('Second');
      await notifiers[0]?.restart();
      await notifiers[1]?.kill();
      await fire('Third');
      await Promise.all(['First', 'Second', 'Third'].map(shows));
      await page.getByRole('button', { name: 'Live' }).waitFor();
      await page.goto(`${proxy.url}/#/status`);
      await page.getByRole('heading', { name: 'Cluster members 1' }).waitFor();
      await notifiers[1]?.restart();
    } finally {
      await browser.close();
    }
  });

  it('shows a delayed and a failed job of the alerts queue under Status', async () => {
    const connection = new Redis(redis.url);
    const queue = new Queue('alerts', { connection, prefix: redisKeys(redis.prefix).jobs() });
    const browser = await startBrowser();
    try {
      await queue.add('alerts', { invalid: true });
      await queue.add('alerts', {}, { timestamp: Date.now() - 300_000, delay: 3_600_000 });
      const { page } = await openPage(browser, `${proxy.url}/#/status`);
      await page.getByText(/^\d+m\. Alerts are delayed/).waitFor();
      await page.getByText("1. The notifiers' logs say why.").waitFor();
      await checkLayout(page, 'status with a delayed queue');
    } finally {
      await Promise.all([browser.close(), queue.close()]);
      connection.disconnect();
    }
  });

  it('says on every page that Redis is unavailable, until it is available again', async () => {
    const browser = await startBrowser();
    try {
      const { page } = await openPage(browser, `${proxy.url}/#/alerts`, { viewport: { width: 390, height: 844 } });
      const warning = page.getByRole('alert').filter({ hasText: /^Redis unavailable since \d\d:\d\d\./ });
      await page.getByRole('list', { name: 'Checks' }).or(page.locator('[data-row]')).first().waitFor();
      redis.process?.signal('SIGSTOP');
      await warning.waitFor();
      expect(await accessibilityViolations(page)).toEqual([]);
      await saveScreenshot(page, 'Redis unavailable');
      await page.goto(`${proxy.url}/#/silences`);
      await warning.waitFor();
      redis.process?.signal('SIGCONT');
      await warning.waitFor({ state: 'detached' });
    } finally {
      redis.process?.signal('SIGCONT');
      await browser.close();
    }
  });
});
