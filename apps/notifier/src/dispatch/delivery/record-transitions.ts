import { unique } from '@tocsin/common/collections';
import { filterEntries, hasEntries } from '@tocsin/common/records';
import type { TextMap } from '@tocsin/go/maps';
import { labelHash } from '@tocsin/labels/label-hash';
import { listAlertNames } from '../../receivers/templates/alert-texts';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { ExpandedNotification } from '../../storage/notifications/alert-references';
import { combineNotifications, isLater } from '../../storage/notifications/combine-notifications';
import { isShortRateLimit, type FailedOutcome, getRequestedWaitMs } from '../../receivers/delivery';
import type { Integration } from '../../receivers/integration';
import {
  amendNotification,
  assumeUnconfirmedNotification,
  isAssumed,
} from '../../storage/notifications/amend-notification';
import {
  type DeliveredNotification,
  type Failover,
  failPending,
  findAnnouncedAcknowledgement,
  isInterrupted,
  isNotifiedAsFiring,
  isNotifiedAsNoData,
  isOverdue,
  isUntried,
  type NotificationRecord,
  type NotifiedAlert,
  type NotifyReason,
  listOpenFingerprints,
  type PendingNotification,
  type ReceiverData,
  wasDelayedByRateLimit,
} from '../../storage/notifications/notification-record';
import { inheritFailover } from '../failover/failover';
import { decideAcknowledgement, showsAsAcknowledged } from '../flush-steps/notify-of-acknowledgements';
import { decideNotification, filterOpenAlerts } from '../flush-steps/notify-of-changes';
import { getRetryDelayMs } from './retries/backoff';
import { clearUnfinished } from './unfinished-attempts';

/** What to do when a delivery becomes due: send the notification, or only update its record in the notification log. */
export type DeliveryStep =
  | { kind: 'nothing' }
  /** Store `next` and send nothing. `unsent` is the resolved notification that `send_resolved: false` held back. */
  | { kind: 'cancelled' | 'superseded' | 'expired'; next: NotificationRecord; unsent?: ExpandedNotification }
  /** Store `next`, send nothing, and flush the group again. */
  | { kind: 'interrupted'; next: NotificationRecord; pending: PendingNotification }
  | { kind: 'send'; pending: ExpandedNotification; alerts: readonly NotifiedAlert[] };

/**
 * Decides whether the pending notification is still needed, because an attempt for an older one may have succeeded
 * since the flush.
 *
 * `startedAtMs` is when this notifier started, and `heldBackUntilMs` is the end of the last wait for a rate limit.
 */
export function decideDeliveryStep(
  record: NotificationRecord<NotifiedAlert>,
  { kind, sendResolved }: Pick<Integration, 'kind' | 'sendResolved'>,
  nowMs: number,
  startedAtMs = 0,
  heldBackUntilMs = -Infinity,
): DeliveryStep {
  const { pending, lastNotified } = record;
  if (pending === null) {
    return record.isCancelled ? { kind: 'cancelled', next: { ...record, isCancelled: false } } : { kind: 'nothing' };
  }
  const { onMuted = 'ignore', decidedAtMs } = pending;
  const firing = pending.alerts.filter(isNotifiedAsFiring);
  const ended = pending.alerts.filter((alert) => !isNotifiedAsFiring(alert));
  const resolved = onMuted === 'close' ? filterOpenAlerts(lastNotified, ended) : ended;
  const { repeatIntervalMs } = pending.group;
  const input = { firing, resolved, sendResolved, repeatIntervalMs, nowMs: decidedAtMs, onMuted };
  const usual = decideNotification(lastNotified, input);
  const isOnCall = pending.kind === 'page' || pending.kind === 'acknowledgement' || pending.acknowledged !== undefined;
  const verdict = isOnCall ? withOnCall(usual, kind, pending, lastNotified) : usual;
  if (verdict === 'none') return { kind: 'superseded', next: { ...record, pending: null } };
  // A page can wait for a limit beyond its deadline, so a notifier that has just started must leave it in the queue.
  const isQueuedPage = pending.kind === 'page' && wasDelayedByRateLimit(pending, heldBackUntilMs);
  if (isInterrupted(pending, startedAtMs, nowMs) && !isQueuedPage)
    return { kind: 'interrupted', next: { ...record, pending: null }, pending };
  // Each notifier gets its request in the first round. Otherwise, the next flush could start with a broken one again.
  const isTakingOver = pending.attempts === 0 && (pending.failover?.failures.length ?? 0) > 0;
  if (isOverdue(pending, heldBackUntilMs, nowMs) && !isTakingOver)
    return { kind: 'expired', next: failPending(record, pending, nowMs) };
  const sent = sendResolved ? [...firing, ...resolved] : firing;
  if (sent.length === 0) {
    // This counts as delivered, but since nothing was sent, an earlier failed notification is kept.
    const next = { ...applyDelivery(record, pending, nowMs), lastFailed: record.lastFailed };
    const unsent = { ...pending, reason: getReasonToSend(verdict, pending, lastNotified) };
    return { kind: 'superseded', next, ...(ended.length > 0 && { unsent }) };
  }
  const alerts = sent.length === pending.alerts.length ? pending.alerts : onlyThese(pending.alerts, new Set(sent));
  const reason = getReasonToSend(verdict, { reason: pending.reason, alerts }, lastNotified);
  // Time spent waiting for a rate limit before the first attempt extends the deadline.
  const hasWaited = isUntried(pending) && wasDelayedByRateLimit(pending, heldBackUntilMs);
  if (!hasWaited) return { kind: 'send', pending: { ...pending, reason }, alerts };
  const queuedMs = Math.max(0, nowMs - decidedAtMs);
  return { kind: 'send', pending: { ...pending, reason, queuedMs, deadlineMs: pending.deadlineMs + queuedMs }, alerts };
}

