import { labelHash } from '@tocsin/labels/label-hash';
import type { Labels } from '@tocsin/labels/label-set';
import type { AlertView, StoredAlert } from '../../alerts/alert-store';
import { deliveryDeadlineMs } from '../../notifications/delivery';
import { type Integration, mayUseSameIncident } from '../../notifications/integration';
import type { RecordChange } from '../../notifications/notification-log';
import {
  nextSequence,
  type NotificationRecord,
  type NotifiedGroup,
  openFingerprints,
  type PendingNotification,
} from '../../notifications/notification-record';
import type { IntegrationRegistry } from '../../receivers/configured.integration';
import type { GroupRef, RouteLabelsOf } from '../groups';
import { notifiedAsResolved } from '../steps/flush';

const REASON = 'route removed';

/** By integration. */
export type GroupRecords = ReadonlyMap<string, NotificationRecord>;

/** A running group with the same key as a removed one. */
export interface ReportingGroup {
  /** See `integrationsFor`. */
  readonly integrations: readonly Integration[];
  readonly records: GroupRecords;
  readonly isFiring: boolean;
}

export interface ClosingContext {
  /** When the route was removed, epoch ms. */
  readonly removedAtMs: number;
  readonly alerts: AlertLookup;
  readonly nowMs: number;
  readonly routeLabelsOf: RouteLabelsOf;
}

export interface ClosedGroup {
  readonly changes: readonly RecordChange[];
  /** There may be more to close: a cancelled notification may still be delivered, or another group uses the same incident, and its
   *  first notification is still due. */
  readonly isUnfinished: boolean;
  /** Keys of integrations with open alerts that were removed, too. */
  readonly missing: readonly string[];
}

/** Closes a group whose route was removed. `others`: the groups with the same key. */
export function closeGroup(
  group: GroupRef,
  records: GroupRecords,
  others: readonly ReportingGroup[],
  integrations: Pick<IntegrationRegistry, 'byKey'>,
  context: ClosingContext,
): ClosedGroup {
  const changes: RecordChange[] = [];
  const missing: string[] = [];
  let isUnfinished = false;
  for (const [key, record] of records) {
    const integration = integrations.byKey(key);
    const isOpen = openFingerprints(record.lastNotified).length > 0;
    if (integration === undefined) {
      if (isOpen) missing.push(key);
      continue;
    }
    const reported = isOpen ? reportedByOthers(integration, others) : 'no';
    if (reported === 'soon') {
      isUnfinished = true;
      continue;
    }
    const { limits } = integration;
    const sendResolved = integration.sendResolved && reported === 'no';
    const next = closeRecord(record, { sendResolved, limits }, group, context);
    isUnfinished ||= record.isCancelled || next.isCancelled;
    if (next !== record) changes.push({ integration: key, expectedRevision: record.revision, record: next });
  }
  return { changes, isUnfinished, missing };
}

/** Whether other groups use the incident that this integration has opened for a removed group. Then a resolved notification would end it
 *  while their alerts fire. `soon`: they will, but their first notification is still due. */
function reportedByOthers(integration: Integration, groups: readonly ReportingGroup[]): 'yes' | 'soon' | 'no' {
  let reported: 'soon' | 'no' = 'no';
  for (const { integrations, records, isFiring } of groups) {
    for (const other of integrations) {
      if (!mayUseSameIncident(other, integration)) continue;
      if (openFingerprints(records.get(other.key)?.lastNotified ?? null).length > 0) return 'yes';
      if (isFiring) reported = 'soon';
    }
  }
  return reported;
}

/** Returns the record with a resolved notification for its open alerts, or `record` itself if there is nothing to change. */
function closeRecord(
  record: NotificationRecord,
  { sendResolved, limits }: Pick<Integration, 'sendResolved' | 'limits'>,
  group: GroupRef,
  { alerts, nowMs, removedAtMs, routeLabelsOf }: ClosingContext,
): NotificationRecord {
  const { pending: before, lastFailed } = record;
  const hadPending = before !== null;
  const hasFailed = lastFailed?.reason === REASON && lastFailed.atMs >= removedAtMs;
  if (before?.reason === REASON || hasFailed) return record;
  const open = openFingerprints(record.lastNotified);
  if (open.length === 0) return hadPending ? { ...record, pending: null, isCancelled: true } : record;

  const sequence = nextSequence(record, nowMs);
  const openAlerts = open.flatMap((name) => alerts.find(name, record) ?? []);
  if (!sendResolved || openAlerts.length === 0) {
    const lastNotified = { sequence, atMs: nowMs, firing: [], resolved: open };
    return { ...record, sequence, lastNotified, pending: null, isCancelled: hadPending };
  }
  const pending: PendingNotification = {
    sequence,
    reason: REASON,
    decidedAtMs: nowMs,
    deadlineMs: deliveryDeadlineMs(nowMs, group.route.groupIntervalMs, limits),
    attempts: 0,
    lastError: null,
    alerts: openAlerts.map((alert) => notifiedAsResolved(alert, nowMs)),
    group: notifiedGroup(group, routeLabelsOf(group, openAlerts, nowMs)),
  };
  return { ...record, sequence, pending, isCancelled: false };
}

/** Without partition: the group is not in the running configuration, so nothing is settled after the delivery. */
function notifiedGroup(group: GroupRef, routeLabels: Labels): NotifiedGroup {
  return {
    receiver: group.route.receiver,
    groupKey: group.key,
    groupLabels: group.labels,
    routeLabels,
    repeatIntervalMs: group.route.repeatIntervalMs,
    partition: '',
    revision: 0,
  };
}

/** Finds the alerts of notification records: by fingerprint, or by Alertmanager's label hash in imported records. */
export class AlertLookup {
  private byHash: Map<string, StoredAlert> | null = null;

  constructor(private readonly alerts: AlertView) {}

  find(name: string, { lastNotified }: NotificationRecord): StoredAlert | undefined {
    const alert = this.alerts.get(name);
    if (alert !== undefined || lastNotified?.hashing === undefined) return alert;
    this.byHash ??= new Map([...this.alerts.values()].map((each) => [labelHash(each.labels), each]));
    return this.byHash.get(name);
  }
}
