import { isResolved } from '@tocsin/labels/alert';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { type NotificationRecord, listOpenFingerprints } from '../../storage/notifications/notification-record';
import {
  amendRecord,
  type NotificationDraft,
  type FlushContext,
  type FlushState,
  forEachDraft,
  toNotifiedAlert,
} from './flush';
import { filterOpenAlerts } from './notify-of-changes';

/**
 * The flush step that leaves out suppressed alerts. If all alerts are suppressed, the integration is not notified.
 * Source: Alertmanager's mute stages.
 */
export const leaveOutSuppressed = forEachDraft((draft, flush) =>
  draft.integration.isOwn ? selectAlertsForReceiver(draft, flush) : selectAlertsForPerson(draft, flush),
);

function selectAlertsForReceiver(draft: NotificationDraft, { context, members }: FlushState): NotificationDraft {
  const { suppressed } = context;
  const { firing, resolved, suppressedFiring, suppressedResolved, notified } = members;
  const alerts = () => context.members.filter(({ fingerprint }) => !suppressed.has(fingerprint)).map(notified);
  const audible = { ...draft, suppressed: members, firing, resolved, alerts };
  // A group with only unconfirmed alerts must count as muted, or it would be sent as resolved without any alerts.
  if (suppressed.size === 0 && context.unconfirmed.length === 0) return audible;
  // As in Alertmanager, a notification without firing alerts closes the whole group for the receiver. Only otherwise
  // does the receiver still consider the suppressed alerts to be firing.
  const stillOpen = firing.length === 0 ? [] : filterOpenAlerts(draft.record.lastNotified, suppressedFiring);
  const open = stillOpen.map(({ fingerprint }) => fingerprint);
  const ended = suppressedResolved.map(({ fingerprint, version, endsAtMs }) => ({ fingerprint, version, endsAtMs }));
  return {
    ...audible,
    verdict: firing.length + resolved.length === 0 ? 'muted' : 'none',
    withheld: { firing: suppressedFiring.length > 0, ...(open.length > 0 && { open }), ended },
  };
}

/**
 * Selects the alerts for an update to an on-call person: those that the person was already notified of. `escalate` adds
 * other unacknowledged alerts later.
 *
 * Acknowledged alerts are included too, because they never cause a page. Otherwise, a person who acknowledged an alert
 * before being notified of it would get "all alerts resolved" while that alert still fires.
 */
function selectAlertsForPerson(draft: NotificationDraft, flush: FlushState): NotificationDraft {
  const { context, members } = flush;
  const known = new Set(filterOpenAlerts(draft.record.lastNotified, context.members));
  if (known.size === 0) return draft;
  const isKnown = (alert: StoredAlert): boolean => known.has(alert);
  const firing = members.firing.filter((alert) => isKnown(alert) || members.acknowledged.has(alert));
  const resolved = members.resolved.filter(isKnown);
  const listed = new Set([...firing, ...resolved]);
  const open = [...known].filter((alert) => !listed.has(alert)).map(({ fingerprint }) => fingerprint);
  return {
    ...draft,
    verdict: listed.size === 0 ? 'muted' : 'none',
    suppressed: {
      suppressedFiring: members.suppressedFiring.filter(isKnown),
      suppressedResolved: members.suppressedResolved.filter(isKnown),
    },
    firing,
    resolved,
    alerts: () =>
      context.members.filter((alert) => listed.has(alert)).map((alert) => toNotifiedAlert(alert, draft, flush)),
    // An update may leave out alerts, so only `closeResolvedGroup` can tell that the group is empty.
    withheld: { firing: true, ended: [], ...(open.length > 0 && { open }) },
  };
}

/**
 * The flush step that keeps unconfirmed alerts open for a receiver that was notified of them, so that it hears of their
 * end. After a notification without them, they count as new once they are confirmed, as they would in Alertmanager.
 */
export const keepUnconfirmedAlerts = forEachDraft((draft, { context }) => {
  const { record, verdict, withheld } = draft;
  const known = filterOpenAlerts(record.lastNotified, context.unconfirmed);
  const awaited = known.filter((alert) => !isResolved(alert, context.nowMs));
  if (awaited.length === 0) return draft;
  // The target of a later escalation step may know none of the alerts that are firing now.
  if (verdict === 'all alerts resolved') return { ...draft, verdict: 'none', isPostponed: true };
  const open = [...(withheld?.open ?? []), ...awaited.map(({ fingerprint }) => fingerprint)];
  return { ...draft, withheld: { ended: [], ...withheld, firing: true, open } };
});

/**
 * Returns a contact method's record without the alerts that resolved while suppressed, or that a route edit has moved to
 * another group. Returns `record` itself if there are none.
 *
 * This group sends no resolved notification for such an alert. If the record still had it as `firing`, its next firing
 * wouldn't count as new, and would page no one. It stays in `open`, so that its end can be reported if it comes back.
 */
export function dropUntrackedAlerts(
  record: NotificationRecord,
  { integration, suppressed }: NotificationDraft,
  { members, unconfirmed }: FlushContext,
): NotificationRecord {
  const { lastNotified } = record;
  if (integration.isOwn || lastNotified === null) return record;
  const tracked = new Set(members.concat(unconfirmed).map(({ fingerprint }) => fingerprint));
  for (const { fingerprint } of suppressed.suppressedResolved) tracked.delete(fingerprint);
  const firing = lastNotified.firing.filter((fingerprint) => tracked.has(fingerprint));
  if (firing.length === lastNotified.firing.length) return record;
  return amendRecord(record, { firing, open: listOpenFingerprints(lastNotified) });
}
