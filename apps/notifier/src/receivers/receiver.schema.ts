import { hasEntries } from '@tocsin/common/records';
import { copyShape, type Decoder, mapOrEmpty, object, string, tocsinOnly, withDefault } from '@tocsin/config/decode';
import type { ValueMap } from '@tocsin/go/maps';
import { quote } from '@tocsin/go/text/quote';
import type { ConfigView } from '@tocsin/http/client/http-config-view';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { integrationKey } from './integration';
import { type IntegrationConfig, integrationKinds, type Kind, settings, type Written } from './integration-kinds';
import { type GlobalConfig, templateLanguage } from './settings/global.schema';
import type { TemplateLanguage } from './templates/templates';

/** A receiver as written in the file. */
export interface ReceiverFields {
  readonly name: string;
  readonly labels: Labels;
  /** Null if the receiver inherits `global.template_language`. */
  readonly templateLanguage: TemplateLanguage | null;
  readonly entries: IntegrationEntriesByKind;
}

/**
 * The items of a receiver's `<kind>_configs` lists, by kind. An item is null if it is null in the YAML, and undefined
 * if it has errors. Neither occurs in a valid file.
 */
export type IntegrationEntriesByKind = { readonly [K in Kind]: readonly (Written[K] | null | undefined)[] };

/** Decodes the name of a receiver, which is required and must not be empty. */
const receiverName: Decoder<string> = {
  ...string,
  decode: (place, context) => {
    const name = string.decode(place, context);
    return name !== '' ? name : context.report(place.offset, place.path, 'missing name in receiver');
  },
  absent: ({ offset, path }, context) => context.report(offset, path, 'missing name in receiver'),
};

const fields = object({
  name: receiverName,
  labels: mapOrEmpty(string),
  template_language: tocsinOnly(withDefault(templateLanguage, null)),
  ...Object.fromEntries(
    integrationKinds.map((kind) => {
      const entries = withDefault<unknown, unknown>(settings[kind].entries, []);
      return [toSectionKey(kind), settings[kind].traits.isTocsinOnly ? tocsinOnly(entries) : entries];
    }),
  ),
});

/**
 * Decodes one item of `receivers`. It returns the receiver even if some of its integrations have errors. Source:
 * Alertmanager configuration, `receiver`.
 */
export const receiver: Decoder<ReceiverFields> = {
  ...copyShape(fields),
  decode: (place, context) => {
    const before = context.count;
    const raw = fields.decode(place, context);
    if (raw === undefined) return undefined;
    const { name, labels, template_language: language } = raw;
    const label = context.count > before ? undefined : labelValue(labels, 'name');
    if (label !== undefined && label !== name) {
      const path = [...place.path, 'labels', 'name'];
      const message = `receiver label "name" must match receiver name ${quote(name)}, got ${quote(label)}`;
      context.report(context.document.findOffset(path), path, message);
    }
    return { name, labels, templateLanguage: language, entries: groupEntriesByKind(raw) };
  },
};

/** Returns the YAML key that lists a kind's integrations, such as `slack_configs`. */
export function toSectionKey(kind: Kind): `${Kind}_configs` {
  return `${kind}_configs`;
}

/** Returns the kinds of integration, such as `slack`, that a receiver configures at least once. */
export function usedKinds(entries: IntegrationEntriesByKind): Kind[] {
  return integrationKinds.filter((kind) => entries[kind].length > 0);
}

const sections = integrationKinds.map((kind) => [kind, toSectionKey(kind)] as const);

function groupEntriesByKind(raw: ValueMap): IntegrationEntriesByKind {
  const entries: Record<string, unknown> = {};
  for (const [kind, section] of sections) entries[kind] = raw[section] ?? [];
  return entries as unknown as IntegrationEntriesByKind;
}

/** Returns a receiver as the status API shows it, with inherited settings and without secrets. */
export function receiverView(receiver: ReceiverFields, global: GlobalConfig): ConfigView {
  const { name, labels, templateLanguage } = receiver;
  return {
    name,
    ...(hasEntries(labels) && { labels }),
    ...(templateLanguage !== null && { template_language: templateLanguage }),
    ...Object.fromEntries(integrationKinds.flatMap((kind) => entriesView(kind, receiver, global))),
  };
}

function entriesView<K extends Kind>(kind: K, { entries }: ReceiverFields, global: GlobalConfig): [string, unknown][] {
  const shown = entries[kind].map((entry) => entry && settings[kind].view(entry, global));
  return shown.length > 0 ? [[toSectionKey(kind), shown]] : [];
}

/** Applies inherited settings to a valid receiver. `delaysByKey` has the `after` of contact methods, in ms. */
export function compileReceiver(
  receiver: ReceiverFields,
  global: GlobalConfig,
  delaysByKey: ReadonlyMap<string, number>,
): Receiver {
  const { name, labels, entries } = receiver;
  const inherited = getInheritedGlobal(receiver, global);
  const compiled = usedKinds(entries).flatMap((kind) => compileEntries(kind, entries, inherited));
  const integrations = compiled.map((integration) => {
    const afterMs = delaysByKey.get(integrationKey(name, integration.kind, integration.index));
    return afterMs === undefined ? integration : { ...integration, afterMs };
  });
  return Object.freeze({
    name,
    labels: { ...labels, name },
    templateLanguage: inherited.template_language,
    integrations,
  });
}

/** Returns the `global` settings that the receiver inherits, with its own `template_language` if it has one. */
export function getInheritedGlobal({ templateLanguage }: ReceiverFields, global: GlobalConfig): GlobalConfig {
  return templateLanguage === null ? global : { ...global, template_language: templateLanguage };
}

/** Resolves relative file paths in the receiver's `http_config` and `oauth2` sections against a directory. */
export function resolveReceiverFiles(receiver: ReceiverFields, directory: string): ReceiverFields {
  const resolved = usedKinds(receiver.entries).map((kind) => [kind, resolveEntries(kind, receiver.entries, directory)]);
  return { ...receiver, entries: { ...receiver.entries, ...Object.fromEntries(resolved) } };
}

function resolveEntries<K extends Kind>(kind: K, entries: IntegrationEntriesByKind, directory: string): unknown[] {
  return entries[kind].map((entry) => entry && settings[kind].resolveFiles(entry, directory));
}

function compileEntries<K extends Kind>(
  kind: K,
  entries: IntegrationEntriesByKind,
  global: GlobalConfig,
): IntegrationConfig<K>[] {
  return entries[kind].map((entry, index) => {
    if (entry == null) throw new TypeError('the receiver has invalid entries');
    const inherited = settings[kind].inherit(entry, global);
    if (!inherited.ok) throw new TypeError(`the receiver has incomplete entries: ${inherited.errors.join()}`);
    return { kind, index, config: inherited.config } as IntegrationConfig<K>;
  });
}

/** A validated receiver whose integrations include the settings that they inherit from `global`. */
export interface Receiver {
  readonly name: string;
  /** Always contains `name`. */
  readonly labels: Labels;
  readonly templateLanguage: TemplateLanguage;
  readonly integrations: readonly IntegrationConfig[];
}
