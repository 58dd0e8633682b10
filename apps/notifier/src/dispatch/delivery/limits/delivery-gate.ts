import { clamp } from '@tocsin/common/order';
import { hasPassed, isImplausiblyInFuture } from '@tocsin/common/time/set-back';
import {
  countWholeTokens,
  createBucketWithTokenAt,
  getNextTokenMs,
  refill,
  type TokenBucket,
} from '@tocsin/common/time/token-bucket';
import {
  type DeliveryLimits,
  type DeliveryOutcome,
  getRequestedWaitMs,
  isShortRateLimit,
} from '../../../receivers/delivery';
import { YIELD_MS } from '../../failover/failover';

/**
 * One running delivery, which counts against its integration's concurrency limit until it leaves the `DeliveryGate`.
 */
interface GateSlot {
  readonly enteredMs: number;
  /** Whether this delivery counts towards the rate limit. */
  isAttempted: boolean;
  hasLeft: boolean;
}

/** Delivery state of an integration on this instance. */
export interface GateState {
  readonly inFlight: number;
  /** When the receiver's `Retry-After` ends, epoch ms. Null if it doesn't apply. */
  readonly waitUntilMs: number | null;
  /** When the configured rate limit allows the next attempt, epoch ms. Null if it allows one now. */
  readonly rateLimitedUntilMs: number | null;
  /** Until when a rate limit most recently blocked the integration, in epoch ms, or -Infinity if it never has. */
  readonly heldBackUntilMs: number;
  /** When the concurrency limit most recently left no room, in epoch ms. Absent if it always has. */
  readonly fullAtMs?: number | undefined;
  /** The last attempt. */
  readonly last: { readonly atMs: number; readonly outcome: DeliveryOutcome } | null;
}

/** Why deliveries wait: for the rate or concurrency limit (`limited`), or for the receiver's `Retry-After` (`paused`). */
export type GateWait = 'limited' | 'paused';

/** How many more deliveries an integration's limits allow right now. */
interface GateCapacity {
  readonly max: number;
  /**
   * If `max` is 0, when to call `DeliveryGate.capacity` again, in epoch ms. If null, call it again as soon as
   * `DeliveryGate.leave` returns true.
   */
  readonly retryAtMs: number | null;
  /** Whether the rate limit has just been reached. */
  readonly isRateLimited: boolean;
}

/**
 * When an integration is close to its concurrency limit, how long to wait for more running deliveries to finish before
 * starting new ones. This batches queue reads: fetching many entries costs about as much as fetching one.
 */
const GATHER_MS = 5;
/** An integration is close to its concurrency limit when less than this fraction of `maxInFlight` is free. */
const FEW = 1 / 4;

/** Without `max_in_flight`, this many attempts run at the same time, not counting slow ones. */
const DEFAULT_IN_FLIGHT = 128;
/**
 * An attempt is slow after this time. It then stops counting toward the limit, so that requests that hang don't delay
 * other groups.
 */
const SLOW_MS = 1_000;
/**
 * The limit including slow attempts. It keeps one receiver that hangs from using up the file descriptors of the
 * process.
 */
const MAX_IN_FLIGHT_WITH_SLOW = 4_096;

/** A limit counts as reached for this long after it last left no room, which bridges the time between heartbeats. */
const RECENTLY_LIMITED_MS = 2_000;

/** An integration counts as unavailable after this many failed attempts in a row. */
const UNAVAILABLE_FAILURES = 10;

/** Admits deliveries of one integration within its limits: concurrency, rate, and `Retry-After`. */
export class DeliveryGate {
  private inFlight = 0;
  /** The deliveries that count toward `maxInFlight`, oldest first. */
  private readonly counted = new Set<GateSlot>();
  private bucket: TokenBucket | null = null;
  private wasEmpty = false;
  private consecutiveFailures = 0;
  private waitUntilMs = -Infinity;
  private limitedUntilMs = -Infinity;
  private yieldedAtMs = -Infinity;
  private fullAtMs: number | undefined;
  /** True after `capacity` has returned 0. The next `leave` then returns true, to signal that there is room again. */
  private isCallerWaiting = false;
  /** True if `capacity` returned 0 despite a few free slots, to wait `GATHER_MS` for a larger batch. */
  private isGathering = false;
  private maxInFlight = DEFAULT_IN_FLIGHT;
  private enteredMs = -Infinity;
  private last: GateState['last'] = null;
  /** The latest `nowMs` seen, to detect a clock that was set back. */
  private latestMs = -Infinity;

