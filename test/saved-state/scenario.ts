import { type FakeSeries } from '../support/fake-query-api';
import { type PostableAlert } from '../support/alerts';

/** Stands for the address of `FakeReceivers` in everything that is stored. */
export const RECEIVERS_URL = 'http://receivers.invalid';

/** Stands for the address of their mail server. */
export const SMARTHOST = 'mail.invalid:25';

const WEBHOOK = `webhook_configs: [{ url: "${RECEIVERS_URL}/webhook" }]`;

/** The part of the configuration that a real Alertmanager reads, too: its state is imported at the first start. */
export const IMPORTED_CONFIG = `
route:
  receiver: default
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  repeat_interval: 4h
receivers:
  - name: default
    ${WEBHOOK}
`;

/** Alerts are routed by their `alertname`; each name is one case. */
export const ALERTMANAGER_CONFIG = `
route:
  receiver: default
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  repeat_interval: 4h
  routes:
    - { matchers: [alertname="EndsLater"], receiver: default, group_interval: 1m }
    - { matchers: [alertname="Pending"], receiver: unavailable, group_interval: 1h }
    - { matchers: [alertname="Failed"], receiver: refusing, group_interval: 1h }
    - { matchers: [alertname="Closing"], receiver: default, on_muted: close }
    - { matchers: [alertname="Chat"], receiver: chat }
    - { matchers: [alertname="Email"], receiver: email, group_interval: 1h }
    - { matchers: [alertname="Unfinished"], receiver: hanging, group_interval: 1h }
inhibit_rules:
  - source_matchers: [severity="critical"]
    target_matchers: [severity="warning"]
    equal: [instance]
receivers:
  - name: default
    ${WEBHOOK}
  - name: unavailable
    webhook_configs: [{ url: "${RECEIVERS_URL}/webhook/unavailable" }]
  - name: refusing
    webhook_configs: [{ url: "${RECEIVERS_URL}/webhook/refusing" }]
  - name: chat
    slack_configs: [{ app_token: xoxb, app_url: "${RECEIVERS_URL}/slack", channel: "#alerts", thread: true, send_resolved: true }]
  - name: email
    email_configs: [{ to: "ops@x.org, gray@x.org, gone@x.org", from: tocsin@x.org, smarthost: "${SMARTHOST}", require_tls: false }]
  - name: hanging
    webhook_configs: [{ url: "${RECEIVERS_URL}/webhook/hanging", timeout: 1h }]
`;

/** No route uses the schedule. It is there for a live override. */
export const ON_CALL = `
people:
  ann: { handoff_message: false, contacts: [{ webhook: "${RECEIVERS_URL}/webhook" }] }
  ben: { handoff_message: false, contacts: [{ webhook: "${RECEIVERS_URL}/webhook" }] }
schedules:
  db: { rotations: [{ people: [ann], start: 2026-01-05 09:00, shift: 1w }] }
`;

export const EVALUATOR_CONFIG = `
remote_write:
  - { name: store, url: "${RECEIVERS_URL}/write" }
`;

export const RULES = `
groups:
  - name: saved
    interval: 1s
    rules:
      - { record: "job:up:sum", expr: sum by (job) (up) }
      - { alert: RuleFiring, expr: firing }
      - { alert: RulePending, expr: pending, for: 1h }
      - { alert: RuleKept, expr: kept, keep_firing_for: 1h }
      - { alert: RuleResolved, expr: resolved }
      - { alert: RuleQueued, expr: queued }
`;

/** What the receivers answer while the state is recorded. Null if they never respond. */
export function statusWhileRecording(path: string): number | null {
  if (path === '/webhook/hanging') return null;
  if (path === '/webhook/unavailable' || path === '/write') return 503;
  return path === '/webhook/refusing' ? 400 : 200;
}

/** What the datasource answers; `results` are expressions of rules that have a result, and jobs that are up. */
export function seriesOf(expr: string, results: ReadonlySet<string>): readonly FakeSeries[] {
  if (!expr.startsWith('sum')) return results.has(expr) ? [{ labels: { instance: 'a' }, value: 1 }] : [];
  return ['api', 'db'].filter((job) => results.has(job)).map((job) => ({ labels: { job }, value: 3 }));
}

/** An alert that fires from now on for a day, or ended `endsInMs` from now. */
export function alertOf(
  alertname: string,
  instance: string,
  labels: Readonly<Record<string, string>> = {},
  endsInMs = 24 * 3_600_000,
  nowMs = Date.now(),
): PostableAlert {
  return {
    labels: { alertname, instance, ...labels },
    annotations: { summary: `${alertname} on ${instance}` },
    startsAt: new Date(nowMs - 60_000).toISOString(),
    endsAt: new Date(nowMs + endsInMs).toISOString(),
    generatorURL: 'http://prometheus.example/graph',
  };
}

/** The header with which the silence for `Later` is created. */
export const IDEMPOTENCY_HEADER = { 'idempotency-key': 'deploy-1' };

/** The body of `POST /api/v2/silences`. */
export function silenceOf(
  matchers: Readonly<Record<string, string>>,
  startsAtMs: number,
  endsAtMs: number,
  isRegex = false,
): object {
  return {
    matchers: Object.entries(matchers).map(([name, value]) => ({ name, value, isRegex, isEqual: true })),
    startsAt: new Date(startsAtMs).toISOString(),
    endsAt: new Date(endsAtMs).toISOString(),
    createdBy: 'ann',
    comment: 'planned work',
  };
}
