import type { LeasedClaim } from '@tocsin/state/due-queue/due-runner.task';
import type { Integration } from '../../storage/notifications/integration';
import type { NotificationRecord } from '../../storage/notifications/notification-record';
import type { AdmittedDelivery } from './delivery-gates.service';
import type { CallSeat } from './calls/phone-call.task';

/** A leased entry of the delivery queue, with its record as it was loaded. */
export interface ClaimedDelivery {
  readonly claim: LeasedClaim;
  readonly record: NotificationRecord;
  readonly integration: Integration;
  readonly admitted: AdmittedDelivery | CallSeat;
}
