import type { PartitionCapacity } from '@tocsin/state/due-queue/due-queue';
import { DEFAULT_LIMITS, type DeliveryLimits, shareLimits } from '../../notifications/delivery-limits';
import type { DeliveryOutcome } from '../../notifications/delivery-outcome';
import type { Integration } from '../../notifications/integration';
import type { ActiveConfig } from '../active-config';
import { DeliveryGate, type GateState } from './delivery-gate';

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
    let gate = this.gates.get(integrationKey);
    if (gate === undefined) this.gates.set(integrationKey, (gate = new DeliveryGate()));
    return gate;
  }

  /** Deletes the gates of integrations that a reload has removed. */
  private deleteUnused(): void {
    for (const [key, gate] of this.gates) {
      if (gate.isIdle && this.active.integrations.byKey(key) === undefined) this.gates.delete(key);
    }
  }
}
