import { getOrAdd } from '@tocsin/common/collections';
import { wasSetAhead } from '@tocsin/common/time/set-back';
import { nextTokenMs, refill, type TokenBucket, wholeTokens } from '@tocsin/common/time/token-bucket';
import type { PartitionCapacity } from '@tocsin/state/due-queue/due-queue';
import {
  asksToWait,
  DEFAULT_LIMITS,
  type DeliveryLimits,
  type DeliveryOutcome,
  requestedWaitMs,
  shareLimits,
} from '../../notifications/delivery';
import type { Integration } from '../../notifications/integration';
import type { ActiveConfig } from '../active-config';

/**
 * Circuit breaker of an integration.
 *
 * closed: attempts are made. `failures` counts the consecutive failed ones; at the limit the circuit opens.
 * open: no attempt until `untilMs`, then one at a time. A success closes the circuit, also one of an attempt that began
 * before it opened.
 */
export type Circuit =
  { readonly phase: 'closed'; readonly failures: number } | { readonly phase: 'open'; readonly untilMs: number };

export const CLOSED: Circuit = { phase: 'closed', failures: 0 };

/** Maximum number of concurrent attempts. */
export function attemptsAllowed(circuit: Circuit, nowMs: number): number {
  if (circuit.phase === 'closed') return Infinity;
  return nowMs < circuit.untilMs ? 0 : 1;
}

/** The circuit after an attempt. A receiver that rejects a notification or asks to wait is working, so these
 *  outcomes do not count as failures. */
export function afterAttempt(
  circuit: Circuit,
  outcome: DeliveryOutcome,
  limits: DeliveryLimits['circuit'],
  nowMs: number,
): Circuit {
  if (outcome.kind !== 'retryable' || asksToWait(outcome) || limits === null) return CLOSED;
  const failures = circuit.phase === 'closed' ? circuit.failures + 1 : limits.failures;
  if (failures < limits.failures) return { phase: 'closed', failures };
  // An attempt that began before the circuit opened must not extend the pause.
  if (circuit.phase === 'open' && nowMs < circuit.untilMs) return circuit;
  return { phase: 'open', untilMs: nowMs + limits.pauseMs };
}

/** One delivery inside the gate. */
export interface Pass {
  /** It was admitted by an open circuit breaker, to test whether the receiver works again. */
  readonly isProbe: boolean;
  /** Whether it counts towards the rate limit. */
  isAttempted: boolean;
  hasLeft: boolean;
}

/** Delivery state of an integration on this instance. */
export interface GateState {
  readonly inFlight: number;
  readonly circuit: Circuit;
  /** The receiver has asked to wait until then (`Retry-After`). Null: no wait. */
  readonly waitUntilMs: number | null;
  /** The rate limit is reached until then. Null: it is not. */
  readonly rateLimitedUntilMs: number | null;
  /** See `DeliveryGate`. */
  readonly heldBackUntilMs: number;
  /** The last attempt. */
  readonly last: { readonly atMs: number; readonly outcome: DeliveryOutcome } | null;
}

/** How many deliveries may be claimed now. */
export interface Capacity {
  readonly max: number;
  /** When to ask again if `max` is 0. Null: when `leave` returns true. */
  readonly retryAtMs: number | null;
  /** Whether the rate limit has just been reached. */
  readonly isRateLimited: boolean;
}

/** Wait for more free places while only a few are free, because claiming one delivery costs about as much as
 *  claiming many. */
const GATHER_MS = 5;
/** A smaller share of `maxInFlight` counts as few. */
const FEW = 1 / 4;

/** Admits deliveries of one integration within its limits: concurrency, rate, circuit breaker, and `Retry-After`. */
export class DeliveryGate {
  private inFlight = 0;
  private probes = 0;
  private bucket: TokenBucket | null = null;
  private wasEmpty = false;
  private circuit: Circuit = CLOSED;
  private waitUntilMs = -Infinity;
  private limitedUntilMs = -Infinity;
  /** `capacity` returned 0, so the next `leave` must return true. */
  private isCallerWaiting = false;
  /** `capacity` returned 0 although a few places are free. The caller asks again after `GATHER_MS`. */
  private isGathering = false;
  private maxInFlight = 0;
  private enteredMs = -Infinity;
  private last: GateState['last'] = null;
  /** The time of the last call. */
  private latestMs = -Infinity;

  get isIdle(): boolean {
    return this.inFlight === 0;
  }

  get isOpen(): boolean {
    return this.circuit.phase === 'open';
  }

