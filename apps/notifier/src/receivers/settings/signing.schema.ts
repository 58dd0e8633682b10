import { custom, type Decoder, list, object, secret, string, withDefault } from '@tocsin/config/decode';
import type { Secret } from '@tocsin/config/secret';
import { isSet } from './checks';
import { type Field, orNull } from './field.schema';

/** Secrets for request signatures. Two allow to replace a secret without rejected requests. */
export interface Signing {
  readonly secrets: readonly Secret[];
  /** File names; the files are read for each request. */
  readonly secretFiles: readonly string[];
}

const MAX_SECRETS = 2;

const fields = object(
  { secrets: withDefault(list(secret), []), secret_files: withDefault(list(string), []) },
  'config.SigningConfig',
);

const signing: Decoder<Signing> = custom(fields, ({ secrets, secret_files: secretFiles }, report) => {
  const all = [...secrets, ...secretFiles];
  if (all.length === 0) return report('signing needs one of secrets or secret_files');
  if (all.length > MAX_SECRETS) return report(`signing accepts at most ${MAX_SECRETS} secrets and secret_files`);
  return all.every(isSet) ? { secrets, secretFiles } : report('secrets of signing must not be empty');
});

/** The section `signing` of an HTTP integration (Tocsin only). Null: requests are not signed. */
export const signingField: Field<Signing | null> = {
  key: 'signing',
  decoder: orNull(signing),
  show: (value) => {
    if (value === null) return undefined;
    const { secrets, secretFiles } = value;
    return {
      ...(secrets.length > 0 && { secrets: secrets.map(String) }),
      ...(secretFiles.length > 0 && { secret_files: secretFiles }),
    };
  },
};
