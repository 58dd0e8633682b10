import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { Sliced } from '@tocsin/common/time/slices';
import type { YamlFinding, YamlPath } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { compareBytes } from '@tocsin/go/text/strings';
import { compareLabelSets, type Labels, formatLabelSet, labelValue, sortedNames } from '@tocsin/labels/label-set';
import type { Expression } from '@tocsin/promql/ast';
import { listSelectors, getValueType } from '@tocsin/promql/expressions';
import { getLookbackMs } from '@tocsin/promql/expression-inputs';
import { findHistogramProblem } from './lint-histograms';
import type { CheckedRuleFile } from './read-rule-file';

/** Checks for valid but suspicious rules. `duplicate-rules` is promtool's. */
export const RULE_LINTS = [
  'beyond-retention',
  'duplicate-rules',
  'duplicates-across-files',
  'histograms',
  'missing-for',
  'missing-severity',
  'result-type',
  'unknown-series',
  'value-in-label',
] as const;
export type RuleLint = (typeof RULE_LINTS)[number];

/** Rules with these problems never work as intended. They are reported whenever a file is read. */
export const RULE_MISTAKES: ReadonlySet<RuleLint> = new Set([
  'beyond-retention',
  'histograms',
  'result-type',
  'value-in-label',
]);

/** Runs the lints in `RULE_MISTAKES` on a file. See `lintRule` for `retentionMs`. */
export function* findRuleMistakes(file: string, read: CheckedRuleFile, retentionMs: number): Sliced<YamlFinding[]> {
  const found: YamlFinding[] = [];
  for (const rule of locateRules(file, read)) {
    yield;
    for (const problem of findProblems(rule, (lint) => RULE_MISTAKES.has(lint), retentionMs)) {
      found.push({ ...read.document.findPosition(rule.path), path: rule.path, message: `${rule.title}: ${problem}` });
    }
  }
  return found;
}

/** Returns promtool's message about rules with the same name and labels. Null if there are no duplicates. */
export function describeDuplicateRules(rules: readonly LocatedRule[]): string | null {
  const duplicates = [...byIdentity(rules).values()].flatMap((same) => (same.length > 1 ? same.slice(0, 1) : []));
  if (duplicates.length === 0) return null;
  const sorted = duplicates.sort((a, b) => compareBytes(a.name, b.name) || compareLabelSets(a.labels, b.labels));
  const shown = sorted.map(({ name, labels }) => {
    const pairs = sortedNames(labels).map((label) => `\t${label}: ${labels[label] ?? ''}\n`);
    return `Metric: ${name}\nLabel(s):\n${pairs.join('')}`;
  });
  const closing = 'Might cause inconsistency while recording expressions';
  return `${duplicates.length} duplicate rule(s) found.\n${shown.join('')}${closing}`;
}

/** Finds rules that are in several files. */
export function findDuplicatesAcrossFiles(rules: readonly LocatedRule[]): string[] {
  return [...byIdentity(rules).values()].flatMap(([first, ...others]) => {
    const elsewhere = others.find(({ file }) => file !== first?.file);
    if (elsewhere === undefined) return [];
    return `${elsewhere.place}: has the name and labels of ${first?.place} (duplicates-across-files)`;
  });
}

/** Lints one rule. `retentionMs` is the retention of the built-in metrics store, or Infinity for another datasource. */
export function lintRule(rule: LocatedRule, isWanted: (lint: RuleLint) => boolean, retentionMs: number): string[] {
  return findProblems(rule, isWanted, retentionMs).map((problem) => `${rule.place}: ${problem}`);
}

function findProblems(rule: LocatedRule, isWanted: (lint: RuleLint) => boolean, retentionMs: number): string[] {
  const problems: [RuleLint, string | null][] = [
    ['missing-for', rule.kind === 'alerting' && !rule.hasFor ? 'has no `for`: it fires with the first result' : null],
    ['missing-severity', lacksSeverity(rule) ? 'has no label `severity`' : null],
    ['value-in-label', valueInLabel(rule)],
    ['result-type', rule.expression && resultProblem(rule.expression, rule.kind)],
    ['beyond-retention', rule.expression && lookbackProblem(rule.expression, retentionMs)],
    ['histograms', rule.expression && retentionMs < Infinity ? findHistogramProblem(rule.expression) : null],
  ];
  return problems.flatMap(([lint, problem]) => (problem === null || !isWanted(lint) ? [] : `${problem} (${lint})`));
}

