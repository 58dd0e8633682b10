import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { FakeReceivers } from '../../saved-state/fake-receivers';
import { type Started } from '../../support/started';
import { ClockedNotifier } from './clocked-notifier';
import { NOON_MS } from './notifier-run';
import { ScrapedMinutes } from './scraped-minutes';
import { SimulatedCluster } from './simulated-cluster';

const MINUTE_MS = 60_000;

/** Longer than any alert about a notifier waits. */
const MINUTES = 30;

const config = (url: string, text = '') => `
route: { receiver: team, group_by: [alertname] }
receivers: [{ name: team, slack_configs: [{ api_url: '${url}/', channel: a, text: '${text}' }] }]
`;

/** Half an hour of notifiers, as the server sees it that scrapes them. `job`: label of the targets. */
export type Situation = (started: Started, job: string) => Promise<ScrapedMinutes>;

export const SITUATIONS = {
  'normal operation': (started, job) => oneNotifier(started, job),
  'a receiver that rejects notifications': (started, job) => oneNotifier(started, job, { status: 400 }),
  'a receiver that is unavailable': (started, job) => oneNotifier(started, job, { status: 503 }),
  'a template with an error': (started, job) => oneNotifier(started, job, { text: '{{ .Missing }}' }),
  'an invalid configuration': (started, job) =>
    oneNotifier(started, job, { begin: (notifier) => notifier.reload('route: {}') }),
  'a notifier that is down': (started, job) => oneNotifier(started, job, { begin: (notifier) => notifier.halt() }),

  'two notifiers that do not know each other': async (started, job) => {
    const url = 'http://127.0.0.1:1';
    const clock = new FakeClock(NOON_MS);
    const [a, b] = [await started.add(new ClockedNotifier(clock)), await started.add(new ClockedNotifier(clock))];
    await a.start(config(url));
    await b.start(config(url, 'another text'));
    return repeated(job, { a: await pageOf(a.url), b: await pageOf(b.url) });
  },

  'a cluster': async (started, job) => repeated(job, await clusterPages(started, () => Promise.resolve())),
  'a cluster without Redis': async (started, job) => {
    const interrupt = async (cluster: SimulatedCluster) => {
      await cluster.interruptRedis('SIGKILL');
      await cluster.pass(MINUTE_MS);
    };
    return repeated(job, await clusterPages(started, interrupt));
  },
} satisfies Record<string, Situation>;

interface Trouble {
  /** The status that the receiver returns. Defaults to 200. */
  readonly status?: number;
  /** Template of the message. */
  readonly text?: string;
  /** What happens after five minutes. */
  readonly begin?: (notifier: ClockedNotifier) => Promise<unknown>;
}

/** A notifier in simulated time. Every five minutes, an alert fires. */
async function oneNotifier(
  started: Started,
  job: string,
  { status = 200, text = '', begin }: Trouble = {},
): Promise<ScrapedMinutes> {
  const receivers = await started.add(FakeReceivers.start());
  receivers.statusOf = () => status;
  const notifier = await started.add(new ClockedNotifier(new FakeClock(NOON_MS)));
  await notifier.start(config(receivers.url, text));
  const history = new ScrapedMinutes(job);
  for (let minute = 0; minute < MINUTES; minute++) {
    if (minute === 5) await begin?.(notifier);
    const isRunning = notifier.isRunning;
    history.add({ a: isRunning ? await pageOf(notifier.url) : null });
    if (isRunning && minute % 5 === 0) await notifier.fire([`Alert${minute}`]);
    if (isRunning) await notifier.pass(MINUTE_MS);
  }
  return history;
}

/** Two notifiers with a common Redis, after something happened. */
async function clusterPages(
  started: Started,
  happens: (cluster: SimulatedCluster) => Promise<void>,
): Promise<Record<string, string>> {
  const cluster = await started.add(SimulatedCluster.start(config, { graceMs: 30_000 }));
  await cluster.pass(3_000);
  await happens(cluster);
  const pages = await Promise.all(cluster.notifiers.map(({ url }) => pageOf(url)));
  // Simulated time runs away from that of Redis.
  const withoutSkew = pages.map((page) => page.replace(/^tocsin_clock_skew_seconds .*$/m, ''));
  return Object.fromEntries(withoutSkew.map((page, at) => [`notifier-${at}`, page]));
}

function repeated(job: string, pages: Readonly<Record<string, string>>): ScrapedMinutes {
  const history = new ScrapedMinutes(job);
  for (let minute = 0; minute < MINUTES; minute++) history.add(pages);
  return history;
}

async function pageOf(url: string): Promise<string> {
  return (await fetch(`${url}/metrics`)).text();
}
