import { isResolved } from '@tocsin/labels/alert';
import type { AlertView } from '../alerts/alert-store';
import { type NotificationRecord, openFingerprints } from '../notifications/notification-record';

/**
 * Returns a record without its failed notification.
 *
 * That notification may have arrived anyway, and told a person that an alert had resolved. `listKnownAlerts` relies on
 * the failure to page the person if the alert fires again. In its place, the alerts that haven't been firing since the
 * last delivery leave the `firing` list. They stay in `open`, so that a resolved notification can still be sent.
 */
export function clearFailure(record: NotificationRecord, alerts: AlertView, nowMs: number): NotificationRecord {
  const cleared = { ...record, lastFailed: null };
  const { lastNotified } = record;
  if (lastNotified?.calledAtMs === undefined) return cleared;
  const firing = lastNotified.firing.filter((fingerprint) => {
    const alert = alerts.get(fingerprint);
    return alert !== undefined && !isResolved(alert, nowMs) && alert.startsAtMs <= lastNotified.atMs;
  });
  if (firing.length === lastNotified.firing.length) return cleared;
  // A later time makes this version replace the old one in every notifier's in-memory copy.
  const atMs = lastNotified.atMs + 1;
  return { ...cleared, lastNotified: { ...lastNotified, atMs, firing, open: openFingerprints(lastNotified) } };
}
