import { labelHash } from '@tocsin/labels/label-hash';
import type { Notification } from '../integration';
import { isNotifiedAsFiring, type NotifiedAlert } from '../../storage/notifications/notification-record';

/**
 * How an alert changed since the last notification. `unmuted` means that the alert was reported as resolved, but is now
 * firing again with its original start time, for example because a silence expired.
 */
export type Change = 'new' | 'still firing' | 'unmuted' | 'resolved';

/** Classifies alerts by their change since the notification `previous`. */
export function changeSince(previous: Notification['previous']): (alert: NotifiedAlert) => Change {
  const firing = new Set(previous?.firing);
  const resolved = new Set(previous?.resolved);
  return (alert) => {
    if (!isNotifiedAsFiring(alert)) return 'resolved';
    if (previous === null) return 'new';
    const { fingerprint, labels } = alert;
    // Notifications imported from Alertmanager identify alerts by a different hash.
    const ids = previous.hashing === undefined ? [fingerprint] : [fingerprint, labelHash(labels)];
    if (ids.some((id) => firing.has(id))) return 'still firing';
    const wasResolved = ids.some((id) => resolved.has(id));
    return wasResolved && alert.startsAtMs <= previous.atMs ? 'unmuted' : 'new';
  };
}
