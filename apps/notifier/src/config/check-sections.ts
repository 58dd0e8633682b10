import { didYouMean } from '@tocsin/common/errors/input-errors';
import { type DecodeContext, getFieldDecoders, list, object, withDefault } from '@tocsin/config/decode';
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
  people: readonly string[] | null = null,
): ConfigError[] {
  const { document } = decoding;
  if (document.root.node === null) return [document.finding([], 'no route provided in config')];
  const checks = new SectionChecks(document);
  checks.checkGlobal();
  checks.checkReceiverNames();
  checks.checkOnCall(people);
  const root = document.at(document.root, 'route');
  if (root === undefined || root.node === null) {
    checks.report(document.root, 'no routes provided');
  } else if (isMap(root.node)) {
    checks.checkRoot(root);
    checks.checkReceiversOf(root);
    checks.checkIntervalNames();
    checks.checkIntervalsOf(root);
    checks.checkIntervalsOfSchedules();
    const continues = document.at(root, 'continue')?.node;
    if (isScalar(continues) && continues.value === true) checks.report(root, 'cannot have continue in root route');
  }
  return [...checks.findings, ...checkReceivers(decoding, people ?? [])];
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

/** The cross-section checks of one document. They skip values of the wrong type, which the decoders report. */
class SectionChecks {
  readonly findings: ConfigError[] = [];
  private readonly intervalNames = new Set<string>();
  private readonly receiverNames: readonly { name: string; place: YamlLocation }[];

  constructor(private readonly document: YamlDocument) {
    this.receiverNames = document.itemsAt(document.root, 'receivers').map((receiver) => {
 const place = document.at(receiver, 'name') ?? receiver;
 return { name: document.textAt(place), place };
});
  }

  report(place: YamlLocation, message: string, { isIgnorable = false } = {}): void {
    const finding = this.document.findingAt(place, message);
    this.findings.push(isIgnorable ? { ...finding, isIgnorable } : finding);
  }

  checkGlobal(): void {
    const global = this.document.at(this.document.root, 'global');
    if (global === undefined) return;
    const value = (key: string): string => this.document.textAt(global, key);
    const pair = (a: boolean, b: boolean, names: string, place = global): void => {
      if (a && b) this.report(place, `at most one of ${names} must be configured`);
    };
    for (const key of exclusive) {
      // Report the error at the `_file` setting, which may come from the extensions file instead of the main file.
      const place = this.document.at(global, `${key}_file`);
      pair(value(key) !== '', value(`${key}_file`) !== '', `${key} & ${key}_file`, place);
    }
    const hasToken = value('slack_app_token') + value('slack_app_token_file') !== '';
    const hasUrl = value('slack_api_url') + value('slack_api_url_file') !== '';
    pair(
      hasToken && !isSlackAppUrl(value('slack_api_url'), value('slack_app_url')),
      hasUrl,
      'slack_app_token/slack_app_token_file & slack_api_url/slack_api_url_file',
    );
  }

  checkReceiverNames(): void {
    const seen = new Set<string>();
    for (const { name, place } of this.receiverNames) {
      if (seen.has(name) && name !== '') {
        this.report(place, `notification config name ${quote(name)} is not unique`);
      }
      seen.add(name);
    }
  }

  /** Checks that the people, receivers, and schedules that policies and schedules refer to exist. */
  checkOnCall(people: readonly string[] | null): void {
    const { document } = this;
    const receivers = this.receiverNames.map(({ name }) => name);
    const schedules = document.entriesAt(document.root, 'schedules');
    const known = { person: receivers, receiver: receivers, schedule: schedules.map(({ key }) => key ?? '') };
    const check = (
      kind: keyof typeof known,
      place: YamlLocation | undefined,
      name = document.textAt(place),
    ): void => {
      if (place === undefined) return;
      if (!known[kind].includes(name)) {
        const message = `no ${kind} is called ${quote(name)}${didYouMean(name, known[kind])}`;
        return this.report(place, message, { isIgnorable: kind === 'receiver' });
      }
      const actual = people?.includes(name) ? 'person' : 'receiver';
      if (people === null || kind === 'schedule' || actual === kind) return;
      this.report(place, `${quote(name)} is a ${actual}: write "${actual}: ${name}"`);
    };
    for (const { key, keyOffset, value } of document.entriesAt(document.root, 'escalation_policies')) {
      const name = key ?? '';
      if (!receivers.includes(name)) check('receiver', { ...value, offset: keyOffset }, name);
      const steps = document.itemsAt(value, 'steps');
      for (const notified of steps.flatMap((step) => document.itemsAt(step, 'notify'))) {
        for (const kind of ['person', 'receiver', 'schedule'] as const) check(kind, document.at(notified, kind));
      }
    }
    for (const { value } of schedules) {
      const rotations = document.itemsAt(value, 'rotations');
      const overrides = document.itemsAt(value, 'overrides');
      const places = [
        ...rotations.flatMap((one) => document.itemsAt(one, 'people')),
        ...overrides.map((one) => document.at(one, 'person')),
      ];
      for (const place of places) {
        const name = document.textAt(place);
        const isOther = people !== null && receivers.includes(name) && !people.includes(name);
        if (place && isOther) this.report(place, `${quote(name)} is a receiver: schedules consist of people`);
        else check('person', place);
      }
    }
  }

  checkRoot(root: YamlLocation): void {
    const receiver = this.document.at(root, 'receiver')?.node ?? null;
    if (receiver === null || (isScalar(receiver) && getSourceText(receiver) === '')) {
      this.report(root, 'root route must specify a default receiver');
    }
    const matchers = ['match', 'match_re', 'matchers'].map((key) => this.document.at(root, key));
    const first = matchers.find((place) => (isMap(place?.node) || isSeq(place?.node)) && place.node.items.length > 0);
    if (first !== undefined) this.report(first, 'root route must not have any matchers');
    for (const kind of ['mute', 'active']) {
      const intervals = this.document.at(root, `${kind}_time_intervals`);
      if (intervals !== undefined && this.document.itemsAt(intervals).length > 0) {
        this.report(intervals, `root route must not have any ${kind} time intervals`);
      }
    }
  }

  checkReceiversOf(
    route: YamlLocation,
    known: ReadonlySet<string> = new Set(this.receiverNames.map(({ name }) => name)),
  ): void {
    for (const child of this.document.itemsAt(route, 'routes')) this.checkReceiversOf(child, known);
    const place = this.document.at(route, 'receiver');
    const name = this.document.textAt(place);
    if (place === undefined || name === '' || known.has(name)) return;
    this.report(place, `undefined receiver ${quote(name)} used in route`);
  }

  /** Checks that names are unique across `time_intervals` and `mute_time_intervals`. */
  checkIntervalNames(): void {
    for (const kind of ['mute time interval', 'time interval']) {
      for (const interval of this.document.itemsAt(this.document.root, `${kind.replaceAll(' ', '_')}s`)) {
        const place = this.document.at(interval, 'name');
        if (place === undefined) continue;
        const name = this.document.textAt(place);
        if (this.intervalNames.has(name)) this.report(place, `${kind} ${quote(name)} is not unique`);
        this.intervalNames.add(name);
      }
    }
  }

  checkIntervalsOf(route: YamlLocation): void {
    for (const child of this.document.itemsAt(route, 'routes')) this.checkIntervalsOf(child);
    for (const key of ['active_time_intervals', 'mute_time_intervals']) this.checkIntervalsIn(route, key, 'route');
  }

  checkIntervalsOfSchedules(): void {
    for (const { value } of this.document.entriesAt(this.document.root, 'schedules')) {
      for (const rotation of this.document.itemsAt(value, 'rotations')) {
        this.checkIntervalsIn(rotation, 'active_time_intervals', 'rotation');
      }
    }
  }

  private checkIntervalsIn(user: YamlLocation, key: string, kind: string): void {
    for (const place of this.document.itemsAt(user, key)) {
      const name = this.document.textAt(place);
      if (this.intervalNames.has(name) || (place.node !== null && !isScalar(place.node))) continue;
      const isInAddedFile = this.document.position(place.offset).file !== undefined;
      this.report(place, `undefined time interval ${quote(name)} used in ${kind}`, { isIgnorable: isInAddedFile });
    }
  }
}

const sections = object({ global: globalConfig, receivers: withDefault(list(receiver), []) });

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
