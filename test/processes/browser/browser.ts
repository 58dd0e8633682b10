import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';

const NAMES = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];

/** These flags keep the browser from contacting its vendor. */
const FLAGS = [
  '--disable-gpu',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** Starts TOCSIN_TEST_CHROMIUM, else the Chromium or Chrome on the PATH. */
export function startBrowser(flags: readonly string[] = []): Promise<Browser> {
  const executablePath = process.env['TOCSIN_TEST_CHROMIUM'] ?? findChromium();
  return chromium.launch({ executablePath, args: [...FLAGS, ...flags] });
}

function findChromium(): string {
  for (const directory of (process.env['PATH'] ?? '').split(delimiter)) {
    const found = NAMES.map((name) => join(directory, name)).find(isExecutable);
    if (found !== undefined) return found;
  }
  throw new Error(`none of ${NAMES.join(', ')} is on the PATH (Debian: apt-get install chromium)`);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export interface WatchedPage {
  readonly page: Page;
  /** Uncaught exceptions and console errors, among them violations of the content security policy. */
  readonly errors: string[];
}

export async function openPage(
  browser: Browser,
  address: string,
  options: BrowserContextOptions = {},
): Promise<WatchedPage> {
  const context = await browser.newContext({
    viewport: { width: 1360, height: 850 },
    reducedMotion: 'reduce',
    ...options,
  });
  const page = await context.newPage();
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(error.stack ?? error.message));
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text());
  });
  await page.goto(address);
  return { page, errors };
}
