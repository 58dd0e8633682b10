/** The alerts of a run, and the configuration that evaluates and routes them. Times count from the start of the run. */
import { type TrueAlert } from './check-notifications';

export const ALERT_NAME = 'Problem';
export const RULE_INTERVAL_MS = 5_000;
const SCRAPE_INTERVAL_MS = 1_000;
const GROUP_WAIT_MS = 1_000;

/** A prime, so that each rule group gets several kinds of alert. */
const RULE_GROUPS = 13;

const ALERTS = 144;
const ALERT_SPACING_MS = 1_000;

/** Longer than any allowed delay, but over before Prometheus's first resend could make up for a lost request. */
const SHORT_ALERT_MS = 58_000;

export const FAULT_STARTS_AT_MS = 15_000;
export const RUN_MS = ALERTS * ALERT_SPACING_MS + SHORT_ALERT_MS;

/** An alert that either comes from a rule or is posted to the notifiers. */
export interface PlannedAlert extends TrueAlert {
  readonly startsAtMs: number;
  readonly source: { kind: 'rule'; group: number } | { kind: 'posted'; resendMs: number };
  /** Its `group_interval`. The default one exposes a notification that isn't retried, and a short one a false "resolved". */
  readonly interval: 'default' | 'short';
}

/** Returns the alerts of a run. Any 12 in a row cover each combination of source, duration, and `group_interval`. */
export function planAlerts(): PlannedAlert[] {
  return Array.from({ length: ALERTS }, (_, n) => {
    const source = chooseSource(n);
    const startsAtMs = n * ALERT_SPACING_MS;
    const detectionMs = source.kind === 'rule' ? SCRAPE_INTERVAL_MS + RULE_INTERVAL_MS : 0;
    return {
      id: `${source.kind}-${n}`,
      source,
      interval: n % 4 < 2 ? 'short' : 'default',
      startsAtMs,
      dueAtMs: startsAtMs + detectionMs + GROUP_WAIT_MS,
      endsAtMs: n % 2 === 0 ? startsAtMs + SHORT_ALERT_MS : Infinity,
    };
  });
}

function chooseSource(n: number): PlannedAlert['source'] {
  if (n % 3 === 0) return { kind: 'rule', group: n % RULE_GROUPS };
  // Prometheus resends every minute. An alert expires after four missed resends, which fits into a run at 20 seconds.
  return { kind: 'posted', resendMs: n % 3 === 1 ? 60_000 : 20_000 };
}

/** Returns the rule file. `groupSettings` are added to each group. */
export function formatRules(groupSettings: object = {}): string {
  const groups = Array.from({ length: RULE_GROUPS }, (_, group) => ({
    name: `group-${group}`,
    interval: `${RULE_INTERVAL_MS}ms`,
    rules: [{ alert: ALERT_NAME, expr: `problem{group="${group}"} > 0.5` }],
    ...groupSettings,
  }));
  return JSON.stringify({ groups });
}

/** Returns an `alertmanager.yml` that puts each alert into a group of its own. */
export function formatNotifierConfig(webhook: { url: string } | { url_file: string }, shortInterval = '10s'): string {
  return JSON.stringify({
    route: {
      receiver: 'team',
      group_by: ['alertname', 'id'],
      group_wait: `${GROUP_WAIT_MS}ms`,
      routes: [{ matchers: ['interval="short"'], group_interval: shortInterval }],
    },
    receivers: [{ name: 'team', webhook_configs: [webhook] }],
  });
}

/** Returns `scrape_configs` whose series have the same labels, whichever proxy leads to the exporter. */
export function createScrapeConfigs(exporterUrl: string): object[] {
  const target = { targets: [new URL(exporterUrl).host], labels: { instance: 'app' } };
  return [{ job_name: 'app', scrape_interval: `${SCRAPE_INTERVAL_MS}ms`, static_configs: [target] }];
}
