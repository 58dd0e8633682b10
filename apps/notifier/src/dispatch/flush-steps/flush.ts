import type { VerdictDetail } from '@tocsin/api/timeline';
import { getOrAdd } from '@tocsin/common/collections';
import { isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import type { Zone } from '@tocsin/go/time/zone';
import { isResolved, NO_DATA, notifiedFields, getDisplayAnnotations } from '@tocsin/labels/alert';
import type { Labels } from '@tocsin/labels/label-set';
import type { OnMuted } from '../../routing/route';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { resolvedText, whyResolved } from '../../storage/alerts/why-resolved';
import { SENDER_STOPPED } from '../../storage/notifications/alert-references';
import type { Escalation } from '../../storage/notifications/escalation';
import type { Integration } from '../../receivers/integration';
import { amendNotification } from '../../storage/notifications/amend-notification';
import { type EscalationRecord, type GroupRecords, NO_ESCALATION } from '../../storage/notifications/group-records';
import type { RecordChange } from '../../storage/notifications/notification-log';
import type {
  AcknowledgementSummary,
  DeliveredNotification,
  NotificationRecord,
  NotifiedAcknowledgement,
  NotifiedAlert,
  NotifiedGroup,
  NotifiedResolution,
  NotifyVerdict,
  PageDetails,
  PendingContent,
  RecordsByIntegration,
  SuppressionNote,
} from '../../storage/notifications/notification-record';
import { findSuppressed, type SuppressedBy, type Suppression } from '../../suppression/suppression';
import type { GroupRef } from '../groups';
import { assumeOpenIfHistoryLost } from './lost-history';
import { dropAlertsRefiredSinceBackup, dropTimedOutUnconfirmed } from './restored-state';

/** The state of one group's flush, which passes through the steps in `who-is-notified.ts`. */
export interface FlushState {
  readonly context: FlushContext;
  readonly members: AlertsByState;
  /** The notification planned so far for each integration, in the order of `context.integrations`. */
  readonly drafts: readonly NotificationDraft[];
  /** Null if the group has no escalation. */
  readonly escalation: Escalation | null;
  /** The record that stores the escalation, or null if it is unchanged. */
  readonly changedEscalation: EscalationRecord | null;
  /** When the escalation or an acknowledgement next needs a flush, epoch ms, or Infinity if neither does. */
  readonly nextOnCallMs: number;
}

/** The optional fields that a `NotificationDraft` passes on to its `PendingNotification`. */
type DraftNotificationFields = {
  readonly [Name in 'withheld' | 'suppression' | 'acknowledged']?: PendingContent[Name] | undefined;
};

/** The notification that one integration would get, while the flush steps are still deciding on it. */
export interface NotificationDraft extends DraftNotificationFields {
  readonly integration: FlushedIntegration;
  readonly record: NotificationRecord;
  readonly verdict: NotifyVerdict;
  /** Set once the escalation has made the notification a page. */
  readonly page?: PageDetails;
  /** Set if the notification announces an acknowledgement. */
  readonly acknowledgement?: NotifiedAcknowledgement | undefined;
  /** Alerts that are left out because they are suppressed. */
  readonly suppressed: Pick<AlertsByState, 'suppressedFiring' | 'suppressedResolved'>;
  readonly firing: readonly StoredAlert[];
  readonly resolved: readonly StoredAlert[];
  /**
   * Returns the alerts to send, in Alertmanager's order unless `escalate` puts new alerts first. It is a function so
   * that the list is built only if the notification is sent.
   */
  readonly alerts: () => readonly NotifiedAlert[];
  /** With `on_muted: close`, the silence, inhibition, or mute that causes firing alerts to be sent as resolved. */
  readonly closedBy?: SuppressedBy | undefined;
  /** Keeps resolved alerts in the group, because their notification is sent later. */
  readonly isPostponed?: true;
  /** Keeps the pending notification instead of replacing it. */
  readonly keepsPending?: boolean;
  /** Changes to the record of the last delivered notification that need no request to the receiver. */
  readonly amendment?: Partial<DeliveredNotification>;
}

/** Returns the record with changes to its last delivered notification, or `record` itself if it has none. */
export function amendRecord(record: NotificationRecord, amendment: Partial<DeliveredNotification>): NotificationRecord {
  const { lastNotified } = record;
  if (lastNotified === null) return record;
  return { ...record, lastNotified: amendNotification(lastNotified, amendment) };
}

/** One stage in deciding who a flush notifies, similar to a stage of Alertmanager's notification pipeline. */
export type FlushStep = (flush: FlushState) => FlushState;

/** Creates a flush step that applies `change` separately to the notification planned for each integration. */
export function forEachDraft(change: (draft: NotificationDraft, flush: FlushState) => NotificationDraft): FlushStep {
  return (flush) => ({ ...flush, drafts: flush.drafts.map((draft) => change(draft, flush)) });
}

/**
 * Returns whether new and resolved alerts must wait for the next `group_interval` flush. They wait during an early
 * flush, unless it replaces an undelivered notification, whose changes would otherwise be lost.
 */
export function mustWaitForRegularFlush({ record }: NotificationDraft, { context }: FlushState): boolean {
  return context.isEarly && record.pending === null;
}

/** Everything that a flush needs to decide whom to notify about one alert group. */
export interface FlushContext {
  readonly nowMs: number;
  /** When this notifier started, in epoch ms. Used to recognize notifications that a restart interrupted. */
  readonly startedAtMs: number;
  /** The group's alerts, in the order in which notifications list them. */
  readonly members: readonly StoredAlert[];
  /** The alerts that are left out of `members`, because no sender has confirmed them since a long downtime. */
  readonly unconfirmed: readonly StoredAlert[];
  /** What suppresses each silenced, inhibited, or muted alert, by fingerprint. */
  readonly suppressed: ReadonlyMap<string, SuppressedBy>;
  readonly isAcknowledgement: Suppression['isAcknowledgement'];
  readonly describe: (by: SuppressedBy) => SuppressionNote;
  readonly onCall: GroupOnCall;
  /** The integrations of the group's receiver and of its escalation policy. */
  readonly integrations: readonly FlushedIntegration[];
  /** The group's notification log records, by integration key. */
  readonly records: RecordsByIntegration;
  readonly group: NotifiedGroup;
  readonly groupIntervalMs: number;
  /**
   * Returns until when a rate limit most recently blocked an integration, in epoch ms, or -Infinity if it never has.
   */
  readonly heldBackUntilMs: (integration: string) => number;
  /** Returns whether an integration sends nothing because its receiver has asked to wait (`Retry-After`). */
  readonly isPausedByReceiver?: ((integration: string) => boolean) | undefined;
  /** Returns an integration's `GateState.fullAtMs`. */
  readonly getFullAtMs?: ((integration: string) => number | undefined) | undefined;
  /** Returns the end time that the alert's sender reported, before any extension by Tocsin. See `ReportedEnds`. */
  readonly getReportedEndMs: (alert: StoredAlert) => number;
  /** True in an early flush, which sends only pages and acknowledgement updates. */
  readonly isEarly: boolean;
  /** The escalation as of the last flush, or null if there is none. */
  readonly escalation: Escalation | null;
  /** The record that `escalation` was loaded from. Null if the group has never had an escalation. */
  readonly escalationRecord: EscalationRecord | null;
  /** The `awaited` label hashes of each integration, by its key. Only `applyImportHold` sets it. */
  readonly awaitedByIntegration?: ReadonlyMap<string, readonly string[]>;
}

/** The escalation policy and the acknowledgements of one alert group. */
export interface GroupOnCall {
  readonly hasPolicy: boolean;
  readonly hasAcknowledgements: boolean;
  /** Returns the people and receivers that the group may page now, besides its own receiver. */
  listRecipients(nowMs: number): readonly string[];
  /** Returns the acknowledgement that applies to a firing alert, or null if the alert is unacknowledged. */
  findAcknowledgement(alert: StoredAlert, nowMs: number): AcknowledgementSummary | null;
  /** The flush step that turns planned notifications into pages. */
  readonly escalate: FlushStep;
  /** Returns who was paged and who is next once a flush has stored its `changes`, for the timeline. */
  describeEscalation(
    escalation: Escalation,
    changes: readonly RecordChange[],
    context: FlushContext,
  ): EscalationProgress;
  /** Returns the time zone in which pages show times to a recipient. */
  findZone(recipient: string, nowMs: number): Zone;
}

/** An integration's settings as a flush needs them, with the route's defaults applied. */
export interface FlushedIntegration extends Pick<
  Integration,
  | 'key'
  | 'kind'
  | 'receiver'
  | 'sendResolved'
  | 'limits'
  | 'ignoresAcknowledgements'
  | 'isRinging'
  | 'takesOnlyPages'
  | 'afterMs'
> {
  readonly onMuted: OnMuted;
  /** True for the group's own receiver, and false for current or former targets of its escalation policy. */
  readonly isOwn: boolean;
}

/** Returns whether a contact method waits for its `after`. It doesn't if a route names the person as its receiver. */
export function isDelayed({ afterMs, isOwn }: FlushedIntegration): boolean {
  return afterMs !== undefined && !isOwn;
}

interface FlushInput extends Pick<FlushContext, 'nowMs' | 'members' | 'onCall' | 'isPausedByReceiver' | 'getFullAtMs'> {
  readonly group: GroupRef;
  readonly records: GroupRecords;
  /** See `listGroupIntegrations`. */
  readonly integrations: readonly Integration[];
  readonly suppression: Suppression;
  /** When this notifier started. Defaults to 0. */
  readonly startedAtMs?: number;
  /** By default, no integration has waited for a rate limit. */
  readonly heldBackUntilMs?: FlushContext['heldBackUntilMs'];
  /** Defaults to the alert's `endsAtMs`. */
  readonly getReportedEndMs?: FlushContext['getReportedEndMs'];
  /** Defaults to the route's labels without rendering templates. */
  readonly routeLabels?: Labels;
  /** The group's entry in the flush queue. */
  readonly claim: { readonly partition: string; readonly revision: number };
  /** Default false. */
  readonly isEarly?: boolean;
}

/** Collects everything that `decideFlush` needs, and works out which alerts are suppressed. */
export function createFlushContext({
  nowMs,
  group,
  members: all,
  integrations,
  onCall,
  records,
  suppression,
  startedAtMs = 0,
  heldBackUntilMs = () => -Infinity,
  isPausedByReceiver,
  getFullAtMs,
  getReportedEndMs = ({ endsAtMs }) => endsAtMs,
  routeLabels = group.route.labels,
  claim,
  isEarly = false,
}: FlushInput): FlushContext {
  const { route } = group;
  const unconfirmed = all.filter((alert) => alert.isUnconfirmed);
  const members = unconfirmed.length === 0 ? all : all.filter((alert) => !alert.isUnconfirmed);
  const remaining = dropTimedOutUnconfirmed(records.byIntegration, unconfirmed, nowMs);
  return {
    nowMs,
    startedAtMs,
    members,
    unconfirmed,
    suppressed: findSuppressed(members, route, suppression),
    isAcknowledgement: suppression.isAcknowledgement,
    describe: (by) => suppression.describe(by, route),
    onCall,
    integrations: integrations.map(
      ({
        key,
        kind,
        receiver,
        sendResolved,
        onMuted,
        limits,
        ignoresAcknowledgements,
        isRinging,
        takesOnlyPages,
        afterMs,
      }) => ({
        key,
        kind,
        receiver,
        sendResolved,
        onMuted: onMuted ?? route.onMuted,
        limits,
        isOwn: receiver === route.receiver,
        ignoresAcknowledgements: ignoresAcknowledgements ?? false,
        isRinging,
        takesOnlyPages,
        afterMs,
      }),
    ),
    records: assumeOpenIfHistoryLost(dropAlertsRefiredSinceBackup(remaining, members), members, nowMs),
    groupIntervalMs: route.groupIntervalMs,
    heldBackUntilMs,
    isPausedByReceiver,
    getFullAtMs,
    getReportedEndMs,
    isEarly,
    escalation: records.escalation?.current ?? null,
    escalationRecord: records.escalation,
    group: {
      receiver: route.receiver,
      groupKey: group.key,
      groupLabels: group.labels,
      routeLabels,
      repeatIntervalMs: route.repeatIntervalMs,
      partition: claim.partition,
      revision: claim.revision,
    },
  };
}

/**
 * Returns the time to use for a flush: now, or the time of the group's previous flush if that is later. The previous
 * flush may have run on a notifier whose clock is slightly ahead, and an alert that was resolved then must not appear
 * to fire again.
 */
export function getFlushTimeMs({ byIntegration, escalation }: GroupRecords, nowMs: number): number {
  let flushMs = nowMs;
  // A record's sequence number doubles as the time of the flush that set it, in epoch ms.
  for (const { sequence } of [...byIntegration.values(), escalation ?? NO_ESCALATION])
    if (!isImplausiblyInFuture(sequence, nowMs)) flushMs = Math.max(flushMs, sequence);
  return flushMs;
}

/** A group's alerts, split by state. Each list is in the order in which notifications list alerts. */
export interface AlertsByState {
  /** `firing` and `resolved` exclude suppressed alerts. */
  readonly firing: readonly StoredAlert[];
  readonly resolved: readonly StoredAlert[];
  readonly suppressedFiring: readonly StoredAlert[];
  readonly suppressedResolved: readonly StoredAlert[];
  /** `acknowledged` and `unacknowledged` together make up `firing`. */
  readonly acknowledged: ReadonlyMap<StoredAlert, AcknowledgementSummary>;
  readonly unacknowledged: readonly StoredAlert[];
  /** Returns an alert as notifications list it. Results are cached, so all integrations share the same objects. */
  readonly notified: (alert: StoredAlert) => NotifiedAlert;
}

/** Splits a group's alerts by whether they are firing, suppressed, and acknowledged. */
export function splitAlertsByState({ members, suppressed, onCall, nowMs }: FlushContext): AlertsByState {
  const firing: StoredAlert[] = [];
  const resolved: StoredAlert[] = [];
  const suppressedFiring: StoredAlert[] = [];
  const suppressedResolved: StoredAlert[] = [];
  for (const alert of members) {
    const isSuppressed = suppressed.has(alert.fingerprint);
    if (isResolved(alert, nowMs)) (isSuppressed ? suppressedResolved : resolved).push(alert);
    else (isSuppressed ? suppressedFiring : firing).push(alert);
  }
  const acknowledged = new Map<StoredAlert, AcknowledgementSummary>();
  for (const alert of onCall.hasAcknowledgements ? firing : []) {
    const found = onCall.findAcknowledgement(alert, nowMs);
    if (found !== null) acknowledged.set(alert, found);
  }
  const unacknowledged = acknowledged.size === 0 ? firing : firing.filter((alert) => !acknowledged.has(alert));
  const cache = new Map<string, NotifiedAlert>();
  const notified = (alert: StoredAlert): NotifiedAlert => {
    return getOrAdd(cache, alert.fingerprint, () => buildNotifiedAlert(alert, nowMs, onCall));
  };
  return { firing, resolved, suppressedFiring, suppressedResolved, acknowledged, unacknowledged, notified };
}

/** Converts an alert to the form that notifications list. With `onCall`, it says who acknowledged the alert. */
export function buildNotifiedAlert(alert: StoredAlert, nowMs: number, onCall?: GroupOnCall): NotifiedAlert {
  if (isResolved(alert, nowMs)) {
    const annotations = getDisplayAnnotations(alert, nowMs);
    const resolution = describeResolution(alert, nowMs);
    return { ...withEnd(alert, alert.endsAtMs), annotations, ...(resolution && { resolution }) };
  }
  const firing = withEnd(alert, 0);
  const acknowledgement = onCall?.findAcknowledgement(alert, nowMs) ?? null;
  return acknowledgement === null ? firing : { ...firing, acknowledgedBy: acknowledgement.by };
}

/**
 * Returns an alert in the form in which it is sent to the integration.
 *
 * If a rule engine stops sending an alert, the targets of an escalation policy are told that it timed out with no data.
 * An alert comes from a rule engine if it has a `generatorURL`. Alerts without one resolve when they time out, because
 * a script may rely on that timeout.
 */
export function toNotifiedAlert(
  alert: StoredAlert,
  { integration }: NotificationDraft,
  { context, members }: FlushState,
): NotifiedAlert {
  const notified = members.notified(alert);
  if (integration.isOwn || alert.generatorURL === '') return notified;
  const because = whyResolved(alert, context.nowMs)?.because;
  if (because !== 'not-sent-again' && because !== 'resolve-timeout') return notified;
  const { resolution: _, annotations, ...others } = notified;
  return { ...others, annotations: { ...annotations, [NO_DATA]: SENDER_STOPPED } };
}

/** Returns a suppressed, firing alert in the form in which `on_muted: close` sends it as resolved. */
export function toMutedResolvedAlert(alert: StoredAlert, nowMs: number): NotifiedAlert {
  return { ...withEnd(alert, nowMs), endsAtOffsetMin: 0, muted: true };
}

function describeResolution(alert: StoredAlert, nowMs: number): NotifiedResolution | null {
  const why = whyResolved(alert, nowMs);
  const text = resolvedText(alert, nowMs);
  if (why === null || text === null) return null;
  switch (why.because) {
    case 'sender':
    case 'no-data':
      return null;
    case 'no-result':
      return why.value === undefined ? null : { text };
    case 'resolve-timeout':
    case 'not-sent-again':
    case 'rule-changed':
      return { text, isInferred: true };
    default:
      return { text };
  }
}

const copyNotified = notifiedFields.copier<Pick<NotifiedAlert, 'fingerprint' | 'endsAtMs' | 'version'>>(
  'fingerprint',
  'endsAtMs',
  'version',
);

function withEnd(alert: StoredAlert, endsAtMs: number): NotifiedAlert {
  return copyNotified(alert, { fingerprint: alert.fingerprint, endsAtMs, version: alert.version });
}

/** What the timeline records about an escalation. */
export interface EscalationProgress {
  readonly message: string;
  readonly detail: Pick<VerdictDetail, 'progress' | 'hasNoStepsLeft'>;
}
