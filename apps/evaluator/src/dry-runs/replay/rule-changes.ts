// Compares two versions of the rules for a backtest. Rules are compared by name, because their alerts have only that.
import { unique } from '@tocsin/common/collections';
import { formatLabelSet, type Labels, labelValue } from '@tocsin/labels/label-set';
import type { PrometheusConfig } from '@tocsin/prometheus-config/prometheus-config';
import { mayRead } from '../../evaluation/rule-order';
import type { Rule, RuleGroup } from '../../rules/rule-group';

/** One version of the rules, with the settings that change the labels of their alerts. */
export interface RuleVersion {
  readonly groups: readonly RuleGroup[];
  readonly config: Pick<PrometheusConfig, 'externalLabels' | 'alertRelabelConfigs'>;
}

/** A rule with its group. */
export interface GroupedRule {
  readonly group: RuleGroup;
  readonly rule: Rule;
}

/** The rules with one name in both versions. One of the lists is empty if the name was added or removed. */
interface NamedRules {
  readonly name: string;
  readonly before: readonly GroupedRule[];
  readonly after: readonly GroupedRule[];
  readonly isChanged: boolean;
}

/** The alerting rules with one name. */
export interface NamedAlertingRules extends NamedRules {
  /** The names of the labels to which the two versions may give different values. */
  readonly changedLabels: readonly string[];
  /** The name that they had before the change, if they are new and a removed rule has the same expression. */
  readonly formerName: string | null;
  /** The name of a changed recording rule whose series they read, directly or not. Null if there is none. */
  readonly changedInput: string | null;
}

/** All rules of two versions, in alphabetical order. */
interface RuleChanges {
  readonly alerting: readonly NamedAlertingRules[];
  readonly recording: readonly NamedRules[];
}

/**
 * Finds the rules that differ. A rule that only moves to another group or file is unchanged, and so is one whose
 * annotations change, because annotations don't decide who is notified.
 */
export function compareRuleVersions(before: RuleVersion, after: RuleVersion): RuleChanges {
  const recording = pairByName(before, after, 'recording');
  const isRelabelingChanged = describeRelabeling(before) !== describeRelabeling(after);
  const relabeled = isRelabelingChanged ? [before, after].flatMap(listRelabeledNames) : [];
  const external = listDifferentLabels([before.config.externalLabels], [after.config.externalLabels]);
  const causesByRule = traceRecordingChanges(recording);
  const paired = pairByName(before, after, 'alerting');
  const removed = paired.filter((named) => named.after.length === 0);
  const alerting = paired.map((named): NamedAlertingRules => {
    const own = listDifferentLabels(named.before.map(getRuleLabels), named.after.map(getRuleLabels));
    return {
      ...named,
      isChanged: named.isChanged || isRelabelingChanged || external.length > 0,
      changedLabels: [...own, ...external, ...relabeled],
      formerName: findFormerName(named, removed),
      changedInput: findCause(named, causesByRule),
    };
  });
  return { alerting, recording };
}

function pairByName(before: RuleVersion, after: RuleVersion, kind: Rule['kind']): NamedRules[] {
  const beforeByName = groupByName(before, kind);
  const afterByName = groupByName(after, kind);
  const names = unique([...beforeByName.keys(), ...afterByName.keys()]).sort();
  return names.map((name) => {
    const rules = { before: beforeByName.get(name) ?? [], after: afterByName.get(name) ?? [] };
    return { name, ...rules, isChanged: describeRules(rules.before) !== describeRules(rules.after) };
  });
}

function findFormerName({ before, after }: NamedRules, removed: readonly NamedRules[]): string | null {
  if (before.length > 0) return null;
  const expressions = new Set(after.map(({ rule }) => rule.expr));
  const former = removed.find((named) => named.before.some(({ rule }) => expressions.has(rule.expr)));
  return former?.name ?? null;
}

function groupByName({ groups }: RuleVersion, kind: Rule['kind']): ReadonlyMap<string, readonly GroupedRule[]> {
  const all = groups.flatMap((group) => group.rules.map((rule) => ({ group, rule })));
  const ofKind = all.filter(({ rule }) => rule.kind === kind);
  return Map.groupBy(ofKind, ({ rule }) => rule.name);
}

/** Returns a text that is the same for rules that give the same results, in whatever order they are written. */
function describeRules(rules: readonly GroupedRule[]): string {
  const texts = rules.map(({ group, rule }) => {
    const { intervalMs, queryOffsetMs, evalOffsetMs, limit, queryExtras } = group;
    const headers = queryExtras.headers.map(([name, value]) => [name, value.reveal()]);
    const ofGroup = [intervalMs, queryOffsetMs, evalOffsetMs, limit, queryExtras.params, headers];
    const ofAlerts = rule.kind === 'alerting' ? [rule.forMs, rule.keepFiringForMs, rule.missingData] : [];
    const usesTemplates = Object.values(rule.labels).some((value) => value.includes('{{'));
    const templates = usesTemplates ? group.templatesVersion : '';
    return JSON.stringify([rule.expr, formatLabelSet(rule.labels), templates, ofAlerts, ofGroup]);
  });
  return texts.sort().join('\n');
}

function describeRelabeling({ config }: RuleVersion): string {
  return JSON.stringify(config.alertRelabelConfigs.map((step) => ({ ...step, regex: step.regex.pattern })));
}

function listRelabeledNames({ config }: RuleVersion): string[] {
  return config.alertRelabelConfigs.map(({ targetLabel }) => targetLabel);
}

function getRuleLabels({ rule }: GroupedRule): Labels {
  return rule.labels;
}

/** Returns the names of the labels that don't have the same values in both lists. */
function listDifferentLabels(before: readonly Labels[], after: readonly Labels[]): string[] {
  const names = new Set([...before, ...after].flatMap((labels) => Object.keys(labels)));
  const describe = (sets: readonly Labels[], name: string): string =>
    JSON.stringify(sets.map((labels) => labelValue(labels, name) ?? '').sort());
  return [...names].filter((name) => describe(before, name) !== describe(after, name));
}

/** Returns the recording rules whose series would differ, each with the name of the changed rule that is the cause. */
function traceRecordingChanges(recording: readonly NamedRules[]): ReadonlyMap<Rule, string> {
  const causesByRule = new Map<Rule, string>();
  const unaffected = new Set(recording);
  let count;
  do {
    count = unaffected.size;
    for (const named of unaffected) {
      const cause = named.isChanged ? named.name : findCause(named, causesByRule);
      if (cause === null) continue;
      unaffected.delete(named);
      for (const { rule } of [...named.before, ...named.after]) causesByRule.set(rule, cause);
    }
  } while (unaffected.size < count);
  return causesByRule;
}

function findCause({ before, after }: NamedRules, causesByRule: ReadonlyMap<Rule, string>): string | null {
  const readers = [...before, ...after].map(({ rule }) => rule);
  for (const [writer, cause] of causesByRule) {
    // An expression that isn't PromQL has no known selectors, but it has to name the series that it reads.
    const reads = (reader: Rule) =>
      reader.reads === null && !reader.isOnLogs ? reader.expr.includes(writer.name) : mayRead(reader, writer);
    if (readers.some(reads)) return cause;
  }
  return null;
}
