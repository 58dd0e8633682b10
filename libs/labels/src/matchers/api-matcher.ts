import type { SilenceMatcher } from '@tocsin/api/silences';
import type { Matcher } from './matcher';

/** A matcher as data. */
export type PlainMatcher = Pick<Matcher, 'name' | 'op' | 'value'>;

export function matcherToApi({ name, op, value }: PlainMatcher): SilenceMatcher {
  return { name, value, isRegex: op.endsWith('~'), isEqual: op.startsWith('=') };
}

/** Old versions of Alertmanager have no `isEqual`. */
export function matcherFromApi({ name, value, isRegex, isEqual = true }: SilenceMatcher): PlainMatcher {
  return { name, value, op: isRegex ? (isEqual ? '=~' : '!~') : isEqual ? '=' : '!=' };
}
