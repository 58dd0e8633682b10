import { Injectable } from '@nestjs/common';
import { chunk, unique } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import type { Alert } from '@tocsin/labels/alert';
import type { Arm } from '@tocsin/state/due-queue/due-queue';
import { readFlushId } from '../../dispatch/groups';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import { batchWrites, MAX_BATCH_WRITES, planWrites, createSettleWrite } from '../../storage/alerts/plan-writes';
import { reopenAlerts } from '../../storage/alerts/reopen-alerts';
import { type GroupRecords, NO_ESCALATION, NO_GROUP_RECORDS } from '../../storage/notifications/group-records';
import { type GroupChanges, hasChanges, listDeferredArms } from '../../storage/notifications/notification-log';
import { isStillDue, NO_RECORD, listOpenFingerprints } from '../../storage/notifications/notification-record';
import { planExpiry } from '../../storage/notifications/record-expiry';
import { toGroupRecords } from '../../storage/notifications/record-rows';
import { RowMerge } from '../../storage/shared-rows/merge-rows.task';
import { type LocalState, resumeTimeout } from './local-state.store';
import { cancelIfOutdated, mergeEscalations, mergeRecords } from '../replica/merge-records';
import { NotificationReplica } from '../replica/replicated-notification-log.store';
import { GroupSource, SharedPorts } from '../ports/state-ports';

/** How much a merge has written: `alerts`, `records`, and the rows of each table by its name. */
export type MergedCounts = Readonly<Record<string, number>>;

/** The maximum number of attempts when other notifiers change the same data concurrently. */
const MAX_ATTEMPTS = 10;
const MAX_RECORDS = 128;
const MAX_ARMS = 1_000;

/**
 * Merges the state that a notifier built up in outage mode into the shared state.
 *
 * Each item is compared with the shared state before it is written, so a merge can be repeated, and notifiers can merge
 * in any order. The log of sent notifications is merged before the alerts. Otherwise, a notifier that is already back
 * on Redis could see the alerts first and repeat notifications that this notifier has sent.
 */
@Injectable()
export class MergeBackService {
  constructor(
    private readonly shared: SharedPorts,
    private readonly replica: NotificationReplica,
    private readonly groups: GroupSource,
    private readonly clock: Clock,
  ) {}

  /**
   * Writes the changes that this notifier made in outage mode to Redis. If Redis has lost its data (`lostData`), writes
   * the notifier's entire state instead.
   */
  async mergeBack(local: LocalState, lostData: boolean): Promise<MergedCounts> {
    const groupIds = lostData ? this.replica.groups().keys() : local.changed.groups;
    const notifiedGroups = await this.mergeRecords(local, [...groupIds]);
    const rows = await new RowMerge(this.shared.rows, this.clock, local.reachedAtMs).merge(
      local.ports.rows,
      local.changed.rows,
      lostData,
    );
    const alerts = await this.mergeAlerts(local, lostData);
    await this.reopenSent(local, notifiedGroups);
    await this.armGroups(local);
    await this.replaceOutdatedNotifications(local);
    return { records: notifiedGroups.size, ...rows, alerts };
  }

  /**
   * Merges the local notification log entries of these groups into Redis. Returns the IDs of the groups that changed.
   */
  private async mergeRecords(local: LocalState, groupIds: readonly string[]): Promise<ReadonlySet<string>> {
    const written = new Set<string>();
    for (const part of chunk(groupIds, MAX_RECORDS)) {
      // Read from the local log rather than `this.replica`, which also receives the notifications that other notifiers
      // are merging right now.
      const { records: localRecords } = await local.ports.records.load(part);
      const changed = await this.changeRecords(part, (groupId, stored) =>
        listMergeChanges(stored, localRecords.get(groupId) ?? NO_GROUP_RECORDS, local.lastKnownMs.get(groupId)),
      );
      for (const groupId of changed) written.add(groupId);
      await this.expireRecords(part);
    }
    return written;
  }

