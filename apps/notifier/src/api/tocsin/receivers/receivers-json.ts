import type * as api from '@tocsin/api/receivers';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { IntegrationTestResult } from '../../../explain/test-notifications/test-notifications.service';
import type { EscalationStep } from '../../../on-call/escalation';
import type { GateState } from '../../../pipeline/delivery/delivery-gate';
import type { IntegrationHealth, ReceiverHealth } from '../../../pipeline/delivery/receiver-health.service';

export function receiverHealthJson(receivers: readonly ReceiverHealth[]): api.Receivers {
  return {
    receivers: receivers.map(({ name, integrations, policy }) => ({
      name,
      integrations: integrations.map(integrationJson),
      ...(policy && { escalation: policy.steps.map(stepJson) }),
    })),
  };
}

function stepJson({ afterMs, receivers, schedules }: EscalationStep): api.EscalationStep {
  const onCall = schedules.map(({ name }) => `schedule ${name}`);
  return { after: formatPrometheusDuration(afterMs), notify: [...onCall, ...receivers] };
}

function integrationJson({ integration, waiting, gate }: IntegrationHealth): api.Integration {
  const pausedUntilMs = gate === null ? null : pauseEndMs(gate);
  return {
    integration: integration.key,
    kind: integration.kind,
    sendResolved: integration.sendResolved,
    waiting,
    inFlight: gate?.inFlight ?? 0,
    circuit: gate?.circuit.phase ?? 'closed',
    pausedUntil: pausedUntilMs === null ? null : formatRfc3339Millis(pausedUntilMs),
    lastAttempt: gate?.last ? attemptJson(gate.last) : null,
  };
}

function pauseEndMs({ circuit, waitUntilMs }: GateState): number | null {
  return circuit.phase === 'open' ? Math.max(circuit.untilMs, waitUntilMs ?? 0) : waitUntilMs;
}

function attemptJson({ atMs, outcome }: NonNullable<GateState['last']>): api.Integration['lastAttempt'] {
  const at = formatRfc3339Millis(atMs);
  return outcome.kind === 'delivered'
    ? { at, outcome: 'delivered' }
    : { at, outcome: 'failed', error: outcome.message };
}

export function receiverTestJson(receiver: string, results: readonly IntegrationTestResult[]): api.ReceiverTest {
  return { receiver, integrations: results.map(integrationTestJson) };
}

function integrationTestJson({ integration, outcome, durationMs }: IntegrationTestResult): api.IntegrationTest {
  if (outcome.kind === 'failed') return { integration, outcome: 'failed', error: outcome.error, durationMs };
  const { degraded, isResolved } = outcome;
  return {
    integration,
    outcome: 'delivered',
    ...(isResolved && { ended: true as const }),
    ...(degraded !== null && { degraded }),
    durationMs,
  };
}
