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
import { type ConfigView, httpConfigView, shownTlsConfig } from '@tocsin/http/client/http-config-view';
import { httpConfig, onlyOAuth2 } from '@tocsin/http/client/http-config.schema';
import { tlsConfig, violations } from '@tocsin/http/client/tls-config.schema';
import type { Checks } from './checks';
import { hostPort as hostPortDecoder, secretUrl as secretUrlDecoder, urlOr } from './url.schema';

/** A field of the configuration file. */
export interface Field<T> {
  readonly key: string;
  readonly decoder: Decoder<T>;
  /** The value for the shown configuration; undefined: the field is omitted. */
  show(value: T): unknown;
}

/** Fields by their names in the code, in the order in which they are shown. */
export type FieldTable = Readonly<Record<string, Field<unknown>>>;

export type ValuesOf<F> = { readonly [K in keyof F]: F[K] extends Field<infer T> ? T : never };

export function field<T>(key: string, decoder: Decoder<T>, show: (value: T) => unknown): Field<T> {
  return { key, decoder, show };
}

/** A field that Alertmanager does not have. */
export function tocsinField<T>(of: Field<T>): Field<T> {
  return { ...of, decoder: tocsinOnly(of.decoder) };
}

/** A section with these fields. */
export function section<F extends FieldTable>(
  fields: F,
  checks: (values: ValuesOf<F>) => Checks = () => [],
): Decoder<ValuesOf<F>> {
  const names = Object.keys(fields);
  const decoders = Object.fromEntries(Object.values(fields).map(({ key, decoder }) => [key, decoder]));
  return custom(object(decoders), (raw, report) => {
    const values = Object.fromEntries(names.map((name) => [name, raw[fields[name]!.key]])) as ValuesOf<F>;
    const errors = violations(checks(values));
    for (const error of errors) report(error);
    return errors.length === 0 ? values : undefined;
  });
}

export function sectionView<F extends FieldTable>(fields: F, values: ValuesOf<F>): ConfigView {
  const shown = Object.entries(fields).map(([name, field]) => [field.key, field.show(values[name])] as const);
  return Object.fromEntries(shown.filter(([, value]) => value !== undefined));
}

/** A text or template. Omitted if it is empty by default. */
export function text(key: string, fallback = ''): Field<string> {
  return field(key, withDefault(string, fallback), (value) => (value === '' && fallback === '' ? undefined : value));
}

/** A file name; '' for none. */
export const file: (key: string) => Field<string> = text;

/** A secret text; empty for none. */
export function secretText(key: string): Field<Secret> {
  return field(key, secret, (value) => value.toString() || undefined);
}

/** A secret HTTP URL; empty for none. */
export function secretUrl(key: string): Field<Secret> {
  return field(key, secretUrlDecoder, (value) => value.toString() || undefined);
}

/** An HTTP URL; '' for none. Omitted if it is `omitted`. */
export function url(key: string, omitted = ''): Field<string> {
  return field(key, urlOr(''), (value) => (value === '' || value === omitted ? undefined : hideUrlSecrets(value)));
}

/** `host:port`; '' for none. */
export function hostPort(key: string): Field<string> {
  return field(key, hostPortDecoder, (value) => value || undefined);
}

/** Omitted if it is false by default. */
export function flag(key: string, fallback = false): Field<boolean> {
  return field(key, withDefault(bool, fallback), (value) => (value || fallback ? value : undefined));
}

/** Default false; never omitted. */
export function shownFlag(key: string): Field<boolean> {
  return field(key, withDefault(bool, false), (value) => value);
}

/** Null: not set. */
export function flagOrUnset(key: string): Field<boolean | null> {
  return field(key, orNull(bool), (value) => value ?? undefined);
}

/** A non-negative integer; default 0. */
export function count(key: string): Field<number> {
  return field(key, withDefault(uint, 0), (value) => value);
}

/** 0 for none. */
export function integer(key: string, decoder: Decoder<number>): Field<number> {
  return field(key, withDefault(decoder, 0), (value) => value || undefined);
}

/** A Go duration, ms; 0 for none. Negative durations count as 0. */
export function timeoutMs(key: string): Field<number> {
  const decoder = custom(goDuration, (ms) => Math.max(0, ms));
  return field(key, withDefault(decoder, 0), (ms) => (ms === 0 ? undefined : formatDurationMs(ms)));
}

/** A Go duration with units, ms. */
export function goDurationMs(key: string, fallbackMs: number): Field<number> {
  const decoder = custom(string, (value, report) => {
    const parsed = parseDurationMs(value);
    return parsed.ok ? parsed.ms : report(parsed.error);
  });
  return field(key, withDefault(nullAs(0, decoder), fallbackMs), (ms) =>
    ms === 0 && fallbackMs === 0 ? undefined : formatDurationMs(ms),
  );
}

/** A Prometheus duration, ms; default 0. */
export function durationMs(key: string): Field<number> {
  return field(key, withDefault(duration, 0), (ms) => (ms === 0 ? undefined : formatPrometheusDuration(ms)));
}

export function texts(key: string): Field<readonly string[]> {
  return field(key, withDefault(list(string), []), (value) => (value.length > 0 ? value : undefined));
}

export function textMap(key: string): Field<Readonly<Record<string, string>>> {
  return field(key, withDefault(map(string), {}), sorted);
}

export function anyMap(key: string): Field<Readonly<Record<string, unknown>>> {
  return field(key, withDefault(map(any), {}), sorted);
}

/** Any value; null for none. */
export function anything(key: string): Field<unknown> {
  return field(key, withDefault(any, null), (value) => value ?? undefined);
}

/** Null: the section is absent. */
export function subsection<F extends FieldTable>(
  key: string,
  fields: F,
  checks?: (values: ValuesOf<F>) => Checks,
): Field<ValuesOf<F> | null> {
  return field(key, orNull(section(fields, checks)), (value) =>
    value === null ? undefined : sectionView(fields, value),
  );
}

/** A list of sections. */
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

/** Null: the `http_config` of `global`. */
export const httpConfigField: Field<HttpConfig | null> = field('http_config', orNull(httpConfig), (value) =>
  value === null ? undefined : httpConfigView(value),
);

/** How to get tokens for a mail server: an `http_config` that has nothing but `oauth2`. Null: none. */
export const oauth2Field: Field<HttpConfig | null> = tocsinField(
  field('oauth2', orNull(onlyOAuth2), (value) => (value === null ? undefined : httpConfigView(value)['oauth2'])),
);

/** Null: the `smtp_tls_config` of `global`. */
export function tls(key: string): Field<TlsConfig | null> {
  return field(key, orNull(tlsConfig), (value) => (value === null ? undefined : shownTlsConfig(value)));
}

/** Null when absent or null. */
export function orNull<T>(of: Decoder<T>): Decoder<T | null> {
  return withDefault(nullAs(null, of), null);
}

/** Sorted by key, as Go encodes maps. */
function sorted(map: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> | undefined {
  const entries = Object.entries(map).sort(([a], [b]) => compareBytes(a, b));
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}
