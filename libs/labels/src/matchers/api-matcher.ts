import type { SilenceMatcher } from '@tocsin/api/silences';
import type { Matcher } from './matcher';

/** A serializable matcher, without its compiled regex. */
export type PlainMatcher = Pick<Matcher, 'name' | 'op' | 'value'>;

/** Converts a matcher to the form of Alertmanager's API v2, where two flags replace the operator. */
export function matcherToApi({ name, op, value }: PlainMatcher): SilenceMatcher {
  return { name, value, isRegex: op.endsWith('~'), isEqual: op.startsWith('=') };
}

/** Converts a matcher from Alertmanager's API v2. `isEqual` defaults to true, because old versions don't send it. */
export function matcherFromApi({ name, value, isRegex, isEqual = true }: SilenceMatcher): PlainMatcher {
  return { name, value, op: isRegex ? (isEqual ? '=~' : '!~') : isEqual ? '=' : '!=' };
}
