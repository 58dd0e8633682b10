import { findMax } from '@tocsin/common/collections';
import { isResolved } from '@tocsin/labels/alert';
import type { Route } from '../../routing/route';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { NO_RECORD, type NotificationRecord } from '../../storage/notifications/notification-record';
import { findSuppressed, type Suppression } from '../../suppression/suppression';
import type { FlushContext } from '../flush-steps/flush';
import { decideNotification } from '../flush-steps/notify-of-changes';
import { type GroupRef, planOnCallFlush, type PlannedFlush } from '../groups';

/** An early flush is skipped if the regular one follows within this time, to avoid two notifications in a row. */
const MIN_LEAD_MS = 10_000;

/**
 * How long to wait after a silence, inhibition, or mute ends before notifying of the alerts that it suppressed. This
 * allows for a scrape and an evaluation at Prometheus's default intervals, so an alert whose cause was fixed can
 * resolve first. It also gives a script time to replace a silence.
 */
export const UNSUPPRESSED_WAIT_MS = 2 * 60_000;

/** Returns whether an early flush comes long enough before the regular one at `regularMs`. */
export function isEarlyFlushUseful(dueMs: number, regularMs: number): boolean {
  return dueMs + MIN_LEAD_MS < regularMs;
}

/**
 * Returns the early flushes that a group needs before its next regular one at `regularMs`. `nextOnCallMs` is when its
 * escalation or acknowledgements next need a flush.
 */
export function planEarlyFlushes(
  group: Pick<GroupRef, 'id' | 'route'>,
  context: Pick<FlushContext, 'members' | 'suppressed' | 'nowMs'>,
  suppression: Pick<Suppression, 'endMs'>,
  regularMs: number,
  nextOnCallMs = Infinity,
): readonly PlannedFlush[] {
  const planned = [endOfFirstSuppression(group, context, suppression, regularMs), endOfLastAlert(group, context)];
  const isNeeded = (plan: PlannedFlush | null): plan is PlannedFlush =>
    plan !== null && plan.dueMs > context.nowMs && isEarlyFlushUseful(plan.dueMs, regularMs);
  const needed = planned.filter(isNeeded);
  // A flush for a page or an acknowledgement is scheduled even if the regular flush follows shortly, so that people are
  // paged on time.
  if (nextOnCallMs >= regularMs) return needed;
  return [...needed, planOnCallFlush(group.id, nextOnCallMs)];
}

/**
 * Plans a flush for shortly after the earliest end of any alert's suppression. That flush then plans for the next end.
 */
function endOfFirstSuppression(
  { id: groupId, route }: Pick<GroupRef, 'id' | 'route'>,
  { members, suppressed, nowMs }: Pick<FlushContext, 'members' | 'suppressed' | 'nowMs'>,
  suppression: Pick<Suppression, 'endMs'>,
  regularMs: number,
): PlannedFlush | null {
  let first: PlannedFlush | null = null;
  for (const alert of suppressed.size === 0 ? [] : members) {
    const by = suppressed.get(alert.fingerprint);
    if (by === undefined || isResolved(alert, nowMs)) continue;
    const reasonAtMs = suppression.endMs(by, route, regularMs);
    const dueMs = reasonAtMs + UNSUPPRESSED_WAIT_MS;
    if (reasonAtMs > nowMs && dueMs < (first?.dueMs ?? Infinity)) first = { groupId, reasonAtMs, dueMs };
  }
  return first;
}

/** Plans a flush for `resolved_wait` after the last alert times out. Usually senders refresh the alerts before then. */
function endOfLastAlert(
  { id: groupId, route: { resolvedWaitMs } }: Pick<GroupRef, 'id' | 'route'>,
  { members }: Pick<FlushContext, 'members'>,
): PlannedFlush | null {
  if (resolvedWaitMs === null) return null;
  const reasonAtMs = findMax(members, ({ endsAtMs }) => endsAtMs);
  return { groupId, reasonAtMs, dueMs: reasonAtMs + resolvedWaitMs };
}

