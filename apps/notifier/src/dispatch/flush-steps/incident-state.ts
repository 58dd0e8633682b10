import { unique } from '@tocsin/common/collections';
import { pagesForIncidents } from '../../receivers/integration-kinds';
import {
  findAnnouncedAcknowledgement,
  isNotifiedAsFiring,
  listOpenFingerprints,
  type NotificationRecord,
  type PendingNotification,
} from '../../storage/notifications/notification-record';
import { getRecordExpiryMs } from '../../storage/notifications/record-expiry';
import { amendRecord, forEachDraft } from './flush';
import { filterOpenAlerts } from './notify-of-changes';

/**
 * Returns the record of a service such as PagerDuty, assuming that `notification` has acknowledged or resolved the
 * incident. Any notification without firing alerts counts as resolving it. Returns `record` itself for any other
 * receiver or notification, or if the record already assumes that.
 *
 * Such a request may arrive although Tocsin gets an error, or crashes before the response. So it counts from the moment
 * that it is decided, and the next open alert triggers the incident again. The request itself stays due (ADR 72).
 */
export function assumeIncidentStopsPaging(
  kind: string,
  record: NotificationRecord,
  notification: PendingNotification | null,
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

/**
 * The flush step that starts a new conversation in a chat whose record would have expired by now. An acknowledged
 * incident keeps all records of its empty group for weeks, and a new alert must not just edit a message of that age.
 */
export const forgetExpiredConversation = forEachDraft((draft, { context }) => {
  const { integration, record } = draft;
  const { lastNotified } = record;
  if (lastNotified === null || !integration.isOwn || pagesForIncidents(integration.kind)) return draft;
  const { group, groupIntervalMs, members, unconfirmed, nowMs } = context;
  const expiryMs = getRecordExpiryMs(lastNotified.atMs, { repeatIntervalMs: group.repeatIntervalMs, groupIntervalMs });
  if (nowMs < expiryMs) return draft;
  // An acknowledged alert causes no repeats, so an old record may also belong to a problem that is still going on.
  const known = filterOpenAlerts(lastNotified, members.concat(unconfirmed));
  if (known.some(({ startsAtMs }) => startsAtMs < expiryMs)) return draft;
  return { ...draft, record: amendRecord(record, { firing: [], open: known.map(({ fingerprint }) => fingerprint) }) };
});