/**
 * Returns the reason to send with a notification. Alerts that timed out with no data are never reported as resolved.
 */
export function getReasonToSend(
  verdict: NotifyReason,
  { reason, alerts }: Pick<ExpandedNotification, 'reason' | 'alerts'>,
  lastNotified: DeliveredNotification | null,
): NotifyReason {
  if (verdict === 'some alerts resolved') return alerts.some(isNotifiedAsNoData) ? 'no data' : verdict;
  if (verdict !== 'all alerts resolved') return verdict;
  // Only the flush knew that these alerts are sent as resolved because they are suppressed, so keep its reason.
  if (reason.startsWith('muted by')) return reason;
  return hasEntries(updateNoDataAlerts(alerts, lastNotified)) ? 'no data' : verdict;
}

/**
 * The maximum number of timed-out alerts that a record remembers in `withoutData`. The list would otherwise grow
 * forever in a group that never stops firing.
 */
const MAX_WITHOUT_DATA = 1_000;

/**
 * Returns the alerts that the receiver will know as timed out with no data after it gets a notification of `alerts`.
 * The result maps fingerprints to alert names.
 */
function updateNoDataAlerts(alerts: readonly NotifiedAlert[], previous: DeliveredNotification | null): TextMap {
  const names = new Map(Object.entries(previous?.withoutData ?? {}));
  for (const alert of alerts) {
    if (!isNotifiedAsNoData(alert)) names.delete(alert.fingerprint);
    else if (names.size < MAX_WITHOUT_DATA) names.set(alert.fingerprint, listAlertNames([alert]).join());
  }
  return Object.fromEntries(names);
}

function onlyThese(alerts: readonly NotifiedAlert[], wanted: ReadonlySet<NotifiedAlert>): readonly NotifiedAlert[] {
  return alerts.filter((alert) => wanted.has(alert));
}

/**
 * Adjusts the usual decision whether to notify (`verdict`), so that an undelivered page or acknowledgement update is
 * still sent even if the alerts haven't changed.
 */
function withOnCall(
  verdict: ReturnType<typeof decideNotification>,
  kind: string,
  pending: PendingNotification,
  lastNotified: DeliveredNotification | null,
): ReturnType<typeof decideNotification> {
  const known = lastNotified?.acknowledged;
  const reported = Object.entries(pending.acknowledged ?? {});
  const isAcknowledgement = findAnnouncedAcknowledgement(pending) !== undefined;
  const decided = decideAcknowledgement(verdict, lastNotified, {
    hasUnreported: isAcknowledgement && reported.some(([name, atMs]) => known?.[name] !== atMs),
    isOutdated: reported.some(([name, atMs]) => atMs === null && showsAsAcknowledged(kind, known, name)),
  });
  const isUndeliveredPage = pending.kind === 'page' && pending.pagedAtMs !== lastNotified?.pagedAtMs;
  if (decided === 'none' && isUndeliveredPage) return pending.reason;
  return decided === 'repeat interval elapsed' && isAcknowledgement ? 'none' : decided;
}

/**
 * Returns the record after the receiver accepted `delivered` at `nowMs`, even if a later flush has replaced it.
 * `previous` is the last notification that was known when the attempt started.
 */
