import { custom, type Decoder, list, object, string, withDefault } from '@tocsin/config/decode';
import { quote } from '@tocsin/go/text/quote';
import { isValidLabelName } from '@tocsin/labels/label-set';
import type { Matcher } from '@tocsin/labels/matchers/matcher';
import {
  equalities,
  getLabelNameMode,
  matcherList,
  type MatcherOptions,
  regexes,
  type WrittenMatchers,
} from '../../routing/matchers.schema';

/**
 * Inhibits alerts that match `target` while an alert that matches `source` fires and has the same values of the labels
 * in `equal` (an absent label counts as ''). Source: Alertmanager configuration, `inhibit_rule`.
 */
export interface InhibitRule {
  /** '' if the rule has no name. */
  readonly name: string;
  /** An empty list matches all alerts. */
  readonly source: readonly Matcher[];
  readonly target: readonly Matcher[];
  readonly equal: readonly string[];
}

/** An inhibition rule as written in the file. */
export interface InhibitRuleFields {
  readonly name: string;
  readonly source: WrittenMatchers;
  readonly target: WrittenMatchers;
  readonly equal: readonly string[];
}

/** Creates the decoder for one entry of `inhibit_rules`. Source: Alertmanager's `inhibit_rule`. */
export function createInhibitRuleDecoder(options: MatcherOptions): Decoder<InhibitRuleFields> {
  const nameMode = getLabelNameMode(options);
  const labelNames = custom(list(string), (names, report) => {
    names.forEach((name, at) => {
      if (!isValidLabelName(name, nameMode)) report(`invalid label name ${quote(name)} in equal list`, [at]);
    });
    return names;
  });
  const fields = object({
    name: withDefault(string, ''),
    source_match: equalities,
    source_match_re: regexes,
    source_matchers: matcherList(options),
    target_match: equalities,
    target_match_re: regexes,
    target_matchers: matcherList(options),
    equal: withDefault(labelNames, []),
  });
  return custom(fields, (raw) => ({
    name: raw.name,
    source: { match: raw.source_match, matchRe: raw.source_match_re, matchers: raw.source_matchers },
    target: { match: raw.target_match, matchRe: raw.target_match_re, matchers: raw.target_matchers },
    equal: raw.equal,
  }));
}
