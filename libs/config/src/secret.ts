import type { TextMap } from '@tocsin/go/maps';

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
const SECRET_NAME = /(?:password|passphrase|secrets?|token|credentials|key|auth|authorization|cookie|sig|signature)$/i;
const PASSWORD = /(:\/\/[^\s/@:"']*):[^\s/"']*@/g;
const PARAMETER = /([?&][\w.-]*)=[^\s&#"',?]+/g;

/** Hides passwords and secret parameters of all URLs in a text. Source: Go `URL.Redacted` for passwords. */
export function hideUrlSecrets(text: string): string {
  const hide = (parameter: string, name: string): string => (isSecretName(name) ? `${name}=xxxxx` : parameter);
  return text.replace(PASSWORD, '$1:xxxxx@').replace(PARAMETER, hide);
}

/** Returns whether a parameter or label name suggests a secret, such as `api_key` or `password`. */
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
