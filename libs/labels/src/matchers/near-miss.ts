// Finds the mistakes that keep a matcher from matching the alert that it was written for. None of this affects
// matching: `tocsin explain` and the web UI use it to say what nearly applied.
import { type Labels, labelValue } from '../label-set';
import { createMatcher, type Matcher } from './matcher';
import { compareValues, listSpellings, type ValueDifference } from './value-difference';

/**
 * Why a matcher that was probably meant for an alert doesn't match it. In addition to the differences between two
 * values, there are:
 *
 * - `label name`: the alert has the value, but under a similar label name.
 * - `annotation`: the alert has the value, but as an annotation.
 * - `regex in =`: the value is a pattern, but the operator is `=`.
 * - `wildcard`: the pattern uses `*` as a shell does.
 * - `comma`: the pattern separates its values with commas.
 * - `partial match`: the pattern matches only a part of the value.
 * - `same label twice`: two matchers require different values of one label.
 */
type MatcherDifference =
  | ValueDifference
  | 'label name'
  | 'annotation'
  | 'regex in ='
  | 'wildcard'
  | 'comma'
  | 'partial match'
  | 'same label twice';

/** The one matcher of a list that an alert fails, apparently by mistake. */
export interface NearMiss {
  readonly matcher: Matcher;
  /** The label or annotation that nearly matches. It has the matcher's name, unless `difference` is `label name`. */
  readonly name: string;
  readonly value: string;
  readonly difference: MatcherDifference;
}

/** The parts of an alert in which a matcher's value may be found. */
export interface MatchedAlert {
  readonly labels: Labels;
  readonly annotations?: Labels;
}

/** Longer values and patterns are not compared, because no one types them by hand. */
export const MAX_COMPARED_LENGTH = 500;

/** Returns the matchers that the labels don't satisfy. */
export function listFailedMatchers(matchers: readonly Matcher[], labels: Labels): Matcher[] {
  return matchers.filter((matcher) => !matcher.matches(labelValue(labels, matcher.name) ?? ''));
}

/** Returns the near miss if the alert fails exactly one matcher, and that looks like a mistake. Otherwise null. */
export function findNearMiss(matchers: readonly Matcher[], alert: MatchedAlert): NearMiss | null {
  const failed = listFailedMatchers(matchers, alert.labels);
  const [matcher] = failed;
  if (matcher === undefined || !failed.every(({ name }) => name === matcher.name) || isNegative(matcher)) return null;
  const value = labelValue(alert.labels, matcher.name);
  if (value === undefined) return failed.length === 1 ? findUnderOtherName(matcher, alert) : null;
  const isRequiredTwice = matchers.some(
    ({ name, op, value: other }) => name === matcher.name && op === '=' && other === value,
  );
  if (isRequiredTwice) return { matcher, name: matcher.name, value, difference: 'same label twice' };
  const difference = failed.length === 1 ? compareWithMatcher(matcher, value) : null;
  return difference === null ? null : { matcher, name: matcher.name, value, difference };
}

/**
 * Returns a negative matcher that was probably meant to exclude the alert, but doesn't: `env!="prod"` for an alert with
 * `env="Prod"`. The alert must match all `matchers`. Null if there is no such matcher.
 */
export function findMissedExclusion(matchers: readonly Matcher[], alert: MatchedAlert): NearMiss | null {
  for (const matcher of matchers.filter(isNegative)) {
    const opposite = {
      ...matcher,
      op: matcher.op === '!=' ? '=' : '=~',
      matches: (value) => !matcher.matches(value),
    } satisfies Matcher;
    const nearMiss = findNearMiss([opposite], alert);
    if (nearMiss !== null) return { ...nearMiss, matcher };
  }
  return null;
}

/** Explains a difference in a clause, such as `the case differs`. */
export function describeDifference(difference: MatcherDifference): string {
  return DIFFERENCES[difference];
}

