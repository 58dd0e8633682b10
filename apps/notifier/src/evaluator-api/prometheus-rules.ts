import type { ActiveAlertsSummary, Rule, RuleAlert, Rules } from '@tocsin/api/rules';
import { countIf } from '@tocsin/common/collections';
import { filterEntries } from '@tocsin/common/records';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { relabel } from '@tocsin/labels/relabel/relabel';
import { parseJsonObject } from '../receivers/sending/http-outcome';
import type { PrometheusGroup, PrometheusRule, SendingConfig } from './prometheus.schema';

/** The labels that listed alerts must not contradict, or null to sum up the alerts instead of listing them. */
type AlertFilter = Readonly<Record<string, unknown>> | null;

/**
 * Returns the rules of Prometheus or vmalert as Tocsin's evaluator would list them: with IDs, and with the labels that
 * alerts are sent with. Applies the parameters `rule_name[]`, `exclude_alerts`, and `alert_labels`, which the server
 * may not know.
 */
export function toTocsinRules(
  groups: readonly PrometheusGroup[],
  sending: SendingConfig,
  params: URLSearchParams,
): Rules {
  const names = params.getAll('rule_name[]');
  const alertLabels = parseJsonObject(params.get('alert_labels') ?? '') ?? {};
  const filter = params.get('exclude_alerts') === 'true' ? null : alertLabels;
  const converted = groups.map((group) => {
    const selected = group.rules.filter(({ name }) => names.length === 0 || names.includes(name));
    // Numbering only the rules of one name keeps links valid when other rules are added or filtered out.
    const countsByName = new Map<string, number>();
    const rules = selected.map((rule) => {
      const count = (countsByName.get(rule.name) ?? 0) + 1;
      countsByName.set(rule.name, count);
      return toRule(rule, fingerprint({ name: rule.name, count: String(count) }), sending, filter);
    });
    return { ...group, id: fingerprint({ file: group.file, name: group.name }), rules };
  });
  return { groups: converted.filter(({ rules }) => rules.length > 0) };
}

/** Returns a rule's health. vmalert reports `ok` even before the first evaluation. */
export function getRuleHealth({ health, lastEvaluation }: PrometheusRule): Rule['health'] {
  if (health === 'err') return 'err';
  return Date.parse(lastEvaluation) > 0 ? 'ok' : 'unknown';
}

function toRule(rule: PrometheusRule, id: string, sending: SendingConfig, filter: AlertFilter): Rule {
  const { name, query, labels, lastError, evaluationTime, lastEvaluation } = rule;
  const common = {
    id,
    name,
    query,
    labels,
    health: getRuleHealth(rule),
    evaluationTime,
    lastEvaluation,
    ...(lastError !== '' && { lastError }),
    ...(rule.datasourceType === 'vlogs' && { datasourceType: 'vlogs' as const }),
  };
  if (rule.type === 'recording') return { ...common, type: 'recording' };
  // Relabeling that drops these labels may still keep the rule's alerts, which have more.
  const renaming = sending.relabelConfigs.filter(({ action }) => !/^(?:keep|drop)/.test(action));
  const sentLabels = relabel({ ...sending.externalLabels, ...labels, alertname: name }, renaming) ?? labels;
  const alerts = rule.alerts.filter((alert): alert is RuleAlert => ['firing', 'pending'].includes(alert.state));
  return {
    ...common,
    type: 'alerting',
    state: rule.state,
    duration: rule.duration,
    keepFiringFor: rule.keepFiringFor || rule.keep_firing_for,
    annotations: rule.annotations,
    sentLabels,
    externalLabels: filterEntries(sending.externalLabels, (label, value) => sentLabels[label] === value),
    alerts: filter && alerts.map((alert) => toSentAlert(alert, sending)).filter((alert) => isSelected(alert, filter)),
    ...(filter === null && alerts.length > 0 && { active: summarizeAlerts(alerts) }),
  };
}

function toSentAlert(alert: RuleAlert, { externalLabels, relabelConfigs }: SendingConfig): RuleAlert {
  const labels: Labels = { ...externalLabels, ...alert.labels };
  const sentLabels = relabel(labels, relabelConfigs);
  return sentLabels === null ? { ...alert, isDropped: true } : { ...alert, sentLabels };
}

function isSelected({ labels, sentLabels = labels }: RuleAlert, filter: NonNullable<AlertFilter>): boolean {
  return Object.entries(filter).every(([name, value]) => (labelValue(sentLabels, name) ?? value) === value);
}

function summarizeAlerts(alerts: readonly RuleAlert[]): ActiveAlertsSummary {
  const firing = countIf(alerts, ({ state }) => state === 'firing');
  const sinceMs = alerts.reduce((earliestMs, { activeAt }) => Math.min(earliestMs, Date.parse(activeAt)), Infinity);
  const values = alerts.map(({ value }) => value).filter((value) => Number.isFinite(Number(value)));
  values.sort((a, b) => Number(a) - Number(b));
  return {
    firing,
    pending: alerts.length - firing,
    since: formatRfc3339Millis(sinceMs),
    lowestValue: values[0] ?? 'NaN',
    highestValue: values.at(-1) ?? 'NaN',
  };
}
