import { describeIntegration, getDeliveryDetail, getFailureReason, isFailedNotification } from '@tocsin/api/timeline';
import { appendTo, unique } from '@tocsin/common/collections';
import { quote } from '@tocsin/go/text/quote';
import { getFiringSinceMs } from '@tocsin/labels/alert';
import type { StoredAlert } from '../../../storage/alerts/alert-store';
import { readSuppressionText } from '../../../storage/timeline/alert-events';
import type { TimelineEvent } from '../../../storage/timeline/timeline-event';
import { describeSuppressions } from '../alert-sentences';
import {
  asFailing,
  asNotified,
  asNotSent,
  asScheduled,
  asSuppressed,
  asUnknown,
  type Delivery,
  type DeliveryExplanation,
} from '../delivery-explanation';
import { explainMissingIntegrations } from '../explain-delivery';
import type { EarlierTime, Explanation } from '../explanation';
import { formatSetting, type Sentence, sentence } from '../sentence';
import type { GroupTrace } from '../trace-group';

/** One of the alert's groups at the time in question. */
interface PastGroup {
  readonly explanation: Explanation;
  readonly alert: StoredAlert;
  /** The group's events about the alert up to that time, newest first. */
  readonly events: readonly TimelineEvent[];
  /** Null if the configuration may have changed since, so that only the events can be trusted. */
  readonly trace: GroupTrace | null;
}

/**
 * Explains what had been sent about an alert by an earlier time. It uses the timeline instead of the notification log,
 * which has only the latest notification of each group.
 */
export function explainPastDeliveries(explanation: Explanation, alert: StoredAlert, earlier: EarlierTime): Delivery[] {
  const eventsByGroup = new Map<string, TimelineEvent[]>();
  for (const event of explanation.past) {
    if (event.group !== undefined) appendTo(eventsByGroup, event.group, event);
  }
  const isConfigKnown = earlier.reloadedAtMs === null;
  const traces = new Map(explanation.groups.map((trace) => [trace.group.id, trace]));
  const currentIds = isConfigKnown || eventsByGroup.size === 0 ? traces.keys() : [];
  return unique([...currentIds, ...eventsByGroup.keys()]).flatMap((groupId): Delivery[] => {
    const events = eventsByGroup.get(groupId) ?? [];
    const trace = traces.get(groupId);
    const group = { explanation, alert, events, trace: isConfigKnown ? (trace ?? null) : null };
    const receiver = trace?.group.route.receiver ?? events.at(-1)?.receiver ?? '';
    const expected = trace?.integrations.filter(({ isOwn }) => isOwn || isConfigKnown).map(({ key }) => key) ?? [];
    const keys = new Set([...expected, ...events.toReversed().flatMap(({ integration }) => integration ?? [])]);
    if (keys.size === 0) {
      const explained = group.trace === null ? explainUnsent(group, null) : explainMissingIntegrations(group.trace);
      return [{ groupId, receiver, integration: null, recipient: receiver, ...explained }];
    }
    return Array.from(keys, (integration) => ({
      groupId,
      receiver,
      integration,
      recipient: describeIntegration(integration),
      ...explainIntegration(group, integration),
    }));
  });
}

function explainIntegration(group: PastGroup, key: string): DeliveryExplanation {
  const own = group.events.filter(({ integration }) => integration === key);
  const last = own.find(
    (event) => event.kind === 'delivered' || event.kind === 'attempt' || isFailedNotification(event),
  );
  if (last === undefined) return explainUnsent(group, key);
  const at = { atMs: last.atMs };
  if (last.kind !== 'delivered') {
    const error = getFailureReason(last);
    return asFailing`Not delivered: an attempt failed at ${at}${{ error }}.`;
  }
  const missed = describeMissedRecipients(own, last);
  const resolved = getDeliveryDetail(last).resolved ?? [];
  if (resolved.includes(group.alert.fingerprint)) {
    return asNotified`Resolved notification sent at ${at}.${missed}`;
  }
  const first = own.findLast(({ kind }) => kind === 'delivered') ?? last;
  const times = first === last ? sentence`${at}` : sentence`${{ atMs: first.atMs }}, and last at ${at}`;
  const reason = group.explanation.isFiring ? describeBlocker(group) : null;
  if (reason === null) return asNotified`Notified at ${times}.${missed}`;
  return asSuppressed`Notified at ${times}, but not again: ${reason}.`;
}

/** Returns a sentence about the addresses that a delivered email missed, or '' if it missed none. */
function describeMissedRecipients(events: PastGroup['events'], delivered: PastGroup['events'][number]): string {
  const sequence = getDeliveryDetail(delivered).sequence;
  const warnings = events.filter(({ kind, detail }) => kind === 'warning' && detail?.sequence === sequence);
  const addresses = warnings.map((event) => getDeliveryDetail(event).addresses).join(', ');
  return addresses === '' ? '' : ` The mail server did not accept ${addresses}.`;
}

function explainUnsent(group: PastGroup, key: string | null): DeliveryExplanation {
  const { explanation, alert, trace } = group;
  const reason = describeBlocker(group);
  if (reason !== null) {
    const hint = { kind: 'delivery', clause: reason } as const;
    return { ...asSuppressed`Not notified: ${reason}.`, hint };
  }
  if (!explanation.past.some(({ kind }) => kind === 'received')) {
    return asUnknown`Unknown: the timeline has no events about the alert from that time.`;
  }
  if (!explanation.isFiring) {
    const resolved = sentence`it resolved at ${{ atMs: alert.endsAtMs }}`;
    return asNotSent`Not notified: ${resolved} before a notification was sent.`;
  }
  if (trace === null) return asScheduled`Not notified yet.`;
  const { groupWaitMs, groupIntervalMs } = trace.group.route;
  const afterMs = trace.integrations.find((one) => one.key === key)?.firstPage?.afterMs ?? 0;
  const isNew = explanation.nowMs - getFiringSinceMs(alert) <= groupWaitMs;
  const timer = isNew ? formatSetting('group_wait', groupWaitMs) : formatSetting('group_interval', groupIntervalMs);
  return asScheduled`Not notified yet (${afterMs > 0 ? formatSetting('after', afterMs) : timer}).`;
}

/** Says what held notifications back: a suppression or an acknowledgement. Null if nothing did. */
function describeBlocker({ explanation, events, trace }: PastGroup): Sentence | null {
  const computed = trace && describeSuppressions(explanation, trace);
  if (computed !== null) return computed;
  // Suppression is recorded only at a flush, so the record is the second choice for an alert that was still firing.
  const suppression = events.find(({ kind, detail }) => kind === 'verdict' && detail?.suppressedBy !== undefined);
  const recorded = suppression && (trace === null || !explanation.isFiring) ? readSuppressionText(suppression) : null;
  if (recorded !== null) return [recorded];
  const event = events.find((one) => one.kind === 'acknowledgement');
  const { action, by = '', note = '', untilMs = Infinity } = event?.detail ?? {};
  if (event === undefined || action !== 'acknowledged' || untilMs <= explanation.nowMs) return null;
  return sentence`acknowledged by ${by} at ${{ atMs: event.atMs }}${note === '' ? '' : `: ${quote(note)}`}`;
}
