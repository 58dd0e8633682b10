import { BUILD_INFO_LABELS, type BuildInfo, buildInfoLabels } from '@tocsin/common/metrics/build-info';
import { counter, gauge, histogram } from '@tocsin/common/metrics/metric-definition';
import { type MetricsRegistry, registerMetrics } from '@tocsin/common/metrics/registry.metrics';
import { DiscoveryMetrics } from '@tocsin/prometheus-config/discovery/discovery.metrics';
import type { UnreadableRows } from '@tocsin/state/stored/unreadable-rows';
import { unreadableRowsGauge } from '@tocsin/state/stored/unreadable-rows.metrics';
import { Summary } from 'prom-client';
import { groupKey, type RuleGroup } from '../rules/rule-group';

const DURATION_BUCKETS = [0.01, 0.1, 1, 10, 100] as const;

/** All metrics but the summaries. Names, types and labels of `prometheus_*` are those of Prometheus. */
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
    'Evaluation times of rule groups that were in the future, because the clock was ahead and has been set back.',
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
    'Duration of the last restoration of a rule group without stored state from its series.',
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
    'Whether the Kubernetes API is unavailable, so that the last rules read from it stay in use.',
  ),
  resourceErrors: gauge('tocsin_kubernetes_rule_errors', 'Errors in PrometheusRule resources.'),
  buildInfo: gauge(
    'prometheus_build_info',
    "Always 1. Labels describe build and runtime; the version is that of the compatible Prometheus, followed by Tocsin's.",
    BUILD_INFO_LABELS,
  ),
  lateness: histogram(
    'tocsin_rule_group_lateness_seconds',
    'Delay between the evaluation time of a rule group and the start of its evaluation.',
    [0.01, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, 30],
  ),
  incomplete: counter(
    'tocsin_rule_evaluations_incomplete_total',
    'Rule evaluations with partial data, in which missing alerts were kept. With the built-in metrics source, this happens after each start.',
    ['rule_group'],
  ),
  alertsSent: counter(
    'prometheus_notifications_sent_total',
    'Alerts sent; `queue` is the notifier of the installation.',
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
    'Number of Alertmanagers that alerts are sent to; the notifier of the installation is one of them.',
  ),
  unreadableRows: unreadableRowsGauge,
  alone: gauge('tocsin_evaluator_outage_mode', 'Whether this evaluator works alone because Redis is unavailable.'),
} as const;

/** Quantiles over the last minutes. */
export const evaluatorSummaries = {
  ruleDuration: {
    name: 'prometheus_rule_evaluation_duration_seconds',
    help: 'Duration of rule evaluations.',
    percentiles: [0.5, 0.9, 0.99],
  },
  groupDuration: {
    name: 'prometheus_rule_group_duration_seconds',
    help: 'Duration of rule group evaluations.',
    percentiles: [0.01, 0.05, 0.5, 0.9, 0.99],
  },
  sendLatency: {
    name: 'prometheus_notifications_latency_seconds',
    help: 'Duration of requests with alerts.',
    percentiles: [0.5, 0.9, 0.99],
    labelNames: ['alertmanager'],
  },
} as const;

/** One evaluation of a rule group. */
export interface EvaluatedGroup {
  /** Start, epoch ms. */
  readonly evaluatedAtMs: number;
  readonly durationMs: number;
  /** By rule id, without quiet ones. */
  readonly rules: Readonly<Record<string, { readonly durationMs: number; readonly health: 'ok' | 'err' }>>;
  /** The rules that found nothing. Absent: none. */
  readonly quiet?: { readonly ids: ReadonlySet<string>; readonly durationMs: number };
}

const NO_QUIET_RULES = { ids: new Set<string>(), durationMs: 0 };

export class EvaluatorMetrics {
  /** Those of the discovery of Alertmanagers. */
  readonly discovery: DiscoveryMetrics;
  private readonly metrics;
  private readonly ruleDuration;
  private readonly groupDuration;
  private readonly sendLatency;

