// `node test/processes/browser/doc-images.mjs [NAMES]`: takes the pictures of docs/images/ from `tocsin demo`, after `npm run build`.
// The email comes from `tocsin template preview`.
// Needs Chromium. They look best with the font Inter (Debian: fonts-inter).
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';

const PROGRAM = process.env.TOCSIN_PROGRAM ?? fileURLToPath(new URL('../../../bin/tocsin', import.meta.url));
const DIRECTORY = fileURLToPath(new URL('../../../docs/images/', import.meta.url));
const QUALITY = 85;
const PHONE = { width: 390, height: 844, scale: 2 };

/** A time zone in which it is three in the morning. The sign in an `Etc/GMT` name is inverted. */
const hoursBehind = ((new Date().getUTCHours() - 3 + 35) % 24) - 11;
const TIME_ZONE = `Etc/GMT${hoursBehind < 0 ? '' : '+'}${hoursBehind}`;

/** Lists the screenshots to take. `prepare` runs after the screen has opened. */
async function pageImages(url) {
  const get = async (path) => (await fetch(`${url}/api/${path}`)).json();
  const [{ fingerprint }] = await get('v2/alerts?filter=alertname=KubePersistentVolumeFillingUp');
  const silence = (await get('v2/silences')).find(({ createdBy }) => createdBy === 'dave');
  const filter = (text) => `filter=${encodeURIComponent(text)}`;
  const open = (name) => (page) => page.getByRole('button', { name }).first().click();
  return [
    { name: 'alerts', height: 760, address: 'alerts' },
    { name: 'alerts-phone', ...PHONE, address: 'alerts' },
    { name: 'alert', height: 800, address: `alerts?alert=${fingerprint}` },
    { name: 'alert-phone', ...PHONE, address: `alerts?alert=${fingerprint}` },
    { name: 'on-call', width: 1440, height: 900, address: 'on-call' },
    { name: 'on-call-phone', ...PHONE, address: 'on-call' },
    { name: 'history', height: 860, address: 'history' },
    { name: 'silences', height: 640, address: `silences/${silence.id}` },
    { name: 'silence', height: 760, address: `silences/new?${filter('{namespace="payments"}')}&comment=Load%20test` },
    { name: 'routing', width: 1440, height: 900, address: `routing?${filter('{severity="Critical",team="search"}')}` },
    { name: 'receivers', width: 1440, height: 900, address: 'receivers' },
    { name: 'rules', width: 1440, height: 900, address: 'rules', prepare: open(/^KubePersistentVolume/) },
    { name: 'targets', width: 1440, height: 640, address: 'targets', prepare: open(/worker-7/) },
    { name: 'query', width: 1440, height: 700, address: 'query?expr=http_request_duration_p99_seconds&range=6h' },
    { name: 'status', width: 1440, height: 760, address: 'status' },
    { name: 'insights', width: 1440, height: 900, address: 'insights' },
  ];
}