  /**
   * Changes the records of these groups in Redis, and tries again after a conflict. Returns the IDs of the groups that
   * changed.
   */
  private async changeRecords(
    groupIds: readonly string[],
    listChanges: (groupId: string, stored: GroupRecords) => GroupChanges,
  ): Promise<string[]> {
    const written: string[] = [];
    let left = groupIds;
    for (let attempt = 0; left.length > 0 && attempt < MAX_ATTEMPTS; attempt++) {
      const { records } = await this.shared.records.load(left);
      const writes = left
        .map((groupId) => ({ groupId, ...listChanges(groupId, records.get(groupId) ?? NO_GROUP_RECORDS) }))
        .filter(hasChanges)
        .map((write) => ({ ...write, fence: null, arms: listDeferredArms(write.groupId, write.changes) }));
      const results = await this.shared.records.write(writes);
      left = writes.filter((_, index) => results[index] === 'conflict').map(({ groupId }) => groupId);
      written.push(...writes.filter((_, index) => results[index] === 'written').map(({ groupId }) => groupId));
    }
    return written;
  }

  /**
   * Sets an expiry on the notification log entries of groups that ended during the outage, because no flush will do it.
   */
  private async expireRecords(groupIds: readonly string[]): Promise<void> {
    const { recordsKeptMs, has } = this.groups.read();
    const nowMs = this.clock.nowMs();
    const plan = (id: string) =>
      planExpiry(id, toGroupRecords(this.replica.groups().get(id) ?? new Map()), nowMs + recordsKeptMs, nowMs);
    const ended = groupIds.filter((groupId) => !has(groupId));
    await this.shared.records.expire(ended.map(plan));
  }

  /** Merges each alert as if it had been received at the time of its last change. Returns the number of writes. */
  private async mergeAlerts({ ports, changed, suspendedTimeouts }: LocalState, lostData: boolean): Promise<number> {
    const alerts: StoredAlert[] = [];
    const nowMs = this.clock.nowMs();
    for (const alert of ports.alertStore.alerts.values()) {
      const { fingerprint } = alert;
      if (lostData || changed.alerts.has(fingerprint))
        alerts.push(resumeTimeout(alert, suspendedTimeouts.get(fingerprint), nowMs));
    }
    let written = 0;
    for (const part of chunk(alerts, MAX_ARMS)) {
      written += await this.writeAlerts(part);
      await this.settleAlerts(part);
    }
    return written;
  }

  private async writeAlerts(alerts: readonly StoredAlert[]): Promise<number> {
    const { alertStore } = this.shared;
    let left: readonly Alert[] = alerts;
    let written = 0;
    for (let attempt = 0; left.length > 0 && attempt < MAX_ATTEMPTS; attempt++) {
      const refused = new Set<string>();
      // Each side has missed what the other one received, so the gap has not ended for any of these alerts.
      for (const writes of batchWrites(planWrites(alertStore.alerts, left, this.clock.nowMs(), Infinity))) {
        const conflicts = await alertStore.commit({ writes, arms: [] });
        for (const fingerprint of conflicts) refused.add(fingerprint);
        written += writes.length - conflicts.length;
      }
      left = left.filter(({ fingerprint }) => refused.has(fingerprint));
    }
    return written;
  }

  /**
   * Removes ("settles") resolved alerts in Redis from the groups that they left during outage mode, provided that the
   * alert in Redis is unchanged.
   *
   * An alert stays in a group that still owes a resolved notification for it. That can happen if another notifier
   * reported the alert as firing just before the outage, without this notifier knowing.
   */
  private async settleAlerts(alerts: readonly StoredAlert[]): Promise<void> {
    // Read the alerts before the notification log. If another notifier finds in the meantime that a resolved
    // notification is due, it rewrites the alert, and the removal below is rejected because its version is outdated.
    const current = new Map(
      alerts.map(({ fingerprint }) => [fingerprint, this.shared.alertStore.alerts.get(fingerprint)]),
    );
    const { records } = await this.shared.records.load(unique(alerts.flatMap(({ settledIn }) => settledIn)));
    const writes = alerts.flatMap((alert) => {
      const { fingerprint, endsAtMs, updatedAtMs } = alert;
      const known = current.get(fingerprint);
      if (known?.endsAtMs !== endsAtMs || known.updatedAtMs !== updatedAtMs) return [];
      const resolved = new Set([fingerprint]);
      return alert.settledIn
        .filter((groupId) => !known.settledIn.includes(groupId))
        .filter(
          (groupId) =>
            ![...(records.get(groupId)?.byIntegration.values() ?? [])].some((it) => isStillDue(it, resolved)),
        )
        .map((groupId) => createSettleWrite(known, groupId));
    });
    for (const batch of chunk(writes, MAX_BATCH_WRITES)) {
      await this.shared.alertStore.commit({ writes: batch, arms: [] });
    }
  }

