import { supportsPartialAcknowledgement } from '../../receivers/integration-kinds';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import {
  type DeliveredNotification,
  type NotificationRecord,
  type NotifyVerdict,
  type PendingNotification,
  summarizeAcknowledgements,
} from '../../storage/notifications/notification-record';
import { type NotificationDraft, forEachDraft, type AlertsByState } from './flush';
import { filterAddedAlerts, filterOpenAlerts } from './notify-of-changes';

/** The flush step that sends one update when an alert is acknowledged, and one when it is unacknowledged. */
export const notifyOfAcknowledgements = forEachDraft((draft, { members }) => {
  const { integration, record, firing } = draft;
  const { kind, isOwn, ignoresAcknowledgements } = integration;
  if (ignoresAcknowledgements) return draft;
  const unreported = findUnreportedAcknowledgements(kind, record.lastNotified, members);
  // Unacknowledging a PagerDuty incident would page immediately. So if PagerDuty is a target of an escalation policy,
  // Tocsin waits until its step runs.
  const outdated =
    isOwn || supportsPartialAcknowledgement(kind) ? findOutdatedAcknowledgements(kind, record, members) : [];
  const verdict = decideAcknowledgement(draft.verdict, record.lastNotified, {
    hasUnreported: unreported.length > 0,
    isOutdated: outdated.length > 0,
  });
  if (verdict === 'acknowledged') return toAcknowledgementDraft(draft, unreported, members);
  return { ...draft, verdict, acknowledged: listReportedAcknowledgements(draft, firing, outdated, members) };
});

interface AcknowledgementChanges {
  /** Whether an alert that the receiver was notified of has been acknowledged since. */
  readonly hasUnreported: boolean;
  /** Whether the receiver was told that a firing alert is acknowledged, and it no longer is. */
  readonly isOutdated: boolean;
}

/**
 * Adjusts the decision whether to notify for acknowledgements. A notification about new alerts takes precedence,
 * because it shows the acknowledgements anyway.
 */
export function decideAcknowledgement<Verdict extends NotifyVerdict>(
  verdict: Verdict,
  lastNotified: DeliveredNotification | null,
  { hasUnreported, isOutdated }: AcknowledgementChanges,
): Verdict | 'acknowledged' | 'not acknowledged' {
  const isUnchanged = verdict === 'none' || verdict === 'repeat interval elapsed';
  if (lastNotified === null || !(isUnchanged || verdict === 'some alerts resolved')) return verdict;
  if (isOutdated && isUnchanged) return 'not acknowledged';
  return hasUnreported ? 'acknowledged' : verdict;
}

/** Returns the alerts that the receiver was notified of, but whose acknowledgement it hasn't been told about. */
function findUnreportedAcknowledgements(
  kind: string,
  lastNotified: DeliveredNotification | null,
  { acknowledged, unacknowledged }: AlertsByState,
): readonly StoredAlert[] {
  if (acknowledged.size === 0 || (unacknowledged.length > 0 && !supportsPartialAcknowledgement(kind))) return [];
  const known = lastNotified?.acknowledged ?? {};
  const firing = [...acknowledged.keys()];
  const added = new Set(filterAddedAlerts(lastNotified, firing));
  return firing.filter((alert) => !added.has(alert) && known[alert.fingerprint] !== acknowledged.get(alert)?.atMs);
}

/** Returns the unacknowledged alerts that the receiver may still show as acknowledged. */
export function findOutdatedAcknowledgements(
  kind: string,
  { lastNotified, pending }: NotificationRecord,
  { unacknowledged }: Pick<AlertsByState, 'unacknowledged'>,
): readonly StoredAlert[] {
  if (lastNotified?.acknowledged === undefined && pending?.acknowledged === undefined) return [];
  // Include the pending notification, because it may be arriving at the receiver right now. The delivery checks again
  // before it sends anything.
  const known = { ...lastNotified?.acknowledged, ...pending?.acknowledged };
  return filterOpenAlerts(lastNotified, unacknowledged).filter(({ fingerprint }) =>
    showsAsAcknowledged(kind, known, fingerprint),
  );
}

/**
 * Returns whether a receiver that knows of these acknowledgements shows an alert as acknowledged. An incident is
 * acknowledged as a whole, even for the alerts that were suppressed or resolved at the time.
 */
export function showsAsAcknowledged(
  kind: string,
  known: PendingNotification['acknowledged'],
  fingerprint: string,
): boolean {
  return known !== undefined && (!supportsPartialAcknowledgement(kind) || known[fingerprint] !== undefined);
}

/**
 * Returns what a notification of `firing` tells the receiver about acknowledgements: the time of each by fingerprint,
 * or null for an unacknowledged alert. Undefined if it tells nothing.
 */
export function listReportedAcknowledgements(
  { integration: { kind, ignoresAcknowledgements } }: Pick<NotificationDraft, 'integration'>,
  firing: readonly StoredAlert[],
  outdated: readonly StoredAlert[],
  { acknowledged }: AlertsByState,
): PendingNotification['acknowledged'] {
  if (ignoresAcknowledgements) return undefined;
  // Only an acknowledgement update acknowledges an incident.
  const taken = (supportsPartialAcknowledgement(kind) ? firing : []).flatMap((alert) => {
    const atMs = acknowledged.get(alert)?.atMs;
    return atMs === undefined ? [] : [[alert.fingerprint, atMs] as const];
  });
  const reported = [...taken, ...outdated.map(({ fingerprint }) => [fingerprint, null] as const)];
  return reported.length === 0 ? undefined : Object.fromEntries<number | null>(reported);
}

/**
 * Turns the notification planned for an integration into an acknowledgement update. Resolved alerts are left for the
 * next notification.
 */
function toAcknowledgementDraft(
  draft: NotificationDraft,
  unreported: readonly StoredAlert[],
  members: AlertsByState,
): NotificationDraft {
  const { acknowledged, unacknowledged, notified } = members;
  const acknowledgement = summarizeAcknowledgements(unreported.flatMap((alert) => acknowledged.get(alert) ?? []));
  const known = filterOpenAlerts(draft.record.lastNotified, draft.firing);
  return {
    ...draft,
    verdict: 'acknowledged',
    withheld: undefined,
    firing: unreported,
    resolved: [],
    alerts: () => unreported.map(notified),
    acknowledged: Object.fromEntries(
      unreported.map((alert) => [alert.fingerprint, acknowledged.get(alert)?.atMs ?? null]),
    ),
    ...(acknowledgement && {
      acknowledgement: {
        ...acknowledgement,
        ...(unacknowledged.length > 0 && { unacknowledged: unacknowledged.map(notified) }),
        ...(known.length > unreported.length && { knownAlerts: known.map(notified) }),
      },
    }),
  };
}