  get isIdle(): boolean {
    return this.inFlight === 0;
  }

  /** Whether the receiver keeps failing. This is only reported, and delays no attempt. */
  get isUnavailable(): boolean {
    return this.consecutiveFailures >= UNAVAILABLE_FAILURES;
  }

  /**
   * Until when a rate limit, either the configured one or the receiver's (429), most recently blocked the integration,
   * in epoch ms. -Infinity if it never has.
   */
  get heldBackUntilMs(): number {
    return this.limitedUntilMs;
  }

  /** Returns what deliveries are waiting for, or null if nothing holds them back. */
  findWait(nowMs: number): GateWait | null {
    const recentMs = nowMs - RECENTLY_LIMITED_MS;
    if (this.waitUntilMs > recentMs) return 'paused';
    return Math.max(this.limitedUntilMs, this.fullAtMs ?? -Infinity) > recentMs ? 'limited' : null;
  }

  recordFull(nowMs: number): void {
    this.fullAtMs = nowMs;
  }

  /** Admits nothing for `YIELD_MS`, so that other notifiers go first. */
  yieldToPeers(nowMs: number): void {
    this.yieldedAtMs = nowMs;
  }

  state({ rate }: Pick<DeliveryLimits, 'rate'>, nowMs: number): GateState {
    const { inFlight, waitUntilMs, heldBackUntilMs, last } = this;
    const fullAtMs = this.counted.size >= this.maxInFlight ? nowMs : this.fullAtMs;
    const bucket = rate && refill(this.bucket, rate, nowMs);
    const rateLimitedUntilMs = bucket && countWholeTokens(bucket) === 0 ? getNextTokenMs(bucket, rate) : null;
    const currentWaitMs = waitUntilMs > nowMs ? waitUntilMs : null;
    return { inFlight, waitUntilMs: currentWaitMs, rateLimitedUntilMs, heldBackUntilMs, fullAtMs, last };
  }

  /**
   * Returns how many deliveries may start now. `freeRequests` is how many more requests of any integration fit in the
   * heap. Slow requests may grow only up to that number, so a receiver that hangs leaves half of the room to others.
   */
  capacity(limits: DeliveryLimits, nowMs: number, freeRequests = Infinity): GateCapacity {
    this.shiftWaits(nowMs);
    const { max, retryAtMs } = this.find(limits, nowMs, freeRequests);
    const isEmpty = this.bucket !== null && countWholeTokens(this.bucket) === 0;
    const isRateLimited = isEmpty && !this.wasEmpty;
    this.wasEmpty = isEmpty;
    this.isCallerWaiting ||= max === 0;
    return { max, retryAtMs, isRateLimited };
  }

  /** Admits one delivery. The caller must call `leave` for it. */
  enter(limits: DeliveryLimits, nowMs: number): GateSlot {
    this.inFlight++;
    this.enteredMs = nowMs;
    if (limits.rate !== null) {
      const bucket = refill(this.bucket, limits.rate, nowMs);
      this.bucket = { ...bucket, tokens: bucket.tokens - 1 };
    }
    const pass = { enteredMs: nowMs, isAttempted: false, hasLeft: false };
    this.counted.add(pass);
    return pass;
  }

  /** Sets the time at which the rate limit allows the next attempt, in place of this notifier's own count. */
  setNextAttempt(atMs: number, { rate }: DeliveryLimits, nowMs: number): void {
    this.bucket = rate && createBucketWithTokenAt(atMs, rate, nowMs);
  }

  attempted(pass: GateSlot, outcome: DeliveryOutcome, nowMs: number): void {
    pass.isAttempted = true;
    this.recordOutcome(outcome, nowMs);
  }

