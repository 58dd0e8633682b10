import { type NotifyVerdict, listOpenFingerprints } from '../../storage/notifications/notification-record';
import { type FlushState, forEachDraft, type NotificationDraft } from './flush';

/** The reasons for which a phone rings when it is a route's own receiver. */
const RINGING_VERDICTS: ReadonlySet<NotifyVerdict> = new Set([
  'first notification',
  'new alerts added',
  'repeat interval elapsed',
]);

/** The flush step that drops all updates for integrations that can't be quiet, such as a phone. */
export const dropUpdates = forEachDraft((draft, flush) => {
  const { integration, page, keepsPending, verdict } = draft;
  if (!integration.takesOnlyPages || keepsPending || page !== undefined) return draft;
  if (integration.isOwn && RINGING_VERDICTS.has(verdict) && flush.members.unacknowledged.length > 0) return draft;
  return forgetResolved({ ...draft, verdict: verdict === 'muted' ? verdict : 'none' }, flush);
});

/**
 * Removes resolved alerts from the record of the last notification, as their update would have. They can then leave the
 * group, and count as new if they fire again.
 */
function forgetResolved(draft: NotificationDraft, { context, members }: FlushState): NotificationDraft {
  const { lastNotified } = draft.record;
  if (lastNotified === null || context.isEarly) return draft;
  const remaining = [...members.firing, ...members.suppressedFiring, ...context.unconfirmed];
  const current = new Set(remaining.map(({ fingerprint }) => fingerprint));
  const before = listOpenFingerprints(lastNotified);
  const resolved = before.filter((fingerprint) => !current.has(fingerprint));
  if (resolved.length === 0) return draft;
  const firing = lastNotified.firing.filter((fingerprint) => current.has(fingerprint));
  const open = before.filter((fingerprint) => current.has(fingerprint));
  const { sentAtMs = lastNotified.atMs } = lastNotified;
  return { ...draft, amendment: { ...draft.amendment, firing, open, resolved, sentAtMs } };
}
