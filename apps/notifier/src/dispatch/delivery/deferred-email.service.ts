import { Injectable } from '@nestjs/common';
import { Clock, sleep } from '@tocsin/common/time/clock';
import { UNFINISHED_REASON } from '../../receivers/templates/fallback-message';
import { AlertStore } from '../../storage/alerts/alert-store';
import { expandNotification } from '../../storage/notifications/alert-references';
import { NotificationLog } from '../../storage/notifications/notification-log';
import {
  type DeferredEmail,
  type NotificationRecord,
  withoutDeferred,
} from '../../storage/notifications/notification-record';
import { BuildNotificationService } from './build-notification.service';
import type { ClaimedDelivery } from './delivery-plan';
import { applyRetry, isOutdatedResolution, listStillMissed, mayRetry } from './deferred-email';
import { DeliveryReportService } from './delivery-report.service';
import { OutcomeRecorder } from './outcome-recorder.service';
import { Jitter } from './schedule-retry.service';
import { SendNotificationService } from './send-notification.service';

/** The default time limit of a retry. It is short, because a retry counts toward `max_in_flight`. */
const RETRY_TIMEOUT_MS = 15_000;

/** How often a retry in flight checks whether the group's next email is waiting for it. */
const WATCH_INTERVAL_MS = 1_000;

/**
 * Retries a delivered email for the recipients that the mail server deferred. The retries use the group's entry in the
 * delivery queue, whose lease keeps them in order with its other emails. The methods release that entry, and throw if
 * storage is unavailable.
 */
@Injectable()
export class DeferredEmailService {
  constructor(
    private readonly alertStore: AlertStore,
    private readonly records: NotificationLog,
    private readonly builder: BuildNotificationService,
    private readonly sender: SendNotificationService,
    private readonly recorder: OutcomeRecorder,
    private readonly report: DeliveryReportService,
    private readonly jitter: Jitter,
    private readonly clock: Clock,
  ) {}

  /** Makes one retry, or gives up if it is too late. */
  async retry(claimed: ClaimedDelivery, deferred: DeferredEmail): Promise<void> {
    const { alertStore, builder, sender, recorder, report, jitter, clock } = this;
    const { claim, record, integration, admitted } = claimed;
    const { previous, recipients } = deferred;
    const pending = expandNotification(deferred.notification, alertStore.alerts);
    const isTooLate = !mayRetry(record, clock.nowMs()) || isOutdatedResolution(deferred, alertStore.alerts);
    if (pending === null || isTooLate) return this.giveUp(claimed, deferred);
    if (!claim.isHeld()) return recorder.release(claim, claim.dueMs);

    const delivery = { integration, groupId: claim.id, pending, previous };
    const beforeDelivery = { ...claimed, record: { ...record, lastNotified: previous } };
    const watch = new AbortController();
    const notification = {
      ...builder.build(beforeDelivery, delivery, pending.alerts, clock.nowMs()),
      ...(record.lastNotified?.fallbackReason === UNFINISHED_REASON && { useFallback: true as const }),
      onlyTo: recipients.map(({ address }) => address),
      superseded: watch.signal,
    };
    const timeoutMs = integration.limits.attemptTimeoutMs ?? RETRY_TIMEOUT_MS;
    void this.abortWhenSuperseded(claimed, watch);
    const outcome = await sender
      .send(claim.id, integration, pending, notification, timeoutMs)
      .finally(() => watch.abort());
    const nowMs = clock.nowMs();
    // A failed retry must neither use up the rate limit of other emails, nor make the integration count as failing.
    if (outcome.kind === 'delivered') admitted.attempted(outcome, nowMs);
    admitted.leave();

    const missed = listStillMissed(deferred, outcome);
    const accepted = recipients.filter(({ address }) => !missed.some((one) => one.address === address));
    const rejected = missed.filter(({ isDeferred }) => !isDeferred);
    report.recipientsAccepted(delivery, accepted, nowMs);
    report.recipientsMissed(delivery, rejected, nowMs);
    const update = (current: NotificationRecord) => applyRetry(current, deferred, missed, nowMs, jitter.next());
    await recorder.recordAccepted(claim, record, pending, update);
  }

  /** Ends the retries, and warns of the recipients that are left. A pending notification keeps its place in the queue. */
  async giveUp({ claim, record, integration }: ClaimedDelivery, deferred: DeferredEmail): Promise<void> {
    const { notification: pending, previous, recipients } = deferred;
    const nowMs = this.clock.nowMs();
    const due = { unchanged: record.pending === null ? null : claim.dueMs, changed: claim.dueMs };
    const result = await this.recorder.tryWrite(claim, record, withoutDeferred(record), due);
    if (result !== 'written') return this.recorder.release(claim, claim.dueMs);
    this.report.recipientsMissed({ integration, groupId: claim.id, pending, previous }, recipients, nowMs);
  }

  /** Aborts `watch` once any notifier has queued a newer email. Ends when `watch` aborts, and never throws. */
  private async abortWhenSuperseded({ claim }: ClaimedDelivery, watch: AbortController): Promise<void> {
    for (;;) {
      await sleep(this.clock, WATCH_INTERVAL_MS, watch.signal);
      if (watch.signal.aborted) return;
      const loaded = await this.records.load([claim.id]).catch(() => null);
      if (loaded?.records.get(claim.id)?.get(claim.partition)?.pending) return watch.abort();
    }
  }
}
