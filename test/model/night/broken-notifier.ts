import { once } from 'node:events';
import type { DeliveryOutcome } from '@tocsin/notifier/receivers/delivery';
import { randomFrom } from '../../support/random';
import { type BrokenNotifier, type Night, SECOND_MS } from './night';

/** How much later a notification may arrive because of a notifier that hangs. */
const ALLOWED_DELAY_MS = 20 * SECOND_MS;

/** Breaks one notifier in every third night in which the other one keeps running. */
export function addBrokenNotifier(night: Night): Night {
  const random = randomFrom(night.seed ^ 0xb40c);
  const hasCrashes =
    night.faults.crash > 0 ||
    night.events.some(
      (event) =>
        event.kind === 'crash' || event.kind === 'downtime' || (event.kind === 'trap' && event.what === 'blackout'),
    );
  if (hasCrashes || random.integer(0, 2) > 0) return night;
  const requests = random.pick(['are rejected', 'are refused', 'hang'] as const);
  return { ...night, brokenNotifier: { index: random.integer(0, 1), requests } };
}

/** Returns the outcome of a broken notifier's request. Only a request that hangs calls `allowDelay`. */
export async function failRequest(
  { requests }: BrokenNotifier,
  signal: AbortSignal,
  allowDelay: (forMs: number) => void,
): Promise<DeliveryOutcome> {
  if (requests === 'are rejected') return { kind: 'rejected', reason: 'authError', message: '403' };
  if (requests === 'are refused') return { kind: 'retryable', reason: 'other', message: 'connection refused' };
  allowDelay(ALLOWED_DELAY_MS);
  await once(signal, 'abort');
  return { kind: 'retryable', reason: 'contextDeadlineExceeded', message: 'no response', mayBeDelivered: true };
}
