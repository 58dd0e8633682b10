import type { RateLimit } from '@tocsin/common/time/token-bucket';
import type { FailureReason } from '../storage/notifications/failure-reason';
import type { MissedRecipient } from '../storage/notifications/missed-recipients';
import {
  getLoudness,
  isUntried,
  type NotificationRecord,
  type PendingContent,
  type PendingKind,
  type ReceiverData,
} from '../storage/notifications/notification-record';

/** The limits on an integration's delivery attempts, from its own or the global `delivery:` section (Tocsin only). */
export interface DeliveryLimits {
  /**
   * The maximum number of concurrent attempts. If null, `DeliveryGate` applies a default that doesn't count slow
   * requests.
   */
  readonly maxInFlight: number | null;
  /** The rate limit for attempts. Null if there is none. */
  readonly rate: RateLimit | null;
  /** Time limit of one attempt. Null if it is not configured; see `getAttemptTimeoutMs`. */
  readonly attemptTimeoutMs: number | null;
  /** How long a notification is retried. If null, it is the group interval but at least 10 s, as in Alertmanager. */
  readonly retryForMs: number | null;
}

/** The delivery limits that apply if no `delivery:` section sets any. */
export const DEFAULT_LIMITS: DeliveryLimits = {
  maxInFlight: null,
  rate: null,
  attemptTimeoutMs: null,
  retryForMs: null,
};

/** Source: Alertmanager, `notify.MinTimeout`. */
export const MIN_RETRY_FOR_MS = 10_000;

/** The limits that one `delivery:` block sets. */
export type DeliverySettings = { readonly [Limit in keyof DeliveryLimits]?: DeliveryLimits[Limit] };

/** Combines `delivery:` sections. The integration's settings override the global ones, which override the defaults. */
export function mergeLimits(global: DeliverySettings, own: DeliverySettings): DeliveryLimits {
  return { ...DEFAULT_LIMITS, ...global, ...own };
}

/** Returns one notifier's share of the limits. The rate is divided among the notifiers; other limits apply to each. */
export function shareLimits(limits: DeliveryLimits, notifiers: number): DeliveryLimits {
  if (limits.rate === null || notifiers <= 1) return limits;
  const { perSecond, burst } = limits.rate;
  return { ...limits, rate: { perSecond: perSecond / notifiers, burst: Math.max(1, burst / notifiers) } };
}

/**
 * Returns whether a record has a page that may be waiting for the integration's own rate or concurrency limit, because
 * no attempt has had a result yet. For configured limits, this gives the same result on every notifier, unlike
 * `wasDelayedByRateLimit`. The default concurrency limit counts if it was reached since the page; see
 * `GateState.fullAtMs`.
 */
export function isPageQueued({ pending }: NotificationRecord, limits: DeliveryLimits, fullAtMs = -Infinity): boolean {
  if (pending?.kind !== 'page' || !isUntried(pending)) return false;
  return limits.rate !== null || limits.maxInFlight !== null || fullAtMs >= pending.pagedAtMs;
}

/** Returns when a notification that is decided at `nowMs` counts as failed if it is still undelivered, in epoch ms. */
export function getDeliveryDeadlineMs(nowMs: number, groupIntervalMs: number, limits: DeliveryLimits): number {
  return nowMs + (limits.retryForMs ?? Math.max(groupIntervalMs, MIN_RETRY_FOR_MS));
}

/** An escalation waits one minute for a page to be delivered, so this leaves time for a second attempt. */
const PAGE_ATTEMPT_TIMEOUT_MS = 30_000;

/**
 * Returns the time limit of an attempt that starts at `nowMs`.
 *
 * Without a configured timeout, an attempt has until the group's deadline, rounded up to whole seconds, and at least 10
 * s. Pages and updates of an escalation have 30 s, because a request that hangs would block both its own retry and the
 * next page. Source: Alertmanager, the context of `aggrGroup.run`.
 */
export function getAttemptTimeoutMs(
  limits: DeliveryLimits,
  pending: PendingKind & Pick<PendingContent, 'deadlineMs'>,
  groupIntervalMs: number,
  nowMs: number,
): number {
  if (limits.attemptTimeoutMs !== null) return limits.attemptTimeoutMs;
  if (getLoudness(pending) !== null) return PAGE_ATTEMPT_TIMEOUT_MS;
  // `retry_for` moves the notification's deadline, but must not let one attempt block the group for hours.
  const remainingMs = limits.retryForMs === null ? pending.deadlineMs - nowMs : groupIntervalMs;
  return Math.max(Math.ceil(remainingMs / 1000) * 1000, MIN_RETRY_FOR_MS);
}

/** The result of one delivery attempt. Tocsin retries a `retryable` failure, but not a `rejected` notification. */
export type DeliveryOutcome = Delivered | Retryable | ({ kind: 'rejected' } & Failure);

/** The outcome of an attempt that didn't deliver its notification. */
export type FailedOutcome = Exclude<DeliveryOutcome, Delivered>;

type Retryable = Failure & {
  kind: 'retryable';
  /** How long the receiver asked to wait. */
  retryAfterMs?: number;
};

/** The outcome of an attempt that the receiver accepted. */
export interface Delivered extends Identified {
  kind: 'delivered';
  /** If a fallback message was sent, the error from the template or from the receiver that rejected the original. */
  fallbackReason?: string;
  /** The recipients of an email that the server didn't accept. Absent if there are none. */
  missedRecipients?: readonly MissedRecipient[];
  /** State for the next notification, such as a Slack thread ID. If absent, the stored state is kept. */
  receiverData?: ReceiverData;
  /**
   * The target of a redirect that may have discarded the notification, without secrets. Absent if there was no such
   * redirect.
   */
  redirectedTo?: string;
}

interface Identified {
  /** The ID of a webhook's message. Absent for other integrations, and if no request was made. */
  messageId?: string;
}

interface Failure extends Identified {
  reason: FailureReason;
  message: string;
  /** The request was sent, but no response came: the receiver may have accepted the notification. */
  mayBeDelivered?: true;
  /** Why each address of `Notification.onlyTo` wasn't accepted. Absent if the attempt failed for another reason. */
  missedRecipients?: readonly MissedRecipient[];
}

/** Maximum wait that a receiver can request. A longer one would delay urgent notifications too much. */
export const MAX_REQUESTED_WAIT_MS = 300_000;

/** Returns the receiver's `Retry-After` delay, capped at five minutes, or 0 if it didn't ask for one. */
export function getRequestedWaitMs(outcome: DeliveryOutcome): number {
  return outcome.kind === 'retryable' ? Math.min(outcome.retryAfterMs ?? 0, MAX_REQUESTED_WAIT_MS) : 0;
}

/**
 * Returns whether the receiver is rate limiting and asks for a short wait, which doesn't count as a failure. It does
 * count as one if the receiver gives no delay, or a long one such as for an exhausted monthly quota.
 */
export function isShortRateLimit(outcome: DeliveryOutcome): boolean {
  if (outcome.kind !== 'retryable' || outcome.reason !== 'rateLimited') return false;
  const { retryAfterMs = 0 } = outcome;
  return retryAfterMs > 0 && retryAfterMs <= MAX_REQUESTED_WAIT_MS;
}
