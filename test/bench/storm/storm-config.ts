/** The configuration files of a storm. */
import { ruleFile } from '../rules';

export const BYSTANDER_WAIT_MS = 1_000;
export const BYSTANDER_QUERY = 'database_down';
export const SLOW_RESPONSE_MS = 2_000;
export const RATE_PER_SECOND = 15;
export const FLOOD_RULE_INTERVAL_MS = 10_000;
/** Returns the flood's series with only the label `pod`. */
export const LEAN_QUERY = 'pod_down';

/** The ports of the surroundings, on 127.0.0.1. */
export interface Ports {
  readonly flood: number;
  readonly bystanders: number;
  readonly datasource: number;
  readonly smtp: number;
}

/** Where a flood goes. */
export interface FloodRoute {
  readonly receiver: 'webhook' | 'four-integrations' | 'hanging' | 'slow' | 'rate-limited';
  /** Whether the bystanders go to the flood's receiver instead of their own. */
  readonly isShared?: boolean;
  readonly groupBy: string;
  readonly groupWait: string;
  readonly groupInterval?: string;
}

/** A third of the flood's alerts are sources, and a third are targets. None is inhibited, because each has its own pod. */
const INHIBIT_RULE = {
  source_matchers: ['severity="critical"'],
  target_matchers: ['severity="warning"'],
  equal: ['pod'],
};

/** Returns the text of `alertmanager.yml` as JSON, which is valid YAML. */
export function buildConfig(flood: FloodRoute, ports: Ports, hasInhibitRule: boolean): string {
  const url = `http://127.0.0.1:${ports.flood}`;
  const email = { to: 'shop@example.org', from: 'alerts@example.org', smarthost: `127.0.0.1:${ports.smtp}` };
  // Alertmanager would reject `delivery`.
  const limits =
    flood.receiver === 'rate-limited' ? { delivery: { rate_limit: { per_second: RATE_PER_SECOND, burst: 2 } } } : {};
  return JSON.stringify({
    route: {
      receiver: flood.receiver,
      group_by: [flood.groupBy],
      group_wait: flood.groupWait,
      group_interval: flood.groupInterval ?? '5m',
      routes: [
        { matchers: ['alertname=~"Tocsin.*"'], receiver: 'no-one' },
        {
          matchers: ['team="db"'],
          receiver: flood.isShared ? flood.receiver : 'bystanders',
          group_by: ['instance'],
          group_wait: `${BYSTANDER_WAIT_MS}ms`,
        },
      ],
    },
    inhibit_rules: hasInhibitRule ? [INHIBIT_RULE] : [],
    receivers: [
      { name: 'no-one' },
      { name: 'bystanders', webhook_configs: [{ url: `http://127.0.0.1:${ports.bystanders}` }] },
      { name: 'webhook', webhook_configs: [{ url }] },
      { name: 'hanging', webhook_configs: [{ url: `${url}/hang` }] },
      { name: 'slow', webhook_configs: [{ url: `${url}/slow` }] },
      { name: 'rate-limited', webhook_configs: [{ url, ...limits }] },
      {
        name: 'four-integrations',
        webhook_configs: [{ url }],
        email_configs: [{ ...email, require_tls: false }],
        slack_configs: [{ api_url: url, channel: '#shop' }],
        pagerduty_configs: [{ url, routing_key: 'shop' }],
      },
    ],
  });
}

/** Returns a rule file with the flood's rule, and the bystanders' rule in another group. */
export function buildRules(series: number, isLean = false): string {
  const lean = `groups:
  - { name: flood, interval: ${FLOOD_RULE_INTERVAL_MS}ms, rules: [{ alert: Flood, expr: ${LEAN_QUERY} }] }`;
  return `${isLean ? lean : ruleFile({ groups: 1, rules: 1, series }, FLOOD_RULE_INTERVAL_MS)}
  - name: bystanders
    interval: 500ms
    rules: [{ alert: DatabaseDown, expr: ${BYSTANDER_QUERY} }]
`;
}