function byIdentity(rules: readonly LocatedRule[]): Map<string, LocatedRule[]> {
  return Map.groupBy(rules, ({ name, labels }) => `${name}${formatLabelSet(labels)}`);
}

function lacksSeverity({ kind, labels }: LocatedRule): boolean {
  return kind === 'alerting' && (labelValue(labels, 'severity') ?? '') === '';
}

/**
 * Whether a template prints the value. Conditions and comparisons such as `{{ if gt $value 90.0 }}` are no problem:
 * their results rarely change.
 */
function printsValue(template: string): boolean {
  const actions = Array.from(template.matchAll(/\{\{-?([^{}]*)\}\}/g), ([, action = '']) => action.trim());
  return actions.some((action) => /(?:^|[\s(])(?:\$value|\.Value)\b/.test(action) && !NOT_PRINTED.test(action));
}

const NOT_PRINTED = /^(?:(?:if|else|with|range|template|and|or|not|eq|ne|lt|le|gt|ge|match)\b|\$\w+\s*:?=)/;

function valueInLabel({ kind, labels }: LocatedRule): string | null {
  const name = Object.keys(labels).find((label) => printsValue(labels[label] ?? ''));
  if (kind !== 'alerting' || name === undefined) return null;
  return `label ${quote(name)} contains the value, so each new value is a new alert: use an annotation`;
}

function resultProblem(expression: Expression, kind: LocatedRule['kind']): string | null {
  const type = getValueType(expression);
  if (type === 'matrix') return 'returns a range vector: its evaluation always fails';
  if (type === 'string') return 'returns a string: its evaluation always fails';
  // A rule that selects no series is a test alert, which is meant to fire all the time.
  if (kind === 'alerting' && isBoolComparison(expression) && listSelectors(expression).length > 0) {
    return 'always fires: a comparison with `bool` returns 0 or 1, and both are results';
  }
  return null;
}

function lookbackProblem(expression: Expression, retentionMs: number): string | null {
  const lookbackMs = getLookbackMs(expression);
  if (lookbackMs <= retentionMs) return null;
  const needed = formatPrometheusDuration(lookbackMs);
  const limit = `the built-in metrics store keeps samples for ${formatPrometheusDuration(retentionMs)}`;
  return `looks back ${needed}, but ${limit}: increase --metrics.retention, or use --datasource.url`;
}

function isBoolComparison(expression: Expression): boolean {
  if (expression.kind === 'parentheses') return isBoolComparison(expression.inner);
  return expression.kind === 'binary' && expression.returnsBool;
}

/** A rule with its position, for checks. */
export interface LocatedRule {
  readonly kind: 'alerting' | 'recording';
  readonly name: string;
  /** The rule's labels merged with those of its group, with templates unexpanded. */
  readonly labels: Labels;
  /** Whether the rule has a `for` field, even if it is `0s`. */
  readonly hasFor: boolean;
  /** Null if the expression wasn't parsed as PromQL, as with `--rule.language=any`. */
  readonly expression: Expression | null;
  readonly file: string;
  /** The rule's YAML path within the file. */
  readonly path: YamlPath;
  /** `group "G", rule N, "NAME"`. */
  readonly title: string;
  /** `FILE: LINE:COL:`, followed by the title. */
  readonly place: string;
}

/** Returns the rules of a validated file with their positions, in order. */
export function locateRules(
  file: string,
  { rules: { groups }, document, expressions }: CheckedRuleFile,
): LocatedRule[] {
  return groups.flatMap((group, at) =>
    group.rules.map((rule, index): LocatedRule => {
      const name = rule.alert || rule.record;
      const path = ['groups', at, 'rules', index];
      const title = `group ${quote(group.name)}, rule ${index + 1}, ${quote(name)}`;
      return {
        kind: rule.alert === '' ? 'recording' : 'alerting',
        name,
        labels: { ...group.labels, ...rule.labels },
        hasFor: rule.for !== undefined,
        expression: expressions.get(rule.expr) ?? null,
        file,
        path,
        title,
        get place() {
          const { line, column } = document.findPosition(path);
          return `${file}: ${line}:${column}: ${title}`;
        },
      };
    }),
  );
}
