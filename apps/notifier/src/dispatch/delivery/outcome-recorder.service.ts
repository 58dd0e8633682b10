import { Injectable } from '@nestjs/common';
import { Clock, sleep } from '@tocsin/common/time/clock';
import {
  type Claim,
  type Completion,
  type CompletionResult,
  LEASE_MS,
  type NextDue,
} from '@tocsin/state/due-queue/due-queue';
import { AlertStore } from '../../storage/alerts/alert-store';
import { reopenAlerts } from '../../storage/alerts/reopen-alerts';
import { DeliveryQueue } from '../../storage/notifications/due-queues';
import {
  type LoadedRecords,
  NotificationLog,
  type RecordWrite,
  type RecordWriteResult,
} from '../../storage/notifications/notification-log';
import {
  isNotifiedAsFiring,
  NO_RECORD,
  type NotificationRecord,
  type PendingNotification,
} from '../../storage/notifications/notification-record';
import { MicroBatch } from './micro-batch';

const MAX_BATCH = 128;

/**
 * How long to retry storing an attempt's outcome while storage is unavailable. With default settings, a notifier that
 * has lost Redis has switched to in-memory state (outage mode) by then, so the write succeeds.
 */
const RETRY_FOR_MS = 60_000;
const RETRY_INTERVAL_MS = 100;

/** Changes a notification record after an attempt. */
type RecordUpdate = (current: NotificationRecord) => NotificationRecord;

/**
 * Stores the outcome of each delivery attempt in the notification log, and releases the delivery's leased queue entry
 * (its `Claim`) in the same write.
 */
@Injectable()
export class OutcomeRecorder {
  private readonly writes: MicroBatch<RecordWrite, RecordWriteResult>;
  private readonly completions: MicroBatch<Completion, CompletionResult>;
  private isStopping = false;

  constructor(
    private readonly clock: Clock,
    private readonly alertStore: AlertStore,
    private readonly records: NotificationLog,
    deliveryQueue: DeliveryQueue,
  ) {
    this.writes = new MicroBatch((items) => records.write(items), MAX_BATCH);
    this.completions = new MicroBatch((items) => deliveryQueue.complete(items), MAX_BATCH);
  }

  /** Releases a leased queue entry without a write. It is due again at `nextMs`, or removed if that is null. */
  async release(claim: Claim, nextMs: number | null): Promise<void> {
    await this.completions.add({ claim, unchanged: nextMs, changed: this.clock.nowMs() });
  }

  /** Stops retrying, for shutdown. Outcomes that can't be stored immediately are lost. */
  stopRetrying(): void {
    this.isStopping = true;
  }

  /**
   * Replaces the record `current` with `next`, and releases the leased queue entry (`claim`). The write is rejected if
   * the record has changed or another notifier has taken over the lease. If `due` is null, the lease is neither checked
   * nor released. With `keep lease`, it is only checked.
   */
  tryWrite(
    claim: Claim,
    current: NotificationRecord,
    next: NotificationRecord,
    due: NextDue | 'keep lease' | null,
  ): Promise<RecordWriteResult> {
    const fence: RecordWrite['fence'] = due && { queue: 'deliveries', claim, next: due === 'keep lease' ? null : due };
    const change = { integration: claim.partition, expectedRevision: current.revision, record: next };
    return this.writes.add({
      groupId: claim.id,
      fence,
      changes: next === current ? [] : [change],
      arms: [],
      keepsExpiry: true,
    });
  }

  /** Like `tryWrite`, but retries while storage is unavailable. */
  writeWithRetries(
    claim: Claim,
    current: NotificationRecord,
    next: NotificationRecord,
    due: NextDue,
  ): Promise<RecordWriteResult> {
    return this.retry(() => this.tryWrite(claim, current, next, due));
  }

  /**
   * Records that the receiver has accepted a notification, or may have. On a write conflict, `update` is applied again
   * to the current record. Returns `lost` if another notifier has taken over the lease on the queue entry, and so may
   * have sent a duplicate.
   */
  recordAccepted(
    claim: Claim,
    record: NotificationRecord,
    sent: PendingNotification,
    update: RecordUpdate,
  ): Promise<'held' | 'lost'> {
    return this.retry(() => this.updateRecord(claim, record, sent, update));
  }

  /** Retries a write, because an outcome that isn't stored causes a duplicate or a missing notification. */
  private async retry<Result>(write: () => Promise<Result>): Promise<Result> {
    const untilMs = this.clock.nowMs() + RETRY_FOR_MS;
    for (;;) {
      try {
        return await write();
      } catch (error) {
        if (this.isStopping || this.clock.nowMs() >= untilMs) throw error;
        await sleep(this.clock, RETRY_INTERVAL_MS);
      }
    }
  }

  private async updateRecord(
    claim: Claim,
    record: NotificationRecord,
    sent: PendingNotification,
    update: RecordUpdate,
  ): Promise<'held' | 'lost'> {
    let isHeld = true;
    let current = record;
    for (;;) {
      const next = update(current);
      const nowMs = this.clock.nowMs();
      const due = { unchanged: next.pending === null ? (next.deferred?.retryAtMs ?? null) : nowMs, changed: nowMs };
      const result = await this.tryWrite(claim, current, next, isHeld ? due : null);
      if (result === 'written') {
        if (isHeld) return 'held';
        // Put the resolved alerts back into their group once more. The notifier may have switched between Redis and
        // in-memory state since the call below, in which case that call changed the wrong copy.
        await this.unsettle(claim.id, sent);
        return 'lost';
      }
      if (result === 'lost') isHeld = false;
      let loaded: LoadedRecords;
      do loaded = await this.records.load([claim.id]);
      while (!isHeld && !(await this.alertStore.reached(loaded.position, LEASE_MS)));
      current = loaded.records.get(claim.id)?.get(claim.partition) ?? NO_RECORD;
      if (!isHeld) await this.unsettle(claim.id, sent);
    }
  }

  /**
   * Puts alerts that were sent as firing, and have resolved since, back into their group, so that the next flush sends
   * them as resolved.
   *
   * After this notifier's lease expired, another notifier may have removed the alerts from the group without knowing
   * that the receiver was notified. Call this before writing the record, or a crash in between would leave the alerts
   * removed.
   */
  private async unsettle(groupId: string, { alerts, group }: PendingNotification): Promise<void> {
    const nowMs = this.clock.nowMs();
    const firing = alerts.filter(isNotifiedAsFiring).map(({ fingerprint }) => fingerprint);
    const arm = { partition: group.partition, id: groupId, dueMs: nowMs, mode: 'earlier' as const };
    await reopenAlerts(this.alertStore, firing, nowMs, [arm]);
  }
}
