import { Injectable } from '@nestjs/common';
import { chunk } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import type { SnapshotEntry } from '@tocsin/state/backup/snapshot';
import { ActiveConfig } from '../../config/active-config';
import { StateConnection } from '../../storage/connection/state-connection';
import { RetentionOptions } from '../../storage/shared-rows/retention-options';
import { withoutPending } from '../../cluster/replica/merge-records';
import { knownGroups, StatePorts } from '../../cluster/ports/state-ports';
import { getEarliestExpiryMs } from '../../storage/notifications/record-expiry';
import { toGroupRows } from '../../storage/notifications/record-rows';
import { toRecordEntry } from './notifier-entries';

/** The number of groups or failed notifications in one read. */
const READ_COUNT = 128;

/** How long to wait for the changes that other notifiers have made, ms. */
const CATCH_UP_LIMIT_MS = 10_000;

/** Reads the notification log for a backup. */
@Injectable()
export class NotificationLogSnapshotService {
  constructor(
    private readonly options: RetentionOptions,
    private readonly ports: StatePorts,
    private readonly connection: StateConnection,
    private readonly active: ActiveConfig,
    private readonly clock: Clock,
  ) {}

  /**
   * Yields the notification log without undelivered notifications. They would be outdated after a restore, and the
   * first flush creates them again if needed.
   */
  async *readEntries(): AsyncGenerator<SnapshotEntry> {
    const groupIds = await this.listGroupIds();
    const groups = knownGroups(this.active, this.options.dataRetentionMs);
    for (const batch of chunk(groupIds, READ_COUNT)) {
      const { records } = await this.ports.records.load(batch);
      const nowMs = this.clock.nowMs();
      for (const [groupId, ofGroup] of records) {
        const ifEmptyMs = Math.max(nowMs + groups.recordsKeptMs, getEarliestExpiryMs(nowMs, ofGroup));
        const expiresAtMs = groups.has(groupId) ? null : ifEmptyMs;
        for (const [integration, record] of toGroupRows(ofGroup)) {
          if (!record.isUnreadable) yield toRecordEntry(groupId, integration, withoutPending(record), expiresAtMs);
        }
      }
    }
  }

  /**
   * Redis has no list of all groups, so this collects those with alerts, recent notifications, or failed notifications.
   */
  private async listGroupIds(): Promise<string[]> {
    await this.catchUp();
    const groupIds = new Set(this.connection.notifiedGroupIds());
    for (const { id } of this.active.groups.groups()) groupIds.add(id);
    for (let cursor: string | null = ''; cursor !== null;) {
      const { entries, next } = await this.ports.records.failedNotifications(READ_COUNT, cursor);
      for (const { groupId } of entries) groupIds.add(groupId);
      cursor = next;
    }
    return [...groupIds];
  }

  /** Waits until this notifier's memory has every alert and row that any notifier has confirmed so far. */
  async catchUp(): Promise<void> {
    const { position } = await this.ports.records.load([]);
    const hasCaughtUp = await this.ports.alertStore.reached(position, CATCH_UP_LIMIT_MS);
    if (!hasCaughtUp) throw new Error('this notifier is too far behind the changes in Redis');
  }
}
