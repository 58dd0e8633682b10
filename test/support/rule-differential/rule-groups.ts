/** A rule group that Prometheus and Tocsin evaluate. */
export interface GroupCase {
  readonly name: string;
  readonly intervalMs: number;
  /** How long a missed evaluation can affect the state of its alerts, ms. */
  readonly memoryMs: number;
  /** List of rules, YAML. */
  readonly rules: string;
}

/** The available series are `load{job, instance}`, `load_total{job, instance}` and `limit{job}`. */
export const GROUPS: readonly GroupCase[] = [
  {
    name: 'chain',
    intervalMs: 1_000,
    memoryMs: 2_000,
    rules: `
      - { record: 'job:load:sum', expr: sum by (job) (load) }
      - { record: 'job:load:double', expr: 'job:load:sum * 2', labels: { kind: derived, job: '' , of: '{{ $value }}' } }
      - { record: 'job:load:relative', expr: 'job:load:sum / on (job) limit' }
      - alert: JobLoad
        expr: job:load:sum > 100
        labels: { severity: '{{ if gt $value 150.0 }}page{{ else }}ticket{{ end }}' }
        annotations: { summary: '{{ $labels.job }} has {{ $value | humanize }} of {{ with printf "limit{job=%q}" $labels.job | query }}{{ . | first | value }}{{ end }}' }
      - { alert: AboutAlerts, expr: 'count by (alertname, severity) (ALERTS{alertname="JobLoad", alertstate="firing"}) > 0' }
`,
  },
  {
    name: 'holds',
    intervalMs: 2_000,
    memoryMs: 40_000,
    rules: `
      - { alert: High, expr: load > 50, for: 5s, annotations: { value: '{{ $value }}' } }
      - { alert: HighKept, expr: load > 50, for: 2s, keep_firing_for: 6s, labels: { job: 'own', empty: '' } }
      - { alert: Gone, expr: 'absent(load{job="a", instance="0"}) and on () limit{job="a"}', for: 4s }
      - { alert: Long, expr: load > 20, for: 30s }
`,
  },
  {
    name: 'numbers',
    intervalMs: 3_000,
    memoryMs: 3_000,
    rules: `
      - { record: 'load:rate', expr: 'rate(load_total[10s])' }
      - { record: 'load:count', expr: count(load) }
      - { record: 'constant:one', expr: '1' }
      - { record: 'load:nan', expr: 'load * NaN' }
      - { record: 'load:infinite', expr: 'load / 0' }
      - { record: 'load:sorted', expr: 'topk(2, load)' }
`,
  },
  {
    name: 'mistakes',
    intervalMs: 5_000,
    memoryMs: 5_000,
    rules: `
      - { record: 'load:twice', expr: load, labels: { instance: all } }
      - { alert: Twice, expr: load > 10, labels: { instance: all } }
      - { record: 'load:after', expr: 'count(load > 10)' }
      - { alert: Always, expr: 'vector(1) and on () limit{job="a"}', annotations: { broken: '{{ $labels.host.deeper }}' } }
`,
  },
];

/** Returns the metric that a group writes at each evaluation, so that tests can detect missed evaluations. */
export function getHeartbeatMetric({ name }: GroupCase): string {
  return `heartbeat:${name}`;
}

/** Returns the group of the rule with this name. */
export function findGroup(ruleName: string): GroupCase | undefined {
  return GROUPS.find((group) => {
    return (
      getHeartbeatMetric(group) === ruleName || new RegExp(`(?:record|alert): '?${ruleName}'?,?\\s`).test(group.rules)
    );
  });
}

/** Returns the rule file for one group. */
export function groupFile(group: GroupCase): string {
  const { name, intervalMs } = group;
  const rules = `\n      - { record: '${getHeartbeatMetric(group)}', expr: '1' }${group.rules}`;
  return `groups:\n  - name: ${name}\n    interval: ${intervalMs / 1000}s\n    rules:${rules}`;
}
