import { isResolved } from '@tocsin/labels/alert';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { assumeLostNotification } from '../../storage/notifications/amend-notification';
import {
  isHistoryLost,
  type NotificationRecord,
  type RecordsByIntegration,
} from '../../storage/notifications/notification-record';

/**
 * Returns a group's records, in which each receiver whose record was unreadable is assumed to have an open incident for
 * the resolved alerts. It then gets their resolved notification. Firing alerts need no such help, because they count as
 * new. The receiver is also assumed to know of the alerts that timed out with no data, if their list could be saved.
 */
export function assumeOpenIfHistoryLost(
  records: RecordsByIntegration,
  members: readonly StoredAlert[],
  nowMs: number,
): RecordsByIntegration {
  let changed: Map<string, NotificationRecord> | null = null;
  for (const [integration, record] of records) {
    if (!isHistoryLost(record)) continue;
    const open = members.filter((alert) => isResolved(alert, nowMs)).map(({ fingerprint }) => fingerprint);
    const { salvagedWithoutData: withoutData, ...others } = record;
    if (open.length === 0 && withoutData === undefined) continue;
    const assumed = { ...assumeLostNotification(open, nowMs), ...(withoutData && { withoutData }) };
    changed ??= new Map(records);
    changed.set(integration, { ...others, lastNotified: assumed });
  }
  return changed ?? records;
}
