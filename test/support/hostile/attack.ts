import { echoedConfig } from '../../in-process/bug-classes/echoed-canaries';
import { postAlerts } from '../alertmanager-api';
import { anAlert } from '../alerts';
import { FakeQueryApi } from '../fake-query-api';
import type { Random } from '../random';
import { Started } from '../started';
import { TempDirectory } from '../temp-directory';
import { startStandalone } from '../tocsin';
import { sleep, waitFor } from '../wait-for';
import { WebhookSink } from '../webhook-sink';
import { HealthWatch } from './health-watch';
import { HostileReceivers } from './hostile-receivers';
import { hostileRequest, sendBytes } from './hostile-requests';
import { evaluatorRoutes, notifierRoutes, type Route } from '../routes';

/** Hostile clients at the same time. */
const CLIENTS = 6;

/** How much longer an attack may take until every endpoint has responded, ms. */
const MAX_EXTENSION_MS = 60_000;

/** Of the seventy integrations, some wait for the response to another one. */
const USED_RECEIVERS = 50;

export interface AttackReport {
  readonly requests: number;
  /** Endpoints that responded, such as `POST /api/v2/alerts`. */
  readonly responded: ReadonlySet<string>;
  readonly expected: readonly string[];
  readonly hostileResponses: number;
  /** Tracked alerts whose receiver was not notified. */
  readonly lost: readonly string[];
  readonly tracked: number;
  readonly health: Pick<HealthWatch, 'failed' | 'worstMs'>;
  readonly peakMib: number;
  /** Lines of the log that report defects. */
  readonly defects: readonly string[];
}

/** Sends random requests to every endpoint of a standalone Tocsin whose receivers respond in random ways, and alerts to
 *  a receiver that works. It lasts at least `durationMs`. */
export async function attack(random: Random, durationMs: number): Promise<AttackReport> {
  const started = new Started();
  try {
    return await attackWith(started, random, durationMs);
  } finally {
    await started.stopAll();
  }
}

async function attackWith(started: Started, random: Random, durationMs: number): Promise<AttackReport> {
  const receivers = await started.add(HostileReceivers.start(random));
  const sink = await started.add(WebhookSink.start());
  const datasource = await started.add(FakeQueryApi.start());
  datasource.setResults(() => [{ labels: { __name__: 'up', instance: 'a' }, value: 0 }]);
  const files = await started.add(new TempDirectory());
  let count = 0;
  const config = withTracked(
    echoedConfig(receivers.places, (text) => files.write(`${count++}`, text)),
    sink.url,
  );
  const rules = 'groups: [{ name: g, interval: 1s, rules: [{ alert: Hostile, expr: up == 0 }] }]\n';
  const tocsin = await started.add(
    startStandalone({ config, rules, datasourceUrl: datasource.url, flags: ['--alerts.gc-interval=5s'] }),
  );
  // The first notification of each kind loads its package, which takes longer than all that follows.
  await postAlerts(tocsin.url, [anAlert({ alertname: 'First' })]);
  await waitFor('the first notifications', () => receivers.responseCount >= USED_RECEIVERS, { limitMs: 60_000 });
  const health = await started.add(HealthWatch.start(tocsin.url, tocsin.process.pid));

  const targets = [
    ...notifierRoutes().map((route) => ({ url: tocsin.url, route })),
    ...evaluatorRoutes().map((route) => ({ url: tocsin.evaluatorUrl, route })),
  ];
  const expected = new Set(targets.map(({ route }) => nameOf(route)));
  const responded = new Set<string>();
  const endMs = Date.now() + durationMs;
  // If one client throws, the others must stop too, or they would starve the next test file in this process.
  let isStopped = false;
  await started.add({ stop: async () => void (isStopped = true) });
  const isOver = () => isStopped || Date.now() >= endMs + (responded.size < expected.size ? MAX_EXTENSION_MS : 0);
  let requests = 0;
  const client = async (): Promise<void> => {
    while (!isOver()) {
      const { url, route } = targets[requests++ % targets.length] ?? random.pick(targets);
      if ((await sendBytes(url, hostileRequest(route, random))) > 0) responded.add(nameOf(route));
    }
  };
  const tracked: string[] = [];
  const sender = async (): Promise<void> => {
    while (!isOver()) {
      const name = `Tracked${tracked.length}`;
      await postAlerts(tocsin.url, [anAlert({ alertname: name, group: name, tracked: 'yes' })]);
      tracked.push(name);
      await sleep(500);
    }
  };
  await Promise.all([sender(), ...Array.from({ length: CLIENTS }, client)]);

  const lost = () => tracked.filter((name) => sink.ofGroup(name).length === 0);
  await waitFor('all notifications', () => lost().length === 0, { limitMs: 60_000 }).catch(() => undefined);
  return {
    requests,
    responded,
    expected: [...expected],
    hostileResponses: receivers.responseCount,
    lost: lost(),
    tracked: tracked.length,
    health,
    peakMib: Math.round(tocsin.process.memory().peakBytes / 2 ** 20),
    defects: tocsin.process.output
      .split('\n')
      .filter((line) => /Request failed|internal error|Unexpected error|TypeError/.test(line)),
  };
}

function nameOf({ method, path }: Route): string {
  return `${method} ${path}`;
}

/** The same configuration with a route for tracked alerts. */
function withTracked(config: string, url: string): string {
  const { global, route, receivers } = JSON.parse(config) as Record<'global' | 'route' | 'receivers', object>;
  const own = { receiver: 'works', matchers: ['tracked="yes"'], group_by: ['group'], group_wait: '0s' };
  return JSON.stringify({
    global: { ...global, resolve_timeout: '20s' },
    route: { ...route, group_interval: '5s', routes: [own] },
    receivers: [...(receivers as object[]), { name: 'works', webhook_configs: [{ url }] }],
  });
}
