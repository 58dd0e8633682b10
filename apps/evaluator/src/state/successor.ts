import { getOrAdd } from '@tocsin/common/collections';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { RuleGroup } from '../rules/rule-group';
import { isActive, type RuleAlerts } from './alert-state';
import { type GroupSummary, healthOfRule } from './rule-state-codec';

/** Alerts whose labels have the same names, apart from those of their rules. */
interface SameNames {
  readonly names: readonly string[];
  readonly byValues: Map<string, Labels[]>;
}

/** The alerts that may continue those of a rule whose labels were edited. */
export class Successors {
  /** By the names of these labels. Thousands of alerts have only a few different sets of names. */
  private readonly byNames = new Map<string, SameNames>();

  /** `seriesLabels`: the names of the labels that do not come from the rule. */
  add(labels: Labels, seriesLabels: readonly string[]): void {
    const key = JSON.stringify(seriesLabels);
    const same = getOrAdd(this.byNames, key, () => ({ names: seriesLabels, byValues: new Map() }));
    const values = valuesOf(labels, seriesLabels);
    getOrAdd(same.byValues, values, () => []).push(labels);
  }

  /** The labels of the alert that differs only in labels of its rule; of several, the one with the most equal labels. Null: there
   *  is none. `alertname` is a label of the series here, so that the alerts of a renamed rule are not taken for the same. */
  find(labels: Labels): Labels | null {
    let [best, mostEqual]: [Labels | null, number] = [null, -1];
    for (const { names, byValues } of this.byNames.values()) {
      for (const other of byValues.get(valuesOf(labels, names)) ?? []) {
        const equal = Object.keys(labels).filter((name) => labelValue(other, name) === labelValue(labels, name)).length;
        if (equal > mostEqual) [best, mostEqual] = [other, equal];
      }
    }
    return best;
  }
}

function valuesOf(labels: Labels, names: readonly string[]): string {
  return JSON.stringify(names.map((name) => labelValue(labels, name)));
}

/** Whether a missing rule has other labels now: when it was first missing, the group had a new rule with its name. `summary`: of the
 *  previous evaluation. */
export function wasRelabelled(
  ruleId: string,
  alerts: RuleAlerts,
  summary: GroupSummary,
  { rules }: Pick<RuleGroup, 'rules'>,
): boolean {
  if (summary.orphans[ruleId] !== undefined) return summary.relabelled?.includes(ruleId) === true;
  const [first] = alerts.values();
  const alertname = first && labelValue(first.labels, 'alertname');
  return rules.some(({ id, kind, name }) => kind === 'alerting' && name === alertname && !healthOfRule(summary, id));
}

/** The active alerts of a group that began when a rule was missing for the first time: a rule with new labels starts without alerts. */
export function successorsIn(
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
