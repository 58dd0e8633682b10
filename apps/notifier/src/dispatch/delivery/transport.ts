import type { DeliveryOutcome } from '../../receivers/delivery';
import type { Notification } from '../../receivers/integration';
import type { NotifiedAlert } from '../../storage/notifications/notification-record';
import type { ClaimedDelivery, DeliveryPlan, DeliveryResult, Plan, Result } from './delivery-plan';
import type { Delivery } from './delivery-report.service';
import type { AdmittedDelivery } from './limits/delivery-gates.service';

/** A notification that is built and ready to be sent. */
export interface Attempt {
  readonly claimed: ClaimedDelivery;
  readonly delivery: Delivery<NotifiedAlert>;
  readonly notification: Notification;
}

/**
 * The way in which one admitted delivery reaches its receiver: in a request of its own (`sending/`), or in a phone call
 * that it shares with other pages (`calls/`).
 */
export interface Transport {
  /** Counts against the integration's limits until the delivery leaves it. */
  readonly slot: AdmittedDelivery;
  /** Whether a large notification has to take turns with others. */
  readonly takesTurns: boolean;
  /** Removes the alerts that this transport doesn't carry. If none remain, it leaves `slot` and returns a result. */
  narrow(plan: Plan<'notify'>): DeliveryPlan;
  /** Sends the notification, and leaves `slot`. Returns a receiver's failure, and throws if storage is unavailable. */
  send(attempt: Attempt): Promise<DeliveryResult>;
}

/** Returns what there is to record after an attempt. */
export function toAttemptResult(
  { claimed, delivery, notification: { alerts } }: Attempt,
  outcome: DeliveryOutcome,
): Result<'delivered' | 'failed'> {
  const sent = { ...delivery, messageId: outcome.messageId };
  if (outcome.kind === 'delivered') return { kind: 'delivered', claimed, delivery: sent, alerts, outcome };
  return { kind: 'failed', claimed, delivery: sent, outcome };
}
