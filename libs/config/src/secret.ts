const HIDDEN = '<secret>';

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

const PASSWORD = /(:\/\/[^\s/@:"']*):[^\s/@"']*@/g;
const PARAMETER = /([?&][\w.-]*(?:password|secret|token|key|auth|sig|signature)=)[^\s&#"',]+/gi;

/** Hides passwords and secret parameters of all URLs in a text. Source: Go `URL.Redacted` for passwords. */
export function hideUrlSecrets(text: string): string {
  return text.replace(PASSWORD, '$1:xxxxx@').replace(PARAMETER, '$1xxxxx');
}
