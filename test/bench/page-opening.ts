import type { Browser, Page } from 'playwright-core';
import { openPage } from '../processes/browser/browser';
import { percentile } from './measure';

const OPENINGS = 5;

/** Opens an address several times with an empty cache. Returns the median times until an element is painted. */
export async function timeOpening(
  browser: Browser,
  address: string,
  selector: string,
): Promise<{ wallMs: number; cpuMs: number }> {
  const wallMs: number[] = [];
  const cpuMs: number[] = [];
  for (let n = 0; n < OPENINGS; n++) {
    const { page: opened } = await openPage(browser, 'about:blank');
    const readCpu = await cpuClock(opened);
    wallMs.push(await openUntil(opened, address, selector));
    cpuMs.push(await readCpu());
    await opened.context().close();
  }
  return { wallMs: percentile(wallMs, 50), cpuMs: percentile(cpuMs, 50) };
}

/** Returns a function that reads the main thread's CPU time since now, in ms. It varies less than wall time. */
async function cpuClock(opened: Page): Promise<() => Promise<number>> {
  const devTools = await opened.context().newCDPSession(opened);
  await devTools.send('Performance.enable', { timeDomain: 'threadTicks' });
  const read = async (): Promise<number> => {
    const { metrics } = await devTools.send('Performance.getMetrics');
    return 1_000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? NaN);
  };
  const startMs = await read();
  return async () => (await read()) - startMs;
}

/** Opens an address. Returns the time from the start of the navigation until an element is painted, in ms. */
export async function openUntil(opened: Page, address: string, selector: string): Promise<number> {
  await opened.goto(address);
  return opened.evaluate<number>(`new Promise((resolve) => {
    const look = () => {
      if (document.querySelector(${JSON.stringify(selector)}) === null) requestAnimationFrame(look);
      else requestAnimationFrame(() => resolve(performance.now()));
    };
    look();
  })`);
}
