import { cached, getOrAdd } from '@tocsin/common/collections';
import { escapeJson, stringMapJson } from '@tocsin/go/encoding/json';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { publicTextsJson } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import type { Receiver } from '../receivers/receiver.schema';
import { type Silence, type SilenceMatcher, silenceState } from '../silences/silence';
import type { AlertStatus, AlertWithReceivers, Found, GroupWithAlerts } from './alert-queries';

/** Labels as Go writes a map: sorted by the bytes of the names. */
function mapJson(labels: Labels): string {
  return escapeSeparators(stringMapJson(labels));
}

/** Label sets are immutable, so their JSON is cached. */
const labelsJsonCache = new WeakMap<Labels, string>();

/** Labels or annotations as Go's `json.Marshal` writes them: sorted, and safe inside HTML. */
export function labelsJson(labels: Labels): string {
  return getOrAdd(labelsJsonCache, labels, () => escapeJson(stringMapJson(labels)));
}

function escapeSeparators(json: string): string {
  return json.replace(/[\u2028\u2029]/g, (separator) => escapeJson(separator));
}

function htmlSafeJson(value: unknown): string {
  return escapeJson(JSON.stringify(value));
}

function textJson(text: string): string {
  return escapeSeparators(JSON.stringify(text));
}

/** The response of `GET /alerts`, alert by alert. It has empty pieces where the query can be interrupted. Like Alertmanager, it
 *  only escapes the content of alerts for HTML. */
export function* alertsJson(found: Found<AlertWithReceivers>): Generator<string> {
  yield* listJson(found, (item) => alertJson(item, []));
  yield '\n';
}

/** The response of `GET /alerts/groups`, alert by alert. */
export function* groupsJson(
  found: Found<GroupWithAlerts>,
  routeLabelsOf: (group: GroupWithAlerts) => Labels,
): Generator<string> {
  yield* listJson(found, function* (item) {
    const { group, mutedBy, alerts } = item;
    yield '{"alerts":';
    yield* listJson(alerts, (alert) => alertJson(alert, mutedBy));
    const name = textJson(group.route.receiver);
    const labels = mapJson(routeLabelsOf(item));
    yield `,"labels":${mapJson(group.labels)},"receiver":{"name":${name}},"routeLabels":${labels}}`;
  });
  yield '\n';
}

/** A list, item by item. `jsonOf` returns the text of an item, or its pieces. */
export function* listJson<Item>(
  found: Iterable<Item | void>,
  jsonOf: (item: Item) => string | Generator<string>,
): Generator<string> {
  let separator = '[';
  for (const item of found) {
    if (item === undefined) {
      yield '';
      continue;
    }
    const json = jsonOf(item);
    if (typeof json === 'string') yield separator + json;
    else {
      yield separator;
      yield* json;
    }
    separator = ',';
  }
  yield separator === '[' ? '[]' : ']';
}

/** `gettableAlert` of Alertmanager's API. */
function alertJson({ alert, receivers, status }: AlertWithReceivers, mutedBy: readonly string[]): string {
  const { fingerprint } = alert;
  const names = receivers.map((name) => `{"name":${sharedTextJson(name)}}`);
  return (
    `{"annotations":${labelsJson(alert.annotations)},"endsAt":"${timeText(alert.endsAtMs, alert.endsAtOffsetMin)}",` +
    `"fingerprint":"${fingerprint}","receivers":[${names.join(',')}],` +
    `"startsAt":"${timeText(alert.startsAtMs, alert.startsAtOffsetMin)}","status":${statusJson(status, mutedBy)},` +
    `"updatedAt":"${timeText(alert.updatedAtMs, 0)}"${publicTextsJson(alert, 'omit empty', sharedTextJson)},` +
    `"labels":${labelsJson(alert.labels)}}`
  );
}

function statusJson({ silencedBy, inhibitedBy }: AlertStatus, mutedBy: readonly string[]): string {
  if (silencedBy.length === 0 && inhibitedBy === null && mutedBy.length === 0) return ACTIVE;
  const inhibitors = inhibitedBy === null ? [] : [inhibitedBy];
  return htmlSafeJson({ inhibitedBy: inhibitors, mutedBy, silencedBy, state: 'suppressed' });
}

const ACTIVE = '{"inhibitedBy":[],"mutedBy":[],"silencedBy":[],"state":"active"}';

/** The response of `GET /receivers`. */
export function* receiversJson(receivers: readonly Pick<Receiver, 'name' | 'labels'>[]): Generator<string> {
  const items = receivers.map(({ name, labels }) => `{"labels":${mapJson(labels)},"name":${textJson(name)}}`);
  yield `[${items.join(',')}]\n`;
}

/** Many alerts share texts, such as the URL of their rule and the names of receivers. */
const MAX_CACHED = 1_000;

const sharedTextJson = cached<string, string>(MAX_CACHED, htmlSafeJson);

const utcText = cached(MAX_CACHED, (ms: number) => formatRfc3339Millis(ms));

function timeText(ms: number, offsetMin: number): string {
  return offsetMin === 0 ? utcText(ms) : formatRfc3339Millis(ms, offsetMin);
}

/** `gettableSilence` of Alertmanager's API, which has only one set of matchers. */
export function silenceJson(silence: Silence, nowMs: number): string {
  const { id, createdBy, login, changedBy, comment, annotations, startsAtMs, endsAtMs, updatedAtMs } = silence;
  const [matchers = []] = silence.matcherSets;
  return (
    `{"id":${htmlSafeJson(id)},"status":{"state":"${silenceState(silence, nowMs)}"},"updatedAt":"${formatRfc3339Millis(updatedAtMs)}",` +
    (Object.keys(annotations).length === 0 ? '' : `"annotations":${labelsJson(annotations)},`) +
    (changedBy === undefined ? '' : `"changedBy":${htmlSafeJson(changedBy)},`) +
    `"comment":${htmlSafeJson(comment)},"createdBy":${htmlSafeJson(createdBy)},"endsAt":"${formatRfc3339Millis(endsAtMs)}",` +
    (login === undefined ? '' : `"login":${htmlSafeJson(login)},`) +
    `"matchers":[${matchers.map(matcherJson).join(',')}],"startsAt":"${formatRfc3339Millis(startsAtMs)}"}`
  );
}

/** The response of `GET /silences`. */
export function* silencesJson(silences: readonly Silence[], nowMs: number): Generator<string> {
  yield* listJson(silences, (silence) => silenceJson(silence, nowMs));
  yield '\n';
}

function matcherJson({ name, op, value }: SilenceMatcher): string {
  const isEqual = op === '=' || op === '=~';
  const isRegex = op === '=~' || op === '!~';
  return `{"isEqual":${isEqual},"isRegex":${isRegex},"name":${htmlSafeJson(name)},"value":${htmlSafeJson(value)}}`;
}