  /** End of the last wait for a rate limit, the configured one or the receiver's (429), epoch ms. -Infinity: there was none, or the
   *  receiver fails, so nothing would have been sent anyway. */
  get heldBackUntilMs(): number {
    return this.isOpen ? -Infinity : this.limitedUntilMs;
  }

  state({ rate }: Pick<DeliveryLimits, 'rate'>, nowMs: number): GateState {
    const { inFlight, circuit, waitUntilMs, heldBackUntilMs, last } = this;
    const bucket = rate && refill(this.bucket, rate, nowMs);
    const rateLimitedUntilMs = bucket && wholeTokens(bucket) === 0 ? nextTokenMs(bucket, rate) : null;
    const currentWaitMs = waitUntilMs > nowMs ? waitUntilMs : null;
    return { inFlight, circuit, waitUntilMs: currentWaitMs, rateLimitedUntilMs, heldBackUntilMs, last };
  }

  capacity(limits: DeliveryLimits, nowMs: number): Capacity {
    this.shiftWaits(nowMs);
    const found = this.find(limits, nowMs);
    const isEmpty = this.bucket !== null && wholeTokens(this.bucket) === 0;
    const isRateLimited = isEmpty && !this.wasEmpty;
    this.wasEmpty = isEmpty;
    this.isCallerWaiting ||= found.max === 0;
    return { ...found, isRateLimited };
  }

  /** Admits one delivery. The caller must call `leave` for it. */
  enter(limits: DeliveryLimits, nowMs: number): Pass {
    this.inFlight++;
    this.enteredMs = nowMs;
    if (this.isOpen) this.probes++;
    if (limits.rate !== null) {
      const bucket = refill(this.bucket, limits.rate, nowMs);
      this.bucket = { ...bucket, tokens: bucket.tokens - 1 };
    }
    return { isProbe: this.isOpen, isAttempted: false, hasLeft: false };
  }

  /** Records the outcome of an attempt. Returns whether it has opened or closed the circuit breaker. */
  attempted(pass: Pass, outcome: DeliveryOutcome, limits: DeliveryLimits, nowMs: number): 'opened' | 'closed' | null {
    this.shiftWaits(nowMs);
    pass.isAttempted = true;
    this.last = { atMs: nowMs, outcome };
    const wasOpen = this.isOpen;
    const waitMs = requestedWaitMs(outcome);
    if (waitMs > 0) this.waitUntilMs = Math.max(this.waitUntilMs, nowMs + waitMs);
    if (waitMs > 0 && asksToWait(outcome)) this.limitedUntilMs = Math.max(this.limitedUntilMs, nowMs + waitMs);
    this.circuit = afterAttempt(this.circuit, outcome, limits.circuit, nowMs);
    if (this.isOpen === wasOpen) return null;
    return wasOpen ? 'closed' : 'opened';
  }

  /** Frees the place. Further calls have no effect. Returns true if the caller of `capacity` must be notified. */
  leave(pass: Pass): boolean {
    if (pass.hasLeft) return false;
    pass.hasLeft = true;
    this.inFlight--;
    if (pass.isProbe) this.probes--;
    if (!pass.isAttempted && this.bucket !== null) this.bucket = { ...this.bucket, tokens: this.bucket.tokens + 1 };
    // While gathering, the caller asks again anyway. Notify it earlier only if many places are free.
    if (!this.isCallerWaiting || (this.isGathering && this.areFew(this.maxInFlight - this.inFlight))) return false;
    this.isCallerWaiting = false;
    return true;
  }

  /** If the clock was set back, waits do not become longer. */
  private shiftWaits(nowMs: number): void {
    const backMs = this.latestMs - nowMs;
    const isSetBack = wasSetAhead(this.latestMs, nowMs);
    this.latestMs = nowMs;
    if (!isSetBack) return;
    this.waitUntilMs -= backMs;
    this.limitedUntilMs -= backMs;
    this.enteredMs -= backMs;
    if (this.circuit.phase === 'open') this.circuit = { phase: 'open', untilMs: this.circuit.untilMs - backMs };
  }

  private areFew(places: number): boolean {
    return places < this.maxInFlight * FEW;
  }

