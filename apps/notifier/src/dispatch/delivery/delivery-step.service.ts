import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import type { LeasedClaim } from '@tocsin/state/due-queue/due-runner.task';
import { AlertStore } from '../../storage/alerts/alert-store';
import { expandNotification } from '../../storage/notifications/alert-references';
import { isPageQueued } from '../../storage/notifications/delivery';
import { isHistoryLost, type NotificationRecord } from '../../storage/notifications/notification-record';
import { ActiveDispatch } from '../active-dispatch';
import { AttemptDeliveryService } from './attempt-delivery.service';
import { DeferredEmailService } from './deferred-email.service';
import { type AdmittedDelivery, DeliveryGates } from './delivery-gates.service';
import { RecordDeliveryService } from './record-delivery.service';
import { FailoverService } from './failover.service';
import type { CallSeat } from './calls/phone-call.task';
import { decideDeliveryStep } from './record-transitions';
import { extendDeadline, isRepeatedlyUnfinished } from './unfinished-attempts';

/** Decides whether a due notification is sent, left to another notifier, expired, or dropped, and acts on that. */
@Injectable()
export class DeliveryStepService {
  private readonly startedAtMs: number;

  constructor(
    private readonly active: ActiveDispatch,
    private readonly alertStore: AlertStore,
    private readonly gates: DeliveryGates,
    private readonly failover: FailoverService,
    private readonly attempts: AttemptDeliveryService,
    private readonly deferredEmails: DeferredEmailService,
    private readonly outcomes: RecordDeliveryService,
    private readonly clock: Clock,
  ) {
    this.startedAtMs = clock.nowMs();
  }

  /** Takes the next step for a queue entry, and releases the entry. Throws if storage is unavailable. */
  async take(claim: LeasedClaim, record: NotificationRecord, admitted: AdmittedDelivery | CallSeat): Promise<void> {
    const { active, alertStore, gates, failover, attempts, outcomes, clock } = this;
    const integration = active.integrations.byKey(claim.partition);
    const nowMs = clock.nowMs();
    if (integration === undefined) return outcomes.release(claim, nowMs);
    if (isHistoryLost(record)) await outcomes.flushNow(claim.id, nowMs);
    const expanded = record.pending && expandNotification(record.pending, alertStore.alerts);
    if (record.pending !== null && expanded === null) return outcomes.replaceIncomplete(claim, record, nowMs);
    const claimed = { claim, record, integration, admitted };

    if (expanded !== null) {
      const turn = failover.takeTurn(claim, expanded);
      if (turn.kind === 'yield') {
        await admitted.yieldToPeers();
        return outcomes.release(claim, claim.dueMs);
      }
      if (turn.kind === 'give up') {
        const delivery = { integration, groupId: claim.id, pending: expanded, previous: record.lastNotified };
        return outcomes.failed(claimed, delivery, turn.outcome, undefined);
      }
    }

    const pending =
      expanded && isRepeatedlyUnfinished(claim) ? extendDeadline(expanded, alertStore.alerts, nowMs) : expanded;
    const fullAtMs = record.pending?.calledAtMs === undefined ? undefined : gates.state(claim.partition)?.fullAtMs;
    const step = decideDeliveryStep(
      { ...record, pending },
      integration,
      nowMs,
      this.startedAtMs,
      isPageQueued(record, integration.limits, fullAtMs) ? Infinity : gates.heldBackUntilMs(claim.partition),
    );
    if (record.deferred !== undefined) {
      if (step.kind === 'nothing') return this.deferredEmails.retry(claimed, record.deferred);
      // The retries end before a newer email is sent, so that not even a crash lets the older one follow it.
      if (step.kind === 'send') return this.deferredEmails.giveUp(claimed, record.deferred);
    }
    if (step.kind === 'nothing') return outcomes.release(claim, null);
    if (step.kind === 'send') {
      return integration.takesOnlyPages ? attempts.attemptIfOpen(claimed, step) : attempts.attempt(claimed, step);
    }
    // With `send_resolved: false`, the resolved notification is normally skipped. If the earlier notification is still
    // ringing on someone's phone, send it anyway, without retries, to stop the alarm.
    if (step.kind === 'superseded' && step.unsent && integration.isRinging?.(record.lastNotified))
      await attempts.stopRinging(claimed, step.unsent);
    return outcomes.notSent(claimed, step, nowMs);
  }
}
