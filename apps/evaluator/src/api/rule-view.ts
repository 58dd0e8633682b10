import { sumBy } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { formatFloat } from '@tocsin/go/number/format-float';
import { formatRfc3339Nano, GO_ZERO_TIME_MS } from '@tocsin/go/time/rfc3339';
import { NO_DATA } from '@tocsin/labels/alert';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import type { AlertingRule, RecordingRule, Rule, RuleGroup } from '../rules/rule-group';
import { NO_ALERTS, type RuleAlerts, type TrackedAlert } from '../state/alert-state';
import type { GroupState, LatestEvaluation } from '../state/group-states.service';
import { getRuleHealth, type RuleHealth } from '../state/rule-state-codec';
import type * as api from '@tocsin/api/rules';

/** A rule group and its state, which is null if the group was never evaluated. */
export interface ViewedGroup {
  readonly group: RuleGroup;
  readonly state: GroupState | null;
}

/** Returns an alert's labels after external labels and relabeling are applied. Null if relabeling drops the alert. */
type SentLabels = (labels: Labels) => Labels | null;

/** Selects the rules of a response; an empty list selects all. */
export interface RuleFilter {
  readonly type: 'alert' | 'record' | null;
  readonly ruleNames: readonly string[];
  readonly ruleGroups: readonly string[];
  readonly files: readonly string[];
  /** The `match[]` selectors. At least one must match the labels in the rule's definition. */
  readonly selectors: readonly (readonly Matcher[])[];
  readonly excludeAlerts: boolean;
  /** Hides each alert whose labels, as sent to Alertmanager, have a different value for one of these labels. */
  readonly alertLabels: Labels;
}

/** Returns whether the group, and at least one of its rules, match the filter of an `/api/v1/rules` request. */
export function hasSelectedRule(group: RuleGroup, filter: RuleFilter): boolean {
  return groupMatches(group, filter) && group.rules.some((rule) => ruleMatches(rule, filter));
}

/** Returns the pending and firing alerts of all groups, for `/api/v1/alerts`. */
export function listAlertViews(groups: readonly ViewedGroup[]): api.RuleAlert[] {
  return groups.flatMap(({ group, state }) =>
    group.rules.flatMap((rule) => listActiveAlerts(state?.alerts.get(rule.id))),
  );
}

/** Returns the jobs that send no data, oldest first, each with the number of alerts that keep firing because of it. */
export function listJobsWithoutData(latest: readonly (LatestEvaluation | null)[]): api.JobWithoutData[] {
  const kept = latest.flatMap((group) => Object.values(group?.summary.rules ?? {}).flatMap((rule) => rule.kept ?? []));
  kept.sort(ascending('sinceMs'));
  const byJob = Map.groupBy(kept, ({ job }) => job);
  return Array.from(byJob, ([job, entries]) => ({
    job,
    since: formatRfc3339Nano(entries[0]!.sinceMs),
    keptAlerts: sumBy(entries, ({ count }) => count),
  }));
}

function groupMatches({ name, file }: RuleGroup, { ruleGroups, files }: RuleFilter): boolean {
  const isListed = (list: readonly string[], value: string): boolean => list.length === 0 || list.includes(value);
  return isListed(ruleGroups, name) && isListed(files, file);
}

function ruleMatches({ kind, name, labels }: Rule, { type, ruleNames, selectors }: RuleFilter): boolean {
  if (type !== null && kind !== KINDS[type]) return false;
  if (ruleNames.length > 0 && !ruleNames.includes(name)) return false;
  return selectors.length === 0 || selectors.some((matchers) => matchesLabels(matchers, labels));
}

const KINDS = { alert: 'alerting', record: 'recording' } as const;

/** Returns a group as `/api/v1/rules` lists it, with the rules that match the filter. Source: Prometheus's HTTP API. */
export function toGroupView({ group, state }: ViewedGroup, filter: RuleFilter, sentLabels: SentLabels): api.RuleGroup {
  const { excludeAlerts, alertLabels } = filter;
  const wanted = Object.entries(alertLabels);
  const isSelected = ({ labels }: TrackedAlert): boolean => {
    if (wanted.length === 0) return true;
    const sent = sentLabels(labels) ?? labels;
    return wanted.every(([name, value]) => (labelValue(sent, name) ?? value) === value);
  };
  return {
    name: group.name,
    file: group.file,
    rules: group.rules.flatMap((rule) => {
      if (!ruleMatches(rule, filter)) return [];
      const health = getRuleHealth(state?.summary, rule.id);
      if (rule.kind === 'recording') return toRecordingView(rule, health);
      const alerts = state?.alerts.get(rule.id) ?? NO_ALERTS;
      const listed = excludeAlerts
        ? null
        : listActiveAlerts(alerts, isSelected).map((alert) => toSentAlert(alert, sentLabels));
      return withSentLabels(toAlertingView(rule, alerts, health, listed), sentLabels);
    }),
    interval: group.intervalMs / 1000,
    limit: group.limit,
    evaluationTime: (state?.summary.durationMs ?? 0) / 1000,
    lastEvaluation: formatRfc3339Nano(state?.summary.evaluatedAtMs ?? GO_ZERO_TIME_MS),
    id: group.id,
  };
}

