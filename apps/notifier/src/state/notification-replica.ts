import { isLater } from '../notifications/combine-notifications';
import { NO_RECORD, type NotificationRecord } from '../notifications/notification-record';
import { withoutPending } from './merge-records';

export interface ReplicatedRecord {
  readonly groupId: string;
  readonly integration: string;
  readonly record: NotificationRecord;
}

/**
 * The last notifications of all groups and integrations, sent by any notifier, and the incidents of their groups, as far as this one knows.
 *
 * It is used while the shared notification log is unavailable, and to restore a log that was lost. It also knows which groups
 * have pending notifications, but not these notifications themselves.
 */
export class NotificationReplica {
  private readonly byGroup = new Map<string, Map<string, NotificationRecord>>();
  /** Integrations with a pending notification, by group. */
  private readonly pending = new Map<string, Set<string>>();

  /** Adds a record that was written or read. */
  put(read: ReplicatedRecord): void {
    const { groupId, integration, record } = read;
    this.updatePending(groupId, integration, record.pending !== null);
    if (!this.isNew(read)) return;
    const known = this.byGroup.get(groupId);
    if (known === undefined) this.byGroup.set(groupId, new Map([[integration, withoutPending(record)]]));
    else known.set(integration, withoutPending(record));
  }

  /** Whether the last notification of a record, or its incident, is later than the known one. */
  isNew({ groupId, integration, record }: ReplicatedRecord): boolean {
    const { lastNotified, incident, sequence } = this.byGroup.get(groupId)?.get(integration) ?? NO_RECORD;
    if (record.lastNotified !== null) return isLater(record.lastNotified, lastNotified);
    return (record.incident ?? incident) !== undefined && record.sequence > sequence;
  }

  /** Records by group and integration. */
  groups(): ReadonlyMap<string, ReadonlyMap<string, NotificationRecord>> {
    return this.byGroup;
  }

  /** Whether the group had a pending notification when its records were last read or written. */
  hasPending(groupId: string): boolean {
    return this.pending.has(groupId);
  }

  /** Removes groups that no longer exist and were last notified before `beforeMs`. */
  prune(isGroup: (groupId: string) => boolean, beforeMs: number): void {
    for (const groupId of this.pending.keys()) if (!isGroup(groupId)) this.pending.delete(groupId);
    for (const [groupId, records] of this.byGroup) {
      if (isGroup(groupId)) continue;
      const lastMs = Math.max(...[...records.values()].map(({ lastNotified }) => lastNotified?.atMs ?? 0));
      if (lastMs < beforeMs) this.byGroup.delete(groupId);
    }
  }

  private updatePending(groupId: string, integration: string, isPending: boolean): void {
    const known = this.pending.get(groupId);
    if (isPending && known === undefined) this.pending.set(groupId, new Set([integration]));
    else if (isPending) known?.add(integration);
    else if (known?.delete(integration) === true && known.size === 0) this.pending.delete(groupId);
  }
}
