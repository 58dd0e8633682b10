import { Injectable } from '@nestjs/common';
import { getOrAdd } from '@tocsin/common/collections';
import { callListeners } from '@tocsin/common/errors/isolate';
import { Clock } from '@tocsin/common/time/clock';
import type { PartitionCapacity } from '@tocsin/state/due-queue/due-queue';
import { MemoryOptions } from '../../../storage/alerts/memory-budget';
import { DEFAULT_LIMITS, type DeliveryLimits, type DeliveryOutcome, shareLimits } from '../../../receivers/delivery';
import type { Integration } from '../../../receivers/integration';
import { ActiveDispatch } from '../../active-dispatch';
import { Peers } from '../../failover/peers';
import { NotifierMetrics } from '../../notifier.metrics';
import { DeliveryGate, type GateState, type GateWait } from './delivery-gate';

/**
 * The heap limit divided by this is how many requests may be open. A request that hangs holds about 20 kB, so all of
 * them together take less than a tenth of the heap.
 */
const HEAP_BYTES_PER_REQUEST = 256 * 1_024;

/** A running delivery that its integration's concurrency and rate limits have allowed to start. */
export interface AdmittedDelivery {
  attempted(outcome: DeliveryOutcome, nowMs: number): void;
  /**
   * Makes room for the next delivery. May be called several times. For a phone, `nextCallMs` is when its `PhoneLine`
   * allows the next call, in epoch ms.
   */
  leave(nextCallMs?: number): void;
  /** Leaves without a request, and gives the other notifiers a moment to take the delivery. Release it afterward. */
  yieldToPeers(): Promise<void>;
}

/** Enforces the concurrency and rate limits of all integrations, with one `DeliveryGate` for each line. */
@Injectable()
export class DeliveryGates {
  /** By `IntegrationRegistry.getLineKey`. */
  private readonly gates = new Map<string, DeliveryGate>();
  /** The number of running deliveries of all integrations. */
  private running = 0;
  private readonly capacityListeners: ((atMs: number) => void)[] = [];

  constructor(
    private readonly active: ActiveDispatch,
    private readonly peers: Peers,
    private readonly memory: MemoryOptions,
    private readonly metrics: NotifierMetrics,
    private readonly clock: Clock,
  ) {}

  /**
   * Registers a listener for the time (`atMs`, or -Infinity for now) when an integration at its limit has room again.
   */
  onCapacity(listener: (atMs: number) => void): void {
    this.capacityListeners.push(listener);
  }

  /** Returns how many deliveries each integration can take now. Integrations at their limit are left out. */
  capacities(integrations = this.active.integrations.all()): PartitionCapacity[] {
    const nowMs = this.clock.nowMs();
    const capacities: PartitionCapacity[] = [];
    if (this.gates.size > this.active.integrations.all().length) this.deleteUnused();
    const freeRequests = Math.floor(this.memory.heapLimitBytes / HEAP_BYTES_PER_REQUEST) - this.running;
    for (const integration of integrations) {
      const { key } = integration;
      const limits = this.getLimits(integration);
      const { max, retryAtMs, isRateLimited } = this.getGate(key).capacity(limits, nowMs, freeRequests);
      // One call takes everything that is due for a phone.
      if (max > 0) capacities.push({ partition: key, max: integration.takesOnlyPages ? Infinity : max });
      if (retryAtMs !== null) callListeners(this.capacityListeners, retryAtMs);
      if (isRateLimited) this.metrics.all.rateLimited.inc({ integration: integration.kind });
    }
    return capacities;
  }

  enter(integrationKey: string, nowMs: number): AdmittedDelivery {
    const gate = this.getGate(integrationKey);
    const integration = this.active.integrations.byKey(integrationKey);
    const pass = gate.enter(this.getLimits(integration), nowMs);
    this.running++;
    const admitted: AdmittedDelivery = {
      attempted: (outcome, atMs) => gate.attempted(pass, outcome, atMs),
      yieldToPeers: async () => {
        gate.yieldToPeers(this.clock.nowMs());
        admitted.leave();
      },
      leave: (nextCallMs) => {
        if (!pass.hasLeft) this.running--;
        if (gate.leave(pass)) callListeners(this.capacityListeners, -Infinity);
        if (nextCallMs !== undefined) gate.setNextAttempt(nextCallMs, this.getLimits(integration), nowMs);
      },
    };
    return admitted;
  }

  /**
   * Records an attempt that bypassed the queue, such as a handoff message, so that the integration's status shows it.
   * It doesn't count toward the rate limit, because nothing limits such attempts, and pages would have to wait for all
   * of them.
   */
  recordAttempt(integrationKey: string, outcome: DeliveryOutcome): void {
    this.getGate(integrationKey).recordOutcome(outcome, this.clock.nowMs());
  }

  /** Records that a delivery found no room, although the gate had admitted it. */
  recordFull(integrationKey: string): void {
    this.getGate(integrationKey).recordFull(this.clock.nowMs());
  }

  /** Returns the keys of the integrations that are waiting for this reason. */
  listWaiting(reason: GateWait): string[] {
    const nowMs = this.clock.nowMs();
    const waiting = this.active.integrations.all().filter(({ key }) => this.findGate(key)?.findWait(nowMs) === reason);
    return waiting.map(({ key }) => key);
  }

  /** Returns the integrations whose last ten attempts failed. */
  listUnavailable(): Integration[] {
    return this.active.integrations.all().filter(({ key }) => this.findGate(key)?.isUnavailable);
  }

  /**
   * Returns until when a rate limit most recently blocked the integration, in epoch ms, or -Infinity if it never has.
   */
  heldBackUntilMs(integrationKey: string): number {
    return this.findGate(integrationKey)?.heldBackUntilMs ?? -Infinity;
  }

  /** Returns the state of an integration's gate, or null if it hasn't been used since the start. */
  state(integrationKey: string): GateState | null {
    const gate = this.findGate(integrationKey);
    if (gate === undefined) return null;
    return gate.state(this.getLimits(this.active.integrations.byKey(integrationKey)), this.clock.nowMs());
  }

  private getLimits(integration: Integration | undefined): DeliveryLimits {
    const limits = integration?.limits ?? DEFAULT_LIMITS;
    // This runs for every delivery, so count the notifiers only if there is a rate to share. They share a phone's rate
    // through its `PhoneLine` instead.
    return limits.rate === null || integration?.takesOnlyPages
      ? limits
      : shareLimits(limits, this.peers.countNotifiers());
  }

  private findGate(integrationKey: string): DeliveryGate | undefined {
    return this.gates.get(this.active.integrations.getLineKey(integrationKey));
  }

  private getGate(integrationKey: string): DeliveryGate {
    return getOrAdd(this.gates, this.active.integrations.getLineKey(integrationKey), () => new DeliveryGate());
  }

  /** Deletes the gates of integrations that a reload has removed. */
  private deleteUnused(): void {
    for (const [key, gate] of this.gates) {
      if (gate.isIdle && this.active.integrations.byKey(key) === undefined) this.gates.delete(key);
    }
  }
}
