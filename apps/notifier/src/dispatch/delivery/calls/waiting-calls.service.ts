import { Injectable } from '@nestjs/common';
import { chunk } from '@tocsin/common/collections';
import { DeliveryQueue } from '../../../storage/notifications/due-queues';
import { NotificationLog } from '../../../storage/notifications/notification-log';
import { isNotifiedAsFiring, NO_RECORD } from '../../../storage/notifications/notification-record';
import { OpenAlertsService } from './open-alerts.service';
import { DeliveryGates } from '../limits/delivery-gates.service';

const MAX_BATCH = 128;

/** Finds the phones whose rate limit delays a page, for the health checks. */
@Injectable()
export class WaitingCallsService {
  constructor(
    private readonly gates: DeliveryGates,
    private readonly deliveryQueue: DeliveryQueue,
    private readonly records: NotificationLog,
    private readonly openAlerts: OpenAlertsService,
  ) {}

  /**
   * Returns whether a call with an open alert is waiting for a phone's rate limit. The queue alone can't tell, because
   * it keeps canceled pages until the limit allows the next call. Throws if the state can't be read.
   */
  async isCallWaiting(integrationKey: string): Promise<boolean> {
    // The local gate is enough, even if another notifier placed the last call: while a page is due, every notifier
    // whose gate is open tries the `PhoneLine`, which closes that gate until the next call.
    if ((this.gates.state(integrationKey)?.rateLimitedUntilMs ?? null) === null) return false;
    const groupIds = await this.deliveryQueue.members(integrationKey);
    for (const batch of chunk(groupIds, MAX_BATCH)) {
      const { records } = await this.records.load(batch);
      for (const [groupId, { byIntegration }] of records) {
        const { pending } = byIntegration.get(integrationKey) ?? NO_RECORD;
        if (pending === null) continue;
        const firing = pending.alerts.filter(isNotifiedAsFiring);
        const { resolvedOrSuppressed, acknowledged } = this.openAlerts.findClosed(
          groupId,
          pending.group.receiver,
          firing,
        );
        if (firing.length > new Set([...resolvedOrSuppressed, ...acknowledged]).size) return true;
      }
    }
    return false;
  }
}
