import { bool, type Decoder, list, withDefault } from '@tocsin/config/decode';
import { decodeYaml } from '@tocsin/config/decode-yaml';
import type { Failures, Result } from '@tocsin/go/failure';
import { type HttpConfig, resolveHttpFiles } from '@tocsin/http/client/http-config';
import type { ConfigView } from '@tocsin/http/client/http-config-view';
import { listViolations } from '@tocsin/http/client/tls-config.schema';
import type { OnMuted } from '../../routing/route';
import { onMuted } from '../../routing/route.schema';
import { type DeliveryLimits, type DeliverySettings, mergeLimits } from '../delivery';
import type { Integration } from '../integration';
import type { TemplateLanguage } from '../templates/templates';
import type { Checks } from './checks';
import { deliveryField } from './delivery-limits.schema';
import {
  type Field,
  field,
  type FieldTable,
  orNull,
  section,
  sectionView,
  tocsinField,
  type ValuesOf,
} from './field.schema';
import type { GlobalConfig } from './global.schema';

/**
 * The schema of one kind of integration. It decodes the entries of a receiver's `<kind>_configs` list, fills in the
 * defaults from `global`, and formats the entries for the status API.
 *
 * `Written` is the type of an entry as written in the file, and `Config` is its type with the defaults filled in.
 */
export interface IntegrationSettings<Written, Config> {
  readonly traits: KindTraits;
  /** Decodes the `<kind>_configs` list. An entry is null if it is null in the YAML, and undefined if it has errors. */
  readonly entries: Decoder<readonly (Written | null | undefined)[]>;
  inherit(written: Written, global: GlobalConfig): Inherited<Config>;
  listNullEntryErrors(kind: string, global: GlobalConfig): readonly string[];
  /** Resolves relative file paths in `http_config` and `oauth2` against this directory. */
  resolveFiles(written: Written, directory: string): Written;
  /** The entry as the status API shows it. */
  view(written: Written, global: GlobalConfig): ConfigView;
}

/** An integration's settings with the defaults from `global` filled in, or the errors if they are still invalid. */
export type Inherited<Config> = Result<{ config: Config }, Failures>;

/** The type of an integration's settings with the defaults from `global` filled in, derived from its schema `S`. */
export type ConfigOf<S> = S extends IntegrationSettings<infer _Written, infer Config> ? Config : never;

/** The type of an integration's settings as written in the file, derived from its schema `S`. */
export type WrittenOf<S> = S extends IntegrationSettings<infer Written, infer _Config> ? Written : never;

/**
 * Flags that describe how a kind of integration behaves. A kind without flags is treated like a chat service: when
 * alerts are acknowledged or time out with no data, it gets a short built-in message instead of the user's templates.
 */
export interface KindTraits extends Pick<Integration, 'isRinging' | 'takesOnlyPages'> {
  /**
   * Set if the service opens one incident or ticket for each alert group. With `acknowledged`, Tocsin forwards an
   * acknowledgement to that incident. With `updated`, the service has no acknowledged state, so Tocsin sends the usual
   * templated message instead.
   */
  readonly incidents?: 'acknowledged' | 'updated';
  /**
   * Set if programs read the messages, as with webhooks. Such integrations never get built-in text for acknowledgements
   * or no-data timeouts, and the status of an alert is only ever firing or resolved.
   */
  readonly isForPrograms?: true;
  /** Set if Alertmanager doesn't have this kind of integration. */
  readonly isTocsinOnly?: true;
  /**
   * The settings that hold the content of a message, for Alertmanager's chat and push integrations. A receiver with Go
   * templates gets Tocsin's message only if it changes none of them.
   */
  readonly contentSettings?: readonly string[];
  /** The limits that apply unless a `delivery` section sets them. By default, there are none. */
  readonly defaultLimits?: DeliverySettings;
}

interface SettingsSpec<F extends FieldTable, P extends object> extends KindTraits {
  /** Default of `send_resolved`. */
  readonly sendResolved: boolean;
  readonly fields: F;
  readonly contentSettings?: readonly (keyof NoInfer<F> & string)[];
  /** What to write instead of the unknown keys that people often try, by key. */
  readonly advice?: Readonly<Record<string, string>>;
  /** Validates one `<kind>_configs` entry as written in the file, before it inherits from `global`. */
  checks?(written: Written<F>): Checks;
  /** Returns the fields that differ from the written ones, for example because they are inherited from `global`. */
  inherit?(written: Written<F>, global: GlobalConfig): P;
  /** Validates one `<kind>_configs` entry after the defaults from `global` are filled in. */
  checksWithGlobal?(config: Complete<F, P>): Checks;
  /** Applies final changes to the configuration that the sender gets. The status API doesn't show them. */
  finish?(config: Complete<F, P>): Complete<F, P>;
  /** Whether a null list entry counts as an entry without fields. By default, it is an error. */
  readonly mayBeNull?: boolean;
  /** Whether file paths in `http_config` are relative to the configuration file's directory. Defaults to true. */
  readonly resolvesFiles?: boolean;
  /** Whether the status API shows an inherited `http_config` in the entry. Defaults to true. */
  readonly showsGlobalHttp?: boolean;
}

