import { isDeepStrictEqual } from 'node:util';
import { combineNotifications, isLater } from '../../storage/notifications/combine-notifications';
import type { Escalation, Page } from '../../storage/notifications/escalation';
import type { EscalationRecord } from '../../storage/notifications/group-records';
import {
  type DeliveredNotification,
  NO_RECORD,
  type NotificationRecord,
  withoutDeferred,
} from '../../storage/notifications/notification-record';

/** Returns the record without what is still to be sent. The next flush creates a new notification if one is needed. */
export function withoutPending(record: NotificationRecord): NotificationRecord {
  const isIdle = record.pending === null && !record.isCancelled;
  return withoutDeferred(isIdle ? record : { ...record, pending: null, isCancelled: false });
}

/**
 * Cancels a pending notification that was decided before outage mode began. The flushes of outage mode couldn't replace
 * it, so it may report an alert as resolved that has fired again. Returns null if the record needs no change.
 *
 * A page is kept, because one page too many is better than one too few.
 */
export function cancelIfOutdated(record: NotificationRecord, outageModeSinceMs: number): NotificationRecord | null {
  const { pending } = record;
  if (pending === null || pending.kind === 'page' || pending.decidedAtMs > outageModeSinceMs) return null;
  return { ...record, pending: null, isCancelled: true };
}

/**
 * Merges a notification log entry from outage mode (`local`) into the entry in Redis (`stored`). Returns null if the
 * entry in Redis needs no change.
 *
 * `lastKnownMs` is the time of the last notification that this notifier had seen when it entered outage mode. An
 * undelivered notification that is older than the last delivered notification is dropped, because it may be outdated.
 */
export function mergeRecords(
  stored: NotificationRecord,
  local: NotificationRecord,
  lastKnownMs: number,
): NotificationRecord | null {
  const lastNotified = mergeNotifications(stored.lastNotified, local.lastNotified, lastKnownMs);
  if (lastNotified === null) return null;
  // Always write a notification that this notifier sent in outage mode, even if `stored` appears to have it. If the
  // entry in Redis is corrupt, `stored` is really this notifier's in-memory copy.
  const isOwn = lastNotified.atMs === local.lastNotified?.atMs && lastNotified.atMs > lastKnownMs;
  if (lastNotified === stored.lastNotified && !isOwn) return null;
  // No flush creates the retry of a deferred email again. If the email is outdated, the retry becomes the warning.
  const retry = local.deferred && { deferred: local.deferred };
  if (stored.revision === NO_RECORD.revision)
    return { ...withoutPending(local), ...retry, revision: NO_RECORD.revision };
  const sequence = Math.max(stored.sequence, local.sequence);
  const isCurrent = stored.pending !== null && stored.pending.decidedAtMs > lastNotified.atMs;
  if (!isCurrent) return { ...stored, ...retry, sequence, lastNotified, pending: null };
  // Keep the last delivered notification's sequence number below that of the pending notification. Otherwise, the
  // pending notification would count as the older of the two once it is delivered.
  return {
    ...stored,
    ...retry,
    sequence,
    lastNotified: { ...lastNotified, sequence: Math.min(lastNotified.sequence, stored.pending.sequence - 1) },
  };
}

/**
 * Returns the local record with the pages that failed in outage mode marked as undelivered, so that the cluster sends
 * them again. No other notifier could take over then, so the failure may have been this notifier's own (ADR 57).
 */
function withoutOwnFailures(local: EscalationRecord, stored: EscalationRecord): EscalationRecord {
  if (local.current === null) return local;
  const pages = { ...local.current.pages };
  for (const [name, page] of Object.entries(pages)) {
    if (page.outcome?.kind !== 'failed') continue;
    const known = stored.current?.pages[name];
    pages[name] = { ...page, outcome: known?.atMs === page.atMs ? known.outcome : null };
  }
  return { ...local, current: { ...local.current, pages } };
}

/**
 * Merges two escalation records: takes the newer escalation, with each person's most recent page from either record.
 * Returns null if the stored record needs no change.
 */
export function mergeEscalations(stored: EscalationRecord, local: EscalationRecord): EscalationRecord | null {
  const own = withoutOwnFailures(local, stored);
  const [earlier, later] = own.sequence > stored.sequence ? [stored, own] : [own, stored];
  const current = later.current && mergePages(earlier.current, later.current);
  return isDeepStrictEqual(current, stored.current) ? null : { ...later, revision: stored.revision, current };
}

function mergePages(earlier: Escalation | null, later: Escalation): Escalation {
  if (earlier === null) return later;
  const pages: Record<string, Page> = { ...earlier.pages };
  for (const [name, page] of Object.entries(later.pages)) {
    if (page.atMs >= (pages[name]?.atMs ?? 0)) pages[name] = page;
  }
  return { ...later, pages };
}

function mergeNotifications(
  stored: DeliveredNotification | null,
  local: DeliveredNotification | null,
  lastKnownMs: number,
): DeliveredNotification | null {
  if (stored === null || local === null) return local ?? stored;
  const later = isLater(local, stored) ? local : stored;
  const earlier = later === local ? stored : local;
  // If the notifier that sent the later notification already knew about the earlier one, the later one is complete.
  // With equal timestamps, neither notifier can have known about the other's notification.
  if (earlier.atMs <= lastKnownMs && earlier.atMs < later.atMs) return later;
  return combineNotifications(earlier, later);
}
