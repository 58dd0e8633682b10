import type { IntegrationSummary } from '@tocsin/api/explanation';
import { formatCount } from '@tocsin/common/format-count';
import { getFiringSinceMs, isResolved } from '@tocsin/labels/alert';
import { filterOpenAlerts } from '../../dispatch/flush-steps/notify-of-changes';
import type { EndedOnArrival } from '../../ingest/ended-on-arrival.service';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import {
  type DeliveredNotification,
  type FailedNotification,
  isNotifiedAsFiring,
  type PendingNotification,
} from '../../storage/notifications/notification-record';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { Hint } from './hints/hint';
import { type Sentence, sentence, formatSetting } from './sentence';
import type { GroupTrace, IntegrationTrace } from './trace-group';

type DeliveryState = IntegrationSummary['state'];

/** Whether an integration was notified of an alert, and why or why not. */
export interface DeliveryExplanation {
  readonly state: DeliveryState;
  readonly sentence: Sentence;
  /** Why the notification is missing or late, for the explanation's first sentence. An error needs no hint. */
  readonly hint?: Hint;
}

/** Creates a template tag that works like `sentence`, and returns the explanation of a delivery in this state. */
function createTag(state: DeliveryState): (...template: Parameters<typeof sentence>) => DeliveryExplanation {
  return (...template) => ({ state, sentence: sentence(...template) });
}

export const asNotified = createTag('notified');
export const asScheduled = createTag('scheduled');
export const asSuppressed = createTag('suppressed');
export const asFailing = createTag('failing');
export const asNotSent = createTag('not sent');
export const asUnknown = createTag('unknown');

/** The explanation for one integration, or for a receiver that has none. */
export interface Delivery extends DeliveryExplanation {
  readonly groupId: string;
  /** The receiver of the group's route. */
  readonly receiver: string;
  /** `receiver/kind/index`. Null if the receiver has no integrations. */
  readonly integration: string | null;
  /** A name for sentences, such as `alice by email`. */
  readonly recipient: string;
}

/** The alert, group, and integration that an explanation is about. */
export interface DeliverySubject {
  readonly nowMs: number;
  readonly alert: StoredAlert;
  /** Set if the alert had already ended when it arrived. */
  readonly ended: EndedOnArrival | null;
  readonly past: readonly TimelineEvent[];
  readonly group: GroupTrace;
  readonly integration: IntegrationTrace;
  /** Why the alert is suppressed on this route, or null if it isn't. */
  readonly suppression: Sentence | null;
}

/** Returns whether the receiver was told that the alert is firing, and not yet that it resolved. */
export function isAlertOpen(last: DeliveredNotification, alert: StoredAlert): boolean {
  return filterOpenAlerts(last, [alert]).length > 0;
}

/** Returns whether the alert is in `fingerprints`, which is one of the lists of `last`. */
export function isAlertListed(
  last: DeliveredNotification,
  fingerprints: readonly string[],
  alert: StoredAlert,
): boolean {
  return isAlertOpen({ ...last, open: fingerprints }, alert);
}

/** Explains a pending notification that lists the alert. Returns null if there is none. */
export function explainPendingDelivery(subject: DeliverySubject): DeliveryExplanation | null {
  const { alert, integration, nowMs } = subject;
  const { pending, lastFailed } = integration.record;
  const notified = pending?.alerts.find(({ fingerprint }) => fingerprint === alert.fingerprint);
  if (!pending || notified === undefined) return null;
  const what = notDelivered(subject, !isNotifiedAsFiring(notified));
  const { attempts, lastError, deadlineMs, decidedAtMs } = pending;
  const atMs = integration.nextAttemptMs ?? nowMs;
  const next = atMs <= nowMs ? ['Next attempt now.'] : sentence`Next attempt at ${{ atMs }}.`;
  if (attempts > 0) {
    const failures = sentence`${formatCount(attempts, 'attempt')} failed${{ error: lastError ?? 'unknown error' }}`;
    const earlier = lastFailed && {
      count: (lastFailed.earlier?.count ?? 0) + 1,
      sinceMs: lastFailed.earlier?.sinceMs ?? lastFailed.atMs,
    };
    const later = atMs >= deadlineMs ? nextNotification(subject) : sentence` ${next}`;
    return asFailing`${what}: ${failures}.${earlierText(earlier)}${later}`;
  }
  const reason = waitReason(integration, pending, nowMs);
  if (reason !== null) return asScheduled`${what}: ${reason}. ${next}`;
  const times = sentence`since ${{ atMs: decidedAtMs }}, until ${{ atMs: deadlineMs }} at the latest`;
  return asScheduled`Being sent ${times}.`;
}

