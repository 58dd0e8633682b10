import { type RateLimit } from '@tocsin/common/time/token-bucket';

/** Limits for the attempts to notify an integration. Source: `delivery:` of an integration or of `global` (ours). */
export interface DeliveryLimits {
  /** Maximum number of concurrent attempts. */
  readonly maxInFlight: number;
  /** Of attempts. Null: unlimited. */
  readonly rate: RateLimit | null;
  /** Consecutive failures that open the circuit breaker, and how long it stays open. Null: no circuit breaker. */
  readonly circuit: { readonly failures: number; readonly pauseMs: number } | null;
  readonly attemptTimeoutMs: number;
  /** How long a notification is retried. Null: as in Alertmanager, for the group interval, but at least 10 s. */
  readonly retryForMs: number | null;
}

export const DEFAULT_LIMITS: DeliveryLimits = {
  maxInFlight: 128,
  rate: null,
  circuit: { failures: 10, pauseMs: 15_000 },
  attemptTimeoutMs: 30_000,
  retryForMs: null,
};

/** Source: Alertmanager, `notify.MinTimeout`. */
const MIN_RETRY_FOR_MS = 10_000;

/** The limits that one `delivery:` block sets. */
export type DeliverySettings = { readonly [Limit in keyof DeliveryLimits]?: DeliveryLimits[Limit] };

export function mergeLimits(global: DeliverySettings, own: DeliverySettings): DeliveryLimits {
  return { ...DEFAULT_LIMITS, ...global, ...own };
}

/** The limits for one of several notifiers. They share the rate; the other limits apply to each notifier. */
export function shareLimits(limits: DeliveryLimits, notifiers: number): DeliveryLimits {
  if (limits.rate === null || notifiers <= 1) return limits;
  const { perSecond, burst } = limits.rate;
  return { ...limits, rate: { perSecond: perSecond / notifiers, burst: Math.max(1, burst / notifiers) } };
}

/** When a notification that is decided now counts as failed, epoch ms. */
export function deliveryDeadlineMs(nowMs: number, groupIntervalMs: number, limits: DeliveryLimits): number {
  return nowMs + (limits.retryForMs ?? Math.max(groupIntervalMs, MIN_RETRY_FOR_MS));
}
