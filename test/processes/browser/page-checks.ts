import { isThorough } from '@tocsin/common/testing/random-runs';
import { mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { type Page } from 'playwright-core';
import { expect } from 'vitest';

const AXE = createRequire(import.meta.url).resolve('axe-core/axe.min.js');

const DESKTOP = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 844 };

const ALL_SCREENS = [
  ['a desktop, light', { viewport: DESKTOP, colorScheme: 'light' }],
  ['a phone, dark', { viewport: PHONE, colorScheme: 'dark' }],
  ['a desktop, dark', { viewport: DESKTOP, colorScheme: 'dark' }],
  ['a phone, light', { viewport: PHONE, colorScheme: 'light' }],
] as const;

/** The first two show both sizes and both color schemes. The others are for `npm run test:all`, and for screenshots. */
export const SCREENS = ALL_SCREENS.slice(0, isThorough() || process.env['TOCSIN_TEST_PICTURES'] ? undefined : 2);

interface Violation {
  readonly id: string;
  readonly impact: string | null;
  readonly nodes: readonly { readonly html: string; readonly failureSummary: string }[];
}

/** Serious and critical accessibility violations that axe-core finds, each with its first element. */
export async function accessibilityViolations(page: Page): Promise<string[]> {
  // The page's content security policy does not apply to scripts in an isolated world.
  const client = await page.context().newCDPSession(page);
  const { frameTree } = await client.send('Page.getFrameTree');
  const { executionContextId: contextId } = await client.send('Page.createIsolatedWorld', {
    frameId: frameTree.frame.id,
  });
  await client.send('Runtime.evaluate', { expression: readFileSync(AXE, 'utf8'), contextId });
  const { result } = await client.send('Runtime.evaluate', {
    expression: `axe.run({ resultTypes: ['violations'] }).then(({ violations }) => violations)`,
    contextId,
    awaitPromise: true,
    returnByValue: true,
  });
  await client.detach();
  return (result.value as Violation[])
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => `${id} (${nodes.length}): ${nodes[0]?.html} ${nodes[0]?.failureSummary}`);
}

/** Saves a screenshot to the directory TOCSIN_TEST_PICTURES, if that is set. */
export async function saveScreenshot(page: Page, name: string): Promise<void> {
  const directory = process.env['TOCSIN_TEST_PICTURES'];
  if (directory === undefined) return;
  mkdirSync(directory, { recursive: true });
  await page.screenshot({ path: `${directory}/${name}.png` });
}

/** Checks the layout at each screen size. `name` labels the screenshots. */
export async function checkLayout(page: Page, name: string): Promise<void> {
  // The desktop comes last, for the rest of the test.
  for (const [screen, { colorScheme, viewport }] of SCREENS.toReversed()) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    expect(await accessibilityViolations(page), name).toEqual([]);
    expect(await horizontalOverflow(page), name).toBeLessThanOrEqual(0);
    await saveScreenshot(page, `${name}, ${screen}`);
  }
}

/** Returns how many pixels wider the document is than the window. */
export function horizontalOverflow(page: Page): Promise<number> {
  return page.evaluate<number>('document.documentElement.scrollWidth - innerWidth');
}
