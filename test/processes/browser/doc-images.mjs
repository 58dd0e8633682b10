// `node test/processes/browser/doc-images.mjs [NAMES]`: takes the screenshots of docs/ui.md, after `npm run build`. Needs Chromium.
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { endAlert, notificationsOfADay, startDemo } from './demo.mjs';

const FOLDER = fileURLToPath(new URL('../../../docs/images/', import.meta.url));
const WIDTH = 1280;
const QUALITY = 80;

/** `prepare`: what to do, and to wait for, once the page is open. */
const images = [
  { name: 'alerts', height: 760, address: '#/alerts' },
  {
    name: 'alert',
    height: 980,
    address: '#/alerts',
    prepare: async (page) => {
      await page.locator('[data-row] button').filter({ hasText: 'db-3' }).first().click();
      await page
        .getByText(/^Notified at/)
        .first()
        .waitFor({ timeout: 90_000 });
    },
  },
  {
    name: 'silences',
    height: 420,
    address: '#/silences',
    prepare: (page) => page.getByRole('link', { name: 'alertname="HighLatency"' }).click(),
  },
  {
    name: 'silence',
    height: 760,
    address:
      '#/silences/new?filter=%7Bteam%3D%22checkout%22%7D&comment=Load%20test,%20https://tickets.example.org/OPS-1423',
    prepare: async (page) => {
      await page.getByLabel('Creator').fill('jane');
      await page.getByLabel('Creator').blur();
    },
  },
  {
    name: 'routing',
    height: 760,
    address: '#/routing?filter=%7Balertname%3D%22DiskFull%22,severity%3D%22critical%22,team%3D%22storage%22%7D',
  },
  {
    name: 'receivers',
    height: 700,
    address: '#/receivers',
    // The demo has been running for a minute only.
    prepare: async (page) => {
      await page.route('**/timeline/notifications', (route) => route.fulfill({ json: notificationsOfADay() }));
      await page.getByRole('heading', { name: 'Failed notifications' }).waitFor({ timeout: 90_000 });
      await page.reload();
      await page.getByText('because a template failed').waitFor();
    },
  },
  {
    name: 'history',
    height: 620,
    address: '#/history',
    prepare: async (page) => {
      await endAlert(new URL(page.url()).origin, 'NodeDown');
      const entries = page.getByRole('listitem');
      await entries.filter({ hasText: /Resolved.*NodeDown/ }).waitFor();
    },
  },
  {
    name: 'rules',
    height: 640,
    address: '#/rules',
    prepare: (page) => page.getByRole('button', { name: /^DiskWillFill/ }).click(),
  },
  {
    name: 'targets',
    height: 560,
    address: '#/targets',
    prepare: (page) => page.getByRole('button', { name: /down/ }).click(),
  },
  {
    name: 'query',
    height: 700,
    address: '#/query?expr=rate(process_cpu_seconds_total%5B30s%5D)&range=5m',
    // Some minutes of metrics.
    prepare: (page) => page.waitForTimeout(150_000),
  },
  { name: 'status', height: 640, address: '#/status' },
];

const executablePath = process.env.TOCSIN_TEST_CHROMIUM ?? '/usr/bin/chromium';
const browser = await chromium.launch({ executablePath, args: ['--disable-gpu'] });
const demo = await startDemo();
try {
  const page = await browser.newPage({ colorScheme: 'light', reducedMotion: 'reduce', timezoneId: 'UTC' });
  const devTools = await page.context().newCDPSession(page);
  const names = process.argv.slice(2);
  for (const { name, height, address, prepare } of images) {
    if (names.length > 0 && !names.includes(name)) continue;
    await page.setViewportSize({ width: WIDTH, height });
    await page.goto('about:blank');
    await page.goto(`${demo.url}/${address}`);
    await page.locator('h1').first().waitFor({ state: 'attached' });
    await prepare?.(page);
    await page.mouse.move(0, 0);
    // Charts, explanations and the timeline load after the rest of the page.
    await page.waitForTimeout(1_500);
    const { data } = await devTools.send('Page.captureScreenshot', { format: 'webp', quality: QUALITY });
    writeFileSync(`${FOLDER}${name}.webp`, Buffer.from(data, 'base64'));
  }
} finally {
  await browser.close();
  await demo.stop();
}
