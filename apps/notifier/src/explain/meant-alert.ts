import { quote } from '@tocsin/go/text/quote';
import { isResolved } from '@tocsin/labels/alert';
import { fingerprint } from '@tocsin/labels/fingerprint';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { AlertView, StoredAlert } from '../alerts/alert-store';
import { hasLabels, type RuleLookup } from '../evaluator/rule-lookup';

/** Which alert a question is about. */
export interface MeantAlert {
  /** All its labels, as far as they are known. */
  readonly labels: Labels;
  /** If several alerts have at least the labels in question: these. Firing and pending ones, otherwise resolved ones. */
  readonly matching: readonly MatchingAlert[];
}

export interface MatchingAlert {
  readonly labels: Labels;
  readonly state: 'firing' | 'pending' | 'resolved';
}

interface Known {
  readonly alerts: AlertView;
  readonly rules: RuleLookup;
  readonly nowMs: number;
}

/** Finds the alert with exactly these labels, otherwise the only one that has at least these. If there is none, it is the one that the
 *  rule would create. */
export function findMeantAlert(typed: Labels, known: Known): MeantAlert {
  const pending = pendingAlerts(known.rules);
  const isExact = known.alerts.get(fingerprint(typed)) !== undefined || pending.some((one) => hasLabels(typed, one));
  if (isExact) return { labels: typed, matching: [] };
  const matching = findMatching(typed, pending, known);
  const [only] = matching;
  if (only === undefined) return { labels: { ...ruleLabels(known.rules), ...typed }, matching };
  return matching.length === 1 ? { labels: only.labels, matching: [] } : { labels: typed, matching };
}

function pendingAlerts(rules: RuleLookup): readonly Labels[] {
  if (rules.kind !== 'rules') return [];
  const alerts = rules.rules.flatMap((rule) => rule.alerts ?? []);
  return alerts.filter(({ state }) => state === 'pending').map(({ labels }) => labels);
}

function findMatching(
  typed: Labels,
  pending: readonly Labels[],
  { alerts, nowMs }: Pick<Known, 'alerts' | 'nowMs'>,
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
  return current.length > 0 ? current : resolved;
}

/** The labels, also external ones, that the alerts of all these rules have with the same value. Values with a template are not known
 *  before the rule fires. */
function ruleLabels(lookup: RuleLookup): Labels {
  if (lookup.kind !== 'rules') return {};
  const [first, ...others] = lookup.rules.map(({ labels, sentLabels = labels }) => sentLabels);
  const isCommon = ([name, value]: [string, string]): boolean =>
    !value.includes('{{') && others.every((labels) => labelValue(labels, name) === value);
  return Object.fromEntries(Object.entries(first ?? {}).filter(isCommon));
}

/** The firing alert with the same alertname whose labels differ least. Null: there is none. */
export function findSimilar(labels: Labels, alerts: AlertView, nowMs: number): StoredAlert | null {
  const alertname = labelValue(labels, 'alertname');
  let similar: StoredAlert | null = null;
  let most = 0;
  for (const alert of alertname === undefined ? [] : alerts.values()) {
    if (labelValue(alert.labels, 'alertname') !== alertname || isResolved(alert, nowMs)) continue;
    const same = Object.keys(alert.labels).filter((name) => labelValue(labels, name) === alert.labels[name]).length;
    if (same > most) [similar, most] = [alert, same];
  }
  return similar;
}

/** Names of the wanted labels that the alert has with another value, or not at all. */
export function differingLabels(wanted: Labels, labels: Labels): readonly string[] {
  return Object.keys(wanted).filter((name) => labelValue(labels, name) !== labelValue(wanted, name));
}

/** `instance="db2", without disk`. */
export function labelTexts(names: readonly string[], labels: Labels): string {
  const texts = names.map((name) => {
    const value = labelValue(labels, name);
    return value === undefined ? `without ${name}` : `${name}=${quote(value)}`;
  });
  return texts.join(', ');
}
