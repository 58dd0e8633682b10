import {
  type DeliveryDetail,
  describeIntegration,
  type EndedAlert,
  isRealResolution,
  type ReceivedDetail,
  RESOLVED_TEXTS,
  type ResolvedBecause,
  describeNoDataEnd,
} from '@tocsin/api/timeline';
import { chunk } from '@tocsin/common/collections';
import { joinShown } from '@tocsin/common/format-count';
import { joinNonEmpty } from '@tocsin/common/text';
import { type Alert, isResolved, NO_DATA, getDisplayAnnotations, getNoDataEndReason } from '@tocsin/labels/alert';
import { fingerprint as fingerprintOf } from '@tocsin/labels/fingerprint';
import { type Labels, formatLabelSet, createLabels, labelValue } from '@tocsin/labels/label-set';
import type { AlertWrite } from '../alerts/alert-store';
import { resolvedText, whyResolved } from '../alerts/why-resolved';
import type { NotifyReason } from '../notifications/notification-record';
import type { EventOfKind, TimelineEvent } from './timeline-event';

/** Narrows an event about several alerts to the one with this fingerprint, adapting its message and details. */
export function narrowEventToAlert(event: TimelineEvent, fingerprint: string): TimelineEvent {
  if ((event.fingerprints?.length ?? 0) <= 1) return event;
  const one = { ...event, fingerprints: [fingerprint] };
  if (one.kind === 'received') return narrowReceived(one, fingerprint);
  if (one.kind === 'verdict') return narrowSuppressed(one, fingerprint);
  return one.kind === 'delivered' ? narrowDelivered(one, fingerprint) : one;
}

function narrowReceived(event: EventOfKind<'received'>, fingerprint: string): TimelineEvent {
  if (event.detail === undefined) return event;
  const { alerts, ...change } = event.detail;
  const detail = { ...change, ...(alerts && { alerts: alerts.filter((alert) => alert.fingerprint === fingerprint) }) };
  return { ...event, message: describeAlertChange(detail), detail };
}

function narrowSuppressed(event: EventOfKind<'verdict'>, fingerprint: string): TimelineEvent {
  const { suppressed = [] } = event.detail ?? {};
  const own = suppressed.find(({ fingerprints }) => fingerprints.includes(fingerprint));
  if (own === undefined) return event;
  const { text, kind, cause } = own;
  return { ...event, message: text, detail: { ...(kind && { suppressedBy: [kind] }), ...(cause && { cause }) } };
}

/**
 * Returns why an event says its alert is suppressed, such as `silenced by jane: moving eu1`, without the silence's ID.
 * Null if the event reports no suppression.
 */
export function readSuppressionText(
  { kind, message, detail }: TimelineEvent,
  { hasComments = true } = {},
): string | null {
  if (kind !== 'verdict' || !detail?.suppressedBy?.length) return null;
  if (detail.cause?.kind !== 'silence') return message;
  const notes = detail.cause.silences.map(({ id, createdBy, comment }) => {
    return joinNonEmpty([createdBy || id, hasComments ? comment : ''], ': ');
  });
  return `silenced by ${notes.join(' and by ')}`;
}

/** Describes a delivery with the state in which this one alert was sent, instead of the alert counts. */
function narrowDelivered(
  event: EventOfKind<'attempt' | 'delivered' | 'failed' | 'warning'>,
  fingerprint: string,
): TimelineEvent {
  const { integration, detail } = event;
  if (integration === undefined || detail?.reason === undefined || detail.isTest) return event;
  const { resolved = [], noData = [] } = detail;
  const isResolved = resolved.includes(fingerprint);
  const state = noData.includes(fingerprint) ? 'timed out with no data' : isResolved ? 'resolved' : 'firing';
  return {
    ...event,
    message: formatDeliveredMessage(integration, detail, state),
    detail: { ...detail, ...(resolved.length > 0 && { resolved: isResolved ? [fingerprint] : [] }) },
  };
}

/** Returns the message of a `delivered` event. `sent` describes its alerts, such as `2 firing`. */
export function formatDeliveredMessage(integrationKey: string, detail: DeliveryDetail, sent: string): string {
  const { isShadow, reason = '', reasonText = reason, fallbackReason } = detail;
  const verb = isShadow ? 'would have notified' : 'notified';
  const fallback = fallbackReason === undefined ? '' : `, fallback message sent: ${fallbackReason}`;
  return `${verb} ${describeIntegration(integrationKey)} (${reasonText}): ${sent}${fallback}`;
}

const changeTexts: Readonly<Record<ReceivedDetail['change'], string>> = {
  started: 'firing',
  resolved: 'resolved',
  'no-data': 'no data',
  'data-back': 'has data again',
  changed: 'updated',
  ended: 'already ended when received',
};

