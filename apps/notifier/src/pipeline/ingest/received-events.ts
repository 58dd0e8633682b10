import {
  type EndedAlert,
  type ReceivedDetail,
  RESOLVED_TEXTS,
  type ResolvedBecause,
  unknownEndText,
} from '@tocsin/api/timeline';
import { type Alert, isResolved, NO_DATA, shownAnnotations, whyUnknown } from '@tocsin/labels/alert';
import { fingerprint as fingerprintOf } from '@tocsin/labels/fingerprint';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { AlertWrite } from '../../alerts/alert-store';
import { resolvedText, whyResolved } from '../../alerts/why-resolved';
import { changeText } from '../../timeline/event-of-alert';
import type { TimelineEvent } from '../../timeline/timeline-event';

/** The API returns these names in `detail`. */
type Change = ReceivedDetail['change'];

/** Alertnames in a message. */
const MAX_NAMES = 3;

/** Alerts in an event that describes them, so that its line does not become too long. */
const MAX_DESCRIBED = 256;

/** Timeline events for a batch of writes to the alert store, one for each kind of change and reason. Refreshes are not
 *  recorded. `refused` are the fingerprints of refused writes. */
export function receivedEvents(
  writes: readonly AlertWrite[],
  refused: readonly string[],
  nowMs: number,
): TimelineEvent[] {
  const changed: Record<Change, Alert[]> = {
    started: [],
    resolved: [],
    'in-doubt': [],
    'data-back': [],
    changed: [],
    ended: [],
  };
  const isRefused = refused.length === 0 ? () => false : (fingerprint: string) => refused.includes(fingerprint);
  for (const write of writes) {
    if (write.kind !== 'store' || isRefused(write.alert.fingerprint)) continue;
    changed[changeOf(write, nowMs)].push(write.alert);
  }
  const { started, resolved, changed: updated, ended } = changed;
  const byDoubt = Map.groupBy(changed['in-doubt'], ({ annotations }) => annotations[NO_DATA]!);
  return [
    ...eventsOf({ change: 'started' }, started, nowMs),
    ...resolvedEvents(resolved, nowMs),
    ...Array.from(byDoubt).flatMap(([reason, some]) => eventsOf({ change: 'in-doubt', reason }, some, nowMs)),
    ...eventsOf({ change: 'data-back' }, changed['data-back'], nowMs),
    ...eventsOf({ change: 'changed' }, updated, nowMs),
    ...eventsOf({ change: 'ended' }, ended, nowMs),
  ];
}

/** Timeline events for alerts of a group that resolved without a message. Each flush repeats them, and the timeline stores them
 *  once. */
export function timedOutEvents(groupId: string, alerts: readonly Alert[], nowMs: number): TimelineEvent[] {
  const byEnd = Map.groupBy(alerts, ({ endsAtMs }) => endsAtMs);
  return Array.from(byEnd).flatMap(([endsAtMs, some]) =>
    resolvedEvents(some, nowMs).map((event, index) => ({
      ...event,
      state: { key: `${groupId}|ended ${endsAtMs} ${index}`, value: 'resolved' },
    })),
  );
}

function resolvedEvents(alerts: readonly Alert[], nowMs: number): TimelineEvent[] {
  const byReason = Map.groupBy(alerts, (alert): ResolvedBecause => whyResolved(alert, nowMs)?.because ?? 'sender');
  return Array.from(byReason).flatMap(([because, some]) => eventsOf({ change: 'resolved', because }, some, nowMs));
}

function changeOf({ expected, alert }: Extract<AlertWrite, { kind: 'store' }>, nowMs: number): Change {
  const wasFiring = expected !== null && !isResolved(expected, nowMs);
  const isFiring = !isResolved(alert, nowMs);
  if (expected === null && !isFiring) return 'ended';
  if (isFiring) return wasFiring ? changeWhileFiring(expected.annotations ?? {}, alert.annotations) : 'started';
  // It may have timed out a moment ago, before any flush has seen that.
  return wasFiring || expected!.endsAtMs > expected!.updatedAtMs ? 'resolved' : 'changed';
}

function changeWhileFiring(before: Labels, after: Labels): Change {
  const [was, is] = [labelValue(before, NO_DATA), labelValue(after, NO_DATA)];
  if (was === is) return 'changed';
  return is === undefined ? 'data-back' : 'in-doubt';
}

function eventsOf(change: Omit<ReceivedDetail, 'alerts'>, alerts: readonly Alert[], nowMs: number): TimelineEvent[] {
  const isEnd = change.change === 'resolved' || change.change === 'ended';
  const events: TimelineEvent[] = [];
  for (let start = 0; start < alerts.length; start += MAX_DESCRIBED) {
    const some = alerts.slice(start, start + MAX_DESCRIBED);
    const detail = { ...change, ...(isEnd && { alerts: some.map((alert) => endedAlert(alert, nowMs)) }) };
    events.push({
      atMs: nowMs,
      kind: 'received',
      fingerprints: some.map(({ fingerprint }) => fingerprint),
      message: messageOf(detail, some),
      detail,
    });
  }
  return events;
}

function messageOf(detail: ReceivedDetail, alerts: readonly Alert[]): string {
  const names = alerts.slice(0, MAX_NAMES).map(({ labels }) => labels['alertname'] ?? '(no alertname)');
  const more = alerts.length > MAX_NAMES ? ` and ${alerts.length - MAX_NAMES} more` : '';
  return changeText(detail, `: ${names.join(', ')}${more}`);
}

/** The alert is deleted soon after its end. Then this is all that is known of it. */
function endedAlert(alert: Alert, nowMs: number): EndedAlert {
  const { fingerprint, labels, startsAtMs, endsAtMs, generatorURL, resolution } = alert;
  const noData = whyUnknown(alert, nowMs);
  const reason = noData === undefined ? resolvedText(alert, nowMs) : unknownEndText(noData);
  const continuedBy = resolution?.continuedBy;
  return {
    fingerprint,
    labels,
    annotations: shownAnnotations(alert, nowMs),
    startsAtMs,
    endsAtMs,
    ...(generatorURL !== '' && { generatorURL }),
    ...(reason !== null && reason !== RESOLVED_TEXTS.sender && { reason }),
    ...(continuedBy !== undefined && { continuedBy: fingerprintOf(continuedBy) }),
  };
}
