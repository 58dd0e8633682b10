// The values that the steps of a delivery pass to each other. `DeliverDueService` has the sequence. Times are epoch ms.
import type { LeasedClaim } from '@tocsin/state/due-queue/due-runner';
import type { ExpandedNotification } from '../../storage/notifications/alert-references';
import type { Delivered, DeliveryOutcome, FailedOutcome } from '../../receivers/delivery';
import type { Integration } from '../../receivers/integration';
import type { DeferredEmail, NotificationRecord, NotifiedAlert } from '../../storage/notifications/notification-record';
import type { Delivery } from './delivery-report.service';
import type { DeliveryStep } from './record-transitions';

/** A leased entry of the delivery queue, with its record as it was loaded. */
export interface ClaimedDelivery {
  readonly claim: LeasedClaim;
  readonly record: NotificationRecord;
  readonly integration: Integration;
}

/** What to do about a due queue entry. If there is nothing to do but record, the plan already is the result. */
export type DeliveryPlan = SendPlan | DeliveryResult;

/** A plan to send something, or to let another notifier send it. */
export type SendPlan =
  /** Send `alerts`, which are the pending alerts that this integration is notified of. */
  | { kind: 'notify'; claimed: ClaimedDelivery; pending: ExpandedNotification; alerts: readonly NotifiedAlert[] }
  /** Send a delivered email again, to the recipients that the mail server deferred. */
  | { kind: 'retry recipients'; claimed: ClaimedDelivery; deferred: DeferredEmail; delivery: Delivery<NotifiedAlert> }
  /** Send `resolved` once to stop an alarm on someone's phone, and record `result` whatever the outcome. */
  | { kind: 'stop ringing'; claimed: ClaimedDelivery; resolved: ExpandedNotification; result: DeliveryResult }
  /** Leave the notification to another notifier, because this one has already failed at it. */
  | { kind: 'yield' };

/** What has become of a due queue entry, for `RecordDeliveryService` to store. */
export type DeliveryResult =
  | {
      kind: 'delivered';
      claimed: ClaimedDelivery;
      delivery: Delivery<NotifiedAlert>;
      alerts: readonly NotifiedAlert[];
      outcome: Delivered;
    }
  /** `callRetryAtMs` is when a failed phone call is retried with all its pages. */
  | {
      kind: 'failed';
      claimed: ClaimedDelivery;
      delivery: Delivery<NotifiedAlert>;
      outcome: FailedOutcome;
      callRetryAtMs?: number | undefined;
    }
  /** The notification has expired, was interrupted, or is no longer needed. */
  | {
      kind: 'discarded';
      claimed: ClaimedDelivery;
      step: Exclude<DeliveryStep, { kind: 'send' | 'nothing' }>;
      decidedAtMs: number;
    }
  /** The notification refers to an alert that no longer exists, or that is unconfirmed. */
  | { kind: 'incomplete'; claimed: ClaimedDelivery }
  /** A page to a phone has no open alerts left. */
  | { kind: 'call dropped'; claimed: ClaimedDelivery; pending: ExpandedNotification }
  | {
      kind: 'recipients retried';
      claimed: ClaimedDelivery;
      deferred: DeferredEmail;
      delivery: Delivery;
      outcome: DeliveryOutcome;
    }
  | { kind: 'recipients given up'; claimed: ClaimedDelivery; deferred: DeferredEmail }
  /** The record stays as it is, and the entry is due again at `dueMs`. */
  | { kind: 'put back'; dueMs: number }
  /** Like `put back`, but the entry gets its place in the queue back after `dueMs`. */
  | { kind: 'postponed'; dueMs: number }
  /** The entry leaves the queue. */
  | { kind: 'nothing pending'; dueMs: null };

/** The plan of one kind. */
export type Plan<Kind extends DeliveryPlan['kind']> = Extract<DeliveryPlan, { kind: Kind }>;

/** The result of one kind. */
export type Result<Kind extends DeliveryResult['kind']> = Extract<DeliveryResult, { kind: Kind }>;

/** Returns whether the plan has to be carried out before there is a result to record. */
export function isSendPlan(plan: DeliveryPlan): plan is SendPlan {
  const { kind } = plan;
  return kind === 'notify' || kind === 'retry recipients' || kind === 'stop ringing' || kind === 'yield';
}

/** Returns the result with which an entry keeps its place in the queue. */
export function putBack({ dueMs }: LeasedClaim): Result<'put back'> {
  return { kind: 'put back', dueMs };
}