/**
 * Describes a change, such as `resolved (its rule was removed)`. `names` lists the alerts, and is empty in the timeline
 * of a single alert. A change that only a newer version knows is shown by its raw name.
 */
function describeAlertChange({ change, because, reason, alerts = [] }: ReceivedDetail, names = ''): string {
  const own = alerts.length === 1 ? alerts[0]?.reason : undefined;
  if (because === 'no-data') return `ended${names}. ${own ?? 'No data: the problem may still be there'}`;
  const why = because === undefined ? reason : (own ?? RESOLVED_TEXTS[because] ?? because);
  return `${changeTexts[change] ?? change}${names}${why === undefined ? '' : ` (${why})`}`;
}

/** Formats alert counts, such as `2 firing, 1 resolved`. `noData` is how many of `resolved` timed out with no data. */
export function formatAlertCounts(firing: number, resolved: number, noData = 0): string {
  const counts = [
    firing > 0 && `${firing} firing`,
    resolved > noData && `${resolved - noData} resolved`,
    noData > 0 && `${noData} timed out with no data`,
  ];
  return counts.filter((text) => text !== false).join(', ');
}

type ReceivedEvent = EventOfKind<'received'> & { readonly detail: ReceivedDetail };

/** The kinds of change to an alert. The API returns these values in an event's `detail`. */
type Change = ReceivedDetail['change'];

/** The maximum number of alert names in a message. */
const MAX_NAMES = 3;

/** The maximum number of alerts in one event, which keeps its stored line short. */
const MAX_DESCRIBED = 256;

/**
 * Returns the timeline events for a batch of writes to the alert store, one for each kind of change and reason.
 * `rejected` has the fingerprints of the writes that the store rejected. Refreshes cause no event.
 */
export function buildReceivedEvents(
  writes: readonly AlertWrite[],
  rejected: readonly string[],
  nowMs: number,
): TimelineEvent[] {
  const changed: Record<Change, Alert[]> = {
    started: [],
    resolved: [],
    'no-data': [],
    'data-back': [],
    changed: [],
    ended: [],
  };
  for (const write of writes) {
    if (write.kind !== 'store' || rejected.includes(write.alert.fingerprint)) continue;
    if (!isRepeatedEnd(write, nowMs)) changed[classifyChange(write, nowMs)].push(write.alert);
  }
  const { started, resolved, changed: updated, ended } = changed;
  const byNoDataReason = Map.groupBy(changed['no-data'], ({ annotations }) => annotations[NO_DATA] ?? '');
  return [
    ...withTimeouts(buildEvents({ change: 'started' }, started, nowMs), writes, nowMs),
    ...resolvedEvents(resolved, nowMs),
    ...Array.from(byNoDataReason).flatMap(([reason, some]) => buildEvents({ change: 'no-data', reason }, some, nowMs)),
    ...buildEvents({ change: 'data-back' }, changed['data-back'], nowMs),
    ...buildEvents({ change: 'changed' }, updated, nowMs),
    ...buildEvents({ change: 'ended' }, ended, nowMs),
  ];
}

/**
 * Adds `timedOutAtMs` to the `started` events of alerts that timed out and returned between two flushes. A backtest
 * needs it, because a shorter `group_interval` would have sent notifications about that gap.
 */
function withTimeouts(events: ReceivedEvent[], writes: readonly AlertWrite[], nowMs: number): TimelineEvent[] {
  if (events.length === 0) return events;
  const endMsByFingerprint = new Map<string, number>();
  for (const write of writes) {
    if (write.kind !== 'store' || write.expected === null) continue;
    const { endsAtMs, updatedAtMs, settledIn } = write.expected;
    const hasTimedOut = endsAtMs > updatedAtMs && endsAtMs <= nowMs;
    if (hasTimedOut && settledIn.length === 0) endMsByFingerprint.set(write.alert.fingerprint, endsAtMs);
  }
  if (endMsByFingerprint.size === 0) return events;
  return events.map((event) => {
    const ends = [...endMsByFingerprint].filter(([fingerprint]) => event.fingerprints?.includes(fingerprint));
    if (ends.length === 0) return event;
    return { ...event, detail: { ...event.detail, timedOutAtMs: Object.fromEntries(ends) } };
  });
}

/**
 * Returns the timeline events for a group's alerts that resolved by timing out. Every flush produces these events
 * again, so each has a `state` key by which the timeline drops the repeats.
 */
export function buildTimedOutEvents(groupId: string, alerts: readonly Alert[], nowMs: number): TimelineEvent[] {
  const byEnd = Map.groupBy(alerts, ({ endsAtMs }) => endsAtMs);
  return Array.from(byEnd).flatMap(([endsAtMs, some]) =>
    resolvedEvents(some, nowMs).map((event, index) => ({
      ...event,
      detail: { ...event.detail, hasTimedOut: true },
      state: { key: `${groupId}|ended ${endsAtMs} ${index}`, value: 'resolved' },
    })),
  );
}

