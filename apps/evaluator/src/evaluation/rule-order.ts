import { formatLabelSet } from '@tocsin/labels/label-set';
import type { VectorSelector } from '@tocsin/promql/ast';
import { ALERT_SERIES, type Rule } from '../rules/rule-group';

/** The dependencies between the rules of a group. */
export interface RuleOrder {
  /** For each rule, the indexes of earlier rules whose series it may read. */
  readonly after: readonly (readonly number[])[];
  /** How the output of each rule is used, by rule index. */
  readonly series: readonly SeriesUse[];
  /** The rules that read no series of the group. */
  readonly independent: readonly Rule[];
}

/** What the other rules do with the series of a rule. */
export interface SeriesUse {
  /** Whether a later rule in the group may read this rule's series. */
  readonly isRead: boolean;
  /**
   * Whether another recording rule has the same name and labels, and so may write the same series. Always false for
   * alerting rules, where a duplicate is harmless because the alerts of both rules are still sent.
   */
  readonly isDuplicate: boolean;
}

/** Works out which rules of a group depend on the output of earlier rules. */
export function orderRules(rules: readonly Rule[]): RuleOrder {
  const after = rules.map((rule, at) => {
    return rules.slice(0, at).flatMap((earlier, place) => (mayRead(rule, earlier) ? [place] : []));
  });
  const read = new Set(after.flat());
  const identities = rules.map(({ kind, name, labels }) => `${kind} ${name}${formatLabelSet(labels)}`);
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const identity of identities) (seen.has(identity) ? repeated : seen).add(identity);
  return {
    after,
    series: rules.map(({ kind }, at) => ({
      isRead: read.has(at),
      isDuplicate: kind === 'recording' && repeated.has(identities[at]!),
    })),
    independent: rules.filter((_, at) => after[at]?.length === 0),
  };
}

/** Returns whether a rule may read the series that `writer` produces. */
export function mayRead({ reads, isOnLogs }: Rule, writer: Rule): boolean {
  if (isOnLogs) return false;
  return reads === null || reads.some((selector) => selectsFrom(selector, writer));
}

/** Returns whether a selector may match the series that `writer` produces. Only `=` matchers can rule that out. */
function selectsFrom({ matchers }: VectorSelector, writer: Rule): boolean {
  const equal = (name: string): string | undefined => {
    return matchers.find((matcher) => matcher.name === name && matcher.operator === '=')?.value;
  };
  const series = equal('__name__');
  if (series === undefined) return true;
  if (writer.kind === 'recording') return series === writer.name;
  if (!ALERT_SERIES.has(series)) return false;
  const alert = equal('alertname');
  return alert === undefined || alert === writer.name;
}
