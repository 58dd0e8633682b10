import type { Browser, Page } from 'playwright-core';
import { openPage, startBrowser } from '../processes/browser/browser';
import { sleep } from '../support/wait-for';
import { type BenchRun, onEachTarget } from './bench-case';
import { aSilence, buildBatches, Sender } from './load';
import { percentile } from './measure';
import { openUntil, timeOpening } from './page-opening';
import type { Values } from './report';
import { routingPage } from './routing-page';
import type { Server } from './target';

const CONFIG = `
route: { receiver: nobody, group_by: [alertname, cluster, severity], group_wait: 10m }
receivers: [{ name: nobody }]
`;

const MIN_ALERTS = 1_000;
const SILENCES = 5_000;
const SCROLL_MS = 3_000;
const FILTERS = ['severity="critical"', 'team="search",severity!="info"', 'pod-0', 'cluster=~"eu-central-(1|2)"'];

/** The web UI in headless Chromium: **Alerts** with many alerts, and **Routing** with many routes. */
export const page: BenchRun = async (context) => [...(await alertsPage(context)), ...(await routingPage(context))];

/** The time until the first row, the speed of filters and scrolling, and memory. */
const alertsPage: BenchRun = async (context) => {
  const [count = 20_000] = context.options.alerts ?? [];
  // With fewer, a filter can match every alert, and `timeFilter` would wait forever for the count to change.
  if (count < MIN_ALERTS) throw new Error(`page needs --alerts ${MIN_ALERTS} or more`);
  const name = `page, ${count} alerts, ${SILENCES} silences`;
  return onEachTarget(context, name, async (target) => {
    const server = await target.start(CONFIG);
    const browser = await startBrowser(['--js-flags=--expose-gc', '--enable-precise-memory-info']);
    try {
      await fill(server, count);
      return new Map([[name, await measure(browser, `${server.url}/#/alerts`)]]);
    } finally {
      await browser.close();
      await server.stop();
    }
  });
};

async function fill(server: Server, count: number): Promise<void> {
  const sender = new Sender(server.url, 4);
  const nowMs = Date.now();
  await sender.post(buildBatches({ count, batch: 256, startsAtMs: nowMs, endsAtMs: nowMs + 3_600_000 }));
  const silences = Array.from({ length: SILENCES }, (_, n) =>
    aSilence(
      [{ name: 'pod', value: `checkout-api-7d9f8b6c5d-${n.toString(36)}`, isRegex: false, isEqual: true }],
      nowMs,
    ),
  );
  await sender.silence(silences);
  await sender.close();
}

async function measure(browser: Browser, address: string): Promise<Values> {
  const first = await timeOpening(browser, address, '[data-row]');
  const { page: opened } = await openPage(browser, 'about:blank');
  await openUntil(opened, address, '[data-row]');
  // Opening the filter bar loads RE2, as it does for a user.
  await opened.getByLabel('Filter alerts').click();
  await opened.keyboard.press('Escape');
  await sleep(500);
  const filterMs: number[] = [];
  for (const filter of FILTERS) filterMs.push(await timeFilter(opened, filter), await timeFilter(opened, ''));
  await sleep(500);
  const frameMs = await scroll(opened);
  const heapBytes = await opened.evaluate<number>('gc(), performance.memory.usedJSHeapSize');
  const fileBytes = await opened.evaluate<number>(`performance.getEntriesByType('resource')
    .filter(({ name }) => name.includes('/assets/'))
    .reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0)`);
  return {
    'first row ms': first.wallMs,
    'first row CPU ms': first.cpuMs,
    'filter ms p50': percentile(filterMs, 50),
    'filter ms max': Math.max(...filterMs),
    'frame ms p99': percentile(frameMs, 99),
    'frame ms max': Math.max(...frameMs),
    'heap MiB': heapBytes / 1024 / 1024,
    'files kB': fileBytes / 1000,
  };
}

/** Time from the change of the address until the new count is painted. Each filter must lead to another count. */
function timeFilter(opened: Page, filter: string): Promise<number> {
  return opened.evaluate<number>(`new Promise((resolve) => {
    const startMs = performance.now();
    const seen = new MutationObserver(() => {
      seen.disconnect();
      requestAnimationFrame(() => resolve(performance.now() - startMs));
    });
    const status = document.querySelector('main [role=status]');
    seen.observe(status, { subtree: true, childList: true, characterData: true });
    location.hash = '#/alerts?filter=' + ${JSON.stringify(encodeURIComponent(filter))};
  })`);
}

/** Times between frames while the list scrolls. */
function scroll(opened: Page): Promise<number[]> {
  return opened.evaluate<number[]>(`new Promise((resolve) => {
    const list = document.querySelector('[data-row]').parentElement.parentElement;
    const frames = [];
    const startMs = performance.now();
    let lastMs = startMs;
    const step = (nowMs) => {
      frames.push(nowMs - lastMs);
      lastMs = nowMs;
      list.scrollTop += 120;
      if (nowMs - startMs < ${SCROLL_MS}) requestAnimationFrame(step);
      else resolve(frames.slice(1));
    };
    requestAnimationFrame(step);
  })`);
}
