import { isResolved } from '@tocsin/labels/alert';
import type { StoredAlert } from '../../alerts/alert-store';
import type { NotifiedAlert } from '../../notifications/notification-record';
import { type Acknowledgement, findAcknowledgement } from '../../on-call/acknowledgement';
import { notifiedAlert } from '../notified-alert';
import type { FlushContext } from './flush-context';

/** The alerts of a group by state, each list in flush order. */
export interface SortedMembers {
  /** Without suppressed alerts, as is `resolved`. */
  readonly firing: readonly StoredAlert[];
  readonly resolved: readonly StoredAlert[];
  readonly suppressedFiring: readonly StoredAlert[];
  readonly suppressedResolved: readonly StoredAlert[];
  /** Those of `firing` on which somebody works, and the others. */
  readonly acknowledged: ReadonlyMap<StoredAlert, Acknowledgement>;
  readonly unacknowledged: readonly StoredAlert[];
  /** Cached, because the integrations of a group share these objects. */
  readonly notified: (alert: StoredAlert) => NotifiedAlert;
}

export function sortMembers({ members, suppressed, acknowledgements, nowMs }: FlushContext): SortedMembers {
  const firing: StoredAlert[] = [];
  const resolved: StoredAlert[] = [];
  const suppressedFiring: StoredAlert[] = [];
  const suppressedResolved: StoredAlert[] = [];
  for (const alert of members) {
    const isSuppressed = suppressed.has(alert.fingerprint);
    if (isResolved(alert, nowMs)) (isSuppressed ? suppressedResolved : resolved).push(alert);
    else (isSuppressed ? suppressedFiring : firing).push(alert);
  }
  const acknowledged = new Map<StoredAlert, Acknowledgement>();
  for (const alert of acknowledgements === null ? [] : firing) {
    const found = findAcknowledgement(acknowledgements, alert, nowMs);
    if (found !== null) acknowledged.set(alert, found);
  }
  const unacknowledged = acknowledged.size === 0 ? firing : firing.filter((alert) => !acknowledged.has(alert));
  const cache = new Map<string, NotifiedAlert>();
  const notified = (alert: StoredAlert): NotifiedAlert => {
    let made = cache.get(alert.fingerprint);
    if (made === undefined) cache.set(alert.fingerprint, (made = notifiedAlert(alert, nowMs, acknowledgements)));
    return made;
  };
  return { firing, resolved, suppressedFiring, suppressedResolved, acknowledged, unacknowledged, notified };
}
