import { Injectable } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import type { LeasedClaim } from '@tocsin/state/due-queue/due-runner.task';
import { DeliveryQueue } from '../../storage/notifications/due-queues';
import { ActiveDispatch } from '../active-dispatch';
import { BuildNotificationService } from './build-notification.service';
import type { CallPart } from './calls/call-content';
import { type AdmittedDelivery, DeliveryGates } from './delivery-gates.service';
import { type CallSeat, PhoneCall } from './calls/phone-call.task';
import { PhoneLine } from './calls/phone-line.task';
import { SendNotificationService } from './send-notification.service';

/** Counts due deliveries against the limits of their integrations, and combines those to one phone into one call. */
@Injectable()
export class AdmitDeliveriesService {
  constructor(
    private readonly active: ActiveDispatch,
    private readonly gates: DeliveryGates,
    private readonly deliveryQueue: DeliveryQueue,
    private readonly builder: BuildNotificationService,
    private readonly sender: SendNotificationService,
    private readonly clock: Clock,
  ) {}

  /** Admits the deliveries of these queue entries. The caller must call `leave` on each. */
  admit(claims: readonly LeasedClaim[]): { claim: LeasedClaim; admitted: AdmittedDelivery | CallSeat }[] {
    const nowMs = this.clock.nowMs();
    const calls = new Map<string, PhoneCall>();
    return claims.map((claim) => ({ claim, admitted: this.admitOne(claim.partition, calls, nowMs) }));
  }

  /** Admits a delivery. Deliveries to the same phone share one entry of `calls`, which is keyed by line. */
  private admitOne(key: string, calls: Map<string, PhoneCall>, nowMs: number): AdmittedDelivery | CallSeat {
    const { active, deliveryQueue, sender, builder, clock } = this;
    const integration = active.integrations.byKey(key);
    if (!integration?.takesOnlyPages) return this.gates.enter(key, nowMs);
    const lineKey = active.integrations.getLineKey(key);
    const call = getOrAdd(calls, lineKey, () => {
      const { rate } = integration.limits;
      const line = rate && new PhoneLine(deliveryQueue, lineKey, rate, clock);
      const request = ({ delivery, notification }: CallPart) =>
        sender.request(integration, delivery, builder.addActions(notification, delivery));
      return new PhoneCall(this.gates.enter(key, nowMs), line, request, clock);
    });
    return call.addSeat();
  }
}
