import { countIf } from '@tocsin/common/collections';
import { bool, custom, type Decoder, object, optional, secret, string, withDefault } from '@tocsin/config/decode';
import { NO_TLS_CONFIG, type TlsConfig, type TlsVersion } from './http-config';

const text = withDefault(string, '');

const versions: readonly string[] = ['TLS10', 'TLS11', 'TLS12', 'TLS13'] satisfies TlsVersion[];

/** A TLS version by its Go name. */
export const tlsVersion: Decoder<TlsVersion> = custom(string, (value, report) =>
  versions.includes(value) ? (value as TlsVersion) : report(`unknown TLS version: ${value}`),
);

const fields = object({
  ca: text,
  ca_file: text,
  ca_ref: text,
  cert: text,
  cert_file: text,
  cert_ref: text,
  key: secret,
  key_file: text,
  key_ref: text,
  server_name: text,
  insecure_skip_verify: withDefault(bool, false),
  min_version: optional(tlsVersion),
  max_version: optional(tlsVersion),
});

/** A `tls_config` section. Source: prometheus/common `config.TLSConfig`. */
export const tlsConfig: Decoder<TlsConfig> = withDefault(
  custom(fields, (raw, report): TlsConfig | undefined => {
    const key = raw.key.reveal();
    const hasCert = raw.cert !== '' || raw.cert_file !== '' || raw.cert_ref !== '';
    const hasKey = key !== '' || raw.key_file !== '' || raw.key_ref !== '';
    const violated = listViolations([
      [hasSeveral(raw.ca, raw.ca_file, raw.ca_ref), 'at most one of ca, ca_file & ca_ref must be configured'],
      [
        hasSeveral(raw.cert, raw.cert_file, raw.cert_ref),
        'at most one of cert, cert_file & cert_ref must be configured',
      ],
      [hasSeveral(key, raw.key_file, raw.key_ref), 'at most one of key and key_file must be configured'],
      [hasCert && !hasKey, 'exactly one of key or key_file must be configured when a client certificate is configured'],
      [hasKey && !hasCert, 'exactly one of cert or cert_file must be configured when a client key is configured'],
      [raw.ca_ref + raw.cert_ref + raw.key_ref !== '', NO_SECRET_MANAGER],
    ]);
    for (const message of violated) report(message);
    if (violated.length > 0) return undefined;
    return {
      ca: raw.ca,
      caFile: raw.ca_file,
      cert: raw.cert,
      certFile: raw.cert_file,
      key: raw.key,
      keyFile: raw.key_file,
      serverName: raw.server_name,
      insecureSkipVerify: raw.insecure_skip_verify,
      minVersion: raw.min_version ?? null,
      maxVersion: raw.max_version ?? null,
    };
  }),
  NO_TLS_CONFIG,
);

/** Alertmanager's error for all `…_ref` fields: it has no secret manager. */
export const NO_SECRET_MANAGER = 'cannot use secret ref without manager';

/** Returns whether more than one of the values is non-empty. */
export function hasSeveral(...values: readonly string[]): boolean {
  return countIf(values, (value) => value !== '') > 1;
}

/** Validation rules, each as a pair of its result and its error message. */
export type ValidationRules = readonly (readonly [isViolated: boolean, message: string])[];

/** Returns the messages of the violated rules. */
export function listViolations(rules: ValidationRules): string[] {
  return rules.filter(([isViolated]) => isViolated).map(([, message]) => message);
}
