import { isResolved } from '@tocsin/labels/alert';
import { type AlertView, getAlerts, type StoredAlert } from '../storage/alerts/alert-store';
import type { Suppression } from '../suppression/suppression';
import type { GroupIndex } from './groups';

/** Numbers of firing alerts, for metrics. */
export interface AlertCounts {
  readonly active: number;
  readonly suppressed: number;
}

/** Counts firing alerts. Silenced and inhibited ones count as suppressed; time intervals are ignored. */
export function countAlerts(alerts: Iterable<StoredAlert>, suppression: Suppression, nowMs: number): AlertCounts {
  const counts = { active: 0, suppressed: 0 };
  for (const alert of alerts) {
    if (isResolved(alert, nowMs)) continue;
    const isSuppressed = suppression.silencedBy(alert).length > 0 || suppression.inhibitedBy(alert) !== null;
    counts[isSuppressed ? 'suppressed' : 'active']++;
  }
  return counts;
}

/** Yields the numbers of active and suppressed firing alerts for each alert group. */
export function* countAlertsByGroup(
  alerts: Pick<AlertView, 'get'>,
  groups: Pick<GroupIndex, 'groups' | 'members'>,
  suppression: Suppression,
  nowMs: number,
): Generator<AlertCounts & { readonly groupKey: string }> {
  for (const { id, key } of groups.groups()) {
    const members = getAlerts(alerts, groups.members(id));
    yield { groupKey: key, ...countAlerts(members, suppression, nowMs) };
  }
}
