import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import type { LeasedClaim } from '@tocsin/state/due-queue/due-runner.task';
import { AlertStore } from '../../storage/alerts/alert-store';
import type { Delivered, FailedOutcome } from '../../storage/notifications/delivery';
import type {
  NotificationRecord,
  NotifiedAlert,
  PendingNotification,
} from '../../storage/notifications/notification-record';
import { ActiveDispatch } from '../active-dispatch';
import { planOnCallFlush, toEarlyFlushEntry } from '../groups';
import type { ClaimedDelivery } from './delivery-plan';
import { addMissedRecipients } from './deferred-email';
import { type Delivery, DeliveryReportService } from './delivery-report.service';
import { OutcomeRecorder } from './outcome-recorder.service';
import { applyDelivery, applyUnconfirmedAttempt, type DeliveryStep, setFailover } from './record-transitions';
import { ScheduleRetryService } from './schedule-retry.service';
import { SettleDeliveredService } from './settle-delivered.service';
import { addUnfinished } from './unfinished-attempts';

/**
 * How long to delay the flush after a page to a phone was dropped. The delay prevents a busy loop, because a notifier
 * that lags behind may create the page again until it catches up.
 */
const FLUSH_AFTER_DROP_MS = 1_000;

/** How long a large notification waits if its integration is busy with other large ones. */
const POSTPONE_MS = 500;

/**
 * Finishes a delivery: stores and reports its outcome, releases its queue entry, and schedules any flush that has to
 * follow. The methods throw if storage is unavailable.
 */
@Injectable()
export class RecordDeliveryService {
  constructor(
    private readonly active: ActiveDispatch,
    private readonly alertStore: AlertStore,
    private readonly recorder: OutcomeRecorder,
    private readonly retries: ScheduleRetryService,
    private readonly settler: SettleDeliveredService,
    private readonly report: DeliveryReportService,
    private readonly clock: Clock,
  ) {}

  /** Records a delivery, and removes its resolved alerts from their group if possible. */
  async delivered(
    { claim, record, integration }: ClaimedDelivery,
    delivery: Delivery<NotifiedAlert>,
    alerts: readonly NotifiedAlert[],
    { fallbackReason, receiverData, redirectedTo, missedRecipients = [] }: Delivered,
  ): Promise<void> {
    const { clock, report } = this;
    const { pending } = delivery;
    const nowMs = clock.nowMs();
    report.delivered(delivery, alerts, fallbackReason ?? null, nowMs);
    if (redirectedTo !== undefined) report.redirected(delivery, redirectedTo, nowMs);
    report.recipientsNotAccepted(delivery, missedRecipients, nowMs);
    let isRecorded = false;
    try {
      const update = (current: NotificationRecord) => {
        const next = applyDelivery(current, pending, nowMs, receiverData, record.lastNotified, fallbackReason);
        return addMissedRecipients(next, { ...pending, alerts }, record.lastNotified, missedRecipients, nowMs);
      };
      isRecorded = (await this.recorder.recordAccepted(claim, record, pending, update)) === 'held';
    } finally {
      if (!isRecorded) report.metrics.all.unrecorded.inc({ integration: integration.kind });
    }
    await this.settler.settle(claim.id, pending, nowMs);
  }

  /** Passes the notification to another notifier, schedules a retry, or reports that it has failed permanently. */
  async failed(
    claimed: ClaimedDelivery,
    delivery: Delivery<NotifiedAlert>,
    outcome: FailedOutcome,
    callRetryAtMs: number | undefined,
  ): Promise<void> {
    const { retries, report, clock } = this;
    const { claim, record } = claimed;
    const { pending } = delivery;
    const nowMs = clock.nowMs();
    const plan = retries.plan(claimed, pending, outcome, callRetryAtMs, nowMs);
    const { decision, next, retryAtMs, dueMs } = plan;
    report.attemptFailed(delivery, decision.outcome, nowMs, decision.kind === 'fail over');
    // If a flush has replaced the notification in the meantime (`changed`), the new one is due now.
    const result = await this.recorder.writeWithRetries(claim, record, next, { unchanged: dueMs, changed: nowMs });
    if (result === 'written') {
      if (retryAtMs !== null) return retries.watch(claim, plan);
      await this.flushAfterFailedPage(claim.id, pending, nowMs);
      const last = { ...pending, attempts: pending.attempts + 1, lastError: outcome.message };
      report.failedPermanently({ ...delivery, pending: last }, outcome.reason, nowMs);
    } else if (next.lastNotified === record.lastNotified && decision.failover === undefined) {
      await this.release(claim, nowMs);
    } else {
      const update = (current: NotificationRecord) =>
        setFailover(applyUnconfirmedAttempt(current, pending, outcome, nowMs), pending, decision.failover);
      await this.recorder.recordAccepted(claim, record, pending, update);
    }
  }

  /**
   * Records that the attempt before `claim` didn't finish, and keeps the lease. Returns the new record, or null if
   * the write is rejected. Never throws, because the notification must be sent even if the count can't be stored.
   */
  async unfinished(claim: LeasedClaim, record: NotificationRecord): Promise<NotificationRecord | null> {
    const next = addUnfinished(record, claim, this.clock.nowMs());
    try {
      const result = await this.recorder.tryWrite(claim, record, next, 'keep lease');
      return result === 'written' ? { ...next, revision: record.revision + 1 } : null;
    } catch {
      return next;
    }
  }

