import { Injectable } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { isLater } from '../../storage/notifications/combine-notifications';
import type { GroupRecords } from '../../storage/notifications/group-records';
import type {
  FailedNotificationIndex,
  FailedNotificationPage,
  LoadedRecords,
  NotificationLog,
  RecordExpiry,
  RecordWrite,
  RecordWriteResult,
} from '../../storage/notifications/notification-log';
import { LOST_RECORD, NO_RECORD } from '../../storage/notifications/notification-record';
import { canDropEarly, getEarliestExpiryMs } from '../../storage/notifications/record-expiry';
import {
  ESCALATION_ROW,
  type GroupRows,
  listRowChanges,
  type RecordRow,
  toGroupRecords,
  toGroupRows,
} from '../../storage/notifications/record-rows';
import { withoutPending } from './merge-records';

/** One row of the notification log, with its group and key. */
export interface ReplicatedRecord {
  readonly groupId: string;
  readonly integration: string;
  readonly record: RecordRow;
}

/**
 * An in-memory copy of the last notification of each group and integration, from any notifier, and of each escalation.
 *
 * The copy is used while Redis is unavailable, and to restore the notification log if Redis loses it. For undelivered
 * notifications, it records only which groups have them, not their content.
 */
@Injectable()
export class NotificationReplica {
  private readonly byGroup = new Map<string, Map<string, RecordRow>>();
  /** Integrations with a pending notification, by group. */
  private readonly pending = new Map<string, Set<string>>();
  /** The number of groups that the last `limitEmptyGroups` left. */
  private limitedSize = 0;

  /** Adds a record that was written or read. */
  put(read: ReplicatedRecord): void {
    const { groupId, integration, record } = read;
    this.updatePending(groupId, integration, record.pending !== null);
    if (!this.isNew(read)) return;
    getOrAdd(this.byGroup, groupId, () => new Map()).set(integration, withoutPending(record));
  }

  /** Returns whether a log entry has a newer notification, or a newer escalation, than this in-memory copy. */
  isNew({ groupId, integration, record }: ReplicatedRecord): boolean {
    const { lastNotified, escalation, sequence }: RecordRow = this.byGroup.get(groupId)?.get(integration) ?? NO_RECORD;
    if (record.lastNotified !== null) return isLater(record.lastNotified, lastNotified);
    return (record.escalation ?? escalation) !== undefined && record.sequence > sequence;
  }

  /** Returns the copied rows by group ID. */
  groups(): ReadonlyMap<string, GroupRows> {
    return this.byGroup;
  }

  /** Whether the group had a pending notification when its records were last read or written. */
  hasPending(groupId: string): boolean {
    return this.pending.has(groupId);
  }

  /** Removes groups that no longer exist, and whose records were last needed before `beforeMs`. */
  prune(isGroup: (groupId: string) => boolean, beforeMs: number): void {
    for (const groupId of this.pending.keys()) if (!isGroup(groupId)) this.pending.delete(groupId);
    for (const [groupId, records] of this.byGroup) {
      if (isGroup(groupId)) continue;
      const lastMs = Math.max(...[...records.values()].map(({ lastNotified }) => lastNotified?.atMs ?? 0));
      if (getEarliestExpiryMs(lastMs, toGroupRecords(records)) < beforeMs) this.byGroup.delete(groupId);
    }
  }

  /**
   * Limits the number of empty groups to about `max`, by keeping `max / 2` of those that `canDropEarly` allows. It is
   * cheap to call often, because it scans the groups only after `max / 2` new ones have been added.
   */
  limitEmptyGroups(getGroups: () => { readonly has: (groupId: string) => boolean }, max: number): void {
    this.limitedSize = Math.min(this.limitedSize, this.byGroup.size);
    if (this.byGroup.size - this.limitedSize < max / 2) return;
    const groups = getGroups();
    const empty = [...this.byGroup].filter(
      ([groupId, records]) => !groups.has(groupId) && canDropEarly(toGroupRecords(records)),
    );
    // The oldest groups are removed first, and those with an escalation last.
    empty.sort(ascending(([, records]) => records.has(ESCALATION_ROW)));
    for (const [groupId] of empty.slice(0, -Math.ceil(max / 2))) this.byGroup.delete(groupId);
    this.limitedSize = this.byGroup.size;
  }