  /**
   * Puts resolved alerts back into their groups if this notifier reported them as firing during the outage. Another
   * notifier that didn't know about that notification may have removed the alerts without sending a resolved
   * notification.
   */
  private async reopenSent({ ports }: LocalState, groupIds: ReadonlySet<string>): Promise<void> {
    const { records } = await ports.records.load([...groupIds]);
    const all = [...records.values()].flatMap(({ byIntegration }) => [...byIntegration.values()]);
    const open = unique(all.flatMap(({ lastNotified }) => listOpenFingerprints(lastNotified)));
    await reopenAlerts(this.shared.alertStore, open, this.clock.nowMs());
  }

  /**
   * Copies the flush times from outage mode to the groups that aren't scheduled in Redis. A group with an undelivered
   * notification is flushed right away, so that the notification is created again if it is still needed.
   */
  private async armGroups({ ports }: LocalState): Promise<void> {
    const { partition, ids } = this.groups.read();
    const nowMs = this.clock.nowMs();
    for (const part of chunk([...ids()], MAX_ARMS)) {
      const dueTimes = await ports.flushQueue.dueTimes(partition, part);
      const arms = part.flatMap((id, index): Arm[] => {
        if (this.replica.hasPending(id)) return [{ partition, id, dueMs: nowMs, mode: 'earlier' }];
        const dueMs = dueTimes[index];
        return dueMs == null ? [] : [{ partition, id, dueMs, mode: 'keep' }];
      });
      await this.shared.flushQueue.arm(arms);
    }
  }

  /**
   * Cancels the notifications that have been pending in Redis since before outage mode, and flushes their groups right
   * away. It checks all groups in Redis, because this notifier doesn't know what other notifiers have decided.
   */
  private async replaceOutdatedNotifications({ openedAtMs }: LocalState): Promise<void> {
    const { flushQueue } = this.shared;
    const { partition } = this.groups.read();
    const groupIds = (await flushQueue.members(partition)).filter((id) => readFlushId(id).kind === 'regular');
    for (const part of chunk(groupIds, MAX_RECORDS)) {
      const changed = await this.changeRecords(part, (_, stored) => listCancelChanges(stored, openedAtMs));
      const dueMs = this.clock.nowMs();
      if (changed.length > 0) await flushQueue.arm(changed.map((id) => ({ partition, id, dueMs, mode: 'earlier' })));
    }
  }
}

/** Returns the changes that merge a group's local records into the stored ones. */
function listMergeChanges(
  stored: GroupRecords,
  local: GroupRecords,
  lastKnownMs: ReadonlyMap<string, number> | undefined,
): GroupChanges {
  const changes = [...local.byIntegration].flatMap(([integration, localRecord]) => {
    const known = stored.byIntegration.get(integration) ?? NO_RECORD;
    const record = mergeRecords(known, localRecord, lastKnownMs?.get(integration) ?? 0);
    return record === null ? [] : [{ integration, expectedRevision: known.revision, record }];
  });
  const changedEscalation = local.escalation && mergeEscalations(stored.escalation ?? NO_ESCALATION, local.escalation);
  return { changes, changedEscalation };
}

/** Returns the changes that apply `cancelIfOutdated` to a group's stored records. */
function listCancelChanges(stored: GroupRecords, outageModeSinceMs: number): GroupChanges {
  const changes = [...stored.byIntegration].flatMap(([integration, known]) => {
    const record = cancelIfOutdated(known, outageModeSinceMs);
    return record === null ? [] : [{ integration, expectedRevision: known.revision, record }];
  });
  return { changes };
}
