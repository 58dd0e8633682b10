import { isDeepStrictEqual } from 'node:util';
import { unique } from '@tocsin/common/collections';
import { amendNotification } from './amend-notification';
import { type DeliveredNotification, listOpenFingerprints } from './notification-record';

/** No acknowledgement has this time, so it marks what the receiver shows for an alert as possibly outdated. */
const UNKNOWN_TIME_MS = 1;

/**
 * Returns whether `notification` was decided after `other`. Delivery times only break ties, because a suspended
 * notifier can deliver an older notification later.
 */
export function isLater(notification: DeliveredNotification, other: DeliveredNotification | null): boolean {
  if (other === null) return true;
  const { atMs, sequence } = notification;
  return sequence === other.sequence ? atMs > other.atMs : sequence > other.sequence;
}

/**
 * Merges two notifications for a group that different notifiers delivered independently.
 *
 * If their deliveries overlapped, it is unknown which one the receiver got last. An alert on which they disagree is
 * then kept in `open` but removed from `firing`, so that the next notification reports it whether it fires or resolves.
 * If they didn't overlap, the same goes for an alert that only `earlier` lists, because the other notifier may have
 * reported it as resolved in between.
 *
 * Returns `later` itself if `earlier` adds nothing.
 */
export function combineNotifications(
  earlier: DeliveredNotification,
  later: DeliveredNotification,
): DeliveredNotification {
  const mentioned = new Set([...later.firing, ...later.resolved, ...listOpenFingerprints(later)]);
  const isNew = (fingerprint: string): boolean => !mentioned.has(fingerprint);
  // A sequence number doubles as the time of the notification's flush, so it can be compared with a delivery time.
  const isOrderKnown = later.sequence > earlier.atMs;
  const onlyEarlier = earlier.firing.filter(isNew);
  const maybeResolved = new Set(isOrderKnown ? onlyEarlier : [...notFiring(earlier), ...notFiring(later)]);
  const firing = [...later.firing, ...onlyEarlier].filter((one) => !maybeResolved.has(one));
  const resolved = [...later.resolved, ...earlier.resolved.filter(isNew)];
  const openBefore = listOpenFingerprints(earlier);
  const open = unique([...listOpenFingerprints(later), ...(isOrderKnown ? openBefore.filter(isNew) : openBefore)]);
  const timeouts = Object.entries(earlier.withoutData ?? {}).filter(
    ([one]) => isNew(one) && later.withoutData?.[one] === undefined,
  );
  const maybeAcknowledged = open
    .filter((one) => earlier.acknowledged?.[one] !== undefined && later.acknowledged?.[one] === undefined)
    .map((one) => [one, UNKNOWN_TIME_MS] as const);
  // An incident stays acknowledged even if none of the acknowledged alerts is still open.
  const addsAcknowledged =
    maybeAcknowledged.length > 0 || (earlier.acknowledged !== undefined && later.acknowledged === undefined);
  const addsNothing =
    timeouts.length === 0 &&
    !addsAcknowledged &&
    firing.length === later.firing.length &&
    resolved.length === later.resolved.length &&
    open.length === listOpenFingerprints(later).length;
  // If two different notifications have the same time, each notifier would keep its own in memory, so break the tie.
  const isTie = !isLater(later, earlier) && !isDeepStrictEqual(later, earlier);
  if (addsNothing && !isTie) return later;
  const hasOpen = later.open !== undefined || earlier.open !== undefined || open.length > firing.length;
  return amendNotification(later, {
    firing,
    resolved,
    ...(hasOpen && { open }),
    ...(timeouts.length > 0 && { withoutData: { ...later.withoutData, ...Object.fromEntries(timeouts) } }),
    ...(addsAcknowledged && {
      acknowledged: { ...later.acknowledged, ...Object.fromEntries(maybeAcknowledged) },
    }),
  });
}

/** Returns the fingerprints of the alerts that the receiver may consider resolved. */
function notFiring(notification: DeliveredNotification): string[] {
  const firing = new Set(notification.firing);
  return [...notification.resolved, ...listOpenFingerprints(notification)].filter((one) => !firing.has(one));
}
