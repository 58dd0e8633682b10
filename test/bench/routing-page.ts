import type { Browser } from 'playwright-core';
import { startBrowser } from '../processes/browser/browser';
import { type BenchRun, onEachTarget } from './bench-case';
import { timeOpening } from './page-opening';
import type { Values } from './report';

const ROUTES = 2_000;
const RECEIVERS = 500;
const GOAL_MS = 1_000;

/** The number of children of each route. Three children make a tree of seven levels. */
const CHILDREN_BY_SHAPE = { flat: ROUTES, deep: 3 };

/** The time until **Routing** shows a large tree, and until it shows the path of an alert to the last route. */
export const routingPage: BenchRun = async (context) => {
  const results = [];
  for (const [shape, children] of Object.entries(CHILDREN_BY_SHAPE)) {
    const name = `routing, ${ROUTES} routes, ${shape}`;
    const goals = { [name]: { value: { 'tree ms': GOAL_MS, 'path ms': GOAL_MS } } };
    const measured = await onEachTarget(
      context,
      name,
      async (target) => {
        const server = await target.start(buildConfig(children));
        const browser = await startBrowser();
        try {
          return new Map([[name, await measure(browser, server.url, children)]]);
        } finally {
          await browser.close();
          await server.stop();
        }
      },
      goals,
    );
    results.push(...measured);
  }
  return results;
};

/** Numbers the routes level by level, from 0 for the root. Route `n` matches the label `route_n="yes"`. */
function buildConfig(children: number): string {
  const buildChildren = (parent: number): object[] => {
    const first = parent * children + 1;
    const length = Math.max(0, Math.min(children, ROUTES - first));
    return Array.from({ length }, (_, index) => first + index).map((n) => ({
      receiver: `team-${n % RECEIVERS}`,
      matchers: [`route_${n}="yes"`],
      routes: buildChildren(n),
    }));
  };
  const receivers = Array.from({ length: RECEIVERS }, (_, n) => ({
    name: `team-${n}`,
    webhook_configs: [{ url: 'http://127.0.0.1:1/' }],
  }));
  return JSON.stringify({ route: { receiver: 'team-0', routes: buildChildren(0) }, receivers });
}

async function measure(browser: Browser, url: string, children: number): Promise<Values> {
  const labels: string[] = [];
  for (let n = ROUTES - 1; n > 0; n = Math.floor((n - 1) / children)) labels.push(`route_${n}="yes"`);
  const filter = encodeURIComponent(`{${labels.join()}}`);
  const tree = await timeOpening(browser, `${url}/#/routing`, '[aria-label=Routes] li');
  const path = await timeOpening(browser, `${url}/#/routing?filter=${filter}`, '[data-notifies]');
  return { 'tree ms': tree.wallMs, 'tree CPU ms': tree.cpuMs, 'path ms': path.wallMs, 'path CPU ms': path.cpuMs };
}