function resolvedEvents(alerts: readonly Alert[], nowMs: number): ReceivedEvent[] {
  const byReason = Map.groupBy(alerts, (alert): ResolvedBecause => whyResolved(alert, nowMs)?.because ?? 'sender');
  return Array.from(byReason).flatMap(([because, some]) => buildEvents({ change: 'resolved', because }, some, nowMs));
}

/** Returns whether a write only puts a resolved alert back into its groups, because its sender has repeated it. */
function isRepeatedEnd({ expected, alert }: Extract<AlertWrite, { kind: 'store' }>, nowMs: number): boolean {
  if (expected === null || expected.settledIn.length === 0) return false;
  return expected.endsAtMs === alert.endsAtMs && isResolved(alert, nowMs);
}

function classifyChange({ expected, alert }: Extract<AlertWrite, { kind: 'store' }>, nowMs: number): Change {
  const isFiring = !isResolved(alert, nowMs);
  if (expected === null) return isFiring ? 'started' : 'ended';
  const wasFiring = !isResolved(expected, nowMs);
  if (isFiring) return wasFiring ? changeWhileFiring(expected.annotations ?? {}, alert.annotations) : 'started';
  // An alert that had already timed out also counts as resolved, because no flush may have recorded that yet.
  return wasFiring || expected.endsAtMs > expected.updatedAtMs ? 'resolved' : 'changed';
}

function changeWhileFiring(before: Labels, after: Labels): Change {
  const noDataReason = labelValue(after, NO_DATA);
  if (noDataReason === labelValue(before, NO_DATA)) return 'changed';
  return noDataReason === undefined ? 'data-back' : 'no-data';
}

function buildEvents(change: Omit<ReceivedDetail, 'alerts'>, alerts: readonly Alert[], nowMs: number): ReceivedEvent[] {
  const isEnd = change.change === 'resolved' || change.change === 'ended';
  return chunk(alerts, MAX_DESCRIBED).map((some) => {
    const detail = { ...change, ...(isEnd && { alerts: some.map((alert) => endedAlert(alert, nowMs)) }) };
    return {
      atMs: nowMs,
      kind: 'received',
      fingerprints: some.map(({ fingerprint }) => fingerprint),
      message: formatMessage(detail, some),
      detail,
    };
  });
}

function formatMessage(detail: ReceivedDetail, alerts: readonly Alert[]): string {
  const names = alerts.slice(0, MAX_NAMES).map(({ labels }) => labels['alertname'] ?? '(no alertname)');
  return describeAlertChange(detail, `: ${joinShown(names, alerts.length)}`);
}

/** Copies an ended alert's details into its event, because the store deletes the alert soon afterward. */
function endedAlert(alert: Alert, nowMs: number): EndedAlert {
  const { fingerprint, labels, startsAtMs, endsAtMs, generatorURL, resolution } = alert;
  const noData = getNoDataEndReason(alert, nowMs);
  const reason = noData === undefined ? resolvedText(alert, nowMs) : describeNoDataEnd(noData);
  const isEndInferred = noData === undefined && !isRealResolution(whyResolved(alert, nowMs)?.because ?? 'sender');
  const continuedBy = resolution?.continuedBy;
  return {
    fingerprint,
    labels,
    annotations: getDisplayAnnotations(alert, nowMs),
    startsAtMs,
    endsAtMs,
    ...(generatorURL !== '' && { generatorURL }),
    ...(reason !== null && reason !== RESOLVED_TEXTS.sender && { reason }),
    ...(isEndInferred && { isEndInferred }),
    ...(continuedBy !== undefined && { continuedBy: fingerprintOf(continuedBy) }),
  };
}

type Labelled = { readonly labels: Labels };

/** The maximum number of new alerts that a notification's reason names. */
const MAX_SHOWN = 3;

/**
 * Describes why a notification with the alerts `all` is sent. New alerts are named by the labels that distinguish them,
 * as in `new alerts added: {host="b"}`.
 */
export function describeNotifyReason(
  reason: NotifyReason,
  added: readonly Labelled[],
  all: readonly Labelled[],
): string {
  if (reason !== 'new alerts added' || added.length === 0) return reason;
  const isShared = (name: string, value: string): boolean =>
    all.every(({ labels }) => labelValue(labels, name) === value);
  const shown = added.slice(0, MAX_SHOWN).map(({ labels }) => {
    const own = Object.entries(labels).filter(([name, value]) => !isShared(name, value));
    return formatLabelSet(own.length === 0 ? labels : createLabels(own));
  });
  return `${reason}: ${joinShown(shown, added.length)}`;
}