  private updatePending(groupId: string, integration: string, isPending: boolean): void {
    const known = this.pending.get(groupId);
    if (isPending) this.pending.set(groupId, (known ?? new Set<string>()).add(integration));
    else if (known?.delete(integration) === true && known.size === 0) this.pending.delete(groupId);
  }
}

/** A wrapper around the notification log that also saves every entry it reads or writes in an in-memory copy. */
export class ReplicatedNotificationLog implements NotificationLog, FailedNotificationIndex {
  /** The keys of records whose write hasn't been confirmed. Redis may have executed it and lost the response, so the
   *  notification can be in the log without having been published to the other notifiers. */
  private readonly unconfirmed = new Set<string>();

  constructor(
    private readonly inner: NotificationLog & FailedNotificationIndex,
    private readonly replica: NotificationReplica,
    /** Called after a write with the records that other notifiers may not have yet. `sent` counts those that are
     *  delivered notifications; the others changed without anything being sent. */
    private readonly onNotified: (records: readonly ReplicatedRecord[], sent: number) => void,
  ) {}

  async load(groupIds: readonly string[]): Promise<LoadedRecords> {
    const { position, records: loaded } = await this.inner.load(groupIds);
    const records = new Map<string, GroupRecords>();
    for (const [groupId, ofGroup] of loaded) {
      const rows = toGroupRows(ofGroup);
      records.set(groupId, this.repair(groupId, rows) ?? ofGroup);
      for (const [integration, record] of rows) this.replica.put({ groupId, integration, record });
    }
    return { position, records };
  }

  /**
   * Replaces corrupt notification log entries with their in-memory copies. Otherwise, the receiver would get a
   * duplicate or miss a resolved notification. The copies don't include undelivered notifications, so each replaced
   * entry is marked as canceled in case a delivery is still in progress. Returns null if no entry is corrupt.
   */
  private repair(groupId: string, rows: GroupRows): GroupRecords | null {
    const unreadable = [...rows].filter(([, record]) => record.isUnreadable);
    if (unreadable.length === 0) return null;
    const repaired = new Map(rows);
    for (const [integration, { revision, salvagedWithoutData }] of unreadable) {
      const known = this.replica.groups().get(groupId)?.get(integration);
      const lost = { ...LOST_RECORD, ...(salvagedWithoutData && { salvagedWithoutData }) };
      repaired.set(integration, { ...(known ?? lost), revision, isCancelled: true });
    }
    return toGroupRecords(repaired);
  }

  async write(writes: readonly RecordWrite[]): Promise<readonly RecordWriteResult[]> {
    const changed = writes.map((write) =>
      listRowChanges(write).map(({ integration, record }) => ({ groupId: write.groupId, integration, record })),
    );
    // Determine this before the write, because a concurrent load may see the new records before the write returns.
    const unknown = new Set(
      changed.flat().filter((record) => this.replica.isNew(record) || this.unconfirmed.has(toRecordKey(record))),
    );
    for (const record of unknown) this.unconfirmed.add(toRecordKey(record));
    // Writes that don't come from a group flush record notifications that were already sent. Save those in memory
    // first, in case the write to Redis fails or is slow.
    writes.forEach(({ fence }, index) => {
      if (fence?.queue !== 'groups') for (const sent of changed[index] ?? []) this.replica.put(sent);
    });
    const results = await this.inner.write(writes);
    const notified: ReplicatedRecord[] = [];
    let sent = 0;
    writes.forEach(({ fence }, index) => {
      if (results[index] !== 'written') return;
      for (const written of changed[index] ?? []) {
        this.replica.put(written);
        this.unconfirmed.delete(toRecordKey(written));
        const isNew = unknown.has(written);
        // A write that belongs to no flush or delivery (`fence` is null) comes from the merge after a Redis outage, and
        // can contain notifications that were sent in outage mode.
        const isMerged = fence === null && written.record.lastNotified !== null;
        if (isNew || isMerged) notified.push(written);
        if (isNew && fence?.queue !== 'groups') sent++;
      }
    });
    if (notified.length > 0) this.onNotified(notified, sent);
    return results;
  }

  expire(groups: readonly RecordExpiry[]): Promise<void> {
    return this.inner.expire(groups);
  }

  failedNotifications(limit: number, cursor: string): Promise<FailedNotificationPage> {
    return this.inner.failedNotifications(limit, cursor);
  }

  failedCount(): Promise<number> {
    return this.inner.failedCount();
  }
}

function toRecordKey({ groupId, integration }: ReplicatedRecord): string {
  return `${groupId} ${integration}`;
}
