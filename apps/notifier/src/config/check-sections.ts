import { didYouMean } from '@tocsin/common/errors/input-errors';
import type { DecodeContext } from '@tocsin/config/decode';
import {
  sourceText,
  type YamlDocument,
  type YamlEntry,
  type YamlFinding,
  type YamlPlace,
} from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { isMap, isScalar, isSeq } from 'yaml';
import { NEWER_DEFAULTS } from '../receivers/settings/global.schema';
import { HIDDEN } from '../receivers/settings/url.schema';
import { checkReceivers } from './check-receivers';

/** Checks that concern several sections. They use the document instead of decoded values, so an invalid field does not hide
 *  other errors. */
export function checkSections(
  decoding: DecodeContext,
  /** The receivers that are people. Null: unknown, because the file was written by `printConfig`. */
  people: readonly string[] | null = null,
): YamlFinding[] {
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
    if (checks.isTrue(root, 'continue')) checks.report(root, 'cannot have continue in root route');
  }
  return [...checks.findings, ...checkReceivers(decoding, people ?? [])];
}

/** `KEY` and `KEY_file` cannot be set together. */
const exclusive = [
  'opsgenie_api_key',
  'victorops_api_key',
  'telegram_bot_token',
  'smtp_auth_password',
  'rocketchat_token',
  'rocketchat_token_id',
  'smtp_auth_secret',
  'wechat_api_secret',
  'mattermost_webhook_url',
  'ntfy_token',
];

/** `slack_api_url` may repeat the URL of the app. A redacted URL could be the same. */
function isSlackAppUrl(url: string, appUrl: string): boolean {
  return url !== '' && (url === HIDDEN || url === (appUrl || NEWER_DEFAULTS.slack_app_url));
}

/** Ignores values of a wrong type, which are reported elsewhere. */
class SectionChecks {
  readonly findings: YamlFinding[] = [];
  private readonly intervalNames = new Set<string>();
  private readonly receiverNames: readonly { name: string; place: YamlPlace }[];

  constructor(private readonly document: YamlDocument) {
    this.receiverNames = this.items(this.document.at(document.root, 'receivers')).map((receiver) => {
      const place = this.document.at(receiver, 'name') ?? receiver;
      return { name: this.text(place), place };
    });
  }

  report(place: YamlPlace, message: string): void {
    this.findings.push({ ...this.document.position(place.offset), path: place.path, message });
  }

  isTrue(place: YamlPlace, key: string): boolean {
    const node = this.document.at(place, key)?.node;
    return isScalar(node) && node.value === true;
  }

