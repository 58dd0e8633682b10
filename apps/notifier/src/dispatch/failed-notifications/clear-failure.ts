import { isResolved } from '@tocsin/labels/alert';
import type { AlertView } from '../../storage/alerts/alert-store';
import { amendNotification } from '../../storage/notifications/amend-notification';
import type { GroupRecords } from '../../storage/notifications/group-records';
import {
  type FailedNotificationEntry,
  type GroupChanges,
  isEscalationFailure,
} from '../../storage/notifications/notification-log';
import { type NotificationRecord, listOpenFingerprints } from '../../storage/notifications/notification-record';

/** Returns the change that removes a failed notification, or null if it is gone or a newer one has replaced it. */
export function planFailureRemoval(
  entry: FailedNotificationEntry,
  { byIntegration, escalation }: GroupRecords,
  alerts: AlertView,
  nowMs: number,
): GroupChanges | null {
  const { integration, failed } = entry;
  if (isEscalationFailure(entry)) {
    if (escalation?.lastFailed?.sequence !== failed.sequence) return null;
    return { changes: [], changedEscalation: { ...escalation, lastFailed: null } };
  }
  const record = byIntegration.get(integration);
  if (record?.lastFailed?.sequence !== failed.sequence) return null;
  return { changes: [{ integration, expectedRevision: record.revision, record: clearFailure(record, alerts, nowMs) }] };
}

/**
 * Returns a record without its failed notification.
 *
 * The failed notification may have arrived anyway, and told a person that an alert had resolved. While the record has
 * the failure, `listKnownAlerts` makes sure that the person is paged if that alert fires again. To keep that promise
 * without the failure, this function removes from `firing` every alert that hasn't fired continuously since the last
 * delivery. Those alerts stay in `open`, so that a resolved notification can still be sent.
 */
function clearFailure(record: NotificationRecord, alerts: AlertView, nowMs: number): NotificationRecord {
  const cleared = { ...record, lastFailed: null };
  const { lastNotified } = record;
  if (lastNotified?.pagedAtMs === undefined) return cleared;
  const firing = lastNotified.firing.filter((fingerprint) => {
    const alert = alerts.get(fingerprint);
    return alert !== undefined && !isResolved(alert, nowMs) && alert.startsAtMs <= lastNotified.atMs;
  });
  if (firing.length === lastNotified.firing.length) return cleared;
  return {
    ...cleared,
    lastNotified: amendNotification(lastNotified, { firing, open: listOpenFingerprints(lastNotified) }),
  };
}