  /** Removes a notification that has expired, was interrupted, or is no longer needed. */
  async notSent(
    { claim, record, integration }: ClaimedDelivery,
    step: Exclude<DeliveryStep, { kind: 'send' | 'nothing' }>,
    nowMs: number,
  ): Promise<void> {
    const { report } = this;
    // Schedule the flush before removing the notification from the record, so that a crash in between loses nothing.
    if (step.kind === 'interrupted') await this.flushAgain(claim.id, step.pending, nowMs);
    const due = { unchanged: step.next.deferred?.retryAtMs ?? null, changed: nowMs };
    const result = await this.recorder.tryWrite(claim, record, step.next, due);
    if (result !== 'written') return this.release(claim, nowMs);
    if (step.kind === 'interrupted') {
      const delivery = { integration, groupId: claim.id, pending: step.pending, previous: record.lastNotified };
      report.interrupted(delivery, 'decided again', nowMs);
      // Schedule it again, because a flush that ran before the write has kept a pending page.
      if (step.pending.calledAtMs !== undefined) await this.flushAgain(claim.id, step.pending, nowMs);
      return;
    }
    if (step.kind !== 'expired' || record.pending === null) return;
    const pending = { ...record.pending, lastError: step.next.lastFailed?.error ?? null };
    const previous = record.lastNotified;
    await this.flushAfterFailedPage(claim.id, pending, nowMs);
    report.failedPermanently({ integration, groupId: claim.id, pending, previous }, 'contextDeadlineExceeded', nowMs);
  }

  /** Removes a page to a phone that has no open alerts left. */
  async dropped({ claim, record }: ClaimedDelivery, pending: PendingNotification): Promise<void> {
    const nowMs = this.clock.nowMs();
    await this.flushAfterFailedPage(claim.id, pending, nowMs + FLUSH_AFTER_DROP_MS);
    const next = { ...record, pending: null };
    const result = await this.recorder.tryWrite(claim, record, next, { unchanged: null, changed: nowMs });
    if (result !== 'written') await this.release(claim, nowMs);
  }

  /**
   * Replaces a pending notification that refers to an alert that no longer exists, because the alert was corrupt, or
   * because it left the group during the flush and was deleted. A new flush notifies of the remaining alerts.
   */
  async replaceIncomplete(claim: LeasedClaim, record: NotificationRecord, nowMs: number): Promise<void> {
    // Schedule the flush first, so that a crash after the write doesn't delay the notification.
    await this.flushNow(claim.id, nowMs);
    const next = { ...record, pending: null };
    const result = await this.recorder.tryWrite(claim, record, next, { unchanged: null, changed: nowMs });
    // Schedule it again, because a flush that ran before the write has kept a pending page.
    await this.flushNow(claim.id, nowMs);
    if (result !== 'written') await this.release(claim, nowMs);
  }

  /** Releases a large notification for which there is no room, so that smaller ones can pass it for a moment. */
  async postpone(claim: LeasedClaim): Promise<void> {
    const retryAtMs = this.clock.nowMs() + POSTPONE_MS;
    await this.release(claim, retryAtMs);
    this.retries.watchPostponed(claim, retryAtMs);
  }

  /** Releases a queue entry without changing its record. It is due again at `nextMs`, or removed if that is null. */
  release(claim: LeasedClaim, nextMs: number | null): Promise<void> {
    return this.recorder.release(claim, nextMs);
  }

  /** Schedules an immediate flush, which recreates a pending notification that was unreadable or incomplete. */
  async flushNow(groupId: string, nowMs: number): Promise<void> {
    const { active, alertStore } = this;
    const arm = { partition: active.config.routes.partition, id: groupId, dueMs: nowMs, mode: 'earlier' as const };
    await alertStore.commit({ writes: [], arms: [arm] });
  }

  /** Stops waiting for retries and for unavailable storage, at shutdown. */
  stop(): void {
    this.recorder.stopRetrying();
    this.retries.stop();
  }

  /** Schedules an immediate flush in the routing tree of the notification, which may not be the active one. */
  private async flushAgain(groupId: string, { group }: PendingNotification, nowMs: number): Promise<void> {
    const arm = { partition: group.partition, id: groupId, dueMs: nowMs, mode: 'earlier' as const };
    await this.alertStore.commit({ writes: [], arms: [arm] });
  }

  /**
   * Schedules a flush after a page has failed or was dropped, so that the escalation can page someone else. If this
   * notifier crashes first, the escalation still moves on a minute after the page.
   */
  private async flushAfterFailedPage(
    groupId: string,
    { calledAtMs }: PendingNotification,
    nowMs: number,
  ): Promise<void> {
    if (calledAtMs === undefined) return;
    const { alertStore, active } = this;
    const arm = toEarlyFlushEntry(active.config.routes.partition, planOnCallFlush(groupId, nowMs));
    await alertStore.commit({ writes: [], arms: [arm] });
  }
}
