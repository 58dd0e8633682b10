import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import {
  any,
  bool,
  custom,
  type Decoder,
  duration,
  goDuration,
  int,
  listOrEmpty,
  mapOrEmpty,
  nullAs,
  object,
  secret,
  string,
  tocsinOnly,
  uint,
  withDefault,
} from '@tocsin/config/decode';
import { hideUrlSecrets, type Secret } from '@tocsin/config/secret';
import { omitEmpty } from '@tocsin/go/encoding/json';
import type { TextMap, ValueMap } from '@tocsin/go/maps';
import { compareBytes } from '@tocsin/go/text/strings';
import { formatDurationMs, parseDurationMs } from '@tocsin/go/time/duration';
import type { HttpConfig, TlsConfig } from '@tocsin/http/client/http-config';
import { type ConfigView, httpConfigView, toOptionalTlsConfigView } from '@tocsin/http/client/http-config-view';
import { httpConfig, onlyOAuth2 } from '@tocsin/http/client/http-config.schema';
import { tlsConfig, listViolations } from '@tocsin/http/client/tls-config.schema';
import { DefaultText, type TextSetting, toSource } from '../templates/default-text';
import { type Checks, toYamlKey } from './checks';
import { hostPort as hostPortDecoder, secretUrl as secretUrlDecoder, urlOr } from './url.schema';

/** A setting of the configuration file: its YAML key, how to decode it, and how the status API shows it. */
export interface Field<T> {
  /** The YAML key, if it isn't the default: the property's name in snake case, without a final `Ms`. */
  readonly key?: string;
  readonly decoder: Decoder<T>;
  /** Returns the value as the status API shows it, or undefined to omit the field. */
  show(value: T): unknown;
}

/** The settings of a configuration section, by property name, in the order in which the status API shows them. */
export type FieldTable = Readonly<Record<string, Field<unknown>>>;

/** The decoded values of a `FieldTable`, by property name. */
export type ValuesOf<F> = { readonly [K in keyof F]: F[K] extends Field<infer T> ? T : never };

/** Defines a field from its decoder and the function that formats it for the status API. */
export function field<T>(decoder: Decoder<T>, show: (value: T) => unknown): Field<T> {
  return { decoder, show };
}

function getKey(name: string, { key }: Field<unknown>): string {
  return key ?? toYamlKey(name.replace(/Ms$/, ''));
}

/** Marks a field as a Tocsin extension that Alertmanager doesn't have. */
export function tocsinField<T>(of: Field<T>): Field<T> {
  return { ...of, decoder: tocsinOnly(of.decoder) };
}

/** Creates the decoder for a YAML mapping with these fields. `checks` validates the decoded values together. */
export function section<F extends FieldTable>(
  fields: F,
  checks: (values: ValuesOf<F>) => Checks = () => [],
  adviceByKey?: ReadonlyMap<string, string>,
): Decoder<ValuesOf<F>> {
  const entries = Object.entries(fields).map(([name, field]) => ({ ...field, name, key: getKey(name, field) }));
  const decoders = Object.fromEntries(entries.map(({ key, decoder }) => [key, decoder]));
  return custom(object(decoders, adviceByKey), (raw, report) => {
    const values = Object.fromEntries(entries.map(({ name, key }) => [name, raw[key]])) as ValuesOf<F>;
    const errors = listViolations(checks(values));
    for (const error of errors) report(error);
    return errors.length === 0 ? values : undefined;
  });
}

/** Returns a section as the status API shows it, by YAML key and without the omitted fields. */
export function sectionView<F extends FieldTable>(fields: F, values: ValuesOf<F>): ConfigView {
  const shown = Object.entries(fields).map(([name, field]) => [getKey(name, field), field.show(values[name])] as const);
  return Object.fromEntries(shown.filter(([, value]) => value !== undefined));
}

/** Defines a string or template field with a default. The status API shows it even if it is empty. */
export function textOr(fallback: string): Field<string> {
  return field(withDefault(string, fallback), (value) => value);
}

/** Defines a template field that can default to a part of Tocsin's message. It takes the arguments of `DefaultText`. */
export function textOrMessage(...defaults: ConstructorParameters<typeof DefaultText>): Field<TextSetting> {
  return field<TextSetting>(withDefault(string, new DefaultText(...defaults)), toSource);
}

/** A string or template, which is '' if unset. */
export const text: Field<string> = field(withDefault(string, ''), omitEmpty);

/** A file name, which is '' if unset. */
export const file = text;

/** A secret string, which is empty if unset. */
export const secretText: Field<Secret> = field(secret, (value) => value.toString() || undefined);

/** A secret HTTP URL, which is empty if unset. */
export const secretUrl: Field<Secret> = field(secretUrlDecoder, (value) => value.toString() || undefined);

