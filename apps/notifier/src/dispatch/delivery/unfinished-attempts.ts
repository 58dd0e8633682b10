// Keeps a delivery whose attempts don't finish on its way to the fallback message (ADR 61).
import { isResolved } from '@tocsin/labels/alert';
import { type Claim, SUSPECT_CLAIMS } from '@tocsin/state/due-queue/due-queue';
import type { AlertView } from '../../storage/alerts/alert-store';
import type { ExpandedNotification } from '../../storage/notifications/alert-references';
import { MIN_RETRY_FOR_MS } from '../../receivers/delivery';
import { isNotifiedAsFiring, type NotificationRecord } from '../../storage/notifications/notification-record';

/**
 * How long the fallback message is retried. The configured message then gets another attempt, because it may not have
 * caused the crashes, and the receiver may accept nothing else.
 */
const FALLBACK_FOR_MS = 10 * 60_000;

/**
 * Returns the record with the unfinished attempt that preceded `claim`. The queue's own count isn't enough, because it
 * starts again whenever the entry is released: for a retry, for another notifier, or after the deadline.
 */
export function addUnfinished(record: NotificationRecord, claim: Claim, nowMs: number): NotificationRecord {
  const count = Math.max((record.unfinished?.count ?? 0) + 1, claim.unfinished);
  return { ...record, unfinished: { count, noticedAtMs: nowMs } };
}

/** Returns the record without its count of unfinished attempts, or the same object if it has none. */
export function clearUnfinished(record: NotificationRecord): NotificationRecord {
  if (record.unfinished === undefined) return record;
  const { unfinished: _, ...cleared } = record;
  return cleared;
}

/** Returns whether to send the fallback message, because the configured one may be crashing the process. */
export function needsFallback({ unfinished }: NotificationRecord, nowMs: number): boolean {
  if (unfinished === undefined) return false;
  return unfinished.count >= SUSPECT_CLAIMS && Math.abs(nowMs - unfinished.noticedAtMs) < FALLBACK_FOR_MS;
}

/** Returns whether more attempts were left unfinished than one restart explains. */
export function isRepeatedlyUnfinished({ unfinished }: Claim): boolean {
  return unfinished >= 2;
}

/**
 * Returns the notification with enough time for another attempt. It keeps its deadline if one of its alerts has resolved
 * or fired again since the flush, because it would then be late and wrong.
 */
export function extendDeadline(
  pending: ExpandedNotification,
  alerts: Pick<AlertView, 'get'>,
  nowMs: number,
): ExpandedNotification {
  const isStillTrue = pending.alerts.every((alert) => {
    const stored = alerts.get(alert.fingerprint);
    return stored !== undefined && isNotifiedAsFiring(alert) !== isResolved(stored, nowMs);
  });
  return isStillTrue ? { ...pending, deadlineMs: Math.max(pending.deadlineMs, nowMs + MIN_RETRY_FOR_MS) } : pending;
}
