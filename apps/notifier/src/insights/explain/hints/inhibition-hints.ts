import { quote } from '@tocsin/go/text/quote';
import { hasNoData, isResolved } from '@tocsin/labels/alert';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { matchesLabels } from '@tocsin/labels/matchers/matcher';
import { findNearMiss } from '@tocsin/labels/matchers/near-miss';
import { compareValues } from '@tocsin/labels/matchers/value-difference';
import { isMinorSeverity, isUrgentSeverity } from '@tocsin/labels/severity';
import type { AlertView, StoredAlert } from '../../../storage/alerts/alert-store';
import type { LabelledAlert } from '../../../suppression/suppression';
import type { InhibitRule } from '../../../suppression/inhibition/inhibit-rule.schema';
import type { InhibitionTrace } from '../explanation';
import { formatNamedLabels, listDifferingLabels } from '../look-up-alert';
import { linkToAlert, type Sentence, sentence } from '../sentence';
import { describeNearMiss, type Hint } from './hint';
import { findLostMatch, type LostLabel } from './lost-labels';

/** The maximum number of rules to examine, because each one needs a pass over all alerts. */
const MAX_SEARCHES = 10;

/** Returns a hint about a firing alert that would inhibit this one, except for one matcher or one `equal` label. */
export function findInhibitionHint(
  rules: readonly InhibitRule[],
  alerts: Pick<AlertView, 'values'>,
  alert: LabelledAlert,
  nowMs: number,
  lostLabels: readonly LostLabel[],
): Hint | null {
  const { labels } = alert;
  const isRelated = ({ source, target }: InhibitRule): boolean =>
    matchesLabels(target, labels) ||
    matchesLabels(source, labels) ||
    findNearMiss(target, alert) !== null ||
    findLostMatch(target, labels, lostLabels) !== null;
  const related = [...rules.entries()].filter(([, rule]) => isRelated(rule)).slice(0, MAX_SEARCHES);
  for (const [position, rule] of related) {
    const name = rule.name || `#${position + 1}`;
    for (const other of alerts.values()) {
      if (other.fingerprint === alert.fingerprint || isResolved(other, nowMs)) continue;
      const reason = findReason(rule, other, labels, lostLabels);
      if (reason === null) continue;
      const clause = sentence`not inhibited by ${linkToAlert(other)}: rule ${name} ${reason}`;
      const missingLabels = rule.equal.filter((one) => !Object.hasOwn(labels, one) && Object.hasOwn(other.labels, one));
      return { kind: 'inhibition', clause, missingLabels };
    }
  }
  return null;
}

/** Returns why a rule doesn't let `other` inhibit the alert with these labels, if that looks like a mistake. */
function findReason(
  rule: InhibitRule,
  other: StoredAlert,
  labels: Labels,
  lostLabels: readonly LostLabel[],
): string | null {
  const [unequal, ...moreUnequal] = rule.equal.filter((name) => !hasSameValue(name, labels, other.labels));
  if (moreUnequal.length > 0) return null;
  const isSource = matchesLabels(rule.source, other.labels);
  const isTarget = matchesLabels(rule.target, labels);
  if (unequal !== undefined) return isSource && isTarget ? describeUnequal(unequal, rule, other, labels) : null;
  if (isSource && isTarget) {
    if (hasNoData(other)) return 'has no effect while its source alert has no data';
    return 'matches both alerts as source and as target, and such alerts never inhibit each other';
  }
  const lost = isSource ? findLostMatch(rule.target, labels, lostLabels) : null;
  if (lost !== null) return lost.reason;
  if (isSource || isTarget) {
    const nearMiss = isSource ? findNearMiss(rule.target, { labels }) : findNearMiss(rule.source, other);
    return nearMiss && describeNearMiss(nearMiss, isSource ? 'this alert' : 'that alert');
  }
  const isSwapped = matchesLabels(rule.source, labels) && matchesLabels(rule.target, other.labels);
  const hidesUrgent =
    isUrgentSeverity(labelValue(other.labels, 'severity')) && isMinorSeverity(labelValue(labels, 'severity'));
  return isSwapped && hidesUrgent
    ? 'has this less severe alert as its source, so it inhibits the urgent alert instead'
    : null;
}

function hasSameValue(name: string, a: Labels, b: Labels): boolean {
  return (labelValue(a, name) ?? '') === (labelValue(b, name) ?? '');
}

/** Describes an `equal` label that differs. Returns null if the alerts simply concern different things. */
function describeUnequal(name: string, rule: InhibitRule, source: StoredAlert, target: Labels): string | null {
  const sourceValue = labelValue(source.labels, name);
  const targetValue = labelValue(target, name);
  const looksAlike =
    sourceValue === undefined || targetValue === undefined || compareValues(sourceValue, targetValue) !== null;
  // A rule that names its source alert and also needs an equal `alertname` can't inhibit alerts of another name.
  const namesSource = rule.source.some((matcher) => matcher.name === 'alertname' && matcher.op === '=');
  const isMistake = name === 'alertname' ? namesSource : looksAlike;
  if (!isMistake) return null;
  const describe = (value: string | undefined): string => (value === undefined ? 'no such label' : quote(value));
  return `needs an equal ${name}, and that alert has ${describe(sourceValue)}, but this one ${describe(targetValue)}`;
}

/** Says why a rule lets an alert inhibit the one with these labels. */
export function explainInhibition(inhibition: InhibitionTrace, labels: Labels): Hint {
  const { rule, equal } = inhibition;
  const lacking = equal.filter((name) => labelValue(labels, name) === undefined);
  const differing = listDifferingLabels(inhibition.labels, labels).filter((name) => name !== 'alertname');
  const other = differing.length === 0 ? '' : ` with ${formatNamedLabels(differing.slice(0, 3), inhibition.labels)}`;
  const start: Sentence = sentence`inhibited by ${linkToAlert(inhibition)}`;
  const toHint = (clause: Sentence): Hint => ({ kind: 'suppression', clause, missingLabels: lacking });
  if (equal.length === 0) return toHint(sentence`${start}${other}: rule ${rule} has no equal labels to limit it`);
  if (lacking.length === 0) return toHint(sentence`${start}${other}: rule ${rule} compares only ${equal.join(', ')}`);
  const names = `${lacking.length === 1 ? 'label' : 'labels'} ${lacking.join(', ')}`;
  return toHint(sentence`${start}: both alerts lack the ${names}, which counts as equal in rule ${rule}`);
}
