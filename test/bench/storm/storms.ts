/** The storms: what each one sends, where its alerts go, and when it ends. */
import { realisticAlert } from '../../support/alerts';
import { sleep } from '../../support/wait-for';
import { formatCount, scaleCount } from '../figures';
import { type Batches, batchesOf, buildBatches, setTime } from '../load';
import { ALERT_LIFETIME_MS, BATCH } from '../notifier-loads';
import { type Flood } from './flood';
import { FLOOD_RULE_INTERVAL_MS, type FloodRoute, RATE_PER_SECOND } from './storm-config';

export interface Storm {
  /** The name for `--only`. */
  readonly name: string;
  readonly title: string;
  readonly route: FloodRoute;
  /** The number of series, if the flood and the bystanders come from rules. */
  readonly series?: number;
  /** Whether the rule's alerts have only one label and no annotations, so that they fit into an evaluator. */
  readonly isLean?: boolean;
  /** The alert names that the bystanders take in turn. By default, they have one name of their own. */
  readonly bystanderNames?: readonly string[];
  /** Builds the request bodies, which every program then gets. Returns the function that runs the storm. */
  prepare(): (flood: Flood) => Promise<void>;
}

const ONE_GROUP: FloodRoute = { receiver: 'webhook', groupBy: 'alertname', groupWait: '15s' };
const GROUP_PER_ALERT = { groupBy: 'pod', groupWait: '3s' };

/** Ten times the pace of a rule that is evaluated every 10 seconds, which would take ten minutes to fill the budget. */
const CHURN_EVERY_MS = 1_000;
/** Ends the churn for a program that has no budget. */
const MAX_CHURN_ROUNDS = 75;
const CHURN_GROUP_INTERVAL_MS = 5_000;

const SHARED_NAMES = Array.from({ length: 25 }, (_, n) => `Shared${n}`);

/** Lists the storms, with their sizes multiplied by `scale`. */
export function listStorms(scale: number): Storm[] {
  const size = (count: number) => scaleCount(count, scale);
  const text = (count: number) => formatCount(size(count));
  return [
    {
      name: 'one-group',
      title: `${text(100_000)} alerts in one group, with webhook, email, Slack, and PagerDuty`,
      route: { ...ONE_GROUP, receiver: 'four-integrations', groupWait: '20s' },
      prepare: () => prepareBurst(size(100_000), { notifications: 4 }),
    },
    {
      name: 'one-name',
      title: `${text(500_000)} alerts offered under one name`,
      route: ONE_GROUP,
      prepare: () => prepareBurst(size(500_000)),
    },
    {
      name: 'many-names',
      title: `${text(500_000)} alerts offered under ${text(40_000)} names`,
      route: ONE_GROUP,
      prepare: () => prepareBurst(size(500_000), { names: size(40_000) }),
    },
    {
      name: 'same-receiver',
      title: `${text(500_000)} alerts offered under one name, on the bystanders' receiver`,
      route: { ...ONE_GROUP, isShared: true },
      prepare: () => prepareBurst(size(500_000)),
    },
    {
      name: 'churn',
      title: `${text(2_000)} alerts replaced every second until the budget is reached, then all resolved`,
      route: { ...ONE_GROUP, groupWait: '3s', groupInterval: `${CHURN_GROUP_INTERVAL_MS}ms` },
      prepare: () => prepareChurn(size(2_000)),
    },
    {
      name: 'hanging',
      title: `${text(20_000)} groups on a receiver that hangs`,
      route: { ...GROUP_PER_ALERT, receiver: 'hanging' },
      prepare: () => prepareBurst(size(20_000), { quietMs: 10_000 }),
    },
    {
      name: 'slow',
      title: `${text(3_000)} groups on the bystanders' receiver, which takes 2 s`,
      route: { ...GROUP_PER_ALERT, receiver: 'slow', isShared: true },
      prepare: () => prepareBurst(size(3_000), { notifications: size(3_000) }),
    },
    {
      name: 'shared-names',
      title: `${text(200)} warnings that share ${SHARED_NAMES.length} names and a receiver with the bystanders, at ${RATE_PER_SECOND} requests a second`,
      route: { ...GROUP_PER_ALERT, receiver: 'rate-limited', isShared: true },
      bystanderNames: SHARED_NAMES,
      prepare: () => prepareWarnings(size(200)),
    },
    {
      name: 'rule',
      title: `One rule that returns ${text(100_000)} series`,
      route: ONE_GROUP,
      series: size(100_000),
      prepare: () => (flood) => flood.waitForNotifications(1, FLOOD_RULE_INTERVAL_MS),
    },
    {
      name: 'lean-rule',
      title: `One rule that returns ${text(100_000)} series with one label each`,
      route: ONE_GROUP,
      series: size(100_000),
      isLean: true,
      prepare: () => (flood) => flood.waitForNotifications(1, FLOOD_RULE_INTERVAL_MS),
    },
  ];
}

/** Prepares a storm that sends all its alerts at full speed, and then waits for their notifications. */
function prepareBurst(count: number, { names = 1, notifications = 1, quietMs = 2_000 } = {}) {
  const batches = buildAlerts(0, count, names);
  return async (flood: Flood) => {
    await flood.send(batches, setFiring);
    await flood.waitForNotifications(notifications, quietMs);
  };
}

/** Prepares a storm of warnings that only their severity distinguishes from the bystanders. */
function prepareWarnings(count: number) {
  const warnings = Array.from({ length: count }, (_, n) => {
    const alert = realisticAlert(n, { startsAtMs: 0, endsAtMs: 0 });
    const alertname = SHARED_NAMES[n % SHARED_NAMES.length]!;
    return { ...alert, labels: { ...alert.labels, alertname, severity: 'warning' } };
  });
  const batches = batchesOf(warnings, BATCH);
  return async (flood: Flood) => {
    await flood.send(batches, setFiring);
    await flood.waitForNotifications(count);
  };
}

/** Prepares a storm in which new alerts keep replacing the previous ones, as if a label changed at every evaluation. */
function prepareChurn(count: number) {
  const rounds = Array.from({ length: MAX_CHURN_ROUNDS }, (_, round) => buildAlerts(round * count, count, 1));
  return async (flood: Flood) => {
    let firing: Batches = { bodies: [], alerts: 0 };
    for (const round of rounds) {
      const pause = sleep(CHURN_EVERY_MS);
      await flood.send(round, setFiring);
      await flood.send(firing, setResolved);
      firing = round;
      if (flood.rejected > 0 || flood.isOver) break;
      await pause;
    }
    await flood.send(firing, setResolved);
    // The first flush sends the resolved notification, and the alerts are deleted after that.
    await flood.pause(2 * CHURN_GROUP_INTERVAL_MS);
  };
}

function buildAlerts(from: number, count: number, names: number): Batches {
  const getName = (n: number) => `Flood${n % names}`;
  return buildBatches({ from, count, batch: BATCH, startsAtMs: 0, endsAtMs: 0, getName });
}

/** A group skips its `group_wait` for an old alert, so each request needs a current `startsAt`. */
function setFiring(body: Buffer): void {
  setTime(body, 'startsAt', Date.now());
  setTime(body, 'endsAt', Date.now() + ALERT_LIFETIME_MS);
}

function setResolved(body: Buffer): void {
  setTime(body, 'endsAt', Date.now());
}
