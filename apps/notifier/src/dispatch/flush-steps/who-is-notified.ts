import { getOrAdd } from '@tocsin/common/collections';
import { isResolved } from '@tocsin/labels/alert';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { mapAlertLists, toAlertReference } from '../../storage/notifications/alert-references';
import { getDeliveryDeadlineMs, isPageQueued } from '../../receivers/delivery';
import { pagesForIncidents } from '../../receivers/integration-kinds';
import type { Escalation } from '../../storage/notifications/escalation';
import type { GroupChanges, RecordChange } from '../../storage/notifications/notification-log';
import {
  type AlertReference,
  failPending,
  hasAcknowledged,
  isInterrupted,
  isOverdue,
  getNextSequence,
  NO_RECORD,
  type NotificationRecord,
  type NotifiedAlert,
  type NotifyVerdict,
  type PendingKind,
  type PendingNotification,
  summarizeAcknowledgements,
} from '../../storage/notifications/notification-record';
import { inheritFailover, keepsTimingOut } from '../failover/failover';
import { closeMuted } from './close-muted';
import { closeResolvedGroup } from './close-resolved-group';
import {
  amendRecord,
  type NotificationDraft,
  type FlushState,
  type FlushContext,
  type AlertsByState,
  splitAlertsByState,
  type FlushStep,
} from './flush';
import { keepAwaitedAlerts } from './hold-after-import';
import { assumeIncidentStopsPaging, forgetExpiredConversation } from './incident-state';
import { dropUntrackedAlerts, keepUnconfirmedAlerts, leaveOutSuppressed } from './leave-out-suppressed';
import { notifyOfAcknowledgements } from './notify-of-acknowledgements';
import { notifyOfChanges, repeatNotification } from './notify-of-changes';
import { dropUpdates } from './only-pages';

/**
 * The steps that decide who is notified of what, in order. Without `on_muted: close`, acknowledgements, an
 * escalation policy, and phones, only the steps that Alertmanager also has are run.
 */
const STEPS: readonly { readonly step: FlushStep; readonly isNeeded?: (context: FlushContext) => boolean }[] = [
  { step: forgetExpiredConversation, isNeeded: ({ records }) => hasAcknowledged(records) },
  { step: leaveOutSuppressed },
  { step: closeMuted, isNeeded: ({ integrations }) => integrations.some(({ onMuted }) => onMuted === 'close') },
  { step: notifyOfChanges },
  {
    step: notifyOfAcknowledgements,
    isNeeded: ({ onCall, records }) => onCall.hasAcknowledgements || hasAcknowledged(records),
  },
  {
    step: (flush) => flush.context.onCall.escalate(flush),
    // If a reload has removed the policy, the step deletes the stored escalation.
    isNeeded: ({ onCall, escalationRecord }) => onCall.hasPolicy || escalationRecord !== null,
  },
  { step: repeatNotification },
  { step: dropUpdates, isNeeded: ({ integrations }) => integrations.some(({ takesOnlyPages }) => takesOnlyPages) },
  { step: closeResolvedGroup, isNeeded: ({ onCall }) => onCall.hasPolicy },
  { step: keepAwaitedAlerts, isNeeded: ({ awaitedByIntegration }) => awaitedByIntegration !== undefined },
  { step: keepUnconfirmedAlerts, isNeeded: ({ unconfirmed }) => unconfirmed.length > 0 },
];

function decideDrafts(flush: FlushState): FlushState {
  let decided = flush;
  for (const { step, isNeeded } of STEPS) if (isNeeded?.(flush.context) ?? true) decided = step(decided);
  return decided;
}

/** The outcome of a flush: the records to write, the deliveries to schedule, and the alerts to remove. */
export interface FlushDecision extends Required<GroupChanges> {
  /** Why each integration is notified or not, in the order of the integrations. */
  readonly verdicts: readonly NotifyVerdict[];
  /** Keys of the integrations whose delivery becomes due. */
  readonly deliveries: readonly string[];
  /** The alerts that each new pending notification in `changes` refers to, by integration key. */
  readonly alertsByIntegration: ReadonlyMap<string, readonly NotifiedAlert[]>;
  /** Resolved alerts that leave the group: no integration has to be notified of them. */
  readonly settled: readonly StoredAlert[];
  /** Whether all alerts leave the group. */
  readonly isEmpty: boolean;
  readonly members: AlertsByState;
  readonly escalation: Escalation | null;
  /** When the escalation or an acknowledgement next needs a flush, epoch ms, or Infinity if neither does. */
  readonly nextOnCallMs: number;
}

