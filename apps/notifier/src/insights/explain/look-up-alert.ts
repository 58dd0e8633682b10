import type { Explanation } from '@tocsin/api/explanation';
import { countIf } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { filterEntries } from '@tocsin/common/records';
import { quote } from '@tocsin/go/text/quote';
import { isResolved } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { getSeverityRank } from '@tocsin/labels/severity';
import { type EvaluatedRule, hasLabels, type RuleLookup } from '../../evaluator-api/rule-lookup';
import type { AlertView, StoredAlert } from '../../storage/alerts/alert-store';

/** The alert that a user's labels refer to. */
export interface AlertLookupResult {
  /** All its labels, as far as they are known. */
  readonly labels: Labels;
  readonly fingerprint: string;
  /** The candidates if the labels are ambiguous, or else empty. Resolved alerts are listed only if none is active. */
  readonly matching: readonly MatchingAlert[];
}

/** One of several alerts that have the labels that a user entered. */
type MatchingAlert = Explanation['matching'][number];

interface Known {
  readonly alerts: AlertView;
  readonly rules: RuleLookup;
  readonly nowMs: number;
}

/**
 * Finds the alert with exactly the labels that the user typed, or else the only alert whose labels include them. If
 * several match, lists them in `matching`. If none does, returns the labels of the alert that the rule would create.
 * With `isExact`, the typed labels are taken as they are.
 */
export function lookUpAlert(typed: Labels, known: Known, isExact: boolean): AlertLookupResult {
  const found = isExact ? { labels: typed, matching: [] } : completeLabels(typed, known);
  return { ...found, fingerprint: fingerprint(found.labels) };
}

function completeLabels(typed: Labels, known: Known): Omit<AlertLookupResult, 'fingerprint'> {
  const pending = listRuleAlerts(known.rules, 'pending');
  const exact = known.alerts.get(fingerprint(typed));
  const isExact = exact !== undefined || pending.some((one) => hasLabels(typed, one));
  // A test alert often has only a name. Once it has resolved, it must not answer for real alerts with that name.
  const isOldTest = exact !== undefined && isResolved(exact, known.nowMs) && Object.keys(typed).length === 1;
  if (isExact && !isOldTest) return { labels: typed, matching: [] };
  const matching = findMatching(typed, pending, known);
  if (isOldTest && matching.every(({ state }) => state === 'resolved')) return { labels: typed, matching: [] };
  const [only] = matching;
  if (only === undefined) return { labels: { ...ruleLabels(known.rules), ...typed }, matching };
  return matching.length === 1 ? { labels: only.labels, matching: [] } : { labels: typed, matching };
}

function listRuleAlerts(rules: RuleLookup, wanted: 'pending' | 'firing'): readonly Labels[] {
  const alerts = listRules(rules).flatMap((rule) => rule.alerts ?? []);
  return alerts.filter(({ state }) => state === wanted).map(({ labels }) => labels);
}

function findMatching(
  typed: Labels,
  pending: readonly Labels[],
  { alerts, rules, nowMs }: Known,
): readonly MatchingAlert[] {
  const current: MatchingAlert[] = [];
  const resolved: MatchingAlert[] = [];
  const wanted = Object.entries(typed);
  for (const alert of alerts.values()) {
    if (!wanted.every(([name, value]) => labelValue(alert.labels, name) === value)) continue;
    if (isResolved(alert, nowMs)) resolved.push({ labels: alert.labels, state: 'resolved' });
    else current.push({ labels: alert.labels, state: 'firing' });
  }
  for (const labels of pending) if (hasLabels(labels, typed)) current.push({ labels, state: 'pending' });
  if (current.length === 0) {
    const notArrived = listRuleAlerts(rules, 'firing').filter((labels) => hasLabels(labels, typed));
    for (const labels of notArrived) current.push({ labels, state: 'firing' });
  }
  return (current.length > 0 ? current : resolved).sort(ascending(getSeverityRank));
}

/**
 * Returns the labels, including external ones, that all these rules give their alerts. Templated values are left out,
 * because they are unknown until the rule fires.
 */
function ruleLabels(lookup: RuleLookup): Labels {
  const [first, ...others] = listRules(lookup).map(({ labels, sentLabels = labels }) => sentLabels);
  const isCommon = (name: string, value: string): boolean =>
    !value.includes('{{') && others.every((labels) => labelValue(labels, name) === value);
  return filterEntries(first ?? {}, isCommon);
}

/** Returns the firing alert with the same alertname that shares the most labels, or null if there is none. */
export function findSimilar(labels: Labels, alerts: AlertView, nowMs: number): StoredAlert | null {
  const alertname = labelValue(labels, 'alertname');
  let similar: StoredAlert | null = null;
  let most = 0;
  for (const alert of alertname === undefined ? [] : alerts.values()) {
    if (labelValue(alert.labels, 'alertname') !== alertname || isResolved(alert, nowMs)) continue;
    const same = countIf(Object.keys(alert.labels), (name) => labelValue(labels, name) === alert.labels[name]);
    if (same <= most) continue;
    similar = alert;
    most = same;
  }
  return similar;
}

/** Returns the names in `wanted` that are missing from `labels` or have a different value there. */
export function listDifferingLabels(wanted: Labels, labels: Labels): readonly string[] {
  return Object.keys(wanted).filter((name) => labelValue(labels, name) !== labelValue(wanted, name));
}

/** Formats the named labels, for example `instance="db2", without disk`. */
export function formatNamedLabels(names: readonly string[], labels: Labels): string {
  const texts = names.map((name) => {
    const value = labelValue(labels, name);
    return value === undefined ? `without ${name}` : `${name}=${quote(value)}`;
  });
  return texts.join(', ');
}

/** Returns the rules that can produce the alert. There are none if the evaluator wasn't asked or didn't respond. */
export function listRules(lookup: RuleLookup): readonly EvaluatedRule[] {
  return lookup.kind === 'rules' ? lookup.rules : [];
}
