import { Secret } from '@tocsin/config/secret';

/** Checks of a section, in the order in which their messages are reported. */
export type Checks = readonly (readonly [isViolated: boolean, message: string])[];

/** A text, a secret or a file name. Empty: not set. */
type Setting = string | Secret;

/** The messages of violated checks. */
export function violations(checks: Checks): string[] {
  return checks.filter(([isViolated]) => isViolated).map(([, message]) => message);
}

export function isSet(value: Setting): boolean {
  return (value instanceof Secret ? value.reveal() : value) !== '';
}

export function firstSet<T extends Setting>(first: T, second: T): T {
  return isSet(first) ? first : second;
}

/** A value and the file that can contain it. The entry inherits both or none: a file in `global` must not replace the entry's own value. */
export function valueOrFile<T extends Setting>(
  own: readonly [T, string],
  global: readonly [T, string],
): readonly [T, string] {
  return isSet(own[0]) || isSet(own[1]) ? own : global;
}

/** `names` as in `api_key & api_key_file`. */
export function atMostOne(a: Setting, b: Setting, names: string): Checks[number] {
  return [isSet(a) && isSet(b), `at most one of ${names} must be configured`];
}

export function atLeastOne(a: Setting, b: Setting, message: string): Checks[number] {
  return [!isSet(a) && !isSet(b), message];
}
