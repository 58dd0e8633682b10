import { NO_DATA, type NotifiedFields } from '@tocsin/labels/alert';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import type { OnMuted } from '../routing/route';
import type { Escalation } from './escalation';

/** Why a notification is sent. Source: Alertmanager's dedup stage. Ours are `muted by …` (with `on_muted: close`),
 *  `acknowledged` (somebody works on the alerts) and `not acknowledged` (nobody does
 *  any more, or an escalation policy notifies again), and `no data` (in place of `… alerts resolved`, if alerts have ended
 *  without data). Route labels are rendered with `unknown`, because that happens
 *  before the decision. */
export type NotifyReason =
  | 'first notification'
  | 'new alerts added'
  | 'all alerts resolved'
  | 'some alerts resolved'
  | 'repeat interval elapsed'
  | 'acknowledged'
  | 'not acknowledged'
  | 'no data'
  | 'unknown'
  | `muted by ${string}`;

/** Why an integration is notified, or why not: `none` (no change since the last notification) or `muted` (all alerts
 *  of the group are suppressed). */
export type NotifyVerdict = NotifyReason | 'none' | 'muted';

/** What one integration was notified of about one group, and what is still to be sent. */
export interface NotificationRecord {
  /** Incremented by every write. A write names the revision it is based on. 0: not stored yet. */
  readonly revision: number;
  /** Of the latest notification that was decided. It only grows, and is never below the time of the decision in ms. */
  readonly sequence: number;
  readonly lastNotified: DeliveredNotification | null;
  readonly pending: PendingNotification | null;
  /** The pending notification was cancelled, but an attempt to send it may still be under way. Until a deliverer that
   *  holds the lease has cleared this flag, no alert of the group is settled: the receiver may still get the
   *  notification, and then needs a resolved one. */
  readonly isCancelled: boolean;
  readonly lastFailed: FailedNotification | null;
  /** Only in the record `ESCALATION` of a group with an escalation policy. Absent if there is no escalation. */
  readonly escalation?: Escalation;
}

/** The last notification that the receiver accepted. */
export interface DeliveredNotification {
  readonly sequence: number;
  readonly atMs: number;
  /** Fingerprints. */
  readonly firing: readonly string[];
  /** Fingerprints, also if the integration has `send_resolved: false`. */
  readonly resolved: readonly string[];
  /** Fingerprints of the open alerts: sent as firing in any notification, and not as resolved since. Absent: the same
   *  as `firing`. */
  readonly open?: readonly string[];
  /** When the receiver was last sent something, if that was not at `atMs`: all alerts had resolved and the integration has
   *  `send_resolved: false`, or it is unknown whether the first notification arrived. */
  readonly sentAtMs?: number;
  /** The alerts on which somebody works, as far as the receiver knows: `atMs` of their acknowledgements by fingerprint. If it has one
   *  incident for all alerts: only while that is acknowledged there. Absent: none. */
  readonly acknowledged?: Readonly<Record<string, number>>;
  /** Alerts that have ended without data since the first notification, and have not fired since: their names by fingerprint. They have
   *  left the group, but because of them the end of the other alerts is sent as `no data`. Absent: none. */
  readonly withoutData?: Readonly<Record<string, string>>;
  /** `calledAtMs` of the last call that the receiver accepted. Absent: there was none. */
  readonly calledAtMs?: number;
  /** Why it was a fallback message. Absent: it was the configured one. */
  readonly degraded?: string;
  /** The record was imported from Alertmanager's notification log: the lists may contain its label hashes, too. */
  readonly hashing?: 'xxhash';
  /**
   * When the backup was taken from which this was restored, epoch ms. The receiver may have been notified again since.
   */
  readonly snapshotAtMs?: number;
  /** What the integration needs for the next notification. */
  readonly receiverData?: ReceiverData;
}

/** Ids of messages and threads at the receiver. The keys are Alertmanager's, so that its notification log can be
 *  imported. */
export type ReceiverData = Readonly<Record<string, string | number>>;