export function applyDelivery(
  record: NotificationRecord,
  delivered: ExpandedNotification,
  nowMs: number,
  receiverData: ReceiverData = getReceiverData(delivered, record.lastNotified),
  previous: DeliveredNotification | null = record.lastNotified,
  fallbackReason?: string,
): NotificationRecord {
  const { sequence } = delivered;
  const { pending, lastNotified, lastFailed } = record;
  const next = {
    ...clearUnfinished(record),
    pending: pending?.sequence === sequence ? null : pending,
    lastFailed: lastFailed !== null && lastFailed.sequence > sequence ? lastFailed : null,
  };
  if (lastNotified !== null && !isBefore(lastNotified, sequence, nowMs)) {
    return applyOvertakenDelivery(next, lastNotified, delivered, nowMs);
  }
  const {
    fallbackReason: _,
    missedRecipients: __,
    ...plain
  } = toDeliveredNotification(delivered, lastNotified, nowMs, receiverData);
  const notified = fallbackReason === undefined ? plain : { ...plain, fallbackReason };
  // Another notifier, which is or was in outage mode, may have notified the receiver during this attempt.
  const hasOverlapped = lastNotified !== null && isLater(lastNotified, previous);
  return { ...next, lastNotified: hasOverlapped ? combineNotifications(lastNotified, notified) : notified };
}

/** Compares by sequence number, then by time, because two notifiers in outage mode may use the same number. */
function isBefore(notification: DeliveredNotification, sequence: number, atMs: number): boolean {
  return notification.sequence === sequence ? notification.atMs < atMs : notification.sequence < sequence;
}

/**
 * Returns the record for the case that a newer notification (`later`) was recorded before the older `delivered`. The
 * receiver may have gotten the two in either order. `later` overrides `delivered` only if its flush ran after the
 * receiver accepted `delivered`.
 */
function applyOvertakenDelivery(
  record: NotificationRecord,
  later: DeliveredNotification,
  delivered: PendingNotification,
  nowMs: number,
): NotificationRecord {
  // Sequence numbers are based on the flush time in epoch ms, so their difference can be compared with a duration.
  const isInOrder = later.sequence - delivered.sequence >= nowMs - delivered.decidedAtMs;
  const known = new Set(isInOrder ? [...later.firing, ...later.resolved] : []);
  const alerts = delivered.alerts.filter(({ fingerprint }) => !known.has(fingerprint));
  return applyPossibleDelivery(record, { ...delivered, alerts }, nowMs);
}

/**
 * Returns the data that the integration stored with the previous notification, such as a thread ID. A first
 * notification gets none. Source: Alertmanager's dedup stage.
 */
export function getReceiverData(
  { reason }: Pick<PendingNotification, 'reason'>,
  lastNotified: DeliveredNotification | null,
): ReceiverData {
  return (reason === 'first notification' ? undefined : lastNotified?.receiverData) ?? {};
}

/**
 * Returns the record after a failed attempt, and when to retry (null for never). If a later flush has replaced
 * `attempted`, the failure isn't counted; the record only notes which alerts the receiver may have gotten.
 */
export function applyFailure(
  record: NotificationRecord,
  attempted: PendingNotification,
  outcome: FailedOutcome,
  nowMs: number,
  jitter: number,
): { next: NotificationRecord; retryAtMs: number | null } {
  const current = applyUnconfirmedAttempt(record, attempted, outcome, nowMs);
  if (record.pending?.sequence !== attempted.sequence) return { next: current, retryAtMs: null };
  const { attempts, waits = 0 } = record.pending;
  const { deadlineMs, queuedMs } = attempted;
  // A shutdown or a reload canceled the attempt. Leave `attempts` unchanged, so that after a restart the notification
  // counts as interrupted rather than failed.
  if (outcome.reason === 'contextCanceled') {
    return { next: current, retryAtMs: Math.min(nowMs + getRetryDelayMs(attempts + 1, jitter), deadlineMs) };
  }
  const isWait = isShortRateLimit(outcome);
  const tried = isWait ? { waits: waits + 1 } : { attempts: attempts + 1 };
  const pending = {
    ...record.pending,
    ...tried,
    ...(queuedMs && { queuedMs }),
    deadlineMs,
    lastError: outcome.message,
  };
  if (outcome.kind === 'rejected') return { next: failPending(current, pending, nowMs), retryAtMs: null };
  const waitMs = Math.max(getRetryDelayMs(attempts + waits + 1, jitter), getRequestedWaitMs(outcome));
  if (!isWait) return { next: { ...current, pending }, retryAtMs: Math.min(nowMs + waitMs, deadlineMs) };
  // A wait that the receiver asks for extends the deadline.
  return { next: { ...current, pending: { ...pending, deadlineMs: deadlineMs + waitMs } }, retryAtMs: nowMs + waitMs };
}

