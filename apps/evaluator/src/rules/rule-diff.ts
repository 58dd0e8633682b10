import type { Sliced } from '@tocsin/common/time/slices';
import { type Labels, sortedNames } from '@tocsin/labels/label-set';
import type { Rule, RuleGroup } from './rule-group';

/** Changes of rule groups by a reload. */
export interface RuleDiff {
  /** The new groups. They keep the state of rules that still exist. */
  readonly changed: readonly RuleGroup[];
  readonly added: readonly RuleGroup[];
  readonly removed: readonly RuleGroup[];
}

/** Compares settings and rules in order, as Prometheus does. */
export function* diffRules(running: readonly RuleGroup[], wanted: readonly RuleGroup[]): Sliced<RuleDiff> {
  const before = new Map(running.map((group) => [group.id, group]));
  const after = new Set(wanted.map(({ id }) => id));
  const changed: RuleGroup[] = [];
  const added: RuleGroup[] = [];
  for (const group of wanted) {
    yield;
    const old = before.get(group.id);
    if (old === undefined) added.push(group);
    else if (old !== group && definition(old) !== definition(group)) changed.push(group);
  }
  return { changed, added, removed: running.filter(({ id }) => !after.has(id)) };
}

function definition({ id: _, rules, ...group }: RuleGroup): string {
  const headers = group.queryExtras.headers.map(([name, value]) => [name, value.reveal()]);
  return JSON.stringify([group, headers, rules.map(ruleDefinition)]);
}

function ruleDefinition(rule: Rule): unknown {
  const common = [rule.kind, rule.name, rule.expr, pairs(rule.labels), rule.debug];
  if (rule.kind === 'recording') return common;
  return [...common, rule.forMs, rule.keepFiringForMs, pairs(rule.annotations), rule.missingData];
}

function pairs(labels: Labels): unknown {
  return sortedNames(labels).map((name) => [name, labels[name]]);
}
