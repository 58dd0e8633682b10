import { describe, expect, it } from 'vitest';
import type { DeliveryOutcome, FailedOutcome } from '../../receivers/delivery';
import type { Integration } from '../../receivers/integration';
import { FaultDetector } from './fault-detector';

const OK: DeliveryOutcome = { kind: 'delivered' };
const BUSY: FailedOutcome = { kind: 'retryable', reason: 'serverError', message: '503' };
const HANGS: FailedOutcome = { kind: 'retryable', reason: 'contextDeadlineExceeded', message: 'timed out' };
const REFUSED: FailedOutcome = { kind: 'retryable', reason: 'other', message: 'connection refused' };
const REVOKED: FailedOutcome = { kind: 'rejected', reason: 'authError', message: '403' };

/** A notification to a receiver, with the outcome on the first notifier and, after a failure, on the second. */
type Round = [receiver: string, first: DeliveryOutcome, second?: DeliveryOutcome];

const repeat = (length: number, round: Round): Round[] => Array.from({ length }, () => round);
const scatter = (outcome: FailedOutcome): Round[] => ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => [name, outcome]);
const downForAll = (outcome: FailedOutcome): Round[] => repeat(6, ['a', outcome, outcome]);

function isFirstBlamed(rounds: readonly Round[], stepMs = 6_000): boolean {
  const [first, second] = [new FaultDetector(), new FaultDetector()];
  let nowMs = 0;
  for (const [receiver, outcome, secondOutcome = OK] of rounds) {
    nowMs += stepMs;
    const request = { integration: { key: `${receiver}/webhook/0` } as Integration, startMs: nowMs, endMs: nowMs };
    first.record({ ...request, outcome, failover: undefined });
    if (outcome.kind === 'delivered') continue;
    const failover = { failures: [{ notifier: 'first', ...outcome }], timeouts: 0 };
    second.record({ ...request, outcome: secondOutcome, failover });
  }
  return first.findFault(second.listTakeovers(nowMs), nowMs + 30_000) !== null;
}

describe('FaultDetector', () => {
  it.each<[string, Round[]]>([
    [
      'a revoked secret, although other receivers work',
      [
        ['a', REVOKED],
        ['b', OK],
      ],
    ],
    [
      'a revoked secret at a flaky receiver',
      [
        ['a', REVOKED, BUSY],
        ['a', REVOKED],
      ],
    ],
    ['a revoked SMTP password', [['a', { ...REVOKED, kind: 'retryable' }]]],
    ['a proxy that hangs for one receiver', [...repeat(2, ['a', HANGS]), ['b', OK]]],
    ['a proxy that hangs for quiet receivers', scatter(HANGS)],
    ['a proxy that hangs right after an outage', [...downForAll(REFUSED), ...repeat(2, ['a', HANGS])]],
    ['a proxy that always responds with 503', repeat(5, ['a', BUSY])],
    ['failures that outlast an outage', [...downForAll(REFUSED), ...repeat(13, ['a', REFUSED])]],
  ])('blames a notifier for %s', (_, rounds) => {
    expect(isFirstBlamed(rounds)).toBe(true);
  });

  it.each<[string, Round[]]>([
    ['scattered 503s', scatter(BUSY)],
    ['a few 503s of one receiver', repeat(4, ['a', BUSY])],
    ['scattered timeouts, once it delivers again', [...scatter(HANGS), ['z', OK]]],
    ['a receiver that was busy for everyone', [...downForAll(BUSY), ...repeat(6, ['a', BUSY])]],
    ['a receiver that was down for everyone', [...downForAll(REFUSED), ...repeat(6, ['a', REFUSED])]],
    ['one failure before an outage', [['a', REFUSED], ...downForAll(REFUSED)]],
    ['a 503 before the receiver rejects everyone', [['a', BUSY], ...downForAll(REVOKED)]],
  ])('blames no one for %s', (_, rounds) => {
    expect(isFirstBlamed(rounds)).toBe(false);
  });

  it('blames no one for a batch of 503s at one moment', () => {
    expect(isFirstBlamed(repeat(20, ['a', BUSY]), 1)).toBe(false);
  });
});