/** The time that a notifier has at least when it takes over, unless a new notification would have less. */
const MIN_TAKEOVER_MS = 60_000;

/**
 * Returns the record after a failed request of the first round, and when the next notifier may repeat it. The
 * failure doesn't count as an attempt, and there is no backoff.
 *
 * The deadline moves if it is near, so that a notifier that hangs can't use up the time of the others.
 * `freshDeadlineMs` is the deadline of a notification that is decided now.
 */
export function applyFailover(
  record: NotificationRecord,
  attempted: PendingNotification,
  outcome: FailedOutcome,
  nowMs: number,
  freshDeadlineMs: number,
): { next: NotificationRecord; retryAtMs: number } {
  const { queuedMs } = attempted;
  const takeoverEndMs = Math.min(nowMs + MIN_TAKEOVER_MS, freshDeadlineMs);
  const deadlineMs = Math.max(attempted.deadlineMs, takeoverEndMs);
  const changes = { ...(queuedMs && { queuedMs }), deadlineMs, lastError: outcome.message };
  const pending = record.pending && { ...record.pending, ...changes };
  const next = { ...applyUnconfirmedAttempt(record, attempted, outcome, nowMs), pending };
  return { next, retryAtMs: Math.min(nowMs + getRequestedWaitMs(outcome), deadlineMs) };
}

/** Stores the `failover` of the `attempted` notification in the pending one, even if that is its replacement. */
export function setFailover(
  record: NotificationRecord,
  attempted: PendingNotification,
  failover: Failover | undefined,
): NotificationRecord {
  const { pending } = record;
  if (pending === null || failover === undefined) return record;
  const isReplaced = pending.sequence !== attempted.sequence;
  return { ...record, pending: { ...pending, failover: isReplaced ? inheritFailover(failover) : failover } };
}

/** Returns the record after an attempt that got no response, so the receiver may have accepted the notification. */
export function applyUnconfirmedAttempt(
  record: NotificationRecord,
  attempted: PendingNotification,
  { mayBeDelivered }: FailedOutcome,
  nowMs: number,
): NotificationRecord {
  if (mayBeDelivered !== true) return record;
  const { lastNotified } = record;
  // This update may be retried after its first write succeeded and a newer notification was recorded. Treat
  // `lastNotified` as possibly newer, so that alerts it reported as resolved aren't reopened.
  return lastNotified === null
    ? applyPossibleDelivery(record, attempted, nowMs)
    : applyOvertakenDelivery(record, lastNotified, attempted, nowMs);
}

/**
 * Returns the record for a notification that may or may not have arrived, assuming the worse case for each alert.
 *
 * The receiver may now show the notification's firing alerts, so they are added to `open` and later sent as resolved.
 * With `on_muted: close`, the receiver may have closed the alerts listed as resolved, so they are removed from `firing`
 * and sent again if they still fire.
 */
function applyPossibleDelivery(
  record: NotificationRecord,
  attempted: PendingNotification,
  nowMs: number,
): NotificationRecord {
  const isClosing = attempted.onMuted === 'close';
  // With no earlier notification, the next one is a first notification and lists all alerts anyway.
  if (!isClosing && record.lastNotified === null) return record;
  const { firing, resolved } = splitFingerprints(attempted);
  const lastNotified = record.lastNotified ?? assumeUnconfirmedNotification(nowMs);
  const openBefore = listOpenFingerprints(lastNotified);
  const open = unique([...openBefore, ...firing]);
  const ended = new Set(isClosing ? resolved : []);
  const stillFiring = lastNotified.firing.filter((fingerprint) => !ended.has(fingerprint));
  if (open.length === openBefore.length && stillFiring.length === lastNotified.firing.length) return record;
  return { ...record, lastNotified: amendNotification(lastNotified, { firing: stillFiring, open }) };
}