const DIFFERENCES: Readonly<Record<MatcherDifference, string>> = {
  case: 'the case differs',
  spaces: 'the spaces differ',
  quotes: 'the quotes are part of the value',
  port: 'the port differs',
  address: 'the host is the same, but its address is written differently',
  abbreviation: 'one is an abbreviation of the other',
  typo: 'one of them may have a typo',
  'label name': 'the label name differs',
  annotation: 'matchers see only labels',
  'regex in =': 'a pattern needs =~, because = compares the exact text',
  wildcard: 'a wildcard is written .* and needs =~',
  comma: 'a pattern separates values with |, not with commas',
  'partial match': 'a pattern must match the whole value',
  'same label twice': 'all matchers must match, so list the values in one pattern with =~',
};

function isNegative({ op }: Matcher): boolean {
  return op === '!=' || op === '!~';
}

/** Looks for the matcher's value in an annotation or in another label, for an alert that lacks the matcher's label. */
function findUnderOtherName(matcher: Matcher, { labels, annotations = {} }: MatchedAlert): NearMiss | null {
  const annotation = labelValue(annotations, matcher.name);
  if (annotation !== undefined && matcher.matches(annotation)) {
    return { matcher, name: matcher.name, value: annotation, difference: 'annotation' };
  }
  for (const [name, value] of Object.entries(labels)) {
    if (!matcher.matches(value)) continue;
    // An exact value under another name, as in `host="db1"` for `instance="db1"`, is unlikely to be a coincidence.
    const isSameValue = matcher.op === '=' && value.length > 2 && !/^(true|false|yes)$/i.test(value);
    if (isSameValue || compareValues(matcher.name, name) !== null) {
      return { matcher, name, value, difference: 'label name' };
    }
  }
  return null;
}

function compareWithMatcher(matcher: Matcher, value: string): MatcherDifference | null {
  if (matcher.value.length > MAX_COMPARED_LENGTH || value.length > MAX_COMPARED_LENGTH) return null;
  if (matchesAsWildcard(matcher.value, value)) return 'wildcard';
  if (matcher.value.split(',').some((part) => part.trim() === value) && matcher.value.includes(',')) return 'comma';
  return matcher.op === '=' ? compareWithText(matcher, value) : compareWithPattern(matcher, value);
}

function compareWithText({ value: text }: Matcher, value: string): MatcherDifference | null {
  if (/[|*+[^$]/.test(text) && matchesPattern(text, value)) return 'regex in =';
  return compareValues(text, value);
}

function compareWithPattern(matcher: Matcher, value: string): MatcherDifference | null {
  const { literals = null, prefix = '', suffix = '' } = matcher.regex ?? {};
  if (literals !== null) {
    const differences = Array.from(literals, (literal) => compareValues(literal, value));
    const difference = differences.find((one) => one !== null);
    if (difference === 'case' || difference === 'spaces' || difference === 'quotes') return difference;
    if ([...literals].some((literal) => isPartOf(value, literal))) return 'partial match';
    return difference ?? null;
  }
  const spelling = listSpellings(value).find((one) => matcher.matches(one.value));
  if (spelling !== undefined) return spelling.difference;
  // Compiling a pattern is slow, so first check for the texts that every match contains.
  if (!value.includes(prefix) || !value.includes(suffix) || BARE_STAR.test(matcher.value)) return null;
  return matchesPattern(`.*(?:${matcher.value}).*`, value) ? 'partial match' : null;
}

/** Returns whether `value` contains `part`, unless that cuts a number in two, as `db1` does with `db10`. */
function isPartOf(value: string, part: string): boolean {
  const at = value.indexOf(part);
  if (part.length < 2 || at < 0) return false;
  return !/^\d\d/.test(value.slice(at + part.length - 1));
}

/** A `*` that repeats a single character, which is rarely what its author wants. */
const BARE_STAR = /(?:^|[^.)\]\\])\*/;

function matchesAsWildcard(pattern: string, value: string): boolean {
  if (!BARE_STAR.test(pattern) || !/^[\w*.:/|-]+$/.test(pattern)) return false;
  return matchesPattern(pattern.replace(/(?<!\.)\*/g, '.*'), value);
}

function matchesPattern(pattern: string, value: string): boolean {
  // Treat the pattern as untrusted, because it may come from a silence.
  const created = createMatcher('', '=~', pattern, 'silence');
  return created.ok && created.matcher.matches(value);
}
