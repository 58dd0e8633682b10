import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import {
  any,
  bool,
  custom,
  type Decoder,
  duration,
  goDuration,
  list,
  map,
  nullAs,
  object,
  secret,
  string,
  tocsinOnly,
  uint,
  withDefault,
} from '@tocsin/config/decode';
import { hideUrlSecrets, type Secret } from '@tocsin/config/secret';
import { compareBytes } from '@tocsin/go/text/strings';
import { formatDurationMs, parseDurationMs } from '@tocsin/go/time/duration';
import type { HttpConfig, TlsConfig } from '@tocsin/http/client/http-config';
import { type ConfigView, httpConfigView, toOptionalTlsConfigView } from '@tocsin/http/client/http-config-view';
import { httpConfig, onlyOAuth2 } from '@tocsin/http/client/http-config.schema';
import { tlsConfig, listViolations } from '@tocsin/http/client/tls-config.schema';
import type { Checks } from './checks';
import { hostPort as hostPortDecoder, secretUrl as secretUrlDecoder, urlOr } from './url.schema';

/** A setting of the configuration file: its YAML key, how to decode it, and how the status API shows it. */
export interface Field<T> {
  readonly key: string;
  readonly decoder: Decoder<T>;
  /** Returns the value as the status API shows it, or undefined to omit the field. */
  show(value: T): unknown;
}

/** The settings of a configuration section, by property name, in the order in which the status API shows them. */
export type FieldTable = Readonly<Record<string, Field<unknown>>>;

/** The decoded values of a `FieldTable`, by property name. */
export type ValuesOf<F> = { readonly [K in keyof F]: F[K] extends Field<infer T> ? T : never };

/** Defines a field from its YAML key, its decoder, and the function that formats it for the status API. */
export function field<T>(key: string, decoder: Decoder<T>, show: (value: T) => unknown): Field<T> {
  return { key, decoder, show };
}

/** Marks a field as a Tocsin extension that Alertmanager doesn't have. */
export function tocsinField<T>(of: Field<T>): Field<T> {
  return { ...of, decoder: tocsinOnly(of.decoder) };
}

/** Creates the decoder for a YAML mapping with these fields. `checks` validates the decoded values together. */
export function section<F extends FieldTable>(
  fields: F,
  checks: (values: ValuesOf<F>) => Checks = () => [],
): Decoder<ValuesOf<F>> {
  const entries = Object.entries(fields);
  const decoders = Object.fromEntries(Object.values(fields).map(({ key, decoder }) => [key, decoder]));
  return custom(object(decoders), (raw, report) => {
    const values = Object.fromEntries(entries.map(([name, { key }]) => [name, raw[key]])) as ValuesOf<F>;
    const errors = listViolations(checks(values));
    for (const error of errors) report(error);
    return errors.length === 0 ? values : undefined;
  });
}

/** Returns a section as the status API shows it, by YAML key and without the omitted fields. */
export function sectionView<F extends FieldTable>(fields: F, values: ValuesOf<F>): ConfigView {
  const shown = Object.entries(fields).map(([name, field]) => [field.key, field.show(values[name])] as const);
  return Object.fromEntries(shown.filter(([, value]) => value !== undefined));
}

/** Defines a string or template field. The status API omits it if both its value and its default are empty. */
export function text(key: string, fallback = ''): Field<string> {
  return field(key, withDefault(string, fallback), (value) => (value === '' && fallback === '' ? undefined : value));
}

/** Defines a file name field, which is '' if unset. */
export const file: (key: string) => Field<string> = text;

/** Defines a secret field, which is empty if unset. */
export function secretText(key: string): Field<Secret> {
  return field(key, secret, (value) => value.toString() || undefined);
}

/** Defines a secret HTTP URL field, which is empty if unset. */
export function secretUrl(key: string): Field<Secret> {
  return field(key, secretUrlDecoder, (value) => value.toString() || undefined);
}

/** Defines an HTTP URL field, which is '' if unset. The status API omits it if it equals `omitted`. */
export function url(key: string, omitted = ''): Field<string> {
  return field(key, urlOr(''), (value) => (value === '' || value === omitted ? undefined : hideUrlSecrets(value)));
}

/** Defines a `host:port` field, which is '' if unset. */
export function hostPort(key: string): Field<string> {
  return field(key, hostPortDecoder, (value) => value || undefined);
}

/** Defines a boolean field. The status API omits it if both its value and its default are false. */
export function flag(key: string, fallback = false): Field<boolean> {
  return field(key, withDefault(bool, fallback), (value) => (value || fallback ? value : undefined));
}

