import { Injectable } from '@nestjs/common';
import { countIf } from '@tocsin/common/collections';
import { BUILD_INFO_LABELS } from '@tocsin/common/metrics/build-info';
import { counter, gauge, histogram, type MetricDefinition, summary } from '@tocsin/common/metrics/metric-definition';
import { MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import { DiscoveryMetrics } from '@tocsin/prometheus-config/discovery/discovery.metrics';
import { unreadableRowsGauge } from '@tocsin/state/stored/unreadable-rows';
import type { Gauge } from 'prom-client';
import { groupKey, type RuleGroup } from '../rule-group';

const DURATION_BUCKETS = [0.01, 0.1, 1, 10, 100] as const;
const QUANTILES = [0.5, 0.9, 0.99] as const;
const GROUP_QUANTILES = [0.01, 0.05, ...QUANTILES] as const;

/** Names, types and labels of `prometheus_*` are those of Prometheus. */
export const evaluatorMetrics = {
  ruleDurationHistogram: histogram(
    'prometheus_rule_evaluation_duration_histogram_seconds',
    'Duration of rule evaluations.',
    DURATION_BUCKETS,
  ),
  groupDurationHistogram: histogram(
    'prometheus_rule_group_duration_histogram_seconds',
    'Duration of rule group evaluations.',
    DURATION_BUCKETS,
  ),
  iterations: counter(
    'prometheus_rule_group_iterations_total',
    'Scheduled evaluations of a rule group, including missed ones.',
    ['rule_group'],
  ),
  missed: counter(
    'prometheus_rule_group_iterations_missed_total',
    'Missed evaluations of a rule group, because the previous one took too long or no evaluator was running.',
    ['rule_group'],
  ),
  timesCorrected: counter(
    'tocsin_rule_group_times_corrected_total',
    'Times that the schedule of a rule group was corrected after the clock was set back.',
    ['rule_group'],
  ),
  evaluations: counter('prometheus_rule_evaluations_total', 'Rule evaluations.', ['rule_group']),
  failures: counter('prometheus_rule_evaluation_failures_total', 'Failed rule evaluations.', ['rule_group']),
  interval: gauge('prometheus_rule_group_interval_seconds', 'Interval of a rule group.', ['rule_group']),
  rules: gauge('prometheus_rule_group_rules', 'Number of rules in a rule group.', ['rule_group']),
  samples: gauge(
    'prometheus_rule_group_last_evaluation_samples',
    'Samples returned in the last evaluation of a rule group.',
    ['rule_group'],
  ),
  evaluatedAt: gauge(
    'prometheus_rule_group_last_evaluation_timestamp_seconds',
    'Start of the last evaluation of a rule group.',
    ['rule_group'],
  ),
  duration: gauge('prometheus_rule_group_last_duration_seconds', 'Duration of the last evaluation of a rule group.', [
    'rule_group',
  ]),
  ruleDurationSum: gauge(
    'prometheus_rule_group_last_rule_duration_sum_seconds',
    'Sum of the durations of all rules in the last evaluation of a rule group.',
    ['rule_group'],
  ),
  restoreDuration: gauge(
    'prometheus_rule_group_last_restore_duration_seconds',
    'Time it last took to restore the alerts of a rule group from ALERTS_FOR_STATE.',
    ['rule_group'],
  ),
  templates: counter('prometheus_template_text_expansions_total', 'Expanded templates of rules.'),
  templateFailures: counter(
    'prometheus_template_text_expansion_failures_total',
    'Templates of rules that failed to expand.',
  ),
  reloadOk: gauge(
    'prometheus_config_last_reload_successful',
    'Whether the last reload of configuration and rules succeeded.',
  ),
  reloadedAt: gauge(
    'prometheus_config_last_reload_success_timestamp_seconds',
    'Time of the last successful reload of configuration and rules.',
  ),
  kubernetesUnavailable: gauge(
    'tocsin_kubernetes_api_unavailable',
    'Whether the Kubernetes API is unavailable. Meanwhile, the last rules read from it stay in use.',
  ),
  resourceErrors: gauge('tocsin_kubernetes_rule_errors', 'Errors in PrometheusRule resources.'),
  buildInfo: gauge(
    'prometheus_build_info',
    "Always 1. Labels describe build and runtime; the version is that of the compatible Prometheus, followed by Tocsin's.",
    BUILD_INFO_LABELS,
  ),
  lateness: histogram(
    'tocsin_rule_group_lateness_seconds',
    'Delay between the scheduled and the actual start of a rule group evaluation.',
    [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, 30],
  ),
  incomplete: counter(
    'tocsin_rule_evaluations_incomplete_total',
    'Rule evaluations with partial data, which the built-in metrics store has after each start.',
    ['rule_group'],
  ),
  alertsSent: counter(
    'prometheus_notifications_sent_total',
    'Alerts sent. The alertmanager label is `queue` for the Tocsin notifier.',
    ['alertmanager'],
  ),
  sendErrors: counter('prometheus_notifications_errors_total', 'Alerts in failed requests; they are sent again.', [
    'alertmanager',
  ]),
  alertsDropped: counter(
    'prometheus_notifications_dropped_total',
    'Alerts dropped because the queue was full or the Alertmanager rejected them.',
    ['alertmanager'],
  ),
  sendLatency: histogram(
    'prometheus_notifications_latency_histogram_seconds',
    'Duration of requests with alerts.',
    [0.01, 0.1, 1, 10],
    ['alertmanager'],
  ),
  sendQueue: gauge('prometheus_notifications_queue_length', 'Alerts waiting to be sent.', ['alertmanager']),
  sendCapacity: gauge(
    'prometheus_notifications_queue_capacity',
    'Maximum number of alerts waiting for one Alertmanager.',
  ),
  alertmanagers: gauge(
    'prometheus_notifications_alertmanagers_discovered',
    'Number of Alertmanagers that alerts are sent to, including the Tocsin notifier.',
  ),
  unreadableRows: unreadableRowsGauge,
  outageMode: gauge(
    'tocsin_evaluator_outage_mode',
    'Whether this evaluator is in outage mode because Redis is unavailable.',
  ),
  ruleDuration: summary('prometheus_rule_evaluation_duration_seconds', 'Duration of rule evaluations.', [], QUANTILES),
  groupDuration: summary(
    'prometheus_rule_group_duration_seconds',
    'Duration of rule group evaluations.',
    [],
    GROUP_QUANTILES,
  ),
  sendDuration: summary(
    'prometheus_notifications_latency_seconds',
    'Duration of requests with alerts.',
    ['alertmanager'],
    QUANTILES,
  ),
} as const;

/** One evaluation of a rule group. */
interface EvaluatedGroup {
  /** Start, epoch ms. */
  readonly evaluatedAtMs: number;
  readonly durationMs: number;
  /** The results by rule ID, except for the rules in `quiet`. */
  readonly rules: Readonly<Record<string, { readonly durationMs: number; readonly health: 'ok' | 'err' }>>;
  /** The rules that were skipped because of an empty result, and the duration attributed to each. */
  readonly quiet?: { readonly ids: ReadonlySet<string>; readonly durationMs: number };
}

const NO_QUIET_RULES = { ids: new Set<string>(), durationMs: 0 };

/** The evaluator's own Prometheus metrics. */
@Injectable()
export class EvaluatorMetrics {
  /** The metrics of Alertmanager service discovery. */
  readonly discovery: DiscoveryMetrics;
  /** The individual metrics. Use the methods below for events that update several of them. */
  readonly all;

  /** The default registry is never exposed, which suits tests and dry runs. */
  constructor(registry: MetricsRegistry = new MetricsRegistry(false)) {
    this.all = registerMetrics(registry, evaluatorMetrics);
    this.discovery = new DiscoveryMetrics(registry);
  }

  /** Creates the series of a group. */
  groupAdded(group: RuleGroup): void {
    const { all: metrics } = this;
    const labels = toGroupLabel(group);
    const { iterations, missed, timesCorrected, evaluations, failures, incomplete } = metrics;
    for (const each of [iterations, missed, timesCorrected, evaluations, failures, incomplete]) each.inc(labels, 0);
    metrics.interval.set(labels, group.intervalMs / 1000);
    metrics.rules.set(labels, group.rules.length);
  }

  groupRemoved(group: RuleGroup): void {
    for (const [key, { labels }] of Object.entries<MetricDefinition>(evaluatorMetrics)) {
      if (labels.includes('rule_group')) (this.all[key as keyof typeof this.all] as Gauge).remove(toGroupLabel(group));
    }
  }

  evaluationsMissed(group: RuleGroup, count: number): void {
    this.all.iterations.inc(toGroupLabel(group), count);
    this.all.missed.inc(toGroupLabel(group), count);
  }

  evaluationStarted(group: RuleGroup, lateMs: number): void {
    this.all.iterations.inc(toGroupLabel(group));
    this.all.lateness.observe(Math.max(0, lateMs) / 1000);
  }

  groupEvaluated(group: RuleGroup, evaluated: EvaluatedGroup, sampleCount: number): void {
    const { all: metrics } = this;
    const { evaluatedAtMs, durationMs, quiet = NO_QUIET_RULES } = evaluated;
    const rules = Object.values(evaluated.rules);
    const labels = toGroupLabel(group);
    const durationsMs = [
      ...rules.map((rule) => rule.durationMs),
      ...Array<number>(quiet.ids.size).fill(quiet.durationMs),
    ];
    let ruleSumMs = 0;
    for (const ruleMs of durationsMs) {
      ruleSumMs += ruleMs;
      metrics.ruleDuration.observe(ruleMs / 1000);
      metrics.ruleDurationHistogram.observe(ruleMs / 1000);
    }
    metrics.evaluations.inc(labels, durationsMs.length);
    metrics.failures.inc(
      labels,
      countIf(rules, ({ health }) => health === 'err'),
    );
    metrics.samples.set(labels, sampleCount);
    metrics.evaluatedAt.set(labels, evaluatedAtMs / 1000);
    metrics.duration.set(labels, durationMs / 1000);
    metrics.ruleDurationSum.set(labels, ruleSumMs / 1000);
    metrics.groupDuration.observe(durationMs / 1000);
    metrics.groupDurationHistogram.observe(durationMs / 1000);
  }

  templatesExpanded({ all, failed }: { readonly all: number; readonly failed: number }): void {
    if (all > 0) this.all.templates.inc(all);
    if (failed > 0) this.all.templateFailures.inc(failed);
  }

  /** Initializes the series for an Alertmanager, given its URL without credentials. */
  alertmanagerAdded(alertmanager: string): void {
    this.createSendCounters(alertmanager);
    this.all.sendQueue.set({ alertmanager }, 0);
  }

  /** Initializes the counters to 0, so that they are exported before the first alert is sent. */
  createSendCounters(alertmanager: string): void {
    const { alertsSent, sendErrors, alertsDropped } = this.all;
    for (const each of [alertsSent, sendErrors, alertsDropped]) each.inc({ alertmanager }, 0);
  }

  alertmanagerRemoved(alertmanager: string): void {
    const { alertsSent, sendErrors, alertsDropped, sendLatency, sendDuration, sendQueue } = this.all;
    const byAlertmanager = [alertsSent, sendErrors, alertsDropped, sendLatency, sendDuration, sendQueue];
    for (const each of byAlertmanager) each.remove({ alertmanager });
  }

  requestEnded(alertmanager: string, alerts: number, isOk: boolean, durationMs: number): void {
    this.all.sendDuration.observe({ alertmanager }, durationMs / 1000);
    this.all.sendLatency.observe({ alertmanager }, durationMs / 1000);
    const result = isOk ? this.all.alertsSent : this.all.sendErrors;
    result.inc({ alertmanager }, alerts);
  }
}

/** Returns the `rule_group` label for a group's metrics, in Prometheus's `file;name` format. */
export function toGroupLabel(group: RuleGroup): { rule_group: string } {
  return { rule_group: groupKey(group) };
}

/** The version of Prometheus whose rules, files and API this evaluator supports. */
const PROMETHEUS = '3.16.0';

/**
 * Returns the compatible Prometheus version, with Tocsin's version as semver build metadata. Clients such as Grafana
 * enable features based on it.
 */
export function toPrometheusVersion(ownVersion: string): string {
  return `${PROMETHEUS}+tocsin.${ownVersion}`;
}
