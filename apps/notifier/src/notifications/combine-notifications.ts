import { isDeepStrictEqual } from 'node:util';
import { type DeliveredNotification, openFingerprints } from './notification-record';

/** Whether `notification` was decided after `other`. The one that was accepted later may be the older one: its notifier was suspended
 *  meanwhile. */
export function isLater(notification: DeliveredNotification, other: DeliveredNotification | null): boolean {
  if (other === null) return true;
  const { atMs, sequence } = notification;
  return sequence === other.sequence ? atMs > other.atMs : sequence > other.sequence;
}

/**
 * Combines two notifications of a group that were sent independently. The receiver got both. If one was decided before the
 * other was accepted, it is unknown in which order. Then an alert that fires in only one of them counts as open and not as
 * firing, so that the next notification says which of them is true.
 *
 * Returns `later` itself if the earlier one adds nothing.
 */
export function combineNotifications(
  earlier: DeliveredNotification,
  later: DeliveredNotification,
): DeliveredNotification {
  const mentioned = new Set([...later.firing, ...later.resolved, ...openFingerprints(later)]);
  const isNew = (fingerprint: string): boolean => !mentioned.has(fingerprint);
  // A sequence is the time of the decision.
  const isOrderKnown = later.sequence > earlier.atMs;
  const maybeResolved = new Set(isOrderKnown ? [] : [...notFiring(earlier), ...notFiring(later)]);
  const firing = [...later.firing, ...earlier.firing.filter(isNew)].filter((one) => !maybeResolved.has(one));
  const resolved = [...later.resolved, ...earlier.resolved.filter(isNew)];
  const openBefore = openFingerprints(earlier);
  const open = [...new Set([...openFingerprints(later), ...(isOrderKnown ? openBefore.filter(isNew) : openBefore)])];
  const addsNothing =
    firing.length === later.firing.length &&
    resolved.length === later.resolved.length &&
    open.length === openFingerprints(later).length;
  // Of two different notifications with the same time, neither is later: replicas would keep the one they know.
  const isTie = !isLater(later, earlier) && !isDeepStrictEqual(later, earlier);
  if (addsNothing && !isTie) return later;
  const hasOpen = later.open !== undefined || earlier.open !== undefined || open.length > firing.length;
  // Later than both, so that it replaces them in the replicas of all notifiers.
  return { ...later, atMs: later.atMs + 1, firing, resolved, ...(hasOpen && { open }) };
}

/** Alerts that the receiver may consider resolved. */
function notFiring(notification: DeliveredNotification): string[] {
  const firing = new Set(notification.firing);
  return [...notification.resolved, ...openFingerprints(notification)].filter((one) => !firing.has(one));
}
