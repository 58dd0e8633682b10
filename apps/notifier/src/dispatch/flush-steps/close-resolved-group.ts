import type { FlushState, NotificationDraft } from './flush';

/**
 * The flush step that lets an update to a person remove a group whose alerts have all resolved, as a notification to the
 * group's own receiver does. The delivery that finishes last removes the group, so its next alert waits for
 * `group_wait` instead of `group_interval`.
 *
 * An early flush leaves the group in place, because it may notify only some people.
 */
export function closeResolvedGroup(flush: FlushState): FlushState {
  const { context, members, drafts } = flush;
  if (members.firing.length + members.suppressedFiring.length > 0 || context.isEarly) return flush;
  const close = (draft: NotificationDraft): NotificationDraft => {
    const listed = new Set(draft.resolved);
    const unlisted = context.members.filter((alert) => !listed.has(alert));
    const ended = unlisted.map(({ fingerprint, version, endsAtMs }) => ({ fingerprint, version, endsAtMs }));
    return { ...draft, withheld: { ...draft.withheld, firing: false, ended } };
  };
  return { ...flush, drafts: drafts.map((draft) => (draft.integration.isOwn ? draft : close(draft))) };
}
