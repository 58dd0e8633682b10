export const HIDDEN = '<secret>';

/* eslint-disable no-restricted-syntax -- Unlike `private value`, `#value` is not copied, compared or serialised. */

/** A value that is never shown in logs, messages and responses, unless it is empty. */
export class Secret {
  readonly #value: string;

  constructor(value: string) {
    this.#value = value;
  }

  /** For the code that sends the value. */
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

/** No schema knows the parameters and labels that users add, so only their names can tell. */
const SECRET_NAME = /(?:password|passphrase|secrets?|token|credentials|key|auth|authorization|cookie|sig|signature)$/i;
const PASSWORD = /(:\/\/[^\s/@:"']*):[^\s/"']*@/g;
const PARAMETER = /([?&][\w.-]*)=[^\s&#"',?]+/g;

/** Hides passwords and secret parameters of all URLs in a text. Source: Go `URL.Redacted` for passwords. */
export function hideUrlSecrets(text: string): string {
  const hide = (parameter: string, name: string): string => (isSecretName(name) ? `${name}=xxxxx` : parameter);
  return text.replace(PASSWORD, '$1:xxxxx@').replace(PARAMETER, hide);
}

export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name);
}

/** Parameters or labels that users have added, as they may be shown. */
export function hideSecretValues(values: Readonly<Record<string, string>>): Record<string, string> {
  const shown = Object.entries(values).map(([name, text]) => [
    name,
    isSecretName(name) ? HIDDEN : hideUrlSecrets(text),
  ]);
  return Object.fromEntries(shown) as Record<string, string>;
}
