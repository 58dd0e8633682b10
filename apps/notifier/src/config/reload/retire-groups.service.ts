import { Injectable } from '@nestjs/common';
import { chunk } from '@tocsin/common/collections';
import { Log } from '@tocsin/common/log/log';
import { Clock } from '@tocsin/common/time/clock';
import { expireDeferred } from '../../dispatch/delivery/retries/deferred-email';
import { toLinePartition } from '../../dispatch/delivery/calls/phone-line.task';
import type { GroupRef } from '../../dispatch/groups';
import { DeliveryQueue, FlushQueue } from '../../storage/notifications/due-queues';
import { type GroupRecords, NO_GROUP_RECORDS } from '../../storage/notifications/group-records';
import {
  type GroupChanges,
  hasChanges,
  listDeferredArms,
  NotificationLog,
} from '../../storage/notifications/notification-log';
import { getNextSequence, listOpenFingerprints } from '../../storage/notifications/notification-record';
import { getRecordExpiryMs, planExpiry } from '../../storage/notifications/record-expiry';
import { Timeline } from '../../storage/timeline/timeline-event';
import { ActiveConfig } from '../active-config';
import type { RemovedByReload } from './removed-by-reload';

/** The maximum number of groups in one Redis command. */
const MAX_BATCH = 100;
const MAX_LOGGED_GROUPS = 3;

/**
 * Cancels the pending notifications of removed groups, ends their escalations, and deletes their timers. As in
 * Alertmanager, no resolved notification is sent, because the alerts are still firing.
 */
@Injectable()
export class RetireGroupsService {
  constructor(
    private readonly active: ActiveConfig,
    private readonly records: NotificationLog,
    private readonly flushQueue: FlushQueue,
    private readonly deliveryQueue: DeliveryQueue,
    private readonly timeline: Timeline,
    private readonly clock: Clock,
    private readonly log: Log,
  ) {}

  /**
   * Drops the pending notifications and escalations of these groups. Returns the groups whose write conflicted with a
   * concurrent change and must be retried.
   */
  async retireAll(groups: readonly GroupRef[]): Promise<readonly GroupRef[]> {
    const { active, clock, records } = this;
    const removed = groups.filter(({ id }) => active.groups.group(id) === undefined);
    const unfinished: GroupRef[] = [];
    const leftOpen: GroupRef[] = [];
    for (const batch of chunk(removed, MAX_BATCH)) {
      const loaded = (await records.load(batch.map(({ id }) => id))).records;
      const nowMs = clock.nowMs();
      const writes = batch
        .map(({ id }) => ({ groupId: id, ...retireRecords(loaded.get(id) ?? NO_GROUP_RECORDS, nowMs) }))
        .filter(hasChanges)
        .map((write) => ({ ...write, fence: null, arms: listDeferredArms(write.groupId, write.changes) }));
      const results = await records.write(writes);
      const rejected = new Set(writes.filter((_, at) => results[at] !== 'written').map(({ groupId }) => groupId));
      await records.expire(
        batch.map(({ id, route }) =>
          planExpiry(id, loaded.get(id) ?? NO_GROUP_RECORDS, getRecordExpiryMs(nowMs, route), nowMs),
        ),
      );
      for (const group of batch) {
        if (rejected.has(group.id)) unfinished.push(group);
        else if (hasOpenAlerts(loaded.get(group.id))) leftOpen.push(group);
      }
    }
    this.reportLeftOpen(leftOpen);
    return unfinished;
  }

  /** Deletes the queue partitions of removed routes and integrations, unless a later reload has restored them. */
  async removeDueTimes({ partition, integrations }: RemovedByReload): Promise<void> {
    const { active, flushQueue, deliveryQueue } = this;
    if (partition !== null && partition !== active.config.routes.partition) await flushQueue.removePartition(partition);
    for (const key of integrations) {
      if (active.integrations.byKey(key) !== undefined) continue;
      await Promise.all([key, toLinePartition(key)].map((name) => deliveryQueue.removePartition(name)));
    }
  }

  private reportLeftOpen(groups: readonly GroupRef[]): void {
    if (groups.length === 0) return;
    const { log, clock, timeline } = this;
    log.warn('A route change removed groups with firing alerts; their incidents stay open until someone closes them', {
      count: groups.length,
      examples: groups.slice(0, MAX_LOGGED_GROUPS).map(({ key, route }) => `${key} (${route.receiver})`),
    });
    const nowMs = clock.nowMs();
    for (const { id, key, route } of groups) {
      timeline.record({
        atMs: nowMs,
        kind: 'config',
        group: id,
        groupKey: key,
        receiver: route.receiver,
        message: 'route removed: no resolved notification is sent for this group',
      });
    }
  }
}

/**
 * Returns the writes that drop the pending notifications and the escalation of a removed group.
 *
 * If kept, a pending notification could arrive after a newer notification from the alerts' new group, and contradict
 * it. And if the route were restored later, the leftover escalation would resume and skip its first steps.
 */
function retireRecords({ byIntegration, escalation }: GroupRecords, nowMs: number): GroupChanges {
  const changes = [...byIntegration].flatMap(([integration, { deferred, ...record }]) => {
    if (record.pending === null && deferred === undefined) return [];
    const retired = { ...record, pending: null, ...(deferred && { deferred: expireDeferred(deferred, nowMs) }) };
    return [{ integration, expectedRevision: record.revision, record: retired }];
  });
  if (!escalation?.current) return { changes };
  const sequence = getNextSequence(escalation, nowMs);
  return { changes, changedEscalation: { ...escalation, sequence, current: null, lastFailed: null } };
}

function hasOpenAlerts(records: GroupRecords | undefined): boolean {
  return [...(records?.byIntegration.values() ?? [])].some(
    ({ lastNotified }) => listOpenFingerprints(lastNotified).length > 0,
  );
}
