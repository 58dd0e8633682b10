import type { TextMap } from '@tocsin/go/maps';
import { tryDecodeUriComponent } from '@tocsin/go/net/url';

/** The text that is shown in place of a secret, as in Alertmanager. */
export const HIDDEN = '<secret>';

/* eslint-disable no-restricted-syntax -- Unlike `private value`, `#value` is not copied, compared or serialised. */

/** A string that prints as `<secret>` in logs, messages, and responses. An empty secret prints as an empty string. */
export class Secret {
  readonly #value: string;

  constructor(value: string) {
    this.#value = value;
  }

  /** Returns the actual value. Call it only where the value is sent. */
  reveal(): string {
    return this.#value;
  }

  toString(): string {
    return this.#value === '' ? '' : HIDDEN;
  }

  toJSON(): string {
    return this.toString();
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}

/* eslint-enable no-restricted-syntax */

/** Matches names of URL parameters and labels that suggest a secret. Users choose these names, so this is a guess. */
const SECRET_NAME =
  /(?:password|passphrase|secrets?|token|credentials|key|auth|authorization|cookie|sig|signature)(?:\]|%5D)?$/i;
const PASSWORD = /(:\/\/[^\s/@:"']*):[^\s/"']*@/g;
/** In JSON, a value can also end at `\"`, `\n`, or `\u0026`, which is how Go writes `&`. */
const PARAMETER = /((?:[?&]|\\u0026)[\w.%-]*)=((?:[^\s&#"',?\\]|\\(?!u0026)[^\s&"n]){1,16384})/g;

/**
 * Hides passwords and secret parameters of all URLs in a text. If the text is JSON, it stays valid. Source: Go
 * `URL.Redacted` for passwords.
 */
export function hideUrlSecrets(text: string): string {
  return hideParameters(text, (name, value) => isSecretName(name) || isEncodedSecretUrl(value));
}

/** Returns whether a parameter's value is itself a URL with secrets, such as the `target` of a multi-target exporter. */
function isEncodedSecretUrl(value: string): boolean {
  const decoded = tryDecodeUriComponent(value);
  return decoded !== value && hideParameters(decoded, isSecretName) !== decoded;
}

/** Hides all passwords, and the parameters that `isSecret` selects. */
function hideParameters(text: string, isSecret: (name: string, value: string) => boolean): string {
  const hide = (parameter: string, name: string, value: string) =>
    isSecret(name, value) ? `${name}=xxxxx` : parameter;
  return text.replace(PASSWORD, '$1:xxxxx@').replace(PARAMETER, hide);
}

/** Returns whether a parameter or label name suggests a secret, such as `api_key` or `auth[token]`. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name);
}

/** Returns user-defined parameters or labels with secret-looking values and URL credentials redacted. */
export function hideSecretValues(values: TextMap): Record<string, string> {
  const shown = Object.entries(values).map(([name, text]) => [
    name,
    isSecretName(name) ? HIDDEN : hideUrlSecrets(text),
  ]);
  return Object.fromEntries(shown) as Record<string, string>;
}
