import { type ReceiverData } from './notification-record';

/** Result of one attempt to deliver a notification. */
export type DeliveryOutcome = Delivered | Retryable | ({ kind: 'rejected' } & Failure);

type Retryable = Failure & {
  kind: 'retryable';
  /** How long the receiver asked to wait. */
  retryAfterMs?: number;
};

export interface Delivered {
  kind: 'delivered';
  /** Why the fallback message was sent: the error of the template, or of the receiver that refused its result. */
  degraded?: string;
  /** What the integration needs for the next notification. Absent: unchanged. */
  receiverData?: ReceiverData;
}

interface Failure {
  reason: FailureReason;
  message: string;
  /** The request was sent, but no response came: the receiver may have accepted the notification. */
  mayBeDelivered?: true;
}

/** Source: Alertmanager, label `reason` of `alertmanager_notifications_failed_total`. */
export type FailureReason =
  'authError' | 'rateLimited' | 'clientError' | 'serverError' | 'contextCanceled' | 'contextDeadlineExceeded' | 'other';

/** Maximum wait that a receiver can request. A longer one would delay urgent notifications too much. */
export const MAX_REQUESTED_WAIT_MS = 300_000;

/** How long the receiver asked to wait before the next attempt (`Retry-After`). 0 if it did not. */
export function requestedWaitMs(outcome: DeliveryOutcome): number {
  return outcome.kind === 'retryable' ? Math.min(outcome.retryAfterMs ?? 0, MAX_REQUESTED_WAIT_MS) : 0;
}

/** Whether the receiver works, but gets too many messages and asks to wait a little. This is no failure. It is one if the receiver does not
 *  say how long, because it may never accept the notification, or if the wait is long, such as until next month for an exhausted quota. */
export function asksToWait(outcome: DeliveryOutcome): boolean {
  if (outcome.kind !== 'retryable' || outcome.reason !== 'rateLimited') return false;
  const { retryAfterMs = 0 } = outcome;
  return retryAfterMs > 0 && retryAfterMs <= MAX_REQUESTED_WAIT_MS;
}