/** Defines a boolean field that defaults to false and that the status API always shows. */
export function shownFlag(key: string): Field<boolean> {
  return field(key, withDefault(bool, false), (value) => value);
}

/** Defines a boolean field that is null if unset. */
export function flagOrUnset(key: string): Field<boolean | null> {
  return field(key, orNull(bool), (value) => value ?? undefined);
}

/** Defines a non-negative integer field that defaults to 0. */
export function count(key: string): Field<number> {
  return field(key, withDefault(uint, 0), (value) => value);
}

/** Defines an integer field, which is 0 if unset. */
export function integer(key: string, decoder: Decoder<number>): Field<number> {
  return field(key, withDefault(decoder, 0), (value) => value || undefined);
}

/** Defines a Go duration field in milliseconds. It is 0 if unset or negative. */
export function timeoutMs(key: string): Field<number> {
  const decoder = custom(goDuration, (ms) => Math.max(0, ms));
  return field(key, withDefault(decoder, 0), (ms) => (ms === 0 ? undefined : formatDurationMs(ms)));
}

/** Defines a Go duration field in milliseconds. The YAML value must have a unit. */
export function goDurationMs(key: string, fallbackMs: number): Field<number> {
  const decoder = custom(string, (value, report) => {
    const parsed = parseDurationMs(value);
    return parsed.ok ? parsed.ms : report(parsed.error);
  });
  return field(key, withDefault(nullAs(0, decoder), fallbackMs), (ms) =>
    ms === 0 && fallbackMs === 0 ? undefined : formatDurationMs(ms),
  );
}

/** Defines a Prometheus duration field in milliseconds, which defaults to 0. */
export function durationMs(key: string): Field<number> {
  return field(key, withDefault(duration, 0), (ms) => (ms === 0 ? undefined : formatPrometheusDuration(ms)));
}

/** Defines a list of strings, which is empty if absent. */
export function texts(key: string): Field<readonly string[]> {
  return field(key, withDefault(list(string), []), (value) => (value.length > 0 ? value : undefined));
}

/** Defines a map of strings, which is empty if absent. */
export function textMap(key: string): Field<Readonly<Record<string, string>>> {
  return field(key, withDefault(map(string), {}), sorted);
}

/** Defines a map of arbitrary YAML values, which is empty if absent. */
export function anyMap(key: string): Field<Readonly<Record<string, unknown>>> {
  return field(key, withDefault(map(any), {}), sorted);
}

/** Defines a field that accepts any YAML value and is null if unset. */
export function anything(key: string): Field<unknown> {
  return field(key, withDefault(any, null), (value) => value ?? undefined);
}

/** Defines a nested section, which is null if absent. */
export function subsection<F extends FieldTable>(
  key: string,
  fields: F,
  checks?: (values: ValuesOf<F>) => Checks,
): Field<ValuesOf<F> | null> {
  return field(key, orNull(section(fields, checks)), (value) =>
    value === null ? undefined : sectionView(fields, value),
  );
}

/** Defines a list of nested sections, which is empty if absent. */
export function subsections<F extends FieldTable>(
  key: string,
  fields: F,
  checks?: (values: ValuesOf<F>) => Checks,
): Field<readonly ValuesOf<F>[]> {
  const element = section(fields, checks);
  return field(key, withDefault(list(element), []), (values) =>
    values.length > 0 ? values.map((value) => sectionView(fields, value)) : undefined,
  );
}

/** The `http_config` setting of an integration. Its value is null if the integration inherits `global.http_config`. */
export const httpConfigField: Field<HttpConfig | null> = field('http_config', orNull(httpConfig), (value) =>
  value === null ? undefined : httpConfigView(value),
);

/** The `oauth2` section for a mail server, decoded as an `http_config` that has only `oauth2`. Null if unset. */
export const oauth2Field: Field<HttpConfig | null> = tocsinField(
  field('oauth2', orNull(onlyOAuth2), (value) => (value === null ? undefined : httpConfigView(value)['oauth2'])),
);

/** Defines a TLS section. Null if the integration inherits `global.smtp_tls_config`. */
export function tls(key: string): Field<TlsConfig | null> {
  return field(key, orNull(tlsConfig), (value) => (value === null ? undefined : toOptionalTlsConfigView(value)));
}

/** Wraps a decoder so that an absent or null value decodes to null. */
export function orNull<T>(of: Decoder<T>): Decoder<T | null> {
  return withDefault(nullAs(null, of), null);
}

/** Sorts a map by key, as Go does when it encodes one. Undefined if the map is empty. */
function sorted(map: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> | undefined {
  const entries = Object.entries(map).sort(([a], [b]) => compareBytes(a, b));
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}