/** A notification that was decided, but not accepted by its receiver yet. */
export interface PendingNotification {
  readonly sequence: number;
  readonly reason: NotifyReason;
  readonly decidedAtMs: number;
  /** After this time it counts as failed, see `isOverdue`. */
  readonly deadlineMs: number;
  /** Failed attempts so far. */
  readonly attempts: number;
  /** Further attempts that the receiver answered with a request to wait, because of its rate limit. Absent: none. */
  readonly waits?: number;
  /** Of the last failed attempt or request to wait. */
  readonly lastError: string | null;
  /** In flush order, except that an escalation puts news first. */
  readonly alerts: readonly NotifiedAlert[];
  /** Absent if nothing in the group is suppressed. */
  readonly withheld?: WithheldAlerts;
  readonly onMuted?: OnMuted;
  /** Only if the reason is `muted by …`. */
  readonly suppression?: SuppressionNote;
  /** Only if the reason is `acknowledged`. Then `alerts` are those that fire. */
  readonly acknowledgement?: NotifiedAcknowledgement;
  /** What the receiver learns about acknowledgements: see `DeliveredNotification`. Null: nobody works on the alert any more. If the
   *  receiver believes that somebody does, it must learn that. */
  readonly acknowledged?: Readonly<Record<string, number | null>>;
  /** Only for people and receivers in the steps of an escalation policy. Absent: as loud as the receiver is configured. */
  readonly loudness?: Loudness;
  /** Why somebody is called: `You are on call for db. Alice was paged at 03:02 UTC and has not acknowledged.` */
  readonly why?: string;
  /** When the call was decided, also if this notification has replaced the first one for it, epoch ms. Absent: it is no call. */
  readonly calledAtMs?: number;
  readonly group: NotifiedGroup;
}

/** `call`: it is meant to wake somebody. `quiet`: it can wait until they look, as can an acknowledgement or the end
 *  of the alerts. */
export type Loudness = 'call' | 'quiet';

/** Who works on the alerts, for people. */
export interface AcknowledgementSummary {
  /** The name of a person in the on-call file, or what a user entered. */
  readonly by: string;
  readonly atMs: number;
  /** '' for none. */
  readonly note: string;
  /** Null: until the alerts resolve. */
  readonly untilMs: number | null;
}

export interface NotifiedAcknowledgement extends AcknowledgementSummary {
  /** Labels of the other alerts of the group that fire: nobody works on them. Absent: there are none. */
  readonly unacknowledged?: readonly Labels[];
  /** All firing alerts that the receiver knows. Absent: those of the notification. */
  readonly knownAlerts?: readonly NotifiedAlert[];
}

/** Why alerts that still fire are sent as resolved (`on_muted: close`), for people. */
export interface SuppressionNote {
  readonly kind: 'silenced' | 'inhibited' | 'muted';
  /** Author of the silence, alertname of the source alert, or names of the time intervals. */
  readonly by: string;
  /** Of the silence. */
  readonly comment: string;
  /** When it ends as far as known, epoch ms; null: unknown. */
  readonly untilMs: number | null;
}

/** Alerts of the group that are not in the notification, because they are suppressed. */
export interface WithheldAlerts {
  readonly firing: boolean;
  /** Fingerprints of the firing ones that are open. Absent: none, or `on_muted: close`, which keeps its own list. */
  readonly open?: readonly string[];
  /** Resolved ones. They leave the group when the notification is delivered, without ever being sent as resolved.
   *  Source: Alertmanager's flush. */
  readonly ended: readonly Pick<NotifiedAlert, 'fingerprint' | 'version' | 'endsAtMs'>[];
}

/** The group as of the decision. */
export interface NotifiedGroup {
  readonly receiver: string;
  /** Alertmanager's group key. */
  readonly groupKey: string;
  readonly groupLabels: Labels;
  readonly routeLabels: Labels;
  readonly repeatIntervalMs: number;
  /** Partition and revision of the group in the due queue. */
  readonly partition: string;
  readonly revision: number;
}