/** Returns the start of the sentence, which says which notification wasn't delivered. */
function notDelivered({ alert, integration, nowMs }: DeliverySubject, saysResolved: boolean): Sentence {
  const { lastNotified: last } = integration.record;
  if (saysResolved && isResolved(alert, nowMs)) return ['Resolved notification not delivered'];
  if (last === null || !isAlertListed(last, last.firing, alert)) return ['Not delivered'];
  return sentence`Notified at ${{ atMs: last.atMs }}, but the next notification is not delivered`;
}

/** Says why a notification is waiting for its first attempt. Returns null if it is being sent. */
function waitReason(
  { gate, limits, takesOnlyPages, nextAttemptMs }: IntegrationTrace,
  { lastError, decidedAtMs, failover }: PendingNotification,
  nowMs: number,
): Sentence | null {
  const lastFailure = failover?.failures.at(-1);
  if (lastError !== null && lastFailure !== undefined && lastFailure.reason !== 'rateLimited') {
    return sentence`one notifier failed to send it, and another is taking over${{ error: lastError }}`;
  }
  if (lastError !== null) return sentence`the receiver is rate limiting${{ error: lastError }}`;
  if (gate === null) return null;
  const { waitUntilMs, rateLimitedUntilMs, fullAtMs = -Infinity } = gate;
  if (waitUntilMs !== null) return ['the receiver asked to wait (Retry-After)'];
  if (limits.rate !== null && rateLimitedUntilMs !== null) {
    if (takesOnlyPages) return ['the call is waiting, because the phone has rung recently (rate_limit)'];
    return sentence`the rate limit of this integration is reached (rate_limit: ${limits.rate.perSecond} per second)`;
  }
  // While a notification is being sent, its next attempt is at the end of its lease.
  const isQueued = nextAttemptMs !== null && nextAttemptMs <= nowMs;
  if (isQueued && fullAtMs >= decidedAtMs) return ['the limit on concurrent requests is reached (max_in_flight)'];
  return null;
}

/** Explains that the last notification failed. Returns null if it didn't, or if a later one was delivered. */
export function explainFailedDelivery(subject: DeliverySubject): DeliveryExplanation | null {
  const { alert, integration, nowMs } = subject;
  const { lastFailed: failed, lastNotified } = integration.record;
  if (failed === null || failed.atMs < getFiringSinceMs(alert)) return null;
  if (failed.sequence < (lastNotified?.sequence ?? 0)) return null;
  const how =
    failed.attempts === 0 ? 'before an attempt could finish' : `after ${formatCount(failed.attempts, 'attempt')}`;
  const failure = sentence`failed at ${{ atMs: failed.atMs }} ${how}${{ error: failed.error }}`;
  const earlier = earlierText(failed.earlier);
  // A sequence number doubles as the time of the flush, so this tests whether the failed notification was created while
  // the alert was still firing.
  if (isResolved(alert, nowMs) && failed.sequence < alert.endsAtMs) {
    if (lastNotified !== null && isAlertOpen(lastNotified, alert)) return null;
    const which = failed.reason === 'first notification' ? 'the first notification' : 'its notification';
    return asFailing`Not notified: ${which} ${failure}, then the alert resolved.${earlier}`;
  }
  const what = notDelivered(subject, true);
  return asFailing`${what}: ${failure}.${earlier}${nextNotification(subject)}`;
}

function earlierText(earlier: FailedNotification['earlier'] | null): Sentence {
  if (!earlier) return [];
  const at = { atMs: earlier.sinceMs };
  if (earlier.count === 1) return sentence` An earlier notification failed at ${at}.`;
  return sentence` ${earlier.count} earlier notifications failed since ${at}.`;
}

/**
 * Returns a sentence on who was paged and who is next, with a leading space. It is the same for the whole group, so it
 * is returned only for the last paged integration and is empty for the others.
 */
export function describePages({
  group: { escalationText, pages, integrations },
  integration,
}: DeliverySubject): Sentence {
  const names = new Set(pages.flatMap(({ name, state }) => (state === 'next' ? [] : name)));
  const last = integrations.findLast(
    ({ receiver, isOwn, isOffDuty, firstPage }) => !isOwn && !isOffDuty && firstPage === null && names.has(receiver),
  );
  return escalationText.length > 0 && last === integration ? sentence` ${escalationText}.` : [];
}

function nextNotification(subject: DeliverySubject): Sentence {
  const { group, integration, nowMs } = subject;
  if (!integration.isOwn) return describePages(subject);
  if (group.nextFlushMs <= nowMs) return [];
  const timer = formatSetting('group_interval', group.group.route.groupIntervalMs);
  return sentence` Next notification at ${{ atMs: group.nextFlushMs }} (${timer}).`;
}
