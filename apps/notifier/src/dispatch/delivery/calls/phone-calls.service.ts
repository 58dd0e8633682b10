import { Injectable } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import type { Claim } from '@tocsin/state/due-queue/due-queue';
import type { Integration } from '../../../receivers/integration';
import { DeliveryQueue } from '../../../storage/notifications/due-queues';
import { isNotifiedAsFiring, type NotifiedAlert } from '../../../storage/notifications/notification-record';
import { ActiveDispatch } from '../../active-dispatch';
import { type Plan, putBack } from '../delivery-plan';
import { DeliveryGates } from '../limits/delivery-gates.service';
import { BuildNotificationService } from '../sending/build-notification.service';
import { SendNotificationService } from '../sending/send-notification.service';
import { toAttemptResult, type Transport } from '../transport';
import type { CallPart } from './call-content';
import { OpenAlertsService } from './open-alerts.service';
import { type CallSeat, PhoneCall } from './phone-call.task';
import { PhoneLine } from './phone-line.task';

/**
 * Connects phone calls to the sequence of a delivery. A page to a phone is loaded, decided, and recorded like any other
 * notification, but it covers only the alerts that are still open, and it shares one request with the other due pages.
 */
@Injectable()
export class PhoneCallsService {
  constructor(
    private readonly active: ActiveDispatch,
    private readonly gates: DeliveryGates,
    private readonly deliveryQueue: DeliveryQueue,
    private readonly openAlerts: OpenAlertsService,
    private readonly builder: BuildNotificationService,
    private readonly sender: SendNotificationService,
    private readonly clock: Clock,
  ) {}

  /**
   * Admits one call for each phone among these queue entries, and returns the entries' transports. Entries of other
   * integrations get none. A call is placed once each of its pages has been sent or has left its slot.
   */
  admit(claims: readonly Claim[], nowMs: number): ReadonlyMap<Claim, Transport> {
    const { integrations } = this.active;
    const callsByLine = new Map<string, PhoneCall>();
    const transports = new Map<Claim, Transport>();
    for (const claim of claims) {
      const integration = integrations.byKey(claim.partition);
      if (!integration?.takesOnlyPages) continue;
      const lineKey = integrations.getLineKey(claim.partition);
      const call = getOrAdd(callsByLine, lineKey, () => this.createCall(integration, lineKey, nowMs));
      transports.set(claim, this.createTransport(call.addSeat()));
    }
    return transports;
  }

  private createTransport(seat: CallSeat): Transport {
    return {
      slot: seat,
      // A call is short, and must take all the pages that are due.
      takesTurns: false,
      narrow: (page) => {
        const plan = this.keepOpenAlerts(page);
        // The call for the other pages must not wait until this one is recorded.
        if (plan.kind === 'call dropped') seat.leave();
        return plan;
      },
      send: async (attempt) => {
        const call = await seat.join(attempt);
        // The phone has rung too recently, or another notifier is to call it.
        if (call === null) return putBack(attempt.claimed.claim);
        const result = toAttemptResult(attempt, call.outcome);
        return result.kind === 'failed' ? { ...result, callRetryAtMs: call.retryAtMs } : result;
      },
    };
  }

  /** Narrows a page to the alerts that are still open after its wait. Drops the page if there are none. */
  private keepOpenAlerts(page: Plan<'notify'>): Plan<'notify' | 'call dropped'> {
    const { claimed } = page;
    const { receiver } = page.pending.group;
    const firing = page.alerts.filter(isNotifiedAsFiring);
    const { resolvedOrSuppressed, acknowledged } = this.openAlerts.findClosed(claimed.claim.id, receiver, firing);
    const isCurrent = ({ fingerprint }: NotifiedAlert): boolean => !resolvedOrSuppressed.has(fingerprint);
    const alerts = firing.filter((alert) => isCurrent(alert) && !acknowledged.has(alert.fingerprint));
    // The record must not list the alerts that were left out, so that they count as new if they return.
    const pending = { ...page.pending, alerts: page.pending.alerts.filter(isCurrent) };
    return alerts.length > 0 ? { ...page, pending, alerts } : { kind: 'call dropped', claimed, pending };
  }

  private createCall(phone: Integration, lineKey: string, nowMs: number): PhoneCall {
    const { gates, deliveryQueue, builder, sender, clock } = this;
    const { rate } = phone.limits;
    const line = rate && new PhoneLine(deliveryQueue, lineKey, rate, clock);
    const request = ({ delivery, notification }: CallPart) =>
      sender.request(phone, delivery, builder.addActions(notification, delivery));
    return new PhoneCall(gates.enter(phone.key, nowMs), line, request, clock);
  }
}