/** An alert as of the decision. */
export interface NotifiedAlert extends NotifiedFields {
  readonly fingerprint: string;
  /** 0 while it fires. */
  readonly endsAtMs: number;
  /** It still fires, and is sent as resolved because it is suppressed (`on_muted: close`). */
  readonly muted?: true;
  /** Who works on it. Absent: nobody, or it is sent as resolved. */
  readonly acknowledgedBy?: string;
  /** Why it has resolved. Absent: it fires, it has ended without data, or no more is known than that it is over. */
  readonly resolution?: NotifiedResolution;
  /** Version in the alert store, so that exactly this state of the alert is settled. */
  readonly version: number;
}

export interface NotifiedResolution {
  /** `71, threshold 80`, `its series is gone`, … */
  readonly text: string;
  /** Its sender has not said so. For example, the alert has timed out. */
  readonly isInferred?: true;
}

/** Whether a notification says that the alert fires. It may have resolved since, or fire although it is sent as resolved. */
export function isNotifiedAsFiring({ endsAtMs }: Pick<NotifiedAlert, 'endsAtMs'>): boolean {
  return endsAtMs === 0;
}

/** Whether a notification says that the alert has ended without data: nobody knows whether its problem is over. */
export function isNotifiedAsUnknown(alert: NotifiedAlert): boolean {
  return !isNotifiedAsFiring(alert) && alert.muted !== true && labelValue(alert.annotations, NO_DATA) !== undefined;
}

/** The latest notification that the receiver rejected, or did not accept before the deadline. */
export interface FailedNotification extends Pick<NotifiedGroup, 'receiver' | 'groupKey' | 'groupLabels'> {
  readonly sequence: number;
  readonly reason: NotifyReason;
  readonly atMs: number;
  readonly attempts: number;
  readonly error: string;
  /** Those that failed before it since the last one that the receiver accepted. Absent: none. */
  readonly earlier?: { readonly count: number; readonly sinceMs: number };
}

/** Stands for an integration in the record that contains the escalation of a group. The list of failed notifications shows it. */
export const ESCALATION = 'people on call';

export const NO_RECORD: NotificationRecord = {
  revision: 0,
  sequence: 0,
  lastNotified: null,
  pending: null,
  isCancelled: false,
  lastFailed: null,
};

/** Sequence number of `unreadableRecord`. */
const UNREADABLE = -1;

/** Stands for a stored record that cannot be read. Only its revision is known, so that the next write replaces it. */
export function unreadableRecord(revision: number): NotificationRecord {
  return { ...NO_RECORD, revision, sequence: UNREADABLE };
}

export function isUnreadable({ sequence }: NotificationRecord): boolean {
  return sequence === UNREADABLE;
}

/** Fingerprints of the alerts that the receiver believes to be firing. */
export function openFingerprints(lastNotified: DeliveredNotification | null): readonly string[] {
  return lastNotified === null ? [] : (lastNotified.open ?? lastNotified.firing);
}

/** Whether an integration still has to be notified that any of these alerts resolved. `resolved` are fingerprints. */
export function isStillDue(record: NotificationRecord, resolved: ReadonlySet<string>): boolean {
  if (record.pending !== null || record.isCancelled) return true;
  const open = openFingerprints(record.lastNotified);
  // Label hashes cannot be compared with fingerprints here: leave the decision to the next flush.
  if (record.lastNotified?.hashing !== undefined && open.length > 0) return true;
  return open.some((fingerprint) => resolved.has(fingerprint));
}

/** Sequence numbers follow the clock, so that they also grow if a record is lost and created again. The last notification may have a higher
 *  one than the record: it was sent by a notifier that worked alone, whose clock was ahead. */
export function nextSequence({ sequence, lastNotified }: NotificationRecord, nowMs: number): number {
  return Math.max(sequence + 1, (lastNotified?.sequence ?? 0) + 1, nowMs);
}

/** Whether a notification has failed because its deadline has passed. One that had to wait for a rate limit is sent late instead. */
export function isOverdue(pending: PendingNotification, heldBackUntilMs: number, nowMs: number): boolean {
  return nowMs >= pending.deadlineMs && !wasHeldBack(pending, heldBackUntilMs);
}

