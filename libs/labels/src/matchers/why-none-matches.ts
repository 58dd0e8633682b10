import { didYouMean } from '@tocsin/common/errors/input-errors';
import { quote } from '@tocsin/go/text/quote';
import { type Matcher, matchersText } from './matcher';
import { MatcherFacts } from './matcher-facts';

/** The labels of alerts and routes. */
export interface LabelsInUse {
  has(name: string): boolean;
  /** For suggestions. */
  names(): Iterable<string>;
}

/** Reasons why a silence with these matchers has no effect. Without any, it can match alerts. `contradiction`: no alert can ever match.
 *  `unknown label`: none has the label so far. */
export interface Ineffective {
  readonly kind: 'contradiction' | 'unknown label';
  readonly message: string;
}

export function whyNoneMatches(matchers: readonly Matcher[], labels: LabelsInUse): Ineffective[] {
  if (new MatcherFacts(matchers).contradict()) {
    return [{ kind: 'contradiction', message: `no alert can match: ${matchersText(matchers)} contradict each other` }];
  }
  const required = matchers.filter((matcher) => !matcher.matches('')).map(({ name }) => name);
  // An unknown label is looked for in all alerts, so a silence with hundreds of them would take long.
  const unknown = [...new Set(required)].slice(0, 10).filter((name) => !labels.has(name));
  return unknown.map((name) => ({
    kind: 'unknown label',
    message: `no alert has the label ${quote(name)}${didYouMean(name, labels.names())}`,
  }));
}
