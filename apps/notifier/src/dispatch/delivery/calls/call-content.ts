import { indexBy } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { isResolved } from '@tocsin/labels/alert';
import { getSeverityRank } from '@tocsin/labels/severity';
import type { StoredAlert } from '../../../storage/alerts/alert-store';
import type { Notification } from '../../../receivers/integration';
import type { NotifiedAlert } from '../../../storage/notifications/notification-record';
import { findSuppressed, type Suppression } from '../../../suppression/suppression';
import type { GroupOnCall } from '../../flush-steps/flush';
import type { GroupIndex } from '../../groups';
import type { Delivery } from '../delivery-report.service';

/** One group's page in a phone call. */
export interface CallPart {
  readonly delivery: Delivery;
  /** Lists only open alerts, and at least one. */
  readonly notification: Notification;
}

/** The alerts of a waiting page that are no longer open, by fingerprint. */
export interface ClosedAlerts {
  readonly resolvedOrSuppressed: ReadonlySet<string>;
  readonly acknowledged: ReadonlySet<string>;
}

/** What decides whether an alert is open. */
interface OpenAlertsState {
  readonly groups: Pick<GroupIndex, 'listGroupsForAlert'>;
  readonly suppression: Suppression;
  readonly getOnCall: (groupId: string) => Pick<GroupOnCall, 'findAcknowledgement'>;
}

/**
 * Returns which of a group's alerts aren't open at `nowMs`. If a route edit has moved an alert out of the group while
 * its page was waiting, the groups that it is in now decide.
 */
export function findClosedAlerts(
  groupId: string,
  alerts: readonly StoredAlert[],
  { groups, suppression, getOnCall }: OpenAlertsState,
  nowMs: number,
): ClosedAlerts {
  const resolvedOrSuppressed = new Set<string>();
  const acknowledged = new Set<string>();
  for (const alert of alerts) {
    const routed = groups.listGroupsForAlert(alert);
    const own = routed.filter(({ id }) => id === groupId);
    const current = own.length > 0 ? own : routed;
    const isAcknowledgedIn = (id: string): boolean => getOnCall(id).findAcknowledgement(alert, nowMs) !== null;
    if (
      isResolved(alert, nowMs) ||
      current.every(({ route }) => findSuppressed([alert], route, suppression).size > 0)
    ) {
      resolvedOrSuppressed.add(alert.fingerprint);
    } else if (isAcknowledgedIn(groupId) || current.every(({ id }) => isAcknowledgedIn(id))) {
      acknowledged.add(alert.fingerprint);
    }
  }
  return { resolvedOrSuppressed, acknowledged };
}

/**
 * Combines the pages of one call. The result lists each alert once, the most severe first, and has the group and the
 * reason of that alert's page. Among equally severe alerts, the earliest page comes first. `parts` must not be empty.
 */
export function combineCallParts(parts: readonly CallPart[]): CallPart {
  const ranked = parts
    .toSorted(ascending(({ notification }) => notification.sequence))
    .flatMap((part) => part.notification.alerts.map((alert) => ({ part, alert, rank: getSeverityRank(alert) })))
    .sort(ascending('rank'));
  const { delivery, notification } = ranked[0]!.part;
  const open = withoutDuplicates(ranked.map(({ alert }) => alert));
  return {
    // The keys act on the delivery's alerts, so it must not list any that the call leaves out.
    delivery: { ...delivery, pending: { ...delivery.pending, alerts: open } },
    notification: { ...notification, alerts: open },
  };
}

/** Lists each alert once. Several routes can match an alert, so it can be in several groups. */
function withoutDuplicates(alerts: readonly NotifiedAlert[]): NotifiedAlert[] {
  return [...indexBy(alerts, 'fingerprint').values()];
}
