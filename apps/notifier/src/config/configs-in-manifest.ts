import type { Decoder, Shape } from '@tocsin/config/decode';
import {
  extractManifestFiles,
  type Manifest,
  readFilesInManifest,
  formatResourceName,
  type ExtractedConfigText,
} from '@tocsin/config/manifests';
import {
  getPlacedEntries,
  getPlacedItems,
  toPlacedValue,
  type PlacedEntry,
  type YamlValueWithOffsets,
  printJsonWithOffsets,
  withEntries,
} from '@tocsin/config/placed-value';
import {
  type Position,
  getSourceText,
  type YamlDocument,
  type YamlFinding,
  type YamlLocation,
} from '@tocsin/config/yaml-document';
import { describeUnknownField } from '@tocsin/config/yaml-mistakes';
import type { TextMap, ValueMap } from '@tocsin/go/maps';
import { quote } from '@tocsin/go/text/quote';
import { isMap, isScalar, isSeq } from 'yaml';
import { POST_MESSAGE } from '../receivers/integrations/slack/slack.schema';
import { configDecoder } from './notifier-config.schema';

/** Extracts the Alertmanager configurations from a Kubernetes Secret, ConfigMap, or `AlertmanagerConfig`. */
export function extractManifestConfigs(manifest: Manifest): ExtractedConfigText[] {
  if (manifest.kind === 'AlertmanagerConfig') return [convertResource(manifest)];
  const isHolder = manifest.kind === 'Secret' || manifest.kind === 'ConfigMap';
  const configs = isHolder ? extractManifestFiles(manifest, isConfig) : [];
  return configs.map((config) => (config.ok ? { ...config, siblings: readFilesInManifest(manifest) } : config));
}

