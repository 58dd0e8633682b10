import { Injectable } from '@nestjs/common';
import type { MemberRevision } from '@tocsin/state/due-queue/due-queue';
import { AlertStore, type AlertWrite } from '../../../storage/alerts/alert-store';
import { createSettleWrite, MAX_BATCH_WRITES } from '../../../storage/alerts/plan-writes';
import { FlushQueue } from '../../../storage/notifications/due-queues';
import { type GroupRecords, NO_GROUP_RECORDS } from '../../../storage/notifications/group-records';
import { NotificationLog, type RecordExpiry } from '../../../storage/notifications/notification-log';
import {
  isNotifiedAsFiring,
  isStillDue,
  type PendingNotification,
  type RecordsByIntegration,
} from '../../../storage/notifications/notification-record';
import { getLatestRecordExpiryMs, getRecordExpiryMs, planExpiry } from '../../../storage/notifications/record-expiry';
import { ActiveDispatch, listGroupIntegrations } from '../../active-dispatch';
import { MicroBatch } from './micro-batch';
import { findAlertsLeavingGroup } from '../record-transitions';

const MAX_BATCH = 128;

/**
 * Settles resolved alerts, which removes them from their group, once all of the group's integrations have been
 * notified. Removes the group when it is empty.
 */
@Injectable()
export class SettleDeliveredService {
  private readonly loads = new MicroBatch<string, GroupRecords>(async (groupIds) => {
    const { records } = await this.records.load(groupIds);
    return groupIds.map((groupId) => records.get(groupId) ?? NO_GROUP_RECORDS);
  }, MAX_BATCH);
  private readonly writes = new MicroBatch<AlertWrite, void>(async (writes) => {
    await this.alertStore.commit({ writes, arms: [] });
  }, MAX_BATCH_WRITES);
  private readonly expiries = new MicroBatch<RecordExpiry, void>((groups) => this.records.expire(groups), MAX_BATCH);
  private readonly removals = new MicroBatch<MemberRevision, void>(
    (all) => this.flushQueue.removeUnchanged(all),
    MAX_BATCH,
  );

  constructor(
    private readonly active: ActiveDispatch,
    private readonly alertStore: AlertStore,
    private readonly records: NotificationLog,
    private readonly flushQueue: FlushQueue,
  ) {}

  /**
   * Removes the notification's resolved alerts from the group if possible. Call it after recording the delivery. Throws
   * if storage is unavailable.
   */
  async settle(groupId: string, delivered: PendingNotification, nowMs: number): Promise<void> {
    const { alerts, isGroupEmpty } = findAlertsLeavingGroup(delivered);
    if (alerts.length === 0) return;
    const records = await this.loads.add(groupId);
    if (this.isAnyStillDue(records.byIntegration, delivered, alerts)) return;
    await Promise.all(alerts.map((alert) => this.writes.add(createSettleWrite(alert, groupId))));
    if (!isGroupEmpty) return;

    const { partition, revision } = delivered.group;
    const { active } = this;
    const route = active.groups.group(groupId)?.route;
    // Keep the records for their usual lifetime instead of deleting them now. Redis may execute this command late, when
    // the group has new alerts, and the next flush then needs the records.
    const usualMs = route
      ? getRecordExpiryMs(nowMs, route)
      : getLatestRecordExpiryMs(nowMs, active.config.routes.byId.values());
    await this.expiries.add(planExpiry(groupId, records, usualMs, nowMs));
    // Remove the group from the flush queue last. If the notifier crashes earlier, the next flush repeats this cleanup.
    await this.removals.add({ partition, id: groupId, revision });
  }

  private isAnyStillDue(
    records: RecordsByIntegration,
    delivered: PendingNotification,
    alerts: readonly { readonly fingerprint: string }[],
  ): boolean {
    const fingerprints = new Set(alerts.map(({ fingerprint }) => fingerprint));
    const hasFiring = delivered.alerts.some(isNotifiedAsFiring);
    // On-call isn't asked for its recipients, because those who may still be due are found by their records.
    return listGroupIntegrations(this.active.integrations, delivered.group.receiver, [], records).some(
      ({ key, sendResolved }) => {
        const record = records.get(key);
        // While other alerts fire, an integration without `send_resolved` is never notified of the resolved alerts, so
        // don't wait for that notification.
        const awaited = hasFiring && !sendResolved ? new Set<string>() : fingerprints;
        return record !== undefined && isStillDue(record, awaited);
      },
    );
  }
}