/** Decides for each integration of a group whether it is notified, and of what. Replaces pending notifications. */
export function decideFlush(context: FlushContext): FlushDecision {
  const members = splitAlertsByState(context);
  const drafts = context.integrations.map((integration) => createEmptyDraft(integration, context));
  const acknowledgement =
    members.acknowledged.size === 0 ? null : summarizeAcknowledgements(members.acknowledged.values());
  const nextOnCallMs = acknowledgement?.untilMs ?? Infinity;
  const decided = decideDrafts({ context, members, drafts, escalation: null, changedEscalation: null, nextOnCallMs });
  const changes: RecordChange[] = [];
  const unchanged: RecordChange[] = [];
  const deliveries: string[] = [];
  const alertsByIntegration = new Map<string, readonly NotifiedAlert[]>();
  const toReferences = createReferenceCache();
  // An early flush never removes resolved alerts, because only the next regular flush notifies of them.
  let isUndelivered = context.isEarly;
  for (const draft of decided.drafts) {
    const { record, integration, amendment } = draft;
    const { key } = integration;
    const amended = amendment ? { ...draft, record: amendRecord(record, amendment) } : draft;
    const next = applyDraft(amended, context, (created) => {
      alertsByIntegration.set(key, created.alerts);
      return mapAlertLists(created, toReferences);
    });
    // Treat a record with a canceled notification as changed, so that its delivery is queued again. Only a delivery
    // clears `isCancelled`, and the queue entry may be missing if Redis executed an earlier write only in part.
    const isChanged = next !== record || next.isCancelled;
    (isChanged ? changes : unchanged).push({ integration: key, expectedRevision: record.revision, record: next });
    const hasDelivery = next.pending !== null || next.isCancelled;
    if (isChanged && hasDelivery) deliveries.push(key);
    isUndelivered ||= hasDelivery || draft.isPostponed === true;
  }
  const all = context.members.concat(context.unconfirmed);
  const settled = isUndelivered ? [] : all.filter((alert) => isResolved(alert, context.nowMs));
  // When resolved alerts leave the group, write the unchanged records too, to force a conflict. A notifier with a
  // different configuration may be about to notify of those alerts, and only one of the two writes may succeed. The new
  // sequence number also tells that notifier when this flush ran (see `getFlushTimeMs`).
  // The timeout of an unconfirmed alert has changed the records in the context, so they are written then too.
  if (settled.length > 0 || context.unconfirmed.some((alert) => isResolved(alert, context.nowMs))) {
    for (const { record, ...change } of unchanged) {
      changes.push({ ...change, record: { ...record, sequence: getNextSequence(record, context.nowMs) } });
    }
  }
  return {
    verdicts: decided.drafts.map(({ verdict }) => verdict),
    changes,
    changedEscalation: decided.changedEscalation,
    deliveries,
    alertsByIntegration,
    settled,
    isEmpty: settled.length === all.length,
    members,
    escalation: decided.escalation,
    nextOnCallMs: decided.nextOnCallMs,
  };
}

/** Returns a function that converts alerts to references, which all integrations of a flush then share in memory. */
function createReferenceCache(): (alerts: readonly NotifiedAlert[]) => AlertReference[] {
  let cache: Map<NotifiedAlert, AlertReference> | undefined;
  return (alerts) => alerts.map((alert) => getOrAdd((cache ??= new Map()), alert, () => toAlertReference(alert)));
}

const NOTHING = { suppressedFiring: [], suppressedResolved: [] };

function createEmptyDraft(integration: NotificationDraft['integration'], { records }: FlushContext): NotificationDraft {
  const record = records.get(integration.key) ?? NO_RECORD;
  return { integration, record, verdict: 'none', suppressed: NOTHING, firing: [], resolved: [], alerts: () => [] };
}

/**
 * Returns the integration's record with the `NotificationDraft` as its pending notification. `toStored` converts a new
 * notification to the form in which it is stored.
 */
