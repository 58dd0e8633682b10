// Changes what a record says the receiver knows, in the cases where no delivery confirms it. Notifiers of all versions
// compare delivered notifications by sequence number and then by time (`isLater`), which dictates the numbers here.
import type { DeliveredNotification } from './notification-record';

/** Lower than the sequence number of any flush, so that every real notification replaces an assumed one. */
const ASSUMED_SEQUENCE = 0;

/** Earlier than any real delivery, but later than 0, which stands for "never notified" when records are merged. */
const BEFORE_ANY_DELIVERY_MS = 1;

/** A `pagedAtMs` that is before every page, so that the notification counts for none. */
export const NEVER_PAGED_MS = 0;

/** Returns a changed version of a notification, which replaces the original in every notifier's in-memory copy. */
export function amendNotification(
  notification: DeliveredNotification,
  changes: Partial<DeliveredNotification>,
): DeliveredNotification {
  return { ...notification, ...changes, atMs: getAmendedTimeMs(notification) };
}

/** Returns the earliest `atMs` with which another version replaces `notification`. */
export function getAmendedTimeMs(notification: DeliveredNotification | null): number {
  return (notification?.atMs ?? 0) + 1;
}

/** Returns a stand-in, without alerts, for a first notification that got no response and may have arrived. */
export function assumeUnconfirmedNotification(sentAtMs: number): DeliveredNotification {
  return { sequence: ASSUMED_SEQUENCE, atMs: BEFORE_ANY_DELIVERY_MS, sentAtMs, firing: [], resolved: [] };
}

/** Returns a stand-in for the last notification of a corrupt record, which left the alerts in `open` firing. */
export function assumeLostNotification(open: readonly string[], nowMs: number): DeliveredNotification {
  return { sequence: ASSUMED_SEQUENCE, atMs: nowMs, firing: [], resolved: [], open };
}

/** Returns whether a notification is a stand-in, which the receiver isn't known to have accepted. */
export function isAssumed(notification: DeliveredNotification | null): boolean {
  return notification?.sequence === ASSUMED_SEQUENCE;
}
