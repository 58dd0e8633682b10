import type { DeliveryLimits } from '../../notifications/delivery-limits';
import { asksToWait, type DeliveryOutcome } from '../../notifications/delivery-outcome';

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
