import { didYouMean } from '@tocsin/common/errors/input-errors';
import { type DecodeContext, getFieldDecoders, listOrEmpty, object } from '@tocsin/config/decode';
import { HIDDEN } from '@tocsin/config/secret';
import { getSourceText, type YamlDocument, type YamlFinding, type YamlLocation } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { isMap, isScalar, isSeq } from 'yaml';
import { type Kind, settings, type Written } from '../receivers/integration-kinds';
import { isIncomingWebhook } from '../receivers/integrations/slack/slack.schema';
import {
  getInheritedGlobal,
  receiver,
  type ReceiverFields,
  toSectionKey,
  usedKinds,
} from '../receivers/receiver.schema';
import { globalConfig, type GlobalConfig, NEWER_DEFAULTS } from '../receivers/settings/global.schema';
import type { ConfigError } from './ignored-settings';

/**
 * Returns the errors that involve several sections, such as a route with an undefined receiver. The checks read the
 * YAML document instead of decoded values, so that one invalid field doesn't hide other errors.
 */
export function checkSections(
  decoding: DecodeContext,
  /** The names of the receivers that are people. Null if that is unknown, as in the output of `printConfig`. */
  people: readonly string[] | null,
): ConfigError[] {
  const { document } = decoding;
  if (document.root.node === null) return [document.finding([], 'no route provided in config')];
  return [...checkDocument(document, people), ...checkReceivers(decoding, people ?? [])];
}

/** The `global` settings that can't be set together with their `_file` variant. */
const exclusive = Object.keys(getFieldDecoders(globalConfig)).filter(
  (key) => `${key}_file` in getFieldDecoders(globalConfig),
);

/**
 * Returns whether `slack_api_url` is the same as `slack_app_url`, in which case it may be set together with an app
 * token. The placeholder for a redacted URL is accepted, too.
 */
function isSlackAppUrl(url: string, appUrl: string): boolean {
  return url !== '' && (url === HIDDEN || url === (appUrl || NEWER_DEFAULTS.slack_app_url));
}

/** Runs the checks that read only the document. They skip values of the wrong type, which the decoders report. */
function* checkDocument(document: YamlDocument, people: readonly string[] | null): Generator<ConfigError> {
  yield* checkGlobal(document);
  const receivers = new Set<string>();
  for (const entry of document.itemsAt(document.root, 'receivers')) {
    const place = document.at(entry, 'name') ?? entry;
    const name = document.textAt(place);
    if (receivers.has(name) && name !== '') {
      yield document.findingAt(place, `notification config name ${quote(name)} is not unique`);
    }
    receivers.add(name);
  }
  yield* checkOnCall(document, [...receivers], people);
  const root = document.at(document.root, 'route');
  if (root === undefined || root.node === null) yield document.findingAt(document.root, 'no routes provided');
  if (!isMap(root?.node)) return;
  yield* checkRoot(document, root);
  const routes = listRoutes(document, root);
  for (const route of routes) {
    const place = document.at(route, 'receiver');
    const name = document.textAt(place);
    if (place === undefined || name === '' || receivers.has(name)) continue;
    yield document.findingAt(place, `undefined receiver ${quote(name)} used in route`);
  }
  yield* checkIntervals(document, routes);
  const continues = document.at(root, 'continue')?.node;
  if (isScalar(continues) && continues.value === true) {
    yield document.findingAt(root, 'cannot have continue in root route');
  }
}

/** Returns a route and all routes below it, children before their parent. */
function listRoutes(document: YamlDocument, route: YamlLocation): YamlLocation[] {
  return [...document.itemsAt(route, 'routes').flatMap((child) => listRoutes(document, child)), route];
}

function* checkGlobal(document: YamlDocument): Generator<ConfigError> {
  const global = document.at(document.root, 'global');
  if (global === undefined) return;
  const value = (key: string): string => document.textAt(global, key);
  for (const key of exclusive) {
    if (value(key) === '' || value(`${key}_file`) === '') continue;
    // Report the error at the `_file` setting, which may come from the extensions file instead of the main file.
    const place = document.at(global, `${key}_file`) ?? global;
    yield document.findingAt(place, `at most one of ${key} & ${key}_file must be configured`);
  }
  const hasToken = value('slack_app_token') + value('slack_app_token_file') !== '';
  const hasUrl = value('slack_api_url') + value('slack_api_url_file') !== '';
  if (!hasToken || !hasUrl || isSlackAppUrl(value('slack_api_url'), value('slack_app_url'))) return;
  yield document.findingAt(
    global,
    'at most one of slack_app_token/slack_app_token_file & slack_api_url/slack_api_url_file must be configured',
  );
}