function isConfig(key: string, text: string): boolean {
  return /^alertmanager.*\.ya?ml(?:\.gz)?$/.test(key) || /^["']?route["']?:/m.test(text);
}

/**
 * The placeholder for values that the manifest doesn't contain, such as those in Secrets. It is Slack's
 * `chat.postMessage` URL, because validation of `update_message` rejects any other value.
 */
const UNKNOWN = POST_MESSAGE;

/** Placeholder `global` settings. The real settings are in another resource, so Tocsin assumes that they exist. */
const GLOBAL = {
  slack_api_url: UNKNOWN,
  smtp_smarthost: 'mail.example.com:587',
  smtp_from: 'alertmanager@example.com',
  opsgenie_api_key: UNKNOWN,
  victorops_api_key: UNKNOWN,
  wechat_api_secret: UNKNOWN,
  wechat_api_corp_id: UNKNOWN,
  telegram_bot_token: UNKNOWN,
  rocketchat_token: UNKNOWN,
  rocketchat_token_id: UNKNOWN,
};

/**
 * Converts a prometheus-operator `AlertmanagerConfig` to an `alertmanager.yml`, as the operator does. Routes and
 * inhibition rules are limited to the resource's namespace, and the names of receivers and time intervals get the
 * prefix `<namespace>/<resource name>/`.
 *
 * Source: `pkg/alertmanager/amcfg.go` of prometheus-operator, for v1alpha1 and v1beta1.
 */
function convertResource(manifest: Manifest): ExtractedConfigText {
  const { document, place, name } = manifest;
  const namespace = manifest.namespace || 'default';
  const spec = document.at(place, 'spec') ?? place;
  const { offset } = spec;
  const conversion = new Conversion(document, `${namespace}/${name}/`);
  const converted = conversion.convert(spec, configDecoder({ matcherMode: 'fallback', onWarning: () => undefined }));
  const constant = (value: unknown): YamlValueWithOffsets => toPlacedValue(value, offset);
  const matchNamespace = (value: YamlValueWithOffsets, key: string): YamlValueWithOffsets => {
    const matchers = getPlacedItems(findEntry(value, key));
    return withEntries(value, { [key]: { offset, items: [...matchers, constant(`namespace=${quote(namespace)}`)] } });
  };

  const route = findEntry(converted, 'route');
  const routes = route ? [withEntries(matchNamespace(route, 'matchers'), { continue: constant(true) })] : [];
  const inhibitRules = getPlacedItems(findEntry(converted, 'inhibit_rules')).map((rule) =>
    matchNamespace(matchNamespace(rule, 'source_matchers'), 'target_matchers'),
  );
  const config = withEntries(converted, {
    global: constant(GLOBAL),
    route: withEntries(constant({ receiver: 'default' }), { routes: { offset, items: routes } }),
    receivers: { offset, items: [constant({ name: 'default' }), ...getPlacedItems(findEntry(converted, 'receivers'))] },
    inhibit_rules: { offset, items: inhibitRules },
  });
  const resource = `${manifest.kind} ${formatResourceName(manifest)}`;
  const { findings } = conversion;
  if (
    route &&
    !getPlacedEntries(route).some(({ key, value }) => key === 'receiver' && 'scalar' in value && value.scalar)
  ) {
    findings.push({ ...document.position(route.offset), path: [], message: 'the first route must have a receiver' });
  }
  if (findings.length > 0) return { name: resource, ok: false, findings };
  const { text, offsetAt } = printJsonWithOffsets(config);
  const inFile = (at: Position): Position => document.position(offsetAt(at));
  return { name: resource, ok: true, text, inFile, notes: conversion.notes(), isPart: true };
}

/** The resource fields whose name in `alertmanager.yml` isn't just the snake_case form. */
const OTHER_NAMES: TextMap = {
  sourceMatch: 'source_matchers',
  targetMatch: 'target_matchers',
  urlSecret: 'url',
  bearerTokenSecret: 'bearer_token',
  pagerDutyImageConfigs: 'images',
  pagerDutyLinkConfigs: 'links',
};

/** Renames that apply only if the section has no field with the original name, as in PagerDuty links and Discord. */
const NAMES_IN_PLACES: TextMap = { alt: 'text', apiURL: 'webhook_url' };

/**
 * The TLS settings that refer to Secrets or ConfigMaps. The conversion skips them, because it can't read their values.
 */
const TLS_FILES: ReadonlySet<string> = new Set(['ca', 'cert', 'keySecret']);

/** Matches the paths of receiver and time interval names, which get the resource's prefix. */
const NAMES =
  /^(?:receivers|(?:mute_)?time_intervals)\.name$|^route(?:\.routes)*\.(?:receiver|(?:mute|active)_time_intervals)$/;

/** Converts the fields of a resource to those of `alertmanager.yml`, whose decoder knows their names and types. */
class Conversion {
  readonly findings: YamlFinding[] = [];
  /** The positions of references to Secrets and ConfigMaps, by `NAME/KEY`. */
  private readonly references = new Map<string, YamlLocation>();

  constructor(
    private readonly document: YamlDocument,
    private readonly prefix: string,
  ) {}

  notes(): YamlFinding[] {
    const [first] = this.references.values();
    if (first === undefined) return [];
    const message = `values in Secrets and ConfigMaps are not checked: ${[...this.references.keys()].join(', ')}`;
    return [this.document.findingAt(first, message)];
  }

  /** Converts one value of the resource. `path` is its dotted key path from the root, without list indexes. */
  convert(place: YamlLocation, decoder: Decoder<unknown> | undefined, path = ''): YamlValueWithOffsets {
    const { node, offset } = place;
    const shape = shapeOf(decoder);
    if (isSeq(node)) {
      const items = this.document.items(node, place.path);
      if (shape?.kind === 'map') return { offset, entries: items.flatMap((item) => this.keyAndValue(item)) };
      const of = shape?.kind === 'list' ? shape.of : undefined;
      return { offset, items: items.map((item) => this.convert(item, of, path)) };
    }
    if (isMap(node)) {
      const isText = shape?.kind !== 'object' && shape?.kind !== 'map';
      if (isText) return { offset, scalar: this.textOf(place, path) };
      const map = { offset, entries: this.entries(place, shape, path) };
      // An `AlertmanagerConfig` can't specify a time zone, so set UTC to avoid the lint warning about a missing
      // location.
      return path.endsWith('time_intervals.time_intervals')
        ? withEntries(map, { location: toPlacedValue('UTC', offset) })
        : map;
    }
    if (!isScalar(node)) return { offset, scalar: null };
    const text = getSourceText(node);
    if (NAMES.test(path) && text !== '') return { offset, scalar: this.prefix + text };
    return { offset, scalar: typeof node.value === 'string' ? text : (node.value as number | boolean) };
  }

  private entries(place: YamlLocation, shape: Shape, path: string): PlacedEntry[] {
    if (!isMap(place.node)) return [];
    return this.document.entries(place.node, place.path).flatMap(({ key, keyOffset, value }) => {
      if (key === null) return [];
      if (shape.kind === 'map') return [{ key, keyOffset, value: this.convert(value, shape.of, path) }];
      const fields = shape.kind === 'object' ? shape.fields : {};
      if (TLS_FILES.has(key) && 'ca_file' in fields) {
        this.noteReference(value);
        return [];
      }
      const name = fieldNamed(key, fields);
      if (name === undefined) {
        const message = describeUnknownField(key, Object.keys(fields).map(toCamelCase), []);
        this.findings.push(this.document.findingAt({ ...value, offset: keyOffset }, message));
        return [];
      }
      const below = path === '' ? name : `${path}.${name}`;
      return [{ key: name, keyOffset, value: this.convert(value, fields[name], below) }];
    });
  }

  /** An entry of a map, which is `{key: …, value: …}` in the resource. */
  private keyAndValue(item: YamlLocation): PlacedEntry[] {
    const value = this.document.at(item, 'value');
    const key = this.document.textAt(item, 'key');
    return value ? [{ key, keyOffset: item.offset, value: this.convert(value, undefined) }] : [];
  }

  /**
   * Converts an object such as a matcher or Secret reference to the string that `alertmanager.yml` has in its place.
   */
  private textOf(place: YamlLocation, path: string): string {
    const text = (key: string): string => this.document.textAt(place, key);
    if (path.endsWith('matchers')) {
      const operator = text('matchType') || (text('regex') === 'true' ? '=~' : '=');
      return `${text('name')}${operator}${quote(text('value'))}`;
    }
    if (path.endsWith('.days_of_month')) return `${text('start')}:${text('end') || text('start')}`;
    this.noteReference(place);
    return UNKNOWN;
  }

  /** Records a reference to a Secret or ConfigMap key. `place` is either the selector or a map that wraps it. */
  private noteReference(place: YamlLocation): void {
    const inside = ['secret', 'configMap'].map((kind) => this.document.at(place, kind));
    const reference = inside.find((found) => found !== undefined) ?? place;
    const name = `${this.document.textAt(reference, 'name')}/${this.document.textAt(reference, 'key')}`;
    if (!this.references.has(name)) this.references.set(name, place);
  }
}

/** Returns a decoder's shape. It resolves recursive types, and picks the first of several alternatives. */
function shapeOf(decoder: Decoder<unknown> | undefined): Shape | undefined {
  const shape = decoder?.shape;
  if (shape?.kind === 'later') return shapeOf(shape.of());
  return shape?.kind === 'one of' ? shapeOf(shape.of[0]) : shape;
}

/** Finds the `alertmanager.yml` field for a key of the resource, such as `api_url` for `apiURL`. */
function fieldNamed(key: string, fields: ValueMap): string | undefined {
  if (key.includes('_')) return undefined;
  const same = Object.keys(fields).find((field) => field.replaceAll('_', '') === key.toLowerCase());
  return [OTHER_NAMES[key], same, NAMES_IN_PLACES[key]].find((name) => name !== undefined && name in fields);
}

function toCamelCase(field: string): string {
  return field.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase());
}

function findEntry(map: YamlValueWithOffsets, key: string): YamlValueWithOffsets | undefined {
  return getPlacedEntries(map).find((entry) => entry.key === key)?.value;
}
