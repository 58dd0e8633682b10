import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import { labelHash } from '@tocsin/labels/label-hash';
import type { OnMuted } from '../../routing/route';
import {
  type DeliveredNotification,
  type NotifyVerdict,
  listOpenFingerprints,
} from '../../storage/notifications/notification-record';
import { type LabelledAlert, formatSuppressor } from '../../suppression/suppression';
import { type NotificationDraft, type FlushState, forEachDraft, mustWaitForRegularFlush } from './flush';

/** The flush step that notifies an integration of a new group, of new alerts, and of resolved alerts. */
export const notifyOfChanges = forEachDraft((draft, flush) =>
  draft.verdict === 'none' && !mustWaitForRegularFlush(draft, flush) ? withChanges(draft, flush) : draft,
);

function withChanges(draft: NotificationDraft, { context: { nowMs, group, describe } }: FlushState): NotificationDraft {
  const { integration, record, firing, resolved, closedBy } = draft;
  const { sendResolved, onMuted } = integration;
  const { repeatIntervalMs } = group;
  const input = { firing, resolved, sendResolved, repeatIntervalMs, nowMs, onMuted };
  const verdict = decideChange(record.lastNotified, input);
  if (verdict !== 'all alerts resolved' || closedBy === undefined) return { ...draft, verdict };
  return { ...draft, verdict: `muted by ${formatSuppressor(closedBy)}`, suppression: describe(closedBy) };
}

/** The alerts and settings that decide whether a flush notifies one integration. */
export interface NotifyInput {
  /** The firing alerts that are not suppressed. */
  readonly firing: readonly LabelledAlert[];
  /** The resolved alerts that are not suppressed. With `on_muted: close`, all alerts that are sent as resolved. */
  readonly resolved: readonly LabelledAlert[];
  readonly sendResolved: boolean;
  readonly repeatIntervalMs: number;
  readonly nowMs: number;
  readonly onMuted: OnMuted;
}

/**
 * Returns why an integration must be notified, including repeats, or `none`. Source: Alertmanager's
 * `DedupStage.needsUpdate`.
 */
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

/**
 * Returns whether `repeat_interval` has passed since the last notification. Also true if that notification's time is
 * far in the future, because the clock was set back.
 */
function isRepeatDue(lastNotified: DeliveredNotification | null, repeatIntervalMs: number, nowMs: number): boolean {
  if (lastNotified === null) return false;
  const { atMs } = lastNotified;
  return atMs < nowMs - repeatIntervalMs || isImplausiblyInFuture(atMs, nowMs, repeatIntervalMs);
}

/**
 * Returns what has changed since the last notification. As in Alertmanager, an alert that fired and resolved between
 * two flushes counts as a change if another alert of its group is firing.
 */
function decideChange(
  lastNotified: DeliveredNotification | null,
  { firing, resolved, onMuted, sendResolved }: NotifyInput,
): 'none' | 'first notification' | 'new alerts added' | 'some alerts resolved' | 'all alerts resolved' {
  if (lastNotified === null) return firing.length > 0 ? 'first notification' : 'none';
  if (filterAddedAlerts(lastNotified, firing).length > 0) {
    return lastNotified.firing.length === 0 ? 'first notification' : 'new alerts added';
  }
  const hasOpenResolved = filterOpenAlerts(lastNotified, resolved).length > 0;
  if (firing.length === 0) {
    const wasFiring = hasOpenResolved || (onMuted !== 'close' && lastNotified.firing.length > 0);
    return wasFiring ? 'all alerts resolved' : 'none';
  }
  if (!sendResolved || resolved.length === 0) return 'none';
  const hasNewResolved = hasOpenResolved || !resolved.every(isIn(lastNotified.resolved, lastNotified));
  return hasNewResolved ? 'some alerts resolved' : 'none';
}

/** Returns the *open* alerts among `alerts`: the receiver was told that they fire, and not yet that they resolved. */
export function filterOpenAlerts<Alert extends LabelledAlert>(
  lastNotified: DeliveredNotification | null,
  alerts: readonly Alert[],
): Alert[] {
  const open = listOpenFingerprints(lastNotified);
  return open.length === 0 || alerts.length === 0 ? [] : alerts.filter(isIn(open, lastNotified));
}

/** Returns the alerts in `firing` that the last notification didn't list as firing. */
export function filterAddedAlerts<Alert extends LabelledAlert>(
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

/**
 * The flush step that notifies the group's receiver again after `repeat_interval`. Repeated pages to on-call people are
 * handled by `escalate` instead.
 *
 * Acknowledged alerts cause no repeat, unless the integration ignores acknowledgements. Neither do alerts that their
 * sender has stopped sending, so that notifications to a dead man's switch stop when its alert stops arriving.
 */
export const repeatNotification = forEachDraft((draft, flush) => {
  const { record, firing, verdict, integration } = draft;
  const { group, nowMs, getReportedEndMs } = flush.context;
  if (verdict !== 'none' || !integration.isOwn || mustWaitForRegularFlush(draft, flush)) return draft;
  if (!isRepeatDue(record.lastNotified, group.repeatIntervalMs, nowMs)) return draft;
  const repeated = integration.ignoresAcknowledgements ? firing : flush.members.unacknowledged;
  const isStillSent = repeated.some((alert) => getReportedEndMs(alert) > nowMs);
  return isStillSent ? { ...draft, verdict: 'repeat interval elapsed' } : draft;
});