/** Starts the demo, and resolves with the web UI's URL once the demo has replayed its day. */
function startDemo() {
  const ports = ['--web.listen-address=127.0.0.1:0', '--evaluator.web.listen-address=127.0.0.1:0'];
  const urls = [
    '--web.external-url=http://alerts.example.org',
    '--evaluator.web.external-url=http://metrics.example.org',
  ];
  const env = { ...process.env, TZ: TIME_ZONE };
  const demo = spawn(PROGRAM, ['demo', ...ports, ...urls], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  process.once('exit', () => demo.kill());
  return new Promise((resolve, reject) => {
    demo.once('exit', () => reject(new Error('the demo has ended')));
    demo.stdout.on('data', (text) => {
      const [url] = /http:\S+/.exec(text) ?? [];
      if (url !== undefined) resolve(url);
    });
  });
}

/** Runs in the page, before its own scripts. */
function setUp() {
  localStorage.setItem('tocsin.author', '"bob"');
  document.addEventListener('readystatechange', () => {
    document.documentElement.style.setProperty('--mantine-font-family', 'Inter, Arial, sans-serif');
  });
}

/** Runs in the page. Removes the demo's temporary directory from the paths of its files. */
function hideDemoDirectory() {
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) texts.currentNode.data = texts.currentNode.data.replace(/\/\S{0,200}tocsin-demo-\w+\//, '');
}

async function takeImage(browser, url, { name, width = 1280, height, scale = 1, address, prepare }) {
  const looks = { colorScheme: 'light', reducedMotion: 'reduce', timezoneId: TIME_ZONE, locale: 'en-GB' };
  const page = await browser.newPage({ ...looks, viewport: { width, height } });
  await page.addInitScript(setUp);
  await page.goto(`${url}/#/${address}`);
  await page.getByTitle(/^\d+ problems?$/).waitFor({ state: 'attached' });
  await prepare?.(page);
  await page.mouse.move(0, 0);
  // Charts and explanations load after the rest of the page.
  if (name === 'alerts') await page.getByRole('region', { name: 'Filter by severity' }).waitFor();
  if (/^(alert|alert-phone|rules|query)$/.test(name)) await page.locator('canvas').waitFor();
  await page.waitForTimeout(3_000);
  await page.getByText('Loading …').first().waitFor({ state: 'detached' });
  await page.evaluate(hideDemoDirectory);
  await saveImage(page, name, { width, height, scale });
}

/** Saves the top left of a browser tab, and closes the tab. */
async function saveImage(page, name, { width, height, scale }) {
  const devTools = await page.context().newCDPSession(page);
  const clip = { x: 0, y: 0, width, height, scale };
  const { data } = await devTools.send('Page.captureScreenshot', { format: 'webp', quality: QUALITY, clip });
  writeFileSync(`${DIRECTORY}${name}.webp`, Buffer.from(data, 'base64'));
  await page.close();
}

/** Returns the HTML of the email that pages the person on call. */
function previewEmail() {
  const cwd = mkdtempSync(join(tmpdir(), 'tocsin-image-'));
  const global = { smtp_smarthost: 'smtp.example.org:587', smtp_from: 'tocsin@example.org' };
  const config = { global, route: { receiver: 'db' }, receivers: [{ name: 'db' }] };
  const onCall = {
    people: { alice: { contacts: [{ email: 'alice@example.org' }] } },
    schedules: { db: { rotations: [{ people: ['alice'], start: '2026-01-05 09:00' }] } },
  };
  try {
    writeFileSync(join(cwd, 'alertmanager.yml'), JSON.stringify(config));
    writeFileSync(join(cwd, 'oncall.yml'), JSON.stringify(onCall));
    execFileSync(PROGRAM, ['template', 'preview', 'alice', '--oncall.file=oncall.yml'], { cwd });
    return readFileSync(join(cwd, 'preview-alice-email-0.html'), 'utf8').trim();
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

async function takeEmailImage(browser) {
  const page = await browser.newPage({ colorScheme: 'light', viewport: { width: PHONE.width, height: PHONE.height } });
  await page.setContent(previewEmail());
  // The margin sets the email apart from a white background.
  const content = '.card { font-family: Inter, Arial, sans-serif !important } body { padding: 10px }';
  await page.addStyleTag({ content });
  const { height } = await page.locator('body').boundingBox();
  await saveImage(page, 'email', { ...PHONE, height: Math.ceil(height) });
}

const executablePath = process.env.TOCSIN_TEST_CHROMIUM ?? '/usr/bin/chromium';
const browser = await chromium.launch({ executablePath, args: ['--disable-gpu'] });
const names = process.argv.slice(2);
if (names.length === 0 || names.includes('email')) await takeEmailImage(browser);
if (names.length === 0 || names.some((name) => name !== 'email')) {
  const url = await startDemo();
  for (const image of await pageImages(url)) {
    if (names.length === 0 || names.includes(image.name)) await takeImage(browser, url, image);
  }
}
await browser.close();
process.exit();
