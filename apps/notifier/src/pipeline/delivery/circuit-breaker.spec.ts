import { describe, expect, it } from 'vitest';
import type { DeliveryOutcome } from '../../notifications/delivery';
import { afterAttempt, attemptsAllowed, type Circuit, CLOSED } from './delivery-gate';

const limits = { failures: 3, pauseMs: 15_000 };
const failed = (failures: number): Circuit => ({ phase: 'closed', failures });
const openUntil = (untilMs: number): Circuit => ({ phase: 'open', untilMs });

const delivered: DeliveryOutcome = { kind: 'delivered' };
const retryable: DeliveryOutcome = { kind: 'retryable', reason: 'serverError', message: 'busy' };
const rejected: DeliveryOutcome = { kind: 'rejected', reason: 'clientError', message: 'no' };
const throttled: DeliveryOutcome = { kind: 'retryable', reason: 'rateLimited', message: 'slower' };

describe('afterAttempt', () => {
  it.each<[string, Circuit, DeliveryOutcome, typeof limits | null, number, Circuit]>([
    ['counts a failure', CLOSED, retryable, limits, 0, failed(1)],
    ['resets the counter after a success', failed(2), delivered, limits, 0, CLOSED],
    ['does not count a rejection as a failure', failed(2), rejected, limits, 0, CLOSED],
    [
      'does not count a rate limit with `Retry-After` as a failure',
      failed(2),
      { ...throttled, retryAfterMs: 5_000 },
      limits,
      0,
      CLOSED,
    ],
    ['counts a rate limit without `Retry-After` as a failure', CLOSED, throttled, limits, 0, failed(1)],
    ['opens at the limit of failures', failed(2), retryable, limits, 100, openUntil(15_100)],
    [
      'does not extend the pause after an attempt that began earlier',
      openUntil(15_100),
      retryable,
      limits,
      9_000,
      openUntil(15_100),
    ],
    ['closes if such an attempt succeeds', openUntil(15_100), delivered, limits, 9_000, CLOSED],
    [
      'opens again if the first attempt after the pause fails',
      openUntil(15_100),
      retryable,
      limits,
      15_100,
      openUntil(30_100),
    ],
    ['closes if that attempt succeeds', openUntil(15_100), delivered, limits, 15_100, CLOSED],
    ['never opens without circuit breaker', failed(2), retryable, null, 0, CLOSED],
    ['closes if a reload removes the circuit breaker', openUntil(15_100), retryable, null, 0, CLOSED],
  ])('%s', (_, circuit, outcome, own, nowMs, next) => expect(afterAttempt(circuit, outcome, own, nowMs)).toEqual(next));
});

describe('attemptsAllowed', () => {
  it.each<[string, Circuit, number, number]>([
    ['does not limit attempts while closed', failed(2), 0, Infinity],
    ['allows none during the pause', openUntil(100), 99, 0],
    ['allows one after the pause', openUntil(100), 100, 1],
  ])('%s', (_, circuit, nowMs, allowed) => expect(attemptsAllowed(circuit, nowMs)).toBe(allowed));
});
