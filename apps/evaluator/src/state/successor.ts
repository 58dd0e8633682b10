import { appendTo, countIf, getOrAdd } from '@tocsin/common/collections';
import { type Labels, labelValue, sortedNames, toValuesKey } from '@tocsin/labels/label-set';
import type { Sample } from '../datasource/datasource';
import type { AlertingRule, RuleGroup } from '../rules/rule-group';
import { getSampleLabels, isActive, type RuleAlerts } from './alert-state';
import { type GroupSummary, getRuleHealth } from './rule-state-codec';

/** The alerts whose query results had the same label names, indexed by the values of those labels. */
interface SameNames {
  readonly names: readonly string[];
  readonly byValues: Map<string, Labels[]>;
}

/** An index of new alerts, for finding the one that replaces an old alert after its rule's labels were edited. */
export class Successors {
  /** The alerts, grouped by the label names of their query results. Even thousands of alerts form only a few groups. */
  private readonly byNames = new Map<string, SameNames>();

  /** Adds an alert. `seriesLabels` names the labels that come from the query result rather than from the rule. */
  add(labels: Labels, seriesLabels: readonly string[]): void {
    const key = JSON.stringify(seriesLabels);
    const same = getOrAdd(this.byNames, key, () => ({ names: seriesLabels, byValues: new Map() }));
    const values = toValuesKey(labels, seriesLabels);
    appendTo(same.byValues, values, labels);
  }

  /**
   * Returns the most similar alert that has the same name and differs only in its rule's labels. Null if there is none.
   */
  find(labels: Labels): Labels | null {
    let best: Labels | null = null;
    let mostEqual = -1;
    for (const { names, byValues } of this.byNames.values()) {
      for (const other of byValues.get(toValuesKey(labels, names)) ?? []) {
        const equal = countIf(Object.keys(labels), (name) => labelValue(other, name) === labelValue(labels, name));
        if (equal <= mostEqual) continue;
        best = other;
        mostEqual = equal;
      }
    }
    return best;
  }
}

/**
 * Returns whether a missing rule was relabeled rather than removed, that is, whether a new rule with the same name
 * appeared when it went missing. `summary` is from the previous evaluation.
 */
export function wasRelabelled(
  ruleId: string,
  alerts: RuleAlerts,
  summary: GroupSummary,
  { rules }: Pick<RuleGroup, 'rules'>,
): boolean {
  if (summary.orphans[ruleId] !== undefined) return summary.relabelled?.includes(ruleId) === true;
  const [first] = alerts.values();
  const alertname = first && labelValue(first.labels, 'alertname');
  return rules.some(({ id, kind, name }) => kind === 'alerting' && name === alertname && !getRuleHealth(summary, id));
}

/**
 * Indexes the alerts that may replace those of a rule whose labels were edited. The edited rule starts with new alerts,
 * so only alerts that became active since `missingSinceMs`, when the old rule disappeared, are included.
 */
export function indexSuccessors(
  { rules }: Pick<RuleGroup, 'rules'>,
  states: ReadonlyMap<string, RuleAlerts>,
  missingSinceMs: number,
): Successors {
  const successors = new Successors();
  for (const rule of rules) {
    for (const { labels, state } of states.get(rule.id)?.values() ?? []) {
      if (!isActive({ state }) || state.activeAtMs < missingSinceMs) continue;
      const seriesLabels = Object.keys(labels).filter((name) => labelValue(rule.labels, name) === undefined);
      successors.add(labels, seriesLabels);
    }
  }
  return successors;
}

/** The most sets of label names that `findReplacedAlerts` checks. Each one costs a pass over the samples. */
const MAX_LABEL_NAME_SETS = 4;

/**
 * Returns the alerts that may have a successor in `samples`: a sample with all the labels of the alert's own sample,
 * and perhaps more. Alerts beyond `MAX_LABEL_NAME_SETS` are returned unchecked, so they wait for a later evaluation.
 */
export function findReplacedAlerts(rule: AlertingRule, alerts: RuleAlerts, samples: readonly Sample[]): RuleAlerts {
  const replaced = new Map(alerts);
  const labelSets = Array.from(alerts, ([key, alert]) => ({ key, labels: getSampleLabels(rule, alert) }));
  const byNames = Map.groupBy(labelSets, ({ labels }) => JSON.stringify(sortedNames(labels)));
  for (const sameNames of [...byNames.values()].slice(0, MAX_LABEL_NAME_SETS)) {
    const names = sortedNames(sameNames[0]!.labels);
    const unmatched = Map.groupBy(sameNames, ({ labels }) => toValuesKey(labels, names));
    for (const sample of samples) unmatched.delete(toValuesKey(sample.labels, names));
    for (const { key } of [...unmatched.values()].flat()) replaced.delete(key);
  }
  return replaced;
}