/** Returns the resolved alerts that leave the group after this delivery, and whether the group is then empty. */
export function findAlertsLeavingGroup({ alerts, withheld }: PendingNotification): {
  alerts: readonly Pick<StoredAlert, 'fingerprint' | 'version' | 'endsAtMs'>[];
  isGroupEmpty: boolean;
} {
  const resolved = alerts.filter((alert) => !isNotifiedAsFiring(alert) && alert.muted !== true);
  return {
    alerts: withheld === undefined ? resolved : [...resolved, ...withheld.ended],
    isGroupEmpty: resolved.length === alerts.length && withheld?.firing !== true,
  };
}

function toDeliveredNotification(
  delivered: ExpandedNotification,
  previous: DeliveredNotification | null,
  nowMs: number,
  receiverData: ReceiverData,
): DeliveredNotification {
  const { sequence, reason, alerts } = delivered;
  const pagedAtMs = delivered.kind === 'page' ? delivered.pagedAtMs : previous?.pagedAtMs;
  const acknowledged = updateKnownAcknowledgements(delivered, previous?.acknowledged);
  const common = {
    sequence,
    atMs: nowMs,
    ...(acknowledged && { acknowledged }),
    ...(pagedAtMs !== undefined && { pagedAtMs }),
    ...(hasEntries(receiverData) && { receiverData }),
  };
  // An acknowledgement update doesn't change which alerts the receiver knows as firing.
  if (reason === 'acknowledged' && previous !== null) return { ...previous, ...common };
  // A first notification starts with an empty list of timed-out alerts. Otherwise, an old timeout would keep the next
  // resolved notification from closing the receiver's incident. After a lost record, a first notification is only
  // a repeat.
  const isNewIncident = reason === 'first notification' && !isAssumed(previous);
  const withoutData = updateNoDataAlerts(alerts, isNewIncident ? null : previous);
  const { firing, resolved } = splitFingerprints(delivered);
  const awaited = delivered.withheld?.awaited;
  const notification = {
    ...common,
    firing: awaited === undefined ? firing : [...firing, ...awaited],
    resolved,
    ...(awaited && { awaited, hashing: 'xxhash' as const }),
    ...(hasEntries(withoutData) && { withoutData }),
  };
  if (delivered.onMuted !== 'close') {
    const withheld = delivered.withheld?.open;
    return withheld === undefined ? notification : { ...notification, open: [...notification.firing, ...withheld] };
  }
  const open = new Set([...listOpenFingerprints(previous), ...notification.firing]);
  for (const fingerprint of notification.resolved) open.delete(fingerprint);
  if (previous?.hashing === undefined) return { ...notification, open: [...open] };
  // A record imported from Alertmanager identifies alerts by label hash instead of fingerprint, so remove those too.
  for (const alert of alerts) if (!isNotifiedAsFiring(alert)) open.delete(labelHash(alert.labels));
  return { ...notification, open: [...open], hashing: previous.hashing };
}

/** Returns `DeliveredNotification.acknowledged` after this delivery. */
function updateKnownAcknowledgements(
  delivered: PendingNotification,
  known: DeliveredNotification['acknowledged'],
): DeliveredNotification['acknowledged'] {
  const kept = known && keepAcknowledgements(delivered, known);
  if (delivered.acknowledged === undefined) return kept;
  const reported = Object.entries({ ...kept, ...delivered.acknowledged });
  const acknowledged = reported.flatMap(([fingerprint, atMs]) => (atMs === null ? [] : [[fingerprint, atMs] as const]));
  return acknowledged.length === 0 && kept === undefined ? undefined : Object.fromEntries(acknowledged);
}

/**
 * Returns the `known` acknowledgements that outlast a delivery. Undefined if it resolves the receiver's incident, or
 * reopens it for an unacknowledged alert. A timeout with no data does neither.
 */
function keepAcknowledgements(
  { reason, alerts }: PendingNotification,
  known: Readonly<Record<string, number>>,
): DeliveredNotification['acknowledged'] {
  if (reason === 'acknowledged') return known;
  const firing = alerts.filter(isNotifiedAsFiring);
  if (firing.length === 0) return reason === 'no data' ? known : undefined;
  if (firing.some(({ acknowledgedBy }) => acknowledgedBy === undefined)) return undefined;
  const listed = new Set(firing.map(({ fingerprint }) => fingerprint));
  return filterEntries(known, (fingerprint) => listed.has(fingerprint));
}

function splitFingerprints({ alerts }: PendingNotification): { firing: string[]; resolved: string[] } {
  const firing: string[] = [];
  const resolved: string[] = [];
  for (const alert of alerts) (isNotifiedAsFiring(alert) ? firing : resolved).push(alert.fingerprint);
  return { firing, resolved };
}
