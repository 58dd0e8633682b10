import type { DueQueue } from '@tocsin/state/due-queue/due-queue';
import type { Integration } from '../../notifications/integration';
import type { EscalationPolicy } from '../../on-call/escalation';
import type { ActiveConfig } from '../active-config';
import type { DeliverDueService } from './deliver-due.service';
import type { GateState } from './delivery-gate';

export interface IntegrationHealth {
  readonly integration: Pick<Integration, 'kind' | 'key' | 'sendResolved' | 'limits'>;
  /** Deliveries in the due queue, including those in progress on any instance. */
  readonly waiting: number;
  /** State on this instance. Null: no delivery since the start. */
  readonly gate: GateState | null;
}

export interface ReceiverHealth {
  readonly name: string;
  /** In the order of notification. */
  readonly integrations: readonly IntegrationHealth[];
  /** Null: it has no escalation policy. */
  readonly policy: EscalationPolicy | null;
}

/** Delivery status of all receivers. */
export class ReceiverHealthService {
  constructor(
    private readonly active: Pick<ActiveConfig, 'config' | 'integrations'>,
    private readonly deliveryQueue: Pick<DueQueue, 'size'>,
    private readonly deliverer: Pick<DeliverDueService, 'gateState'>,
  ) {}

  /** In the order of the configuration. */
  list(): Promise<readonly ReceiverHealth[]> {
    const { config, integrations } = this.active;
    return Promise.all(
      config.receivers.map(async ({ name }) => ({
        name,
        policy: config.escalationPolicies.get(name) ?? null,
        integrations: await Promise.all(
          integrations.ofReceiver(name).map(async (integration) => ({
            integration,
            waiting: await this.deliveryQueue.size([integration.key]),
            gate: this.deliverer.gateState(integration.key),
          })),
        ),
      })),
    );
  }
}
