// Keeps a delivery whose attempts don't finish on its way to the fallback message (ADR 61).
import { isResolved } from '@tocsin/labels/alert';
import type { Claim } from '@tocsin/state/due-queue/due-queue';
import type { AlertView } from '../../storage/alerts/alert-store';
import type { ExpandedNotification } from '../../storage/notifications/alert-references';
import { MIN_RETRY_FOR_MS } from '../../storage/notifications/delivery';
import { isNotifiedAsFiring } from '../../storage/notifications/notification-record';

/**
 * Returns whether more attempts were left unfinished than one restart explains. Avoid releasing such a queue entry
 * without an attempt, because that resets the count that leads to the fallback message.
 */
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
