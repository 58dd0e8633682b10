// Decides what happens to the recipients of a delivered email that the mail server didn't accept (ADR 65).
import type { AlertView } from '../../../storage/alerts/alert-store';
import {
  type ExpandedNotification,
  expandNotification,
  mapAlertLists,
  toAlertReference,
} from '../../../storage/notifications/alert-references';
import type { DeliveryOutcome } from '../../../receivers/delivery';
import type { MissedRecipient } from '../../../storage/notifications/missed-recipients';
import {
  type DeferredEmail,
  type DeliveredNotification,
  isNotifiedAsFiring,
  type NotificationRecord,
  withoutDeferred,
} from '../../../storage/notifications/notification-record';
import type { ClaimedDelivery, Plan } from '../delivery-plan';
import { getRetryDelayMs } from './backoff';

const FIRST_RETRY_MS = 500;

/** Returns the record of a delivered email with the recipients that it missed, and a retry for the deferred ones. */
export function addMissedRecipients(
  record: NotificationRecord,
  sent: ExpandedNotification,
  previous: DeliveredNotification | null,
  missed: readonly MissedRecipient[],
  nowMs: number,
): NotificationRecord {
  if (missed.length === 0 || record.lastNotified?.sequence !== sent.sequence) return record;
  const next = { ...record, lastNotified: { ...record.lastNotified, missedRecipients: missed } };
  const recipients = missed.filter(({ isDeferred }) => isDeferred);
  if (recipients.length === 0) return next;
  const notification = { ...mapAlertLists(sent, (alerts) => alerts.map(toAlertReference)), attempts: 0 };
  return { ...next, deferred: { notification, previous, recipients, retryAtMs: nowMs + FIRST_RETRY_MS } };
}

/** Plans one more retry for the deferred recipients, or gives up on them if it is too late. */
export function planRecipientRetry(
  claimed: ClaimedDelivery,
  deferred: DeferredEmail,
  alerts: AlertView,
  nowMs: number,
): Plan<'retry recipients' | 'recipients given up'> {
  const { claim, record, integration } = claimed;
  const pending = expandNotification(deferred.notification, alerts);
  const isTooLate = !mayRetry(record, nowMs) || isOutdatedResolution(deferred, alerts);
  if (pending === null || isTooLate) return { kind: 'recipients given up', claimed, deferred };
  const delivery = { integration, groupId: claim.id, pending, previous: deferred.previous };
  return { kind: 'retry recipients', claimed, deferred, delivery };
}

/**
 * Returns whether a deferred email is before its deadline, and still the group's latest. A notifier in outage mode
 * can send a newer email without ending the retries, and even a failed email may have arrived.
 */
export function mayRetry({ deferred, lastNotified, lastFailed }: NotificationRecord, nowMs: number): boolean {
  if (deferred === undefined || lastFailed !== null) return false;
  const { sequence, deadlineMs } = deferred.notification;
  return lastNotified?.sequence === sequence && nowMs < deadlineMs;
}

/**
 * Returns whether the email says that everything is resolved, although one of its alerts has fired again. The record
 * doesn't show this yet if another notifier has sent the newer email in outage mode.
 */
function isOutdatedResolution({ notification }: DeferredEmail, alerts: Pick<AlertView, 'get'>): boolean {
  if (notification.alerts.some(isNotifiedAsFiring)) return false;
  return notification.alerts.some(
    ({ fingerprint, startsAtMs }) => (alerts.get(fingerprint)?.startsAtMs ?? 0) > startsAtMs,
  );
}

/** Returns the email with its deadline at `nowMs`, so that its next retry becomes the warning. */
export function expireDeferred(deferred: DeferredEmail, nowMs: number): DeferredEmail {
  return { ...deferred, notification: { ...deferred.notification, deadlineMs: nowMs }, retryAtMs: nowMs };
}

/** Returns the recipients that still don't have the email after a retry with this outcome. */
export function listStillMissed({ recipients }: DeferredEmail, outcome: DeliveryOutcome): readonly MissedRecipient[] {
  if (outcome.missedRecipients !== undefined) return outcome.missedRecipients;
  if (outcome.kind === 'delivered') return [];
  if (outcome.reason === 'contextCanceled') return recipients;
  // Even after a rejection, the fault may be this notifier's, and another can make the next retry.
  return recipients.map((recipient) => ({ ...recipient, error: outcome.message }));
}

/** Returns the record after a retry of `retried` that has missed `missed`. `jitter` is a random number from 0 to 1. */
export function applyRetry(
  record: NotificationRecord,
  retried: DeferredEmail,
  missed: readonly MissedRecipient[],
  nowMs: number,
  jitter: number,
): NotificationRecord {
  // A reload may have changed the deadline during the retry.
  const notification = record.deferred?.notification;
  if (notification?.sequence !== retried.notification.sequence) return record;
  const { lastNotified: last } = record;
  const lastNotified = last?.sequence === notification.sequence ? replaceDeferred(last, missed) : last;
  const recipients = missed.filter(({ isDeferred }) => isDeferred);
  if (recipients.length === 0) return withoutDeferred({ ...record, lastNotified });
  // A server that limits the recipients of an email accepts a few more each time, so progress restarts the backoff.
  const attempts = recipients.length < retried.recipients.length ? 0 : notification.attempts + 1;
  const retryAtMs = Math.min(nowMs + getRetryDelayMs(attempts + 1, jitter), notification.deadlineMs);
  const deferred = { ...retried, notification: { ...notification, attempts }, recipients, retryAtMs };
  return { ...record, lastNotified, deferred };
}

function replaceDeferred(last: DeliveredNotification, stillMissed: readonly MissedRecipient[]): DeliveredNotification {
  const { missedRecipients: before = [], ...others } = last;
  const missedRecipients = [...before.filter(({ isDeferred }) => !isDeferred), ...stillMissed];
  return missedRecipients.length === 0 ? others : { ...others, missedRecipients };
}
