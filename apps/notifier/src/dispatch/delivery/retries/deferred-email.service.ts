import { Injectable } from '@nestjs/common';
import { Clock, sleep } from '@tocsin/common/time/clock';
import { UNFINISHED_REASON } from '../../../receivers/templates/fallback-message';
import { NotificationLog } from '../../../storage/notifications/notification-log';
import { BuildNotificationService } from '../sending/build-notification.service';
import type { AdmittedDelivery } from '../limits/delivery-gates.service';
import type { ClaimedDelivery, DeliveryResult, Plan } from '../delivery-plan';
import { SendNotificationService } from '../sending/send-notification.service';

/** The default time limit of a retry. It is short, because a retry counts toward `max_in_flight`. */
const RETRY_TIMEOUT_MS = 15_000;

/** How often a retry in flight checks whether the group's next email is waiting for it. */
const WATCH_INTERVAL_MS = 1_000;

/**
 * Retries a delivered email for the recipients that the mail server deferred. The retries use the group's entry in the
 * delivery queue, whose lease keeps them in order with its other emails.
 */
@Injectable()
export class DeferredEmailService {
  constructor(
    private readonly records: NotificationLog,
    private readonly builder: BuildNotificationService,
    private readonly sender: SendNotificationService,
    private readonly clock: Clock,
  ) {}

  /**
   * Makes one retry, and leaves `slot`. A newer email for the group aborts the retry. A failure is returned, not
   * thrown.
   */
  async retry(
    slot: AdmittedDelivery,
    { claimed, deferred, delivery }: Plan<'retry recipients'>,
  ): Promise<DeliveryResult> {
    const { builder, sender, clock } = this;
    const { claim, record, integration } = claimed;
    const { previous, recipients } = deferred;
    const { pending } = delivery;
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
    // A failed retry must neither use up the rate limit of other emails, nor make the integration count as failing.
    if (outcome.kind === 'delivered') slot.attempted(outcome, clock.nowMs());
    slot.leave();
    return { kind: 'recipients retried', claimed, deferred, delivery, outcome };
  }

  /** Aborts `watch` once any notifier has queued a newer email. Ends when `watch` aborts, and never throws. */
  private async abortWhenSuperseded({ claim }: ClaimedDelivery, watch: AbortController): Promise<void> {
    for (;;) {
      await sleep(this.clock, WATCH_INTERVAL_MS, watch.signal);
      if (watch.signal.aborted) return;
      const loaded = await this.records.load([claim.id]).catch(() => null);
      if (loaded?.records.get(claim.id)?.byIntegration.get(claim.partition)?.pending) return watch.abort();
    }
  }
}
