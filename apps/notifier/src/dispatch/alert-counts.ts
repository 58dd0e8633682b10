import { forEachInSlices, type Sliced } from '@tocsin/common/time/slices';
import { isResolved } from '@tocsin/labels/alert';
import { type AlertView, getAlerts, type StoredAlert } from '../storage/alerts/alert-store';
import type { Suppression } from '../suppression/suppression';
import type { GroupIndex } from './groups';

/** Numbers of firing alerts, for metrics. */
export interface AlertCounts {
  readonly active: number;
  readonly suppressed: number;
}

/** The numbers of firing alerts in one group. */
export interface GroupAlertCounts extends AlertCounts {
  readonly groupKey: string;
}

type AlertSuppression = Pick<Suppression, 'silencedBy' | 'inhibitedBy'>;

/** Counts firing alerts. Silenced and inhibited ones count as suppressed; time intervals are ignored. */
export function* countAlerts(
  alerts: readonly StoredAlert[],
  suppression: AlertSuppression,
  nowMs: number,
): Sliced<AlertCounts> {
  const counts = { active: 0, suppressed: 0 };
  yield* forEachInSlices(alerts, (alert) => {
    if (isResolved(alert, nowMs)) return;
    const isSuppressed = suppression.silencedBy(alert).length > 0 || suppression.inhibitedBy(alert) !== null;
    counts[isSuppressed ? 'suppressed' : 'active']++;
  });
  return counts;
}

/** Returns the numbers of active and suppressed firing alerts for each alert group. */
export function* countAlertsByGroup(
  alerts: Pick<AlertView, 'get'>,
  groups: Pick<GroupIndex, 'groups' | 'members'>,
  suppression: AlertSuppression,
  nowMs: number,
): Sliced<GroupAlertCounts[]> {
  const counts: GroupAlertCounts[] = [];
  // The copy keeps groups that arrive during a pause from prolonging the count.
  for (const { id, key } of Array.from(groups.groups())) {
    const members = getAlerts(alerts, groups.members(id));
    counts.push({ groupKey: key, ...(yield* countAlerts(members, suppression, nowMs)) });
    yield;
  }
  return counts;
}
