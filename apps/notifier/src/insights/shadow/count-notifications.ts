import { filterAddedAlerts } from '../../dispatch/flush-steps/notify-of-changes';
import type { Notification } from '../../receivers/integration';
import { isNotifiedAsFiring, type NotifyReason } from '../../storage/notifications/notification-record';
import type { ReplicaCounters } from './alertmanager.client';

/** The reasons for which Alertmanager notifies. Source: its `DedupStage`. */
const ALERTMANAGER_REASONS: ReadonlySet<NotifyReason> = new Set([
  'first notification',
  'new alerts added',
  'some alerts resolved',
  'all alerts resolved',
  'repeat interval elapsed',
]);

/** Returns whether Alertmanager ever sends a notification for this reason. */
export function isAlertmanagerReason(reason: NotifyReason): boolean {
  return ALERTMANAGER_REASONS.has(reason);
}

/**
 * Returns whether a notification only announces alerts that were already firing when the shadow started. Alertmanager
 * sent its own before the count began. `early` has the fingerprints of those alerts.
 */
export function isCatchingUp(
  { reason, alerts, previous }: Pick<Notification, 'reason' | 'alerts' | 'previous'>,
  early: ReadonlySet<string>,
): boolean {
  if (reason !== 'first notification' && reason !== 'new alerts added') return false;
  const added = filterAddedAlerts(previous, alerts.filter(isNotifiedAsFiring));
  return added.length > 0 && added.every(({ fingerprint }) => early.has(fingerprint));
}

/**
 * Returns how many notifications a replica has delivered between two readings of its counters, by kind of integration.
 *
 * `before` is undefined for the first reading, which counts only if the replica started after `countingSinceMs`. A
 * result can be -1, because Alertmanager counts a failed request before it counts the failure.
 */
export function countDelivered(
  before: ReplicaCounters | undefined,
  current: ReplicaCounters,
  countingSinceMs: number,
): Map<string, number> {
  const deliveredByKind = new Map<string, number>();
  if (before === undefined && current.startedAtMs < countingSinceMs) return deliveredByKind;
  const baseline = before?.startedAtMs === current.startedAtMs ? before.requests : null;
  for (const [kind, { total, failed }] of current.requests) {
    const last = baseline?.get(kind);
    const isContinued = last !== undefined && last.total <= total;
    const delivered = total - failed - (isContinued ? last.total - last.failed : 0);
    if (delivered !== 0) deliveredByKind.set(kind, delivered);
  }
  return deliveredByKind;
}