  private find({ maxInFlight, rate, circuit }: DeliveryLimits, nowMs: number): Omit<Capacity, 'isRateLimited'> {
    this.maxInFlight = maxInFlight;
    this.isGathering = false;
    // A reload may have removed the circuit breaker.
    if (circuit === null) this.circuit = CLOSED;
    const state = this.circuit;
    if (state.phase === 'open' && nowMs < state.untilMs) {
      return { max: 0, retryAtMs: Math.max(state.untilMs, this.waitUntilMs) };
    }
    if (nowMs < this.waitUntilMs) return { max: 0, retryAtMs: this.waitUntilMs };
    const places = Math.min(maxInFlight - this.inFlight, attemptsAllowed(state, nowMs) - this.probes);
    if (places <= 0) return NO_PLACE;
    const gatheredMs = this.enteredMs + GATHER_MS;
    if (nowMs < gatheredMs && this.areFew(maxInFlight - this.inFlight)) {
      this.isGathering = true;
      return { max: 0, retryAtMs: gatheredMs };
    }
    if (rate === null) {
      this.bucket = null;
      return { max: places, retryAtMs: null };
    }
    this.bucket = refill(this.bucket, rate, nowMs);
    const tokens = wholeTokens(this.bucket);
    if (tokens > 0) return { max: Math.min(places, tokens), retryAtMs: null };
    const retryAtMs = nextTokenMs(this.bucket, rate);
    this.limitedUntilMs = Math.max(this.limitedUntilMs, retryAtMs);
    return { max: 0, retryAtMs };
  }
}

const NO_PLACE = { max: 0, retryAtMs: null };

/** A delivery that has passed the gate of its integration. */
export interface AdmittedDelivery {
  /** Returns whether the outcome has opened or closed the circuit breaker. */
  attempted(outcome: DeliveryOutcome, nowMs: number): 'opened' | 'closed' | null;
  /** Makes room for the next delivery. May be called several times. */
  leave(): void;
}

/** The delivery gates of all integrations. */
export class DeliveryGates {
  private readonly gates = new Map<string, DeliveryGate>();

  constructor(
    private readonly active: Pick<ActiveConfig, 'integrations'>,
    /** Notifiers that share the rate limits, this one included. */
    private readonly notifierCount: () => number,
    /** See `DeliverDueService.onCapacity`. */
    private readonly onCapacity: (atMs: number) => void,
    private readonly onRateLimited: (integration: Integration) => void,
  ) {}

  /** How many deliveries may be claimed now, by integration. */
  capacities(nowMs: number): PartitionCapacity[] {
    const capacities: PartitionCapacity[] = [];
    const integrations = this.active.integrations.all();
    if (this.gates.size > integrations.length) this.deleteUnused();
    for (const integration of integrations) {
      const { key } = integration;
      const { max, retryAtMs, isRateLimited } = this.gateOf(key).capacity(this.limitsOf(integration), nowMs);
      if (max > 0) capacities.push({ partition: key, max });
      if (retryAtMs !== null) this.onCapacity(retryAtMs);
      if (isRateLimited) this.onRateLimited(integration);
    }
    return capacities;
  }

  enter(integrationKey: string, nowMs: number): AdmittedDelivery {
    const gate = this.gateOf(integrationKey);
    const limits = () => this.limitsOf(this.active.integrations.byKey(integrationKey));
    const pass = gate.enter(limits(), nowMs);
    return {
      attempted: (outcome, atMs) => gate.attempted(pass, outcome, limits(), atMs),
      leave: () => {
        if (gate.leave(pass)) this.onCapacity(-Infinity);
      },
    };
  }

  /** Integrations whose circuit breaker is open. */
  openCircuits(): Integration[] {
    return this.active.integrations.all().filter(({ key }) => this.gates.get(key)?.isOpen);
  }

  /** See `DeliveryGate`. */
  heldBackUntilMs(integrationKey: string): number {
    return this.gates.get(integrationKey)?.heldBackUntilMs ?? -Infinity;
  }

  /** Null: no delivery since the start. */
  state(integrationKey: string, nowMs: number): GateState | null {
    return (
      this.gates.get(integrationKey)?.state(this.limitsOf(this.active.integrations.byKey(integrationKey)), nowMs) ??
      null
    );
  }

  private limitsOf(integration: Integration | undefined): DeliveryLimits {
    const limits = integration?.limits ?? DEFAULT_LIMITS;
    // This runs for every delivery, so count the notifiers only if there is a rate to share.
    return limits.rate === null ? limits : shareLimits(limits, this.notifierCount());
  }

  private gateOf(integrationKey: string): DeliveryGate {
    return getOrAdd(this.gates, integrationKey, () => new DeliveryGate());
  }

  /** Deletes the gates of integrations that a reload has removed. */
  private deleteUnused(): void {
    for (const [key, gate] of this.gates) {
      if (gate.isIdle && this.active.integrations.byKey(key) === undefined) this.gates.delete(key);
    }
  }
}
