import { getOrAdd } from '@tocsin/common/collections';
import { type Labels, createLabels } from '../label-set';
import type { Matcher } from './matcher';
import { MatcherLookup } from './matcher-lookup';

interface LabelFacts {
  readonly own: Matcher[];
  /** The values that the label can have. Null if there are too many to list. */
  possible: readonly string[] | null;
}

/**
 * Analyzes a list of matchers without any alerts: whether they contradict each other, or imply other matchers.
 *
 * The analysis is conservative: `true` is always correct, but `false` may also mean "can't tell". Regexes are only
 * compared as text and tested on literal values.
 */
export class MatcherFacts {
  private readonly labels = new Map<string, LabelFacts>();

  constructor(matchers: readonly Matcher[]) {
    for (const matcher of matchers) {
      getOrAdd(this.labels, matcher.name, () => ({ own: [], possible: null })).own.push(matcher);
    }
    for (const facts of this.labels.values()) facts.possible = possibleValues(facts.own);
  }

  /** Whether no alert can match all matchers. */
  contradict(): boolean {
    return [...this.labels.values()].some(({ own, possible }) =>
      possible === null ? own.some((matcher) => isNegated(own, matcher)) : possible.length === 0,
    );
  }

  /** Returns whether every alert that matches this object's matchers also matches the given `matchers`. */
  imply(matchers: readonly Matcher[]): boolean {
    return matchers.every((matcher) => {
      const { own, possible } = this.labels.get(matcher.name) ?? NO_FACTS;
      if (possible !== null) return possible.every((value) => matcher.matches(value));
      return matchesEverything(matcher) || own.some((other) => isSame(other, matcher)) || excludesTheSame(own, matcher);
    });
  }

  /** Returns sample labels. Each has a possible value if those can be listed, and otherwise its required prefix. */
  example(): Labels {
    return createLabels(
      Array.from(this.labels, ([name, { own, possible }]) => [name, possible?.[0] ?? findLongestPrefix(own)]),
    );
  }
}

/**
 * Returns a function that finds the first of `lists` that matches every alert that `facts` describes, considering only
 * indexes that `isWanted` accepts. The function returns that list's index. `facts` must not be contradictory.
 */
export function createCoveringMatchersFinder(lists: readonly (readonly Matcher[])[]) {
  const lookup = new MatcherLookup(lists);
  return (facts: MatcherFacts, isWanted: (at: number) => boolean): number | undefined =>
    lookup.candidates(facts.example()).find((at) => isWanted(at) && facts.imply(lists[at]!));
}

const NO_FACTS: LabelFacts = { own: [], possible: null };

/** Limits the work, because anyone can post a silence that combines a long list of values with slow patterns. */
const MAX_COMPARISONS = 256;

function possibleValues(own: readonly Matcher[]): readonly string[] | null {
  for (const { op, value, regex } of own) {
    const listed = op === '=' ? [value] : op === '=~' ? regex?.literals : null;
    if (!listed) continue;
    const candidates = [...listed];
    if (candidates.length * (own.length - 1) > MAX_COMPARISONS) return null;
    return candidates.filter((candidate) => own.every((matcher) => matcher.matches(candidate)));
  }
  return null;
}

function findLongestPrefix(own: readonly Matcher[]): string {
  let longest = '';
  for (const { op, regex } of own) {
    if (op === '=~' && regex && regex.prefix.length > longest.length) longest = regex.prefix;
  }
  return longest;
}

/** Whether the opposite of a matcher is among `own`: `=~"x"` and `!~"x"`. */
function isNegated(own: readonly Matcher[], { op, value }: Matcher): boolean {
  return op === '=~' && own.some((other) => other.op === '!~' && other.value === value);
}

function isSame(a: Matcher, b: Matcher): boolean {
  return a.op === b.op && a.value === b.value;
}

function matchesEverything({ op, value }: Matcher): boolean {
  return op === '=~' && value === '.*';
}

/** Whether the matcher excludes only a few literal values, and `own` excludes each of them, too. */
function excludesTheSame(own: readonly Matcher[], { op, value, regex }: Matcher): boolean {
  const excluded = op === '!=' ? [value] : op === '!~' ? regex?.literals : value === '.+' && op === '=~' ? [''] : null;
  return excluded ? [...excluded].every((candidate) => own.some((other) => !other.matches(candidate))) : false;
}