type Written<F> = ValuesOf<typeof commonFields> & ValuesOf<F>;

type Complete<F, P> = Omit<Written<F>, keyof P | 'delivery' | 'httpConfig'> &
  P & { readonly limits: DeliveryLimits; readonly templateLanguage: TemplateLanguage } & ('httpConfig' extends keyof F
    ? { readonly httpConfig: HttpConfig }
    : unknown);

const onMutedField: Field<OnMuted | null> = tocsinField(field(orNull(onMuted), (value) => value ?? undefined));

const sendResolvedField: Field<boolean> = { decoder: bool, show: (value) => value };

/**
 * The settings that all integrations share. The status API shows `send_resolved` first, and the two Tocsin-only
 * settings last.
 */
const commonFields = { sendResolved: sendResolvedField, onMuted: onMutedField, delivery: deliveryField };

/** Builds the schema of one kind of integration, adding the fields that all kinds share, such as `send_resolved`. */
export function integrationSettings<F extends FieldTable, P extends object = object>(
  spec: SettingsSpec<F, P>,
): IntegrationSettings<Written<F>, Complete<F, P>> {
  const { sendResolved, ...tocsinFields } = commonFields;
  const fields: FieldTable = {
    sendResolved: { ...sendResolved, decoder: withDefault(bool, spec.sendResolved) },
    ...spec.fields,
    ...tocsinFields,
  };
  const checks = (values: object): Checks => spec.checks?.(values as Written<F>) ?? [];
  const advice = { template_language: 'set it on the receiver, beside its name, or in global', ...spec.advice };
  const entry = section(fields, checks, new Map(Object.entries(advice))) as Decoder<Written<F>>;

  function complete(written: Written<F>, global: GlobalConfig): Complete<F, P> {
    const { delivery, ...own } = written;
    const hasHttp = 'httpConfig' in fields;
    return {
      ...own,
      ...(hasHttp && { httpConfig: getHttpConfig(written) ?? global.http_config }),
      ...spec.inherit?.(written, global),
      limits: mergeLimits({ ...spec.defaultLimits, ...global.delivery }, { ...delivery, ...getOwnTimeout(written) }),
      templateLanguage: global.template_language,
    } as Complete<F, P>;
  }

  function inherit(written: Written<F>, global: GlobalConfig): Inherited<Complete<F, P>> {
    const config = complete(written, global);
    const errors = listViolations(spec.checksWithGlobal?.(config) ?? []);
    return errors.length > 0 ? { ok: false, errors } : { ok: true, config: spec.finish?.(config) ?? config };
  }

  return {
    traits: spec,
    entries: list(orNull(entry)),
    inherit,

    listNullEntryErrors(kind, global) {
      const inherited = spec.mayBeNull ? inherit(withoutFields(entry), global) : null;
      return inherited?.ok === false ? inherited.errors : [`missing ${kind} config`];
    },

    resolveFiles(written, directory) {
      const key = 'oauth2' in fields ? 'oauth2' : 'httpConfig';
      const http = getHttpConfig(written, key);
      return http && spec.resolvesFiles !== false ? { ...written, [key]: resolveHttpFiles(http, directory) } : written;
    },

    view(written, global) {
      const shown = { ...complete(written, global), delivery: written.delivery };
      const showsGlobalHttp = spec.showsGlobalHttp !== false;
      return sectionView(fields, showsGlobalHttp ? shown : { ...shown, httpConfig: getHttpConfig(written) });
    },
  };
}

/** Returns the entry's own `http_config`, or the section with another `key`. Null if the entry doesn't have it. */
function getHttpConfig(written: object, key = 'httpConfig'): HttpConfig | null {
  return (written as Record<string, HttpConfig | null>)[key] ?? null;
}

/**
 * Converts the integration's own `timeout` setting, which only some kinds have, to a delivery setting that overrides
 * `delivery.timeout`.
 */
function getOwnTimeout(written: object): DeliverySettings {
  const { timeoutMs = 0 } = written as { timeoutMs?: number };
  return timeoutMs > 0 ? { attemptTimeoutMs: timeoutMs } : {};
}

function withoutFields<T>(entry: Decoder<T>): T {
  const decoded = decodeYaml('{}', entry);
  if (!decoded.ok) throw new TypeError('an entry that may be null has no required fields');
  return decoded.value;
}
