import type { Labels } from '@tocsin/api/labels';
import type { Rule, RuleGroup } from '@tocsin/api/rules';
import { descending } from '@tocsin/common/order';
import { readAlertName } from '@tocsin/labels/label-set';
import { getSeverityRank } from '@tocsin/labels/severity';
import { formatAddress } from '../../browser/address';
import { getLabel } from '../../live/alert-properties';

/** A rule in the list. */
export interface RuleEntry {
  readonly key: string;
  readonly group: RuleGroup;
  readonly rule: Rule;
  readonly status: RuleStatus;
}

/** A rule's health and alert state combined. `unknown` means that it hasn't been evaluated yet. */
type RuleStatus = 'failing' | 'firing' | 'pending' | 'ok' | 'unknown';

export const statusFilters = {
  all: 'All',
  firing: 'Firing',
  pending: 'Pending',
  failing: 'Failing',
} as const;
type StatusFilter = keyof typeof statusFilters;

/** The titles of the sort orders, keyed by the value of the URL parameter `sort`. */
export const sortings = { urgent: 'By state', slowest: 'Slowest first', file: 'File order' } as const;
export type Sorting = keyof typeof sortings;

const statusRank: Readonly<Record<RuleStatus, number>> = { failing: 0, firing: 1, pending: 2, unknown: 3, ok: 4 };

export function listRuleEntries(groups: readonly RuleGroup[]): RuleEntry[] {
  return groups.flatMap((group) =>
    group.rules.map((rule) => ({
      key: ruleKey(`${group.file};${group.name}`, rule.id),
      group,
      rule,
      status: getRuleStatus(rule),
    })),
  );
}

/** Builds the key of a rule. `group` has the form `file;name`, like the `rule_group` label. */
function ruleKey(group: string, ruleId: string): string {
  return `${group} ${ruleId}`;
}

/** Returns a link to the rule that an alert such as `TocsinRuleFailing` is about, or null if it isn't about a rule. */
export function formatRuleAddress(labels: Labels): string | null {
  const [group, name, id] = ['rule_group', 'rule', 'rule_id'].map((label) => getLabel(labels, label));
  if (group && name && id) {
    return formatAddress(
      ['rules'],
      [
        ['text', name],
        ['rule', ruleKey(group, id)],
      ],
    );
  }
  return isAboutFailingRule(labels) ? formatAddress(['rules'], [['state', 'failing']]) : null;
}

/**
 * Counts the failing rules from their `TocsinRuleFailing` alerts. Returns Infinity if the evaluator has combined more
 * than ten rules with the same error into one alert, so that the exact number is unknown.
 */
export function countFailingRules(alerts: readonly { readonly labels: Labels }[]): number {
  const failing = alerts.filter(({ labels }) => isAboutFailingRule(labels));
  return failing.every(({ labels }) => getLabel(labels, 'rule') !== '') ? failing.length : Infinity;
}

function isAboutFailingRule(labels: Labels): boolean {
  return readAlertName(labels) === 'TocsinRuleFailing';
}

export function getRuleStatus(rule: Rule): RuleStatus {
  if (rule.health === 'err') return 'failing';
  if (rule.type === 'alerting' && (rule.state === 'firing' || rule.state === 'pending')) return rule.state;
  return rule.health;
}

/** Orders rules by state, and active ones by severity. Inactive rules stay together in their groups. */
function compareUrgency(a: RuleEntry, b: RuleEntry): number {
  if (a.status !== b.status) return statusRank[a.status] - statusRank[b.status];
  if (a.status === 'ok' || a.status === 'unknown') return 0;
  return getSeverityRank(a.rule) - getSeverityRank(b.rule);
}

/** Filters and sorts rules. It searches for `text` in each rule's name, group, file, and expression. */
export function filterRules(
  entries: readonly RuleEntry[],
  filter: StatusFilter,
  text: string,
  sorting: Sorting,
): RuleEntry[] {
  const wanted = text.trim().toLowerCase();
  const found = entries.filter(({ rule, group, status }) => {
    if (filter !== 'all' && status !== filter) return false;
    return wanted === '' || `${rule.name}\n${group.name}\n${group.file}\n${rule.query}`.toLowerCase().includes(wanted);
  });
  // Sorting is stable: equal entries stay in file order.
  if (sorting === 'slowest') found.sort(descending(({ rule }) => rule.evaluationTime));
  if (sorting === 'urgent') found.sort(compareUrgency);
  return found;
}

/** A warning from the datasource, with the number of rules that got it and the first of them. */
export interface RuleWarning {
  readonly text: string;
  readonly first: RuleEntry;
  readonly count: number;
}

/** Lists each distinct warning once, because a datasource often gives the same warning for all rules. */
export function groupByWarning(entries: readonly RuleEntry[]): RuleWarning[] {
  const warningsByText = new Map<string, RuleWarning>();
  for (const entry of entries) {
    for (const text of entry.rule.warnings ?? []) {
      const { first = entry, count = 0 } = warningsByText.get(text) ?? {};
      warningsByText.set(text, { text, first, count: count + 1 });
    }
  }
  return [...warningsByText.values()];
}

/** Formats a short duration as `4 ms` or `1.3 s`. */
export function formatSeconds(seconds: number): string {
  if (seconds >= 1) return `${seconds.toFixed(1)} s`;
  return seconds >= 0.001 ? `${Math.round(seconds * 1_000)} ms` : '< 1 ms';
}
