// Formats server-sent events with the data types of `libs/api/src/live-events.ts`. The JSON of items is built by hand,
// so that it can reuse the cached JSON of their labels.
import type * as api from '@tocsin/api/live-events';
import { appendTo } from '@tocsin/common/collections';
import { formatOptionalMember, omitEmpty } from '@tocsin/go/encoding/json';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { encodeLabelsJson } from '@tocsin/http/requests/json-text';
import { getFiringSinceMs, serializePublicTexts } from '@tocsin/labels/alert';
import { toAcknowledgementJson } from '../../on-call/acknowledgements/acknowledgement-json';
import { serializeSilence } from '../../suppression/silences/silence-json';
import type { LiveAlert, LiveGroup, LiveSnapshot } from './live-snapshot';

/**
 * A `changes` event is split after this many characters, so that other work can run and the web UI can show progress.
 */
const PART_LENGTH = 256 * 1024;

/** Formats the first event of a stream, which says how many items there are and whether the client resumes. */
export function formatHelloEvent(snapshot: LiveSnapshot, isResumed: boolean, nowMs: number): string {
  const hello: api.Hello = {
    resumed: isResumed,
    now: formatRfc3339Millis(nowMs),
    alerts: snapshot.alerts.size,
    groups: snapshot.groups.size,
    silences: snapshot.silences.size,
  };
  return event('hello', JSON.stringify(hello));
}

/**
 * Yields the events that bring a client from `version` (null if it has nothing) to the current state: one or more
 * `changes`, then `ready` with the ID `id`. Items are read lazily, as each event is requested.
 */
export function* formatEventsSince(
  snapshot: LiveSnapshot,
  version: number | null,
  id: string,
  nowMs: number,
): Generator<string> {
  let items = new Map<ListName, string[]>();
  let length = 0;
  for (const [name, item] of changedItems(snapshot, version, nowMs)) {
    appendTo(items, name, item);
    length += item.length;
    if (length < PART_LENGTH) continue;
    yield event('changes', `{${listFields(items).join(',')}}`);
    items = new Map();
    length = 0;
  }
  const { groups, alerts, silences, status } = snapshot;
  const gone: api.RemovedItems = {
    groups: groups.removedSince(version),
    alerts: alerts.removedSince(version),
    silences: silences.removedSince(version),
  };
  const fields = [...listFields(items), JSON.stringify({ ...status, gone } satisfies api.Changes).slice(1)];
  yield `${event('changes', `{${fields.join(',')}`)}id: ${id}\n${event('ready', '{}')}`;
}

type ListName = 'alerts' | 'groups' | 'silences';

/** Yields the changed items. Groups come last, so that an alert that is added in the meantime gets its groups too. */
function* changedItems(
  { alerts, groups, silences }: LiveSnapshot,
  version: number | null,
  nowMs: number,
): Generator<[ListName, string]> {
  for (const alert of alerts.changedSince(version)) yield ['alerts', alertJson(alert)];
  for (const silence of silences.changedSince(version)) yield ['silences', serializeSilence(silence, nowMs)];
  for (const group of groups.changedSince(version)) yield ['groups', groupJson(group)];
}

function listFields(items: ReadonlyMap<ListName, readonly string[]>): string[] {
  return Array.from(items, ([name, list]) => `"${name}":[${list.join(',')}]`);
}

function event(name: string, data: string): string {
  return `event: ${name}\ndata: ${data}\n\n`;
}

const OPTIONAL_GROUP_FIELDS = [
  'mutedBy',
  'failed',
  'retrying',
  'unreachable',
  'nextPageAt',
  'hasEscalationPolicy',
] as const;

/** Serializes a group as `api.Group`. */
function groupJson(group: LiveGroup): string {
  const { id, route, receiver, labels } = group;
  const optional = OPTIONAL_GROUP_FIELDS.map((name) => formatOptionalMember(name, omitEmpty(group[name]))).join('');
  return `{"id":"${id}","route":"${route}","receiver":${JSON.stringify(receiver)},"labels":${encodeLabelsJson(labels)}${optional}}`;
}

/** Serializes an alert as `api.Alert`. */
function alertJson(item: LiveAlert): string {
  const { alert, groups, silencedBy, inhibitedBy, isUndelivered, acknowledgements } = item;
  const { fingerprint, labels, annotations } = alert;
  return (
    `{"fingerprint":"${fingerprint}","labels":${encodeLabelsJson(labels)},"annotations":${encodeLabelsJson(annotations)},` +
    `"startsAt":${getFiringSinceMs(alert)},"groups":${JSON.stringify(groups.map(({ id }) => id))}` +
    serializePublicTexts(alert, 'omit empty') +
    formatOptionalMember('silencedBy', omitEmpty(silencedBy)) +
    formatOptionalMember('inhibitedBy', omitEmpty(inhibitedBy)) +
    (isUndelivered ? ',"undelivered":true' : '') +
    (acknowledgements.size === 0 ? '' : `,"acknowledgements":${acknowledgementsJson(acknowledgements)}`) +
    '}'
  );
}

function acknowledgementsJson(acknowledgements: LiveAlert['acknowledgements']): string {
  return JSON.stringify(
    Object.fromEntries(Array.from(acknowledgements, ([id, one]) => [id, toAcknowledgementJson(one)])),
  );
}
