import type { DueQueue, MemberRevision } from '@tocsin/state/due-queue/due-queue';
import type { AlertStore, AlertWrite } from '../../alerts/alert-store';
import { MAX_BATCH_WRITES } from '../../alerts/batch-writes';
import { settleWrite } from '../../alerts/plan-writes';
import type { NotificationLog } from '../../notifications/notification-log';
import {
  earliestExpiryMs,
  isStillDue,
  latestRecordExpiryMs,
  type NotificationRecord,
  type PendingNotification,
  recordExpiryMs,
} from '../../notifications/notification-record';
import { type ActiveConfig, integrationsFor } from '../active-config';
import { MicroBatch } from './micro-batch';
import { alertsToSettle } from './record-transitions';

const MAX_BATCH = 128;

type Records = ReadonlyMap<string, NotificationRecord>;

/** Settles resolved alerts when all integrations of their group have been notified, and removes the group if it is
 *  empty. */
export class SettleDeliveredService {
  private readonly loads = new MicroBatch<string, Records>(async (groupIds) => {
    const { records } = await this.records.load(groupIds);
    return groupIds.map((groupId) => records.get(groupId) ?? new Map<string, NotificationRecord>());
  }, MAX_BATCH);
  private readonly writes = new MicroBatch<AlertWrite, void>(async (writes) => {
    await this.alertStore.commit({ writes, arms: [] });
    return writes.map(() => undefined);
  }, MAX_BATCH_WRITES);
  private readonly expiries = new MicroBatch<{ groupId: string; expiresAtMs: number }, void>(async (groups) => {
    await this.records.expire(groups);
    return groups.map(() => undefined);
  }, MAX_BATCH);
  private readonly removals = new MicroBatch<MemberRevision, void>(async (members) => {
    await this.flushQueue.removeUnchanged(members);
    return members.map(() => undefined);
  }, MAX_BATCH);

  constructor(
    private readonly active: Pick<ActiveConfig, 'config' | 'integrations' | 'groups'>,
    private readonly alertStore: Pick<AlertStore, 'commit'>,
    private readonly records: NotificationLog,
    private readonly flushQueue: Pick<DueQueue, 'removeUnchanged'>,
  ) {}

  /** Call it after a notification was delivered and recorded. */
  async settle(groupId: string, delivered: PendingNotification, nowMs: number): Promise<void> {
    const { alerts, isGroupEmpty } = alertsToSettle(delivered);
    if (alerts.length === 0) return;
    const records = await this.loads.add(groupId);
    if (this.isAnyStillDue(records, delivered, alerts, nowMs)) return;
    await Promise.all(alerts.map((alert) => this.writes.add(settleWrite(alert, groupId))));
    if (!isGroupEmpty) return;

    const { partition, revision } = delivered.group;
    const { active } = this;
    const route = active.groups.group(groupId)?.route;
    // Redis may get this late, when the group has new alerts. Their next flush must come before the records expire.
    const usualMs = route
      ? recordExpiryMs(nowMs, route)
      : latestRecordExpiryMs(nowMs, active.config.routes.byId.values());
    const expiresAtMs = Math.max(usualMs, earliestExpiryMs(nowMs, records.values()));
    await this.expiries.add({ groupId, expiresAtMs });
    // Last, because the next flush repeats all of this after a crash, as long as the group has a due time.
    await this.removals.add({ partition, id: groupId, revision });
  }

  private isAnyStillDue(
    records: Records,
    { group }: PendingNotification,
    alerts: readonly { readonly fingerprint: string }[],
    nowMs: number,
  ): boolean {
    const fingerprints = new Set(alerts.map(({ fingerprint }) => fingerprint));
    return integrationsFor(this.active, group.receiver, records, nowMs).some(({ key }) => {
      const record = records.get(key);
      return record !== undefined && isStillDue(record, fingerprints);
    });
  }
}
