import { unique } from '@tocsin/common/collections';
import { pagesForIncidents } from '../../receivers/integration-kinds';
import {
  findAnnouncedAcknowledgement,
  isNotifiedAsFiring,
  listOpenFingerprints,
  type NotificationRecord,
  type PendingNotification,
} from '../../storage/notifications/notification-record';
import { amendRecord } from './flush';

/**
 * Returns the record of a service such as PagerDuty, assuming that `notification` has acknowledged or resolved the
 * incident. Returns `record` itself for any other receiver or notification, or if the record already assumes that.
 *
 * Such a request may arrive although Tocsin gets an error, or crashes before the response. So it counts from the moment
 * that it is decided, and the next open alert triggers the incident again. The request itself stays due (ADR 72).
 */
export function assumeIncidentStopsPaging(
  kind: string,
  record: NotificationRecord,
  notification: PendingNotification | null = record.pending,
): NotificationRecord {
  const { lastNotified } = record;
  if (notification === null || lastNotified === null || !pagesForIncidents(kind)) return record;
  if (findAnnouncedAcknowledgement(notification) !== undefined) {
    return lastNotified.acknowledged === undefined ? amendRecord(record, { acknowledged: {} }) : record;
  }
  if (lastNotified.firing.length === 0 || notification.alerts.some(isNotifiedAsFiring)) return record;
  const resolved = notification.alerts.map(({ fingerprint }) => fingerprint);
  return amendRecord(record, { firing: [], open: unique([...listOpenFingerprints(lastNotified), ...resolved]) });
}