/** Checks that the people, receivers, and schedules that policies and schedules refer to exist. */
function* checkOnCall(
  document: YamlDocument,
  receivers: readonly string[],
  people: readonly string[] | null,
): Generator<ConfigError> {
  const schedules = document.entriesAt(document.root, 'schedules');
  const known = { person: receivers, receiver: receivers, schedule: schedules.map(({ key }) => key ?? '') };
  function* check(
    kind: keyof typeof known,
    place: YamlLocation | undefined,
    name = document.textAt(place),
  ): Generator<ConfigError> {
    if (place === undefined) return;
    const actual = people?.includes(name) ? 'person' : 'receiver';
    if (!known[kind].includes(name)) {
      const message = `no ${kind} is called ${quote(name)}${didYouMean(name, known[kind])}`;
      yield { ...document.findingAt(place, message), ...(kind === 'receiver' && { isIgnorable: true }) };
    } else if (people !== null && kind !== 'schedule' && actual !== kind) {
      yield document.findingAt(place, `${quote(name)} is a ${actual}: write "${actual}: ${name}"`);
    }
  }
  for (const { key, keyOffset, value } of document.entriesAt(document.root, 'escalation_policies')) {
    const name = key ?? '';
    if (!receivers.includes(name)) yield* check('receiver', { ...value, offset: keyOffset }, name);
    const steps = document.itemsAt(value, 'steps');
    for (const notified of steps.flatMap((step) => document.itemsAt(step, 'notify'))) {
      for (const kind of ['person', 'receiver', 'schedule'] as const) yield* check(kind, document.at(notified, kind));
    }
  }
  for (const { value } of schedules) {
    const places = [
      ...document.itemsAt(value, 'rotations').flatMap((one) => document.itemsAt(one, 'people')),
      ...document.itemsAt(value, 'overrides').map((one) => document.at(one, 'person')),
    ];
    for (const place of places) {
      const name = document.textAt(place);
      const isOther = people !== null && receivers.includes(name) && !people.includes(name);
      if (place && isOther)
        yield document.findingAt(place, `${quote(name)} is a receiver: schedules consist of people`);
      else yield* check('person', place);
    }
  }
}

function* checkRoot(document: YamlDocument, root: YamlLocation): Generator<ConfigError> {
  const receiver = document.at(root, 'receiver')?.node ?? null;
  if (receiver === null || (isScalar(receiver) && getSourceText(receiver) === '')) {
    yield document.findingAt(root, 'root route must specify a default receiver');
  }
  const matchers = ['match', 'match_re', 'matchers'].map((key) => document.at(root, key));
  const first = matchers.find((place) => (isMap(place?.node) || isSeq(place?.node)) && place.node.items.length > 0);
  if (first !== undefined) yield document.findingAt(first, 'root route must not have any matchers');
  for (const kind of ['mute', 'active']) {
    const intervals = document.at(root, `${kind}_time_intervals`);
    if (intervals !== undefined && document.itemsAt(intervals).length > 0) {
      yield document.findingAt(intervals, `root route must not have any ${kind} time intervals`);
    }
  }
}

/** Checks that the names of time intervals are unique, and that routes and rotations use only those names. */
function* checkIntervals(document: YamlDocument, routes: readonly YamlLocation[]): Generator<ConfigError> {
  const names = new Set<string>();
  for (const kind of ['mute time interval', 'time interval']) {
    for (const interval of document.itemsAt(document.root, `${kind.replaceAll(' ', '_')}s`)) {
      const place = document.at(interval, 'name');
      if (place === undefined) continue;
      const name = document.textAt(place);
      if (names.has(name)) yield document.findingAt(place, `${kind} ${quote(name)} is not unique`);
      names.add(name);
    }
  }
  function* check(user: YamlLocation, key: string, kind: string): Generator<ConfigError> {
    for (const place of document.itemsAt(user, key)) {
      const name = document.textAt(place);
      if (names.has(name) || (place.node !== null && !isScalar(place.node))) continue;
      const finding = document.findingAt(place, `undefined time interval ${quote(name)} used in ${kind}`);
      // Only a setting of the on-call file or the extensions can be ignored.
      yield finding.file === undefined ? finding : { ...finding, isIgnorable: true };
    }
  }
  for (const route of routes) {
    for (const key of ['active_time_intervals', 'mute_time_intervals']) yield* check(route, key, 'route');
  }
  for (const { value } of document.entriesAt(document.root, 'schedules')) {
    for (const rotation of document.itemsAt(value, 'rotations'))
      yield* check(rotation, 'active_time_intervals', 'rotation');
  }
}

const sections = object({ global: globalConfig, receivers: listOrEmpty(receiver) });

/**
 * Finds integrations that lack required settings even after inheriting from `global`. Integrations that failed to
 * decode are skipped. If `global` itself has errors, nothing is checked.
 */
function checkReceivers(decoding: DecodeContext, people: readonly string[]): YamlFinding[] {
  const { document } = decoding;
  const context = decoding.again();
  const decoded = sections.decode(document.root, context);
  if (decoded === undefined || context.findings().some(({ path }) => path[0] === 'global')) return [];
  const receivers: readonly (ReceiverFields | undefined)[] = decoded.receivers ?? [];
  const findings: YamlFinding[] = [];
  for (const [at, fields] of receivers.entries()) {
    if (fields === undefined) continue;
    const global = getInheritedGlobal(fields, decoded.global);
    const report = (kind: Kind, index: number, message: string): void => {
      findings.push(document.finding(['receivers', at, toSectionKey(kind), index], message));
    };
    // An incoming webhook ignores the channel, so a page to this Slack contact would go to the wrong place.
    for (const [index, entry] of people.includes(fields.name) ? fields.entries.slack.entries() : []) {
      const inherited = entry && settings.slack.inherit(entry, global);
      const isIgnored = inherited?.ok === true && isIncomingWebhook(inherited.config);
      if (isIgnored) report('slack', index, 'an incoming webhook of Slack ignores the channel');
    }
    for (const kind of usedKinds(fields.entries)) {
      for (const [index, entry] of fields.entries[kind].entries()) {
        for (const message of entryErrors(kind, entry, global)) report(kind, index, message);
      }
    }
  }
  return findings;
}

function entryErrors<K extends Kind>(kind: K, entry: Written[K] | null | undefined, global: GlobalConfig) {
  if (entry === undefined) return [];
  if (entry === null) return settings[kind].listNullEntryErrors(kind, global);
  const inherited = settings[kind].inherit(entry, global);
  return inherited.ok ? [] : inherited.errors;
}
