import { Secret } from '@tocsin/config/secret';
import type { ValidationRules } from '@tocsin/http/client/tls-config.schema';

/** The validation rules of a configuration section, as `[isViolated, message]` pairs in reporting order. */
export type Checks = ValidationRules;

/** A string, secret, or file name. An empty value means that the setting isn't set. */
type Setting = string | Secret;

/** Returns whether a string or secret isn't empty. */
export function isSet(value: Setting): boolean {
  return (value instanceof Secret ? value.reveal() : value) !== '';
}

/** Returns `first` unless it is empty, and `second` otherwise. */
export function firstSet<T extends Setting>(first: T, second: T): T {
  return isSet(first) ? first : second;
}

/** A value, such as `apiKey`, and the name of the file that can contain it, `apiKeyFile`. */
type ValueAndFile<Name extends string, T = Setting> = Readonly<Record<Name, T> & Record<`${Name}File`, string>>;

function valueAndFile<Name extends string>(own: ValueAndFile<Name>, name: Name): [Setting, Setting] {
  return [own[name], own[`${name}File`] as string];
}

/** Converts a property name such as `apiKey` to its YAML key, `api_key`. */
export function toYamlKey(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

/** Returns whether the setting is configured, either inline or through its `_file` variant. */
export function hasEither<Name extends string>(own: ValueAndFile<NoInfer<Name>>, name: Name): boolean {
  return valueAndFile(own, name).some(isSet);
}

/** Creates a check that fails if both a setting and its `_file` variant are set. */
export function atMostOne<Name extends string>(own: ValueAndFile<NoInfer<Name>>, name: Name): Checks[number] {
  const key = toYamlKey(name);
  return [valueAndFile(own, name).every(isSet), `at most one of ${key} & ${key}_file must be configured`];
}

/** Creates a check that fails unless exactly one of a setting and its `_file` variant is set. */
export function exactlyOne<Name extends string>(own: ValueAndFile<NoInfer<Name>>, name: Name): Checks[number] {
  const key = toYamlKey(name);
  return hasEither(own, name) ? atMostOne(own, name) : [true, `one of ${key} or ${key}_file must be configured`];
}

/**
 * Returns a secret setting and its `_file` variant from the integration's own settings or, if neither is set there,
 * `key` and `key_file` from `global`. The two are inherited as a pair, so that a global file can't override the
 * integration's own value.
 */
export function ownOrGlobal<Name extends string, Key extends string>(
  own: ValueAndFile<NoInfer<Name>>,
  name: Name,
  global: Readonly<Record<NoInfer<Key>, Secret> & Record<`${NoInfer<Key>}_file`, string>>,
  key: Key,
): ValueAndFile<Name, Secret> {
  const [value, file] = hasEither(own, name) ? valueAndFile(own, name) : [global[key], global[`${key}_file`]];
  return { [name]: value, [`${name}File`]: file } as ValueAndFile<Name, Secret>;
}
