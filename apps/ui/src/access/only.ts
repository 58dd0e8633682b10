import type { Me, OnlyMatcher } from '@tocsin/api/access';
import type { Labels } from '@tocsin/api/labels';
import { labelValue } from '@tocsin/labels/label-set';
import { createMatcher } from '@tocsin/labels/matchers/matcher';

type Only = Me['only'];

/** Returns whether `only` covers an alert. */
export function coversAlert(only: Only, labels: Labels): boolean {
  const isMet = (matcher: OnlyMatcher): boolean => accepts(matcher, labelValue(labels, matcher.name) ?? '');
  return only === null || only.some((required) => required.every(isMet));
}

/** Returns whether `only` covers a silence with these matchers, by the notifier's rule. */
export function coversSilence(only: Only, matchers: readonly OnlyMatcher[]): boolean {
  return only === null || only.some((required) => listMissing(required, matchers).length === 0);
}

/**
 * Returns the matchers to add to a silence so that `only` covers it. It proposes none that contradicts a
 * matcher of the silence, because the silence would then match nothing.
 */
export function proposeMatchers(only: Only, matchers: readonly OnlyMatcher[]): readonly OnlyMatcher[] {
  if (only === null || coversSilence(only, matchers)) return [];
  const isFree = ({ name }: OnlyMatcher): boolean => !matchers.some((one) => one.name === name && one.op === '=');
  return only.map((required) => listMissing(required, matchers)).find((missing) => missing.every(isFree)) ?? [];
}

function listMissing(required: readonly OnlyMatcher[], matchers: readonly OnlyMatcher[]): OnlyMatcher[] {
  const satisfies = ({ name, op, value }: OnlyMatcher, wanted: OnlyMatcher): boolean =>
    name === wanted.name && (op === '=' ? accepts(wanted, value) : op === wanted.op && value === wanted.value);
  return required.filter((wanted) => !matchers.some((matcher) => satisfies(matcher, wanted)));
}

/** Returns whether a value matches. Until the regex engine has loaded, any pattern does, and the notifier decides. */
function accepts({ name, op, value }: OnlyMatcher, actual: string): boolean {
  const created = createMatcher(name, op, value);
  return !created.ok || created.matcher.matches(actual);
}