  /** Remembers the outcome of an attempt, and any wait that the receiver asked for. */
  recordOutcome(outcome: DeliveryOutcome, nowMs: number): void {
    this.shiftWaits(nowMs);
    this.last = { atMs: nowMs, outcome };
    const waitMs = getRequestedWaitMs(outcome);
    if (waitMs > 0) this.waitUntilMs = Math.max(this.waitUntilMs, nowMs + waitMs);
    if (waitMs > 0 && isShortRateLimit(outcome)) this.limitedUntilMs = Math.max(this.limitedUntilMs, nowMs + waitMs);
    // A receiver that rejects a notification or asks to wait is available.
    const isFailure = outcome.kind === 'retryable' && !isShortRateLimit(outcome);
    this.consecutiveFailures = isFailure ? this.consecutiveFailures + 1 : 0;
  }

  /**
   * Ends a delivery and frees its concurrency slot; repeated calls do nothing. Returns true if the caller is waiting
   * for room and should call `capacity` again.
   */
  leave(pass: GateSlot): boolean {
    if (pass.hasLeft) return false;
    pass.hasLeft = true;
    this.inFlight--;
    this.counted.delete(pass);
    if (!pass.isAttempted && this.bucket !== null) this.bucket = { ...this.bucket, tokens: this.bucket.tokens + 1 };
    // A caller that is waiting for a larger batch retries after `GATHER_MS` anyway, so wake it early only if many slots
    // are free.
    if (!this.isCallerWaiting || (this.isGathering && this.areFew(this.maxInFlight - this.counted.size))) return false;
    this.isCallerWaiting = false;
    return true;
  }

  /** Moves the stored times back if the clock was set back, so that waits don't get longer. */
  private shiftWaits(nowMs: number): void {
    const backMs = this.latestMs - nowMs;
    const isSetBack = isImplausiblyInFuture(this.latestMs, nowMs);
    this.latestMs = nowMs;
    if (!isSetBack) return;
    this.waitUntilMs -= backMs;
    this.limitedUntilMs -= backMs;
    this.enteredMs -= backMs;
    if (this.fullAtMs !== undefined) this.fullAtMs -= backMs;
  }

  private areFew(places: number): boolean {
    return places < this.maxInFlight * FEW;
  }

  /**
   * Stops counting deliveries older than `SLOW_MS` toward the concurrency limit. Returns when the next delivery reaches
   * that age, or null if no deliveries are counted.
   */
  private releaseSlow(nowMs: number): number | null {
    for (const pass of this.counted) {
      if (!hasPassed(SLOW_MS, pass.enteredMs, nowMs)) return pass.enteredMs + SLOW_MS;
      this.counted.delete(pass);
    }
    return null;
  }

  private find(
    { maxInFlight, rate }: DeliveryLimits,
    nowMs: number,
    freeRequests: number,
  ): Omit<GateCapacity, 'isRateLimited'> {
    this.maxInFlight = maxInFlight ?? DEFAULT_IN_FLIGHT;
    this.isGathering = false;
    if (nowMs < this.waitUntilMs) return { max: 0, retryAtMs: this.waitUntilMs };
    if (!hasPassed(YIELD_MS, this.yieldedAtMs, nowMs)) return { max: 0, retryAtMs: this.yieldedAtMs + YIELD_MS };
    const nextSlowMs = maxInFlight === null ? this.releaseSlow(nowMs) : null;
    const maxWithSlow = maxInFlight ?? clamp(freeRequests, DEFAULT_IN_FLIGHT, MAX_IN_FLIGHT_WITH_SLOW);
    const places = Math.min(this.maxInFlight - this.counted.size, maxWithSlow - this.inFlight);
    if (places <= 0) {
      this.fullAtMs = nowMs;
      return { max: 0, retryAtMs: nextSlowMs };
    }
    const gatheredMs = this.enteredMs + GATHER_MS;
    if (nowMs < gatheredMs && this.areFew(places)) {
      this.isGathering = true;
      return { max: 0, retryAtMs: gatheredMs };
    }
    if (rate === null) {
      this.bucket = null;
      return { max: places, retryAtMs: null };
    }
    this.bucket = refill(this.bucket, rate, nowMs);
    const tokens = countWholeTokens(this.bucket);
    if (tokens > 0) return { max: Math.min(places, tokens), retryAtMs: null };
    const retryAtMs = getNextTokenMs(this.bucket, rate);
    this.limitedUntilMs = Math.max(this.limitedUntilMs, retryAtMs);
    return { max: 0, retryAtMs };
  }
}
