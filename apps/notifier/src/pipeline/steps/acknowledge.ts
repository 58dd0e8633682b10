import type { StoredAlert } from '../../alerts/alert-store';
import type {
  DeliveredNotification,
  NotificationRecord,
  NotifyVerdict,
  PendingNotification,
} from '../../notifications/notification-record';
import { summarize } from '../../on-call/acknowledgement';
import { canAcknowledgeSome } from '../../receivers/integration-kinds';
import { type Draft, forEachDraft, type SortedMembers } from './flush';
import { addedAlerts, openAlerts } from './notify-of-changes';

/** Everybody who was notified of an alert learns once who works on it, and once if nobody does any more. */
export const acknowledge = forEachDraft((draft, { members }) => {
  const { integration, record, firing } = draft;
  const { kind, isOwn, ignoresAcknowledgements } = integration;
  if (ignoresAcknowledgements) return draft;
  const unreported = unreportedFor(kind, record.lastNotified, members);
  // A PagerDuty incident would ring at once. If it belongs to an escalation step, it is called at that step.
  const outdated = isOwn || canAcknowledgeSome(kind) ? outdatedFor(record, members) : [];
  const verdict = decideAcknowledgement(draft.verdict, record.lastNotified, {
    hasUnreported: unreported.length > 0,
    isOutdated: outdated.length > 0,
  });
  if (verdict === 'acknowledged') return acknowledgementDraft(draft, unreported, members);
  return { ...draft, verdict, acknowledged: learnedFrom(draft, firing, outdated, members) };
});

interface AcknowledgementNews {
  /** Whether somebody has acknowledged an alert that the receiver was notified of, and the receiver does not know that. */
  readonly hasUnreported: boolean;
  /** Whether the receiver believes that somebody works on a firing alert although nobody does. */
  readonly isOutdated: boolean;
}

/** What acknowledgements change about a verdict. Other changes come first: they say who works on which alerts. */
export function decideAcknowledgement<Verdict extends NotifyVerdict>(
  verdict: Verdict,
  lastNotified: DeliveredNotification | null,
  { hasUnreported, isOutdated }: AcknowledgementNews,
): Verdict | 'acknowledged' | 'not acknowledged' {
  const isQuiet = verdict === 'none' || verdict === 'repeat interval elapsed';
  if (lastNotified === null || !(isQuiet || verdict === 'some alerts resolved')) return verdict;
  if (isOutdated && isQuiet) return 'not acknowledged';
  return hasUnreported ? 'acknowledged' : verdict;
}

/** The acknowledged alerts that the receiver was notified of without learning who works on them. */
function unreportedFor(
  kind: string,
  lastNotified: DeliveredNotification | null,
  { acknowledged, unacknowledged }: SortedMembers,
): readonly StoredAlert[] {
  if (acknowledged.size === 0 || (unacknowledged.length > 0 && !canAcknowledgeSome(kind))) return [];
  const known = lastNotified?.acknowledged ?? {};
  const firing = [...acknowledged.keys()];
  const added = new Set(addedAlerts(lastNotified, firing));
  return firing.filter((alert) => !added.has(alert) && known[alert.fingerprint] !== acknowledged.get(alert)?.atMs);
}

/** The alerts on which nobody works although the receiver may believe that somebody does. */
export function outdatedFor(
  { lastNotified, pending }: NotificationRecord,
  { unacknowledged }: Pick<SortedMembers, 'unacknowledged'>,
): readonly StoredAlert[] {
  if (lastNotified?.acknowledged === undefined && pending?.acknowledged === undefined) return [];
  // The receiver may be getting the pending notification at this moment. The next delivery knows whether it did.
  const known = { ...lastNotified?.acknowledged, ...pending?.acknowledged };
  return openAlerts(lastNotified, unacknowledged).filter(({ fingerprint }) => known[fingerprint] !== undefined);
}

/** See `PendingNotification.acknowledged`. `firing`: the alerts of the notification. */
export function learnedFrom(
  { integration: { kind, ignoresAcknowledgements }, record: { lastNotified } }: Pick<Draft, 'integration' | 'record'>,
  firing: readonly StoredAlert[],
  outdated: readonly StoredAlert[],
  { acknowledged, unacknowledged }: SortedMembers,
): PendingNotification['acknowledged'] {
  if (ignoresAcknowledgements) return undefined;
  // An incident for all alerts is acknowledged by notifications of that only, and stays so until there is another alert.
  const staysAcknowledged = unacknowledged.length === 0 && lastNotified?.acknowledged !== undefined;
  const taken = (canAcknowledgeSome(kind) || staysAcknowledged ? firing : []).flatMap((alert) => {
    const atMs = acknowledged.get(alert)?.atMs;
    return atMs === undefined ? [] : [[alert.fingerprint, atMs] as const];
  });
  const learned = [...taken, ...outdated.map(({ fingerprint }) => [fingerprint, null] as const)];
  return learned.length === 0 ? undefined : Object.fromEntries<number | null>(learned);
}

/** Without resolved alerts: the next notification is about them. */
function acknowledgementDraft(draft: Draft, unreported: readonly StoredAlert[], members: SortedMembers): Draft {
  const { acknowledged, unacknowledged, notified } = members;
  const acknowledgement = summarize(unreported.flatMap((alert) => acknowledged.get(alert) ?? []));
  const known = openAlerts(draft.record.lastNotified, draft.firing);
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
        ...(unacknowledged.length > 0 && { unacknowledged: unacknowledged.map(({ labels }) => labels) }),
        ...(known.length > unreported.length && { knownAlerts: known.map(notified) }),
      },
    }),
  };
}
