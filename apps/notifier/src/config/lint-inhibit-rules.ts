import { quote } from '@tocsin/go/text/quote';
import type { Matcher } from '@tocsin/labels/matchers/matcher';
import { ImpliedIndex, MatcherFacts } from '@tocsin/labels/matchers/matcher-facts';
import type { InhibitRuleFields } from '../inhibition/inhibit-rule.schema';
import { allMatchers } from '../routing/matchers.schema';
import type { ReportLint } from './lint-finding';

interface Rule {
  readonly at: number;
  readonly name: string;
  readonly source: readonly Matcher[];
  readonly target: readonly Matcher[];
  readonly equal: readonly string[];
  readonly ofSource: MatcherFacts;
  readonly ofTarget: MatcherFacts;
}

/** Finds inhibition rules without effect, and pairs of rules that inhibit all alerts of an incident. */
export function lintInhibitRules(fields: readonly InhibitRuleFields[], report: ReportLint): void {
  /** By the matchers of their targets. */
  const reversible = new ImpliedIndex<Rule>();
  for (const [at, written] of fields.entries()) {
    const rule = toRule(written, at);
    const path = ['inhibit_rules', rule.at];
    const reason = contradictionIn(rule);
    if (reason !== null) report('inhibit-never', path, `inhibition rule has no effect: ${reason}`);
    else if (rule.ofSource.imply(rule.target) && rule.ofTarget.imply(rule.source)) {
      const why = 'all alerts match both source and target, and such alerts do not inhibit each other';
      report('inhibit-no-effect', path, `inhibition rule has no effect: ${why}`);
    } else if (new MatcherFacts([...rule.source, ...rule.target]).contradict()) {
      // Every source of one rule is a target of the other. Rules whose sources can also be targets are skipped, because such alerts
      // do not inhibit each other.
      const other = reversible.first(rule.ofSource, ({ ofSource }) => ofSource.imply(rule.target));
      reversible.add(rule.target, rule);
      if (other === null) continue;
      const name = other.name === '' ? `inhibition rule ${other.at + 1}` : `inhibition rule ${quote(other.name)}`;
      const effect = 'their sources inhibit each other, so neither is notified';
      report('inhibit-each-other', path, `inhibition rule is the reverse of ${name}: ${effect}`);
    }
  }
}

function toRule({ name, equal, ...sides }: InhibitRuleFields, at: number): Rule {
  const [source, target] = [allMatchers(sides.source), allMatchers(sides.target)];
  return { at, name, source, target, equal, ofSource: new MatcherFacts(source), ofTarget: new MatcherFacts(target) };
}

function contradictionIn({ source, target, equal, ofSource, ofTarget }: Rule): string | null {
  if (ofSource.contradict()) return 'its source matchers contradict each other';
  if (ofTarget.contradict()) return 'its target matchers contradict each other';
  const differing = equal.find((label) => {
    const both = [...source, ...target].filter(({ name }) => name === label);
    return new MatcherFacts(both).contradict();
  });
  return differing === undefined ? null : `source and target cannot have equal values of label ${quote(differing)}`;
}
