// An installation may have run on after its backup, so receivers may know more than the restored state says. These
// rules keep that from losing a page or sending a false "resolved". See ADR 35.
import { isResolved } from '@tocsin/labels/alert';
import type { StoredAlert } from '../../alerts/alert-store';
import { type NotificationRecord, openFingerprints } from '../../notifications/notification-record';

type RecordsByIntegration = ReadonlyMap<string, NotificationRecord>;

/**
 * How long senders have after a start to report that an alert is firing again, ms. Prometheus repeats its alerts every
 * minute.
 */
const CONFIRMATION_WAIT_MS = 120_000;

/**
 * Returns whether an alert is resolved according to a backup only. It may have fired again since, so its end must not
 * be sent yet.
 *
 * A restored evaluator starts `for` over, and sends nothing in the meantime. An alert can only have fired again if its
 * `for` is shorter than the time from its end to the start, so the wait is longer by that time. A sender that repeats
 * the end shows that the alert isn't pending.
 */
export function isUnconfirmedEnd(alert: StoredAlert, startedAtMs: number, nowMs: number): boolean {
  if (alert.snapshotAtMs === undefined || !isResolved(alert, nowMs)) return false;
  const isRepeated = alert.updatedAtMs >= startedAtMs;
  const pendingMs = isRepeated ? 0 : Math.max(startedAtMs - alert.endsAtMs, 0);
  return Math.abs(nowMs - startedAtMs) < CONFIRMATION_WAIT_MS + pendingMs;
}

/**
 * Returns the records of a group without the alerts that have fired again since the backup, so that those count as new.
 *
 * The receiver may have been notified in the meantime that they had resolved.
 */
export function withoutReturnedAlerts(
  records: RecordsByIntegration,
  members: readonly StoredAlert[],
): RecordsByIntegration {
  let changed: Map<string, NotificationRecord> | null = null;
  for (const [integration, record] of records) {
    const { lastNotified } = record;
    const snapshotAtMs = lastNotified?.snapshotAtMs;
    if (lastNotified === null || snapshotAtMs === undefined) continue;
    const returned = members.filter((alert) => alert.snapshotAtMs === undefined && alert.startsAtMs > snapshotAtMs);
    const fingerprints = new Set(returned.map(({ fingerprint }) => fingerprint));
    const firing = lastNotified.firing.filter((fingerprint) => !fingerprints.has(fingerprint));
    if (firing.length === lastNotified.firing.length) continue;
    changed ??= new Map(records);
    changed.set(integration, {
      ...record,
      lastNotified: { ...lastNotified, firing, open: openFingerprints(lastNotified) },
    });
  }
  return changed ?? records;
}