/** Defines an HTTP URL field, which is '' if unset. The status API omits it if it equals `omitted`. */
export function urlOmitting(omitted: string): Field<string> {
  return field(urlOr(''), (value) => (value === '' || value === omitted ? undefined : hideUrlSecrets(value)));
}

/** An HTTP URL, which is '' if unset. */
export const url = urlOmitting('');

/** A `host:port`, which is '' if unset. */
export const hostPort: Field<string> = field(hostPortDecoder, omitEmpty);

/** A boolean that defaults to false. The status API shows it only if it is true. */
export const flag: Field<boolean> = field(withDefault(bool, false), omitEmpty);

/** A boolean that defaults to false and that the status API always shows. */
export const shownFlag: Field<boolean> = field(withDefault(bool, false), (value) => value);

/** A boolean that is null if unset. */
export const flagOrUnset: Field<boolean | null> = field(orNull(bool), (value) => value ?? undefined);

/** A non-negative integer that defaults to 0. */
export const count: Field<number> = field(withDefault(uint, 0), (value) => value);

/** An integer, which is 0 if unset. */
export const integer: Field<number> = field(withDefault(int, 0), omitEmpty);

/** A Go duration in milliseconds. It is 0 if unset or negative. */
export const timeoutMs: Field<number> = field(
  withDefault(
    custom(goDuration, (ms) => Math.max(0, ms)),
    0,
  ),
  (ms) => (ms === 0 ? undefined : formatDurationMs(ms)),
);

/** Defines a Go duration field in milliseconds. The YAML value must have a unit. */
export function goDurationMs(fallbackMs: number): Field<number> {
  const decoder = custom(string, (value, report) => {
    const parsed = parseDurationMs(value);
    return parsed.ok ? parsed.ms : report(parsed.error);
  });
  return field(withDefault(nullAs(0, decoder), fallbackMs), (ms) =>
    ms === 0 && fallbackMs === 0 ? undefined : formatDurationMs(ms),
  );
}

/** A Prometheus duration in milliseconds, which defaults to 0. */
export const durationMs: Field<number> = field(withDefault(duration, 0), (ms) =>
  ms === 0 ? undefined : formatPrometheusDuration(ms),
);

/** A list of strings, which is empty if absent. */
export const texts: Field<readonly string[]> = field(listOrEmpty(string), omitEmpty);

/** A map of strings, which is empty if absent. */
export const textMap: Field<TextMap> = field(mapOrEmpty(string), sorted);

/** A map of arbitrary YAML values, which is empty if absent. */
export const anyMap: Field<ValueMap> = field(mapOrEmpty(any), sorted);

/** Any YAML value, which is null if unset. */
export const anything: Field<unknown> = field(withDefault(any, null), (value) => value ?? undefined);

/** Defines a nested section, which is null if absent. */
export function subsection<F extends FieldTable>(
  fields: F,
  checks?: (values: ValuesOf<F>) => Checks,
): Field<ValuesOf<F> | null> {
  return field(orNull(section(fields, checks)), (value) => (value === null ? undefined : sectionView(fields, value)));
}

/** Defines a list of nested sections, which is empty if absent. */
export function subsections<F extends FieldTable>(
  fields: F,
  checks?: (values: ValuesOf<F>) => Checks,
): Field<readonly ValuesOf<F>[]> {
  const element = section(fields, checks);
  return field(listOrEmpty(element), (values) => omitEmpty(values.map((value) => sectionView(fields, value))));
}

/** The `http_config` setting of an integration. Its value is null if the integration inherits `global.http_config`. */
export const httpConfigField: Field<HttpConfig | null> = field(orNull(httpConfig), (value) =>
  value === null ? undefined : httpConfigView(value),
);

/** The `oauth2` section for a mail server, decoded as an `http_config` that has only `oauth2`. Null if unset. */
export const oauth2Field: Field<HttpConfig | null> = tocsinField(
  field(orNull(onlyOAuth2), (value) => (value === null ? undefined : httpConfigView(value)['oauth2'])),
);

/** A TLS section. Null if the integration inherits `global.smtp_tls_config`. */
export const tls: Field<TlsConfig | null> = field(orNull(tlsConfig), (value) =>
  value === null ? undefined : toOptionalTlsConfigView(value),
);

/** Wraps a decoder so that an absent or null value decodes to null. */
export function orNull<T>(of: Decoder<T>): Decoder<T | null> {
  return withDefault(nullAs(null, of), null);
}

/** Sorts a map by key, as Go does when it encodes one. Undefined if the map is empty. */
export function sorted(map: ValueMap): ValueMap | undefined {
  const entries = Object.entries(map).sort(([a], [b]) => compareBytes(a, b));
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}
