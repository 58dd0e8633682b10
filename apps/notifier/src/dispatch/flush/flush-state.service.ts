import { Injectable } from '@nestjs/common';
import { findMax } from '@tocsin/common/collections';
import { type Arm, type Completion, LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import type { LeasedClaim } from '@tocsin/state/due-queue/due-runner';
import { AlertStore, type AlertWrite } from '../../storage/alerts/alert-store';
import { batchWrites, createSettleWrite } from '../../storage/alerts/plan-writes';
import { FlushQueue } from '../../storage/notifications/due-queues';
import { NotificationLog, type RecordWrite } from '../../storage/notifications/notification-log';
import { getLatestRecordExpiryMs, getRecordExpiryMs, planExpiry } from '../../storage/notifications/record-expiry';
import { ActiveDispatch } from '../active-dispatch';
import { getCallDueMs, getDeliveryDueMs, getFloodPlace } from '../delivery/limits/delivery-order';
import type { FlushContext } from '../flush-steps/flush';
import { type FlushId, type GroupIndex, readFlushId } from '../groups';
import { OnCall } from '../on-call';
import { FlushReports, type GroupFlush } from './flush-report.service';

/** A due entry of the flush queue, with the state of its group. */
export interface DueEntry {
  readonly claim: LeasedClaim;
  readonly flushId: FlushId;
  readonly records: FlushContext['records'];
  /** For an early flush, when the next regular one is due, epoch ms. Null if none is scheduled. */
  readonly regularMs: number | null;
}

/** Loads what flushes need from storage, and stores what they have decided. All methods throw if it is unavailable. */
@Injectable()
export class FlushStateService {
  constructor(
    private readonly active: ActiveDispatch,
    private readonly alertStore: AlertStore,
    private readonly records: NotificationLog,
    private readonly flushQueue: FlushQueue,
    private readonly onCall: OnCall,
    private readonly report: FlushReports,
  ) {}

  /**
   * Loads the groups' notification log records. Returns null if this notifier's in-memory alerts are older than those
   * records and don't catch up in time.
   */
  async load(claims: readonly LeasedClaim[]): Promise<readonly DueEntry[] | null> {
    const { active, alertStore, records, flushQueue } = this;
    const parsed = claims.map((claim) => ({ claim, flushId: readFlushId(claim.id) }));
    const ids = parsed.map(({ flushId }) => flushId);
    const early = ids.flatMap(({ kind, groupId }) => (kind === 'early' ? [groupId] : []));
    const [loaded, dueTimes] = await Promise.all([
      records.load(ids.map(({ groupId }) => groupId)),
      early.length === 0 ? [] : flushQueue.dueTimes(active.config.routes.partition, early),
    ]);
    if (!(await alertStore.reached(loaded.position, LEASE_MS / 2))) return null;
    const regularTimes = new Map(early.map((groupId, index) => [groupId, dueTimes[index] ?? null]));
    return parsed.map(({ claim, flushId }) => {
      const { groupId } = flushId;
      const ofGroup = loaded.records.get(groupId) ?? new Map();
      return { claim, flushId, records: ofGroup, regularMs: regularTimes.get(groupId) ?? null };
    });
  }

  /**
   * Stores the flushes' pending notifications and next due times. Returns the leased queue entries that the caller
   * still has to release.
   */
  async store(flushes: readonly GroupFlush[]): Promise<Completion[]> {
    const { active, alertStore, records, report, onCall } = this;
    // End the acknowledgements of resolved alerts first, so that none is still in effect after the resolved
    // notification is sent. See rule 7 in `docs/reference/oncall-yml.md`.
    const ended = flushes.flatMap(({ decision: { members } }) => members.resolved.concat(members.suppressedResolved));
    const endedMs = findMax(flushes, ({ context }) => context.nowMs);
    await onCall.endAcknowledgements(ended, endedMs);
    const results = await records.write(flushes.map((flush) => toRecordWrite(flush, active.groups)));
    const completions: Completion[] = [];
    const settled: AlertWrite[] = [];
    const expiring: { groupId: string; expiresAtMs: number }[] = [];
    for (const [index, flush] of flushes.entries()) {
      const { claim, group, context, decision } = flush;
      const { nowMs } = context;
      if (results[index] === 'lost') continue;
      if (results[index] === 'conflict') {
        completions.push({ claim, unchanged: nowMs, changed: nowMs });
        continue;
      }
      report.flushed(flush);
      for (const alert of decision.settled) settled.push(createSettleWrite(alert, group.id));
      if (!decision.isEmpty) continue;
      completions.push({ claim, unchanged: null, changed: flush.next.changed });
      expiring.push(planExpiry(group.id, context.records, getRecordExpiryMs(nowMs, group.route), nowMs));
    }
    for (const writes of batchWrites(settled)) await alertStore.commit({ writes, arms: [] });
    if (expiring.length > 0) await records.expire(expiring);
    return completions;
  }

  /**
   * Sets an expiry time on the notification log records of empty groups. The notifier that removed a group's last alert
   * normally does this, but it may have crashed first.
   */
  async expireRecords(entries: readonly DueEntry[], nowMs: number): Promise<void> {
    if (entries.length === 0) return;
    const usualMs = getLatestRecordExpiryMs(nowMs, this.active.config.routes.byId.values());
    await this.records.expire(entries.map(({ claim, records }) => planExpiry(claim.id, records, usualMs, nowMs)));
  }
}

/** Returns the queue entries for the deliveries that a flush has created or canceled. */
function listDeliveryArms({ group, context, decision }: GroupFlush, groups: GroupIndex): Arm[] {
  if (decision.deliveries.length === 0) return [];
  const countAlerts = (alertname: string): number => groups.countAlerts(group.route.receiver, alertname);
  const flood = getFloodPlace(group.id, context.members, countAlerts);
  const arms: Arm[] = [];
  for (const { integration, record } of decision.changes) {
    if (!decision.deliveries.includes(integration)) continue;
    const isCall = context.integrations.some(({ key, takesOnlyPages }) => takesOnlyPages && key === integration);
    // A notification that was already pending has no alerts here, and keeps its earlier place.
    const alerts = decision.alertsByIntegration.get(integration) ?? [];
    const dueMs = isCall
      ? getCallDueMs(record, decision.members.unacknowledged, context.nowMs, flood)
      : getDeliveryDueMs(record, alerts, context.nowMs, flood);
    arms.push({ partition: integration, id: group.id, dueMs, mode: 'earlier' });
  }
  return arms;
}

function toRecordWrite(flush: GroupFlush, groups: GroupIndex): RecordWrite {
  const { claim, group, decision, next } = flush;
  const arms = listDeliveryArms(flush, groups);
  // An empty group stays in the flush queue until its resolved alerts have been removed, so that the flush is repeated
  // after a crash.
  const fence = { queue: 'groups' as const, claim, next: decision.isEmpty ? null : next };
  return { groupId: group.id, fence, changes: decision.changes, arms };
}
