import { unique } from '@tocsin/common/collections';
import { didYouMean } from '@tocsin/common/errors/input-errors';
import { quote } from '@tocsin/go/text/quote';
import { type Matcher, formatMatchers } from './matcher';
import { MatcherFacts } from './matcher-facts';

/** The label names that current alerts and routes use. */
export interface LabelsInUse {
  has(name: string): boolean;
  /** Lists the names, for "did you mean" suggestions. */
  names(): Iterable<string>;
}

/**
 * A reason why a silence has no effect: its matchers contradict each other, or they require a label that no alert has.
 */
export interface IneffectiveReason {
  readonly kind: 'contradiction' | 'unknown label';
  readonly message: string;
}

/** Returns the reasons why these matchers can't match any alert. Empty if they can. */
export function findIneffectiveReasons(matchers: readonly Matcher[], labels: LabelsInUse): IneffectiveReason[] {
  if (new MatcherFacts(matchers).contradict()) {
    return [
      { kind: 'contradiction', message: `no alert can match: ${formatMatchers(matchers)} contradict each other` },
    ];
  }
  const required = matchers.filter((matcher) => !matcher.matches('')).map(({ name }) => name);
  // Checking an unknown label scans all alerts, so only the first ten labels are checked.
  const unknown = unique(required)
    .slice(0, 10)
    .filter((name) => !labels.has(name));
  return unknown.map((name) => ({
    kind: 'unknown label',
    message: `no alert has the label ${quote(name)}${didYouMean(name, labels.names())}`,
  }));
}