  constructor(
    private readonly registry: MetricsRegistry,
    build: BuildInfo,
  ) {
    this.metrics = registerMetrics(registry, evaluatorMetrics);
    this.discovery = new DiscoveryMetrics(registry);
    this.metrics.buildInfo.set(buildInfoLabels({ ...build, version: prometheusVersion(build.version) }), 1);
    // The last five to ten minutes. Each value is added to all buckets, so more of them cost more with each rule.
    const aged = { maxAgeSeconds: 600, ageBuckets: 2, compressCount: 10_000, registers: [registry] };
    const { ruleDuration, groupDuration, sendLatency } = evaluatorSummaries;
    this.sendLatency = new Summary({
      ...sendLatency,
      percentiles: [...sendLatency.percentiles],
      labelNames: [...sendLatency.labelNames],
      ...aged,
    });
    this.ruleDuration = new Summary({ ...ruleDuration, percentiles: [...ruleDuration.percentiles], ...aged });
    this.groupDuration = new Summary({ ...groupDuration, percentiles: [...groupDuration.percentiles], ...aged });
  }

  observeState(unreadable: Pick<UnreadableRows, 'count'>, isAlone: () => boolean): void {
    this.registry.beforeScrape(() => {
      this.metrics.unreadableRows.set(unreadable.count);
      this.metrics.alone.set(isAlone() ? 1 : 0);
    });
  }

  observeKubernetes(api: { readonly isCurrent: boolean }, resourceErrors: () => readonly unknown[]): void {
    this.registry.beforeScrape(() => {
      this.metrics.kubernetesUnavailable.set(api.isCurrent ? 0 : 1);
      this.metrics.resourceErrors.set(resourceErrors().length);
    });
  }

  /** Creates the series of a group. */
  groupAdded(group: RuleGroup): void {
    const { metrics } = this;
    const labels = labelsOf(group);
    const { iterations, missed, timesCorrected, evaluations, failures, incomplete } = metrics;
    for (const each of [iterations, missed, timesCorrected, evaluations, failures, incomplete]) each.inc(labels, 0);
    metrics.interval.set(labels, group.intervalMs / 1000);
    metrics.rules.set(labels, group.rules.length);
  }

  groupRemoved(group: RuleGroup): void {
    const { metrics } = this;
    const byGroup = [
      ...[metrics.iterations, metrics.missed, metrics.evaluations, metrics.failures, metrics.incomplete],
      ...[metrics.interval, metrics.rules, metrics.samples, metrics.evaluatedAt, metrics.duration],
      ...[metrics.ruleDurationSum, metrics.restoreDuration, metrics.timesCorrected],
    ];
    for (const each of byGroup) each.remove(labelsOf(group));
  }

  evaluationsMissed(group: RuleGroup, count: number): void {
    this.metrics.iterations.inc(labelsOf(group), count);
    this.metrics.missed.inc(labelsOf(group), count);
  }

  timeCorrected(group: RuleGroup): void {
    this.metrics.timesCorrected.inc(labelsOf(group));
  }

  evaluationStarted(group: RuleGroup, lateMs: number): void {
    this.metrics.iterations.inc(labelsOf(group));
    this.metrics.lateness.observe(Math.max(0, lateMs) / 1000);
  }

