import { Injectable } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { Clock } from '@tocsin/common/time/clock';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { ActiveConfig } from '../../config/active-config';
import type { GateState } from '../../dispatch/delivery/limits/delivery-gate';
import { DeliveryGates } from '../../dispatch/delivery/limits/delivery-gates.service';
import type { EscalationStep } from '../../on-call/policies/escalation-policy';
import { findShift } from '../../on-call/schedules/schedule';
import type { IntegrationConfig } from '../../receivers/integration-kinds';
import { DeliveryQueue } from '../../storage/notifications/due-queues';
import type { Integration } from '../../receivers/integration';

/** Reports the delivery status of all receivers. */
@Injectable()
export class ReceiverHealthService {
  constructor(
    private readonly active: ActiveConfig,
    private readonly deliveryQueue: DeliveryQueue,
    private readonly gates: DeliveryGates,
    private readonly clock: Clock,
  ) {}

  /** Returns the status of each receiver's integrations, in configuration order. */
  async list(): Promise<api.Receivers> {
    const { config, integrations } = this.active;
    const people = new Set(config.people);
    const nowMs = this.clock.nowMs();
    const receivers = config.receivers.map(async ({ name, integrations: configured }) => {
      const steps = config.escalationPolicies.get(name)?.steps.map((step) => stepJson(step, nowMs));
      const statuses = await Promise.all(
        integrations.listForReceiver(name).map((one) => this.getStatus(one, configured)),
      );
      return {
        name,
        ...(people.has(name) && { isPerson: true as const }),
        integrations: statuses,
        ...(steps && { escalation: steps }),
      };
    });
    return { receivers: await Promise.all(receivers) };
  }

  private async getStatus(
    { key, kind, index, sendResolved }: Integration,
    configured: readonly IntegrationConfig[],
  ): Promise<api.Integration> {
    const waiting = await this.deliveryQueue.size([key]);
    // The integration's delivery state on this notifier. It is null if the integration hasn't been used since startup.
    const gate = this.gates.state(key);
    const pausedUntilMs = gate?.waitUntilMs ?? null;
    const destination = findDestination(configured.find((one) => one.kind === kind && one.index === index));
    return {
      integration: key,
      kind,
      ...(destination !== null && { destination }),
      sendResolved,
      waiting,
      inFlight: gate?.inFlight ?? 0,
      pausedUntil: pausedUntilMs === null ? null : formatRfc3339Millis(pausedUntilMs),
      lastAttempt: gate?.last ? attemptJson(gate.last) : null,
    };
  }
}

/** Returns the channel or email address. It never returns a URL or a topic, because those are secrets. */
function findDestination(integration: IntegrationConfig | undefined): string | null {
  if (integration === undefined) return null;
  const { config } = integration;
  let destination = '';
  if ('channel' in config) destination = config.channel;
  if (integration.kind === 'email') destination = integration.config.to;
  return destination === '' || destination.includes('{{') ? null : destination;
}

function stepJson({ afterMs, people, receivers, schedules }: EscalationStep, nowMs: number): api.EscalationStep {
  const notify = [...schedules.map(({ name }) => `schedule ${name}`), ...people, ...receivers];
  const onCall = schedules.map((schedule) => ({ schedule: schedule.name, person: findShift(schedule, nowMs).person }));
  return { after: formatPrometheusDuration(afterMs), notify, ...(onCall.length > 0 && { onCall }) };
}

function attemptJson({ atMs, outcome }: NonNullable<GateState['last']>): api.Integration['lastAttempt'] {
  const at = formatRfc3339Millis(atMs);
  return outcome.kind === 'delivered'
    ? { at, outcome: 'delivered' }
    : { at, outcome: 'failed', error: outcome.message };
}