function applyDraft(
  draft: NotificationDraft,
  context: FlushContext,
  toStored: (created: PendingNotification<NotifiedAlert>) => PendingNotification,
): NotificationRecord {
  const { nowMs, group, groupIntervalMs } = context;
  const { integration, record, verdict, firing, resolved, alerts, withheld, suppression, acknowledged } = draft;
  const { sendResolved, limits, onMuted, ignoresAcknowledgements } = integration;
  if (draft.keepsPending) return record;
  const hadPending = record.pending !== null;
  const base = withoutPending(record, integration, context);
  if (verdict === 'none' || verdict === 'muted') {
    return dropUntrackedAlerts(hadPending ? { ...base, isCancelled: true } : record, draft, context);
  }
  const sequence = getNextSequence(record, nowMs);
  if (firing.length === 0 && !sendResolved && !integration.isRinging?.(record.lastNotified)) {
    // Nothing is sent, but the next firing alert must cause a first notification.
    const { lastNotified: last } = record;
    const lastNotified = {
      sequence,
      atMs: nowMs,
      firing: [],
      resolved: resolved.map(({ fingerprint }) => fingerprint),
      ...(last && { sentAtMs: last.sentAtMs ?? last.atMs }),
      // The receiver's incident stays open and acknowledged.
      ...(last?.acknowledged && pagesForIncidents(integration.kind) && { acknowledged: last.acknowledged }),
    };
    return {
      ...base,
      sequence,
      lastNotified,
      isCancelled: hadPending || record.isCancelled,
    };
  }
  const pending: PendingNotification<NotifiedAlert> = {
    sequence,
    reason: verdict,
    decidedAtMs: nowMs,
    deadlineMs: getDeliveryDeadlineMs(nowMs, groupIntervalMs, limits),
    attempts: 0,
    ...(record.pending?.failover && { failover: inheritFailover(record.pending.failover) }),
    lastError: null,
    alerts: ignoresAcknowledgements ? alerts().map(withoutAcknowledger) : alerts(),
    ...(withheld && { withheld }),
    // Without `send_resolved`, nothing would ever remove an alert from the list of open ones.
    ...(onMuted === 'close' && sendResolved && { onMuted }),
    ...(suppression && { suppression }),
    ...(acknowledged && { acknowledged }),
    ...decideKind(draft),
    group,
  };
  const next = { ...base, sequence, pending: toStored(pending), isCancelled: false };
  return assumeIncidentStopsPaging(integration.kind, next, next.pending);
}

function decideKind({ page, acknowledgement, integration: { isOwn } }: NotificationDraft): PendingKind<NotifiedAlert> {
  if (page) return { kind: 'page', ...page, ...(acknowledgement && { acknowledgement }) };
  if (acknowledgement) return { kind: 'acknowledgement', acknowledgement, keepsConfiguredPriority: isOwn };
  return { kind: isOwn ? 'alerts' : 'update' };
}

function withoutAcknowledger(alert: NotifiedAlert): NotifiedAlert {
  if (alert.acknowledgedBy === undefined) return alert;
  const { acknowledgedBy: _, ...others } = alert;
  return others;
}

/**
 * Removes the pending notification from a record. The notification is recorded as failed if an attempt has failed, or
 * if its deadline passed while a notifier was running.
 */
function withoutPending(
  record: NotificationRecord,
  { key, limits }: NotificationDraft['integration'],
  { nowMs, startedAtMs, groupIntervalMs, heldBackUntilMs, getFullAtMs }: FlushContext,
): NotificationRecord {
  const { pending } = record;
  if (pending === null) return record;
  if (isPageQueued(record, limits, getFullAtMs?.(key))) return { ...record, pending: null };
  const originalDeadlineMs = getDeliveryDeadlineMs(pending.decidedAtMs, groupIntervalMs, limits);
  if (keepsTimingOut(pending) && nowMs >= originalDeadlineMs) return failPending(record, pending, nowMs);
  const hasNotFailed = pending.attempts === 0 && !isOverdue(pending, heldBackUntilMs(key), nowMs);
  if (hasNotFailed || isInterrupted(pending, startedAtMs, nowMs)) return { ...record, pending: null };
  return failPending(record, pending, nowMs);
}