/** The state of a group at the time when an early flush (one between two `group_interval` ticks) becomes due. */
export interface DueEarlyFlush extends Pick<
  FlushContext,
  'members' | 'suppressed' | 'integrations' | 'records' | 'nowMs'
> {
  readonly route: Route;
  readonly reasonAtMs: number;
  /** The suppression that applied just before `reasonAtMs`. */
  readonly before: Suppression;
  /** When the regular flush is due, or when its lease ends if it is running. Null if none is scheduled. */
  readonly regularMs: number | null;
  /** Whether the flush would page someone or send an acknowledgement update. */
  readonly isOnCallDue: boolean;
}

/** What to do when a group's early flush (one between two `group_interval` ticks) becomes due. */
export type EarlyFlushStep =
  | { readonly kind: 'flush' }
  /** Send only pages and acknowledgement updates. Other changes wait for the regular flush. */
  | { readonly kind: 'flush on call' }
  /**
   * Run the regular flush now instead. All alerts have resolved, and only a regular flush can remove the group's timer.
   */
  | { readonly kind: 'flush regularly' }
  /** Do nothing now. `nextMs` is when to check again, or null if the early flush is no longer needed. */
  | { readonly kind: 'wait'; readonly nextMs: number | null };

/** Decides what to do with an early flush that is due. */
export function decideEarlyFlushStep(due: DueEarlyFlush): EarlyFlushStep {
  const { nowMs, regularMs, isOnCallDue } = due;
  if (haveAllResolved(due)) return { kind: 'flush regularly' };
  const isMissing = isNotificationMissing(due);
  if (isMissing && (regularMs === null || isEarlyFlushUseful(nowMs, regularMs))) return { kind: 'flush' };
  if (isOnCallDue) return { kind: 'flush on call' };
  return { kind: 'wait', nextMs: isMissing && regularMs !== null ? Math.max(regularMs, nowMs) + 1 : null };
}

/** Whether no alert has fired for `resolved_wait`. */
function haveAllResolved({ route: { resolvedWaitMs }, members, nowMs }: DueEarlyFlush): boolean {
  return resolvedWaitMs !== null && members.every(({ endsAtMs }) => endsAtMs + resolvedWaitMs <= nowMs);
}

/** Whether a receiver still has to be notified of an alert that is no longer suppressed. */
function isNotificationMissing(due: DueEarlyFlush): boolean {
  const { route, nowMs, reasonAtMs, integrations, records } = due;
  const firing = listNoLongerSuppressed(due);
  if (firing.length === 0) return false;
  const { repeatIntervalMs } = route;
  return integrations.some(({ key, sendResolved, onMuted }) => {
    const record = records.get(key) ?? NO_RECORD;
    if (decidedAtMs(record) >= reasonAtMs) return false;
    const input = { firing, resolved: [], sendResolved, repeatIntervalMs, nowMs, onMuted };
    return decideNotification(record.lastNotified, input) !== 'none';
  });
}

/**
 * Returns the time of the flush that produced the integration's latest notification. A notification's sequence number
 * doubles as that time. `record.sequence` isn't used, because flushes that send nothing can also advance it.
 */
function decidedAtMs({ pending, lastNotified, lastFailed }: NotificationRecord): number {
  return Math.max(...[pending, lastNotified, lastFailed].map((notification) => notification?.sequence ?? 0));
}

function listNoLongerSuppressed({ route, nowMs, members, suppressed, before }: DueEarlyFlush): readonly StoredAlert[] {
  const free = members.filter((alert) => !suppressed.has(alert.fingerprint) && !isResolved(alert, nowMs));
  const suppressedBefore = findSuppressed(free, route, before);
  return free.filter(({ fingerprint }) => suppressedBefore.has(fingerprint));
}