function toSentAlert(alert: api.RuleAlert, sentLabels: SentLabels): api.RuleAlert {
  return sentLabels(alert.labels) === null ? { ...alert, isDropped: true } : withSentLabels(alert, sentLabels);
}

function withSentLabels<View extends api.RuleAlert | api.AlertingRule>(view: View, sentLabels: SentLabels): View {
  const sent = sentLabels(view.labels);
  return sent === null || sent === view.labels ? view : { ...view, sentLabels: sent };
}

function toAlertingView(
  rule: AlertingRule,
  alerts: RuleAlerts,
  health: RuleHealth | undefined,
  listed: readonly api.RuleAlert[] | null,
): api.AlertingRule {
  return {
    state: health === undefined ? 'unknown' : highestPhase(alerts),
    name: rule.name,
    query: rule.expr,
    duration: rule.forMs / 1000,
    keepFiringFor: rule.keepFiringForMs / 1000,
    labels: rule.labels,
    annotations: rule.annotations,
    alerts: listed,
    ...toHealthView(health),
    type: 'alerting',
    id: rule.id,
    ...toLanguageView(rule),
    ...toNoDataView(alerts),
    ...(listed === null && summarizeAlerts(alerts)),
  };
}

function summarizeAlerts(alerts: RuleAlerts): Pick<api.AlertingRule, 'active'> {
  const counts = { firing: 0, pending: 0 };
  let sinceMs = Infinity;
  let lowest = Infinity;
  let highest = -Infinity;
  for (const { state, value } of alerts.values()) {
    if (state.phase === 'resolved') continue;
    counts[state.phase]++;
    sinceMs = Math.min(sinceMs, state.activeAtMs);
    // Unlike `Math.min` and `Math.max`, these comparisons skip NaN.
    if (value < lowest) lowest = value;
    if (value > highest) highest = value;
  }
  if (sinceMs === Infinity) return {};
  const values = { lowestValue: formatFloat(lowest, 'e', -1), highestValue: formatFloat(highest, 'e', -1) };
  return { active: { ...counts, since: formatRfc3339Nano(sinceMs), ...values } };
}

function toNoDataView(alerts: RuleAlerts): Pick<api.AlertingRule, 'noData'> {
  const reasons: string[] = [];
  for (const { state, annotations } of alerts.values()) {
    const reason = labelValue(annotations, NO_DATA);
    if (reason !== undefined && state.phase !== 'resolved') reasons.push(reason);
  }
  const [reason] = reasons;
  return reason === undefined ? {} : { noData: { alerts: reasons.length, reason } };
}

function toRecordingView(rule: RecordingRule, health: RuleHealth | undefined): api.RecordingRule {
  const { id, name, expr, labels } = rule;
  return { name, query: expr, labels, ...toHealthView(health), type: 'recording', id, ...toLanguageView(rule) };
}

function toLanguageView({ isOnLogs }: Rule): Pick<api.Rule, 'datasourceType'> {
  return isOnLogs ? { datasourceType: 'vlogs' } : {};
}

function toHealthView(
  health: RuleHealth | undefined,
): Pick<api.Rule, 'health' | 'lastError' | 'warnings' | 'evaluationTime' | 'lastEvaluation'> {
  return {
    health: health?.health ?? 'unknown',
    ...(health?.lastError && { lastError: health.lastError }),
    ...(health?.warnings && { warnings: health.warnings }),
    evaluationTime: (health?.durationMs ?? 0) / 1000,
    lastEvaluation: formatRfc3339Nano(health?.evaluatedAtMs ?? GO_ZERO_TIME_MS),
  };
}

function highestPhase(alerts: RuleAlerts): 'firing' | 'pending' | 'inactive' {
  let highest: 'pending' | 'inactive' = 'inactive';
  for (const { state } of alerts.values()) {
    if (state.phase === 'firing') return 'firing';
    if (state.phase === 'pending') highest = 'pending';
  }
  return highest;
}

/** Returns the pending and firing alerts of a rule in the format of Prometheus's API. */
export function listActiveAlerts(
  alerts: RuleAlerts = NO_ALERTS,
  isSelected: (alert: TrackedAlert) => boolean = () => true,
): api.RuleAlert[] {
  return Array.from(alerts.values()).flatMap((alert): api.RuleAlert[] => {
    const { labels, annotations, value, state } = alert;
    if (state.phase === 'resolved' || !isSelected(alert)) return [];
    const sinceMs = state.phase === 'firing' ? state.keepFiringSinceMs : null;
    return [
      {
        labels,
        annotations,
        state: state.phase,
        activeAt: formatRfc3339Nano(state.activeAtMs),
        ...(sinceMs !== null && { keepFiringSince: formatRfc3339Nano(sinceMs) }),
        value: formatFloat(value, 'e', -1),
      },
    ];
  });
}
