import { wasSetAhead } from '@tocsin/common/time/set-back';
import { labelHash } from '@tocsin/labels/label-hash';
import {
  type DeliveredNotification,
  type NotifyVerdict,
  openFingerprints,
} from '../../notifications/notification-record';
import { type LabelledAlert, suppressorText } from '../../notifications/suppression';
import type { OnMuted } from '../../routing/route';
import { type Draft, type Flush, forEachDraft, isTooEarly } from './flush';

/** An integration is notified of the first alerts, of new ones and of resolved ones. */
export const notifyOfChanges = forEachDraft((draft, flush) =>
  draft.verdict === 'none' && !isTooEarly(draft, flush) ? withChanges(draft, flush) : draft,
);

function withChanges(draft: Draft, { context: { nowMs, group, describe } }: Flush): Draft {
  const { integration, record, firing, resolved, closedBy } = draft;
  const { sendResolved, onMuted, isOwn } = integration;
  const { repeatIntervalMs } = group;
  const input = { firing, resolved, sendResolved, repeatIntervalMs, nowMs, onMuted };
  const verdict = decideChange(record.lastNotified, input);
  // People are called for new alerts.
  if (!isOwn && (verdict === 'first notification' || verdict === 'new alerts added')) return draft;
  if (verdict !== 'all alerts resolved' || closedBy === undefined) return { ...draft, verdict };
  return { ...draft, verdict: `muted by ${suppressorText(closedBy)}`, suppression: describe(closedBy) };
}

/** A group as one integration sees it at a flush. */
export interface NotifyInput {
  /** Without suppressed alerts. */
  readonly firing: readonly LabelledAlert[];
  /** Without suppressed alerts. With `on_muted: close`: the alerts that are sent as resolved, see `openAlerts`. */
  readonly resolved: readonly LabelledAlert[];
  readonly sendResolved: boolean;
  readonly repeatIntervalMs: number;
  readonly nowMs: number;
  readonly onMuted: OnMuted;
}

/** Decides whether an integration must be notified, also to repeat a notification. Source: `DedupStage.needsUpdate` of Alertmanager. */
export function decideNotification(
  lastNotified: DeliveredNotification | null,
  input: NotifyInput,
): Exclude<NotifyVerdict, 'muted'> {
  const verdict = decideChange(lastNotified, input);
  const isRepeat = verdict === 'none' && input.firing.length > 0;
  return isRepeat && isRepeatDue(lastNotified, input.repeatIntervalMs, input.nowMs)
    ? 'repeat interval elapsed'
    : verdict;
}

export function isRepeatDue(
  lastNotified: DeliveredNotification | null,
  repeatIntervalMs: number,
  nowMs: number,
): boolean {
  if (lastNotified === null) return false;
  const { atMs } = lastNotified;
  return atMs < nowMs - repeatIntervalMs || wasSetAhead(atMs, nowMs, repeatIntervalMs);
}

/** Unlike in Alertmanager, a resolved alert matters only if it is open at the receiver: nobody needs to know about the end of an alert that
 *  nobody was notified of. */
function decideChange(
  lastNotified: DeliveredNotification | null,
  { firing, resolved, onMuted, sendResolved }: NotifyInput,
): 'none' | 'first notification' | 'new alerts added' | 'some alerts resolved' | 'all alerts resolved' {
  if (lastNotified === null) return firing.length > 0 ? 'first notification' : 'none';
  if (addedAlerts(lastNotified, firing).length > 0) {
    return lastNotified.firing.length === 0 ? 'first notification' : 'new alerts added';
  }
  const hasResolved = openAlerts(lastNotified, resolved).length > 0;
  if (firing.length === 0) {
    const wasFiring = hasResolved || (onMuted !== 'close' && lastNotified.firing.length > 0);
    return wasFiring ? 'all alerts resolved' : 'none';
  }
  return sendResolved && hasResolved ? 'some alerts resolved' : 'none';
}

/** Those of the alerts that the receiver believes to be firing. */
export function openAlerts<Alert extends LabelledAlert>(
  lastNotified: DeliveredNotification | null,
  alerts: readonly Alert[],
): Alert[] {
  const open = openFingerprints(lastNotified);
  return open.length === 0 || alerts.length === 0 ? [] : alerts.filter(isIn(open, lastNotified));
}

/** Those of the firing alerts that the last notification did not have as firing. */
export function addedAlerts<Alert extends LabelledAlert>(
  lastNotified: DeliveredNotification | null,
  firing: readonly Alert[],
): readonly Alert[] {
  if (lastNotified === null) return firing;
  const isKnown = isIn(lastNotified.firing, lastNotified);
  return firing.filter((alert) => !isKnown(alert));
}

/** Returns a test whether an alert is in `list`, one of the lists of `lastNotified`. */
function isIn(list: readonly string[], lastNotified: DeliveredNotification | null): (alert: LabelledAlert) => boolean {
  const set = list.length > MAX_LIST_SEARCH ? new Set(list) : null;
  const has = (id: string): boolean => set?.has(id) ?? list.includes(id);
  if (lastNotified?.hashing === undefined) return ({ fingerprint }) => has(fingerprint);
  return ({ fingerprint, labels }) => has(fingerprint) || has(labelHash(labels));
}

/** Longer lists are searched faster as a set. */
const MAX_LIST_SEARCH = 8;

/** The group's receiver is notified again after `repeat_interval`, unless somebody works on all alerts. For people, the steps of their
 *  policy decide. */
export const repeat = forEachDraft((draft, flush) => {
  const { record, firing, verdict, integration } = draft;
  const { unacknowledged } = flush.members;
  if (verdict !== 'none' || !integration.isOwn || firing.length === 0 || unacknowledged.length === 0) return draft;
  const { group, nowMs } = flush.context;
  const isDue = !isTooEarly(draft, flush) && isRepeatDue(record.lastNotified, group.repeatIntervalMs, nowMs);
  return isDue ? { ...draft, verdict: 'repeat interval elapsed' } : draft;
});
