import { Injectable } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { DeliveryQueue } from '../notifications/due-queues';
import type { Integration } from '../notifications/integration';
import type { EscalationStep } from '../on-call/escalation-policy';
import { ActiveConfig } from '../pipeline/active-config';
import { DeliverDueService } from '../pipeline/delivery/deliver-due.service';
import type { GateState } from '../pipeline/delivery/delivery-gate';

/** Reports the delivery status of all receivers. */
@Injectable()
export class ReceiverHealthService {
  constructor(
    private readonly active: ActiveConfig,
    private readonly deliveryQueue: DeliveryQueue,
    private readonly deliverer: DeliverDueService,
  ) {}

  /** Returns the status of each receiver's integrations, in configuration order. */
  async list(): Promise<api.Receivers> {
    const { config, integrations } = this.active;
    const receivers = config.receivers.map(async ({ name }) => {
      const policy = config.escalationPolicies.get(name);
      const statuses = await Promise.all(integrations.listForReceiver(name).map((one) => this.getStatus(one)));
      return { name, integrations: statuses, ...(policy && { escalation: policy.steps.map(stepJson) }) };
    });
    return { receivers: await Promise.all(receivers) };
  }

  private async getStatus({ key, kind, sendResolved }: Integration): Promise<api.Integration> {
    const waiting = await this.deliveryQueue.size([key]);
    // The integration's delivery state on this notifier. It is null if the integration hasn't been used since startup.
    const gate = this.deliverer.gateState(key);
    const pausedUntilMs = gate?.waitUntilMs ?? null;
    return {
      integration: key,
      kind,
      sendResolved,
      waiting,
      inFlight: gate?.inFlight ?? 0,
      circuit: 'closed',
      pausedUntil: pausedUntilMs === null ? null : formatRfc3339Millis(pausedUntilMs),
      lastAttempt: gate?.last ? attemptJson(gate.last) : null,
    };
  }
}

function stepJson({ afterMs, people, receivers, schedules }: EscalationStep): api.EscalationStep {
  const onCall = schedules.map(({ name }) => `schedule ${name}`);
  return { after: formatPrometheusDuration(afterMs), notify: [...onCall, ...people, ...receivers] };
}

function attemptJson({ atMs, outcome }: NonNullable<GateState['last']>): api.Integration['lastAttempt'] {
  const at = formatRfc3339Millis(atMs);
  return outcome.kind === 'delivered'
    ? { at, outcome: 'delivered' }
    : { at, outcome: 'failed', error: outcome.message };
}