  checkGlobal(): void {
    const global = this.document.at(this.document.root, 'global');
    if (global === undefined) return;
    const value = (key: string): string => this.document.textAt(global, key);
    const pair = (a: boolean, b: boolean, names: string, place = global): void => {
      if (a && b) this.report(place, `at most one of ${names} must be configured`);
    };
    const ofFile = (key: string): void => {
      // The extensions can add it to the section of the main file.
      const place = this.document.at(global, `${key}_file`);
      pair(value(key) !== '', value(`${key}_file`) !== '', `${key} & ${key}_file`, place);
    };
    ofFile('slack_app_token');
    ofFile('slack_api_url');
    const hasToken = value('slack_app_token') + value('slack_app_token_file') !== '';
    const hasUrl = value('slack_api_url') + value('slack_api_url_file') !== '';
    pair(
      hasToken && !isSlackAppUrl(value('slack_api_url'), value('slack_app_url')),
      hasUrl,
      'slack_app_token/slack_app_token_file & slack_api_url/slack_api_url_file',
    );
    for (const key of exclusive) ofFile(key);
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

  /** The names in escalation policies and schedules. */
  checkOnCall(people: readonly string[] | null): void {
    const receivers = this.receiverNames.map(({ name }) => name);
    const schedules = this.entries('schedules');
    const known = { person: receivers, receiver: receivers, schedule: schedules.map(({ key }) => key ?? '') };
    const check = (kind: keyof typeof known, place: YamlPlace | undefined, name = this.text(place)): void => {
      if (place === undefined) return;
      if (!known[kind].includes(name)) {
        return this.report(place, `no ${kind} is called ${quote(name)}${didYouMean(name, known[kind])}`);
      }
      const actual = people?.includes(name) ? 'person' : 'receiver';
      if (people === null || kind === 'schedule' || actual === kind) return;
      this.report(place, `${quote(name)} is a ${actual}: write "${actual}: ${name}"`);
    };
    for (const { key, keyOffset, value } of this.entries('escalation_policies')) {
      const name = key ?? '';
      if (!receivers.includes(name)) check('receiver', { ...value, offset: keyOffset }, name);
      const steps = this.items(this.document.at(value, 'steps'));
      for (const notified of steps.flatMap((step) => this.items(this.document.at(step, 'notify')))) {
        for (const kind of ['person', 'receiver', 'schedule'] as const) check(kind, this.document.at(notified, kind));
      }
    }
    for (const { value } of schedules) {
      const rotations = this.items(this.document.at(value, 'rotations'));
      const overrides = this.items(this.document.at(value, 'overrides'));
      const places = [
        ...rotations.flatMap((one) => this.items(this.document.at(one, 'people'))),
        ...overrides.map((one) => this.document.at(one, 'person')),
      ];
      for (const place of places) {
        const name = this.text(place);
        const isOther = people !== null && receivers.includes(name) && !people.includes(name);
        if (place && isOther) this.report(place, `${quote(name)} is a receiver: schedules consist of people`);
        else check('person', place);
      }
    }
  }

  private entries(section: string): readonly YamlEntry[] {
    const place = this.document.at(this.document.root, section);
    return isMap(place?.node) ? this.document.entries(place.node, place.path) : [];
  }

  checkRoot(root: YamlPlace): void {
    const receiver = this.document.at(root, 'receiver')?.node ?? null;
    if (receiver === null || (isScalar(receiver) && sourceText(receiver) === '')) {
      this.report(root, 'root route must specify a default receiver');
    }
    const matchers = ['match', 'match_re', 'matchers'].map((key) => this.document.at(root, key));
    const first = matchers.find((place) => (isMap(place?.node) || isSeq(place?.node)) && place.node.items.length > 0);
    if (first !== undefined) this.report(first, 'root route must not have any matchers');
    for (const kind of ['mute', 'active']) {
      const intervals = this.document.at(root, `${kind}_time_intervals`);
      if (intervals !== undefined && this.items(intervals).length > 0) {
        this.report(intervals, `root route must not have any ${kind} time intervals`);
      }
    }
  }

  checkReceiversOf(
    route: YamlPlace,
    known: ReadonlySet<string> = new Set(this.receiverNames.map(({ name }) => name)),
  ): void {
    for (const child of this.items(this.document.at(route, 'routes'))) this.checkReceiversOf(child, known);
    const place = this.document.at(route, 'receiver');
    const name = this.text(place);
    if (place === undefined || name === '' || known.has(name)) return;
    this.report(place, `undefined receiver ${quote(name)} used in route`);
  }

  /** Names must be unique in both lists together. */
  checkIntervalNames(): void {
    for (const { name, place, kind } of this.namedIntervals()) {
      if (this.intervalNames.has(name)) this.report(place, `${kind} ${quote(name)} is not unique`);
      this.intervalNames.add(name);
    }
  }

  checkIntervalsOf(route: YamlPlace): void {
    for (const child of this.items(this.document.at(route, 'routes'))) this.checkIntervalsOf(child);
    for (const key of ['active_time_intervals', 'mute_time_intervals']) this.checkIntervalsIn(route, key, 'route');
  }

  checkIntervalsOfSchedules(): void {
    for (const { value } of this.entries('schedules')) {
      for (const rotation of this.items(this.document.at(value, 'rotations'))) {
        this.checkIntervalsIn(rotation, 'active_time_intervals', 'rotation');
      }
    }
  }

  private checkIntervalsIn(user: YamlPlace, key: string, kind: string): void {
    for (const place of this.items(this.document.at(user, key))) {
      const name = this.text(place);
      if (this.intervalNames.has(name) || (place.node !== null && !isScalar(place.node))) continue;
      this.report(place, `undefined time interval ${quote(name)} used in ${kind}`);
    }
  }

  private namedIntervals(): { name: string; place: YamlPlace; kind: string }[] {
    return ['mute time interval', 'time interval'].flatMap((kind) => {
      const list = this.items(this.document.at(this.document.root, `${kind.replaceAll(' ', '_')}s`));
      const places = list.map((interval) => this.document.at(interval, 'name'));
      return places.flatMap((place) => (place ? [{ name: this.text(place), place, kind }] : []));
    });
  }

  private items(place: YamlPlace | undefined): YamlPlace[] {
    return isSeq(place?.node) ? this.document.items(place.node, place.path) : [];
  }

  /** '' if it is not a scalar. */
  private text(place: YamlPlace | undefined): string {
    return isScalar(place?.node) ? sourceText(place.node) : '';
  }
}
