import { forEachDraft, isTooEarly } from './flush';
import { isRepeatDue } from './notify-of-changes';

/** The group's receiver is notified again after `repeat_interval`, unless somebody works on all alerts. For people, the steps of their
 *  policy decide. */
export const repeat = forEachDraft(
  () => true,
  (draft, flush) => {
    const { record, firing, verdict, integration } = draft;
    const { unacknowledged } = flush.members;
    if (verdict !== 'none' || !integration.isOwn || firing.length === 0 || unacknowledged.length === 0) return draft;
    const { group, nowMs } = flush.context;
    const isDue = !isTooEarly(draft, flush) && isRepeatDue(record.lastNotified, group.repeatIntervalMs, nowMs);
    return isDue ? { ...draft, verdict: 'repeat interval elapsed' } : draft;
  },
);