  groupEvaluated(group: RuleGroup, evaluated: EvaluatedGroup, sampleCount: number): void {
    const { metrics } = this;
    const { evaluatedAtMs, durationMs, quiet = NO_QUIET_RULES } = evaluated;
    const rules = Object.values(evaluated.rules);
    const labels = labelsOf(group);
    let ruleSumMs = quiet.ids.size * quiet.durationMs;
    let failed = 0;
    for (const rule of rules) {
      ruleSumMs += rule.durationMs;
      if (rule.health === 'err') failed++;
      this.ruleDuration.observe(rule.durationMs / 1000);
      metrics.ruleDurationHistogram.observe(rule.durationMs / 1000);
    }
    for (let count = quiet.ids.size; count > 0; count--) {
      this.ruleDuration.observe(quiet.durationMs / 1000);
      metrics.ruleDurationHistogram.observe(quiet.durationMs / 1000);
    }
    metrics.evaluations.inc(labels, rules.length + quiet.ids.size);
    metrics.failures.inc(labels, failed);
    metrics.samples.set(labels, sampleCount);
    metrics.evaluatedAt.set(labels, evaluatedAtMs / 1000);
    metrics.duration.set(labels, durationMs / 1000);
    metrics.ruleDurationSum.set(labels, ruleSumMs / 1000);
    this.groupDuration.observe(durationMs / 1000);
    metrics.groupDurationHistogram.observe(durationMs / 1000);
  }

  groupRestored(group: RuleGroup, durationMs: number): void {
    this.metrics.restoreDuration.set(labelsOf(group), durationMs / 1000);
  }

  templatesExpanded({ all, failed }: { readonly all: number; readonly failed: number }): void {
    if (all > 0) this.metrics.templates.inc(all);
    if (failed > 0) this.metrics.templateFailures.inc(failed);
  }

  incompleteResult(group: RuleGroup): void {
    this.metrics.incomplete.inc(labelsOf(group));
  }

  reloaded(nowMs: number): void {
    this.metrics.reloadOk.set(1);
    this.metrics.reloadedAt.set(nowMs / 1000);
  }

  reloadFailed(): void {
    this.metrics.reloadOk.set(0);
  }

  /** `alertmanagers`: how many get alerts. */
  observeAlertmanagers(sender: { readonly alertmanagers: number }): void {
    this.registry.beforeScrape(() => this.metrics.alertmanagers.set(sender.alertmanagers));
  }

  /** Maximum number of alerts waiting for each Alertmanager. */
  queueCapacity(alerts: number): void {
    this.metrics.sendCapacity.set(alerts);
  }

  /** `alertmanager`: URL without credentials. */
  alertmanagerAdded(alertmanager: string): void {
    this.createSendCounters(alertmanager);
    this.waiting(alertmanager, 0);
  }

  /** With the value 0. */
  createSendCounters(alertmanager: string): void {
    const { alertsSent, sendErrors, alertsDropped } = this.metrics;
    for (const each of [alertsSent, sendErrors, alertsDropped]) each.inc({ alertmanager }, 0);
  }

  alertmanagerRemoved(alertmanager: string): void {
    const { alertsSent, sendErrors, alertsDropped, sendLatency, sendQueue } = this.metrics;
    for (const each of [alertsSent, sendErrors, alertsDropped, sendLatency, sendQueue]) each.remove({ alertmanager });
    this.sendLatency.remove({ alertmanager });
  }

  requestEnded(alertmanager: string, alerts: number, isOk: boolean, durationMs: number): void {
    this.sendLatency.observe({ alertmanager }, durationMs / 1000);
    this.metrics.sendLatency.observe({ alertmanager }, durationMs / 1000);
    const result = isOk ? this.metrics.alertsSent : this.metrics.sendErrors;
    result.inc({ alertmanager }, alerts);
  }

  dropped(alertmanager: string, alerts: number): void {
    this.metrics.alertsDropped.inc({ alertmanager }, alerts);
  }

  waiting(alertmanager: string, alerts: number): void {
    this.metrics.sendQueue.set({ alertmanager }, alerts);
  }
}

function labelsOf(group: RuleGroup): { rule_group: string } {
  return { rule_group: groupKey(group) };
}

/** The version of Prometheus whose rules, files and API this evaluator supports. */
const PROMETHEUS = '3.16.0';

/** Version for clients that select features by it: below 2.24, Grafana loads labels in a slower way. Our own version
 *  follows as build metadata of semantic versioning. */
export function prometheusVersion(ownVersion: string): string {
  return `${PROMETHEUS}+tocsin.${ownVersion}`;
}