/** Whether a notification had to wait for a rate limit, and no attempt has failed. This is no failure, so it is sent after its deadline,
 *  too. `heldBackUntilMs`: see `DeliveryGate`. */
export function wasHeldBack({ attempts, decidedAtMs }: PendingNotification, heldBackUntilMs: number): boolean {
  return attempts === 0 && heldBackUntilMs > decidedAtMs;
}

/** Whether the notifier stopped before the notification was tried, or during an attempt, and started again after its deadline. It has not
 *  failed: the next flush decides again. An attempt may have succeeded. */
export function isInterrupted(pending: PendingNotification, startedAtMs: number, nowMs: number): boolean {
  // If the clock was set back since the start, all deadlines are before that time.
  return isUntried(pending) && pending.deadlineMs < Math.min(startedAtMs, nowMs);
}

/** Whether the outcome of no attempt is known. */
export function isUntried({ attempts, waits = 0 }: PendingNotification): boolean {
  return attempts + waits === 0;
}

/** The record after its pending notification has failed permanently. */
export function failPending(
  record: NotificationRecord,
  pending: PendingNotification,
  nowMs: number,
): NotificationRecord {
  const { sequence, reason, attempts, lastError, group } = pending;
  const { receiver, groupKey, groupLabels } = group;
  // If no attempt has finished, for example because the receiver asked to wait, the previous error is the best explanation.
  const error = lastError ?? record.lastFailed?.error ?? 'no attempt succeeded before the deadline';
  const before = record.lastFailed;
  const earlier = before && {
    count: (before.earlier?.count ?? 0) + 1,
    sinceMs: before.earlier?.sinceMs ?? before.atMs,
  };
  const lastFailed = {
    ...{ sequence, reason, atMs: nowMs, attempts, error, receiver, groupKey, groupLabels },
    ...(earlier && { earlier }),
  };
  return { ...record, pending: null, lastFailed };
}

/** When the record of a group without alerts may be deleted. Until then it prevents a repeated notification if the
 *  group comes back. Source: Alertmanager, `nflog` expiry. */
export function recordExpiryMs(nowMs: number, route: RouteIntervals): number {
  return nowMs + 2 * Math.max(route.repeatIntervalMs, route.groupIntervalMs);
}

/** How long records remember an acknowledged incident that was left open. */
const LEFT_OPEN_MS = 30 * 24 * 3_600_000;

/** How long Prometheus keeps sending an alert after it has resolved. Source: Prometheus's `resolvedRetention`. */
const RESOLVED_RESEND_MS = 15 * 60_000;

/**
 * Returns the time until which the records of an empty group must be kept, whatever its `repeat_interval` is.
 *
 * After an end without data, an acknowledged incident stays open at the receiver. The record must remember the acknowledgement;
 * otherwise the next alert of the group would join that incident and page no one.
 *
 * If alerts resolved while they were suppressed, the receiver still has them as firing. The record must remember that while Prometheus
 * sends them again; otherwise the resolved notification would be lost.
 */
export function earliestExpiryMs(nowMs: number, records: Iterable<NotificationRecord>): number {
  const notifications = [...records].flatMap(({ lastNotified }) => lastNotified ?? []);
  if (notifications.some(({ withoutData, acknowledged }) => withoutData && acknowledged)) return nowMs + LEFT_OPEN_MS;
  if (notifications.some(({ firing }) => firing.length > 0)) return nowMs + RESOLVED_RESEND_MS;
  return nowMs;
}

/** The same as `recordExpiryMs` if the group's route is unknown: the latest time of all routes. */
export function latestRecordExpiryMs(nowMs: number, routes: Iterable<RouteIntervals>): number {
  return Math.max(...Array.from(routes, (route) => recordExpiryMs(nowMs, route)));
}

interface RouteIntervals {
  readonly repeatIntervalMs: number;
  readonly groupIntervalMs: number;
}
