import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { LEASE_MS } from '@tocsin/state/due-queue/due-queue';
import type { LeasedClaim } from '@tocsin/state/due-queue/due-runner.task';
import type { ExpandedNotification } from '../../storage/notifications/alert-references';
import type { DeliveryOutcome } from '../../storage/notifications/delivery';
import {
  isNotifiedAsFiring,
  isUntried,
  type NotifiedAlert,
  type PendingNotification,
} from '../../storage/notifications/notification-record';
import { OpenAlertsService } from '../open-alerts.service';
import { buildNotification, BuildNotificationService } from './build-notification.service';
import type { ClaimedDelivery } from './delivery-plan';
import { RecordDeliveryService } from './record-delivery.service';
import { type Delivery, DeliveryReportService } from './delivery-report.service';
import type { DeliveryStep } from './record-transitions';
import { SendNotificationService } from './send-notification.service';

type SendStep = Extract<DeliveryStep, { kind: 'send' }>;

/** Makes one attempt to deliver a notification: builds it, sends it, and passes on the outcome. */
@Injectable()
export class AttemptDeliveryService {
  private readonly startedAtMs: number;

  constructor(
    private readonly openAlerts: OpenAlertsService,
    private readonly builder: BuildNotificationService,
    private readonly sender: SendNotificationService,
    private readonly outcomes: RecordDeliveryService,
    private readonly report: DeliveryReportService,
    private readonly clock: Clock,
  ) {
    this.startedAtMs = clock.nowMs();
  }

  /** Sends the notification, stores the outcome, and releases the queue entry. Throws if storage is unavailable. */
  async attempt(claimed: ClaimedDelivery, { pending, alerts }: SendStep): Promise<void> {
    const { builder, sender, outcomes, report, clock } = this;
    const { claim, record, integration, admitted } = claimed;
    const startMs = clock.nowMs();
    // The lease may have expired while the process was suspended, so another notifier may be sending this notification.
    // Still release the queue entry, because an entry that is never released looks as if it had crashed the notifier.
    if (!claim.isHeld()) return outcomes.release(claim, claim.dueMs);

    const delivery: Delivery<NotifiedAlert> = {
      integration,
      groupId: claim.id,
      pending,
      previous: record.lastNotified,
    };
    const notification = builder.build(claimed, delivery, alerts, startMs);
    if (this.wasInterrupted(claim, pending, startMs)) report.interrupted(delivery, 'sent again', startMs);
    const isRetry = claim.unfinished === 0 && pending.lastError !== null;
    if (notification.useFallback && !isRetry) report.unfinished(delivery, record.unfinished?.count ?? 0, startMs);
    const call = 'join' in admitted ? await admitted.join({ delivery, notification }) : undefined;
    // The phone has rung too recently, or another notifier is to call it, so the page keeps its place in the queue.
    if (call === null) return outcomes.release(claim, claim.dueMs);
    const outcome = call?.outcome ?? (await sender.request(integration, delivery, notification));
    admitted.attempted(outcome, clock.nowMs());
    // Free the concurrency slot before storing the outcome, because the receiver can already take the next
    // notification.
    admitted.leave();
    const sent = { ...delivery, messageId: outcome.messageId };
    if (outcome.kind === 'delivered') await outcomes.delivered(claimed, sent, alerts, outcome);
    else await outcomes.failed(claimed, sent, outcome, call?.retryAtMs);
  }

  /** Pages a phone for the alerts that are still open after the page's wait. Drops the page if there are none. */
  async attemptIfOpen(claimed: ClaimedDelivery, step: SendStep): Promise<void> {
    const { claim, admitted } = claimed;
    const firing = step.alerts.filter(isNotifiedAsFiring);
    const { resolvedOrSuppressed, acknowledged } = this.openAlerts.findClosed(
      claim.id,
      step.pending.group.receiver,
      firing,
    );
    const isCurrent = ({ fingerprint }: NotifiedAlert): boolean => !resolvedOrSuppressed.has(fingerprint);
    const alerts = firing.filter((alert) => isCurrent(alert) && !acknowledged.has(alert.fingerprint));
    // The record must not list the alerts that were left out, so that they count as new if they return.
    const pending = { ...step.pending, alerts: step.pending.alerts.filter(isCurrent) };
    if (alerts.length > 0) return this.attempt(claimed, { ...step, pending, alerts });
    admitted.leave();
    return this.outcomes.dropped(claimed, pending);
  }

  /** Sends a resolved notification once, without recording the outcome. */
  stopRinging(
    { claim, record, integration }: ClaimedDelivery,
    resolved: ExpandedNotification,
  ): Promise<DeliveryOutcome> {
    const notification = buildNotification(resolved, resolved.alerts, record, false);
    return this.sender.send(claim.id, integration, resolved, notification);
  }

  /** Returns whether a notifier stopped or crashed during an earlier attempt to send this same notification. */
  private wasInterrupted({ unfinished }: LeasedClaim, pending: PendingNotification, nowMs: number): boolean {
    const latestMs = Math.max(this.startedAtMs, nowMs - LEASE_MS);
    return unfinished > 0 && isUntried(pending) && pending.decidedAtMs < latestMs;
  }
}
