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

function isFirstBlamed(rounds: readonly Round[], { stepMs = 6_000, isSecondOld = false } = {}): boolean {
  const [first, second] = [new FaultDetector(), new FaultDetector()];
  let nowMs = 0;
  for (const [receiver, outcome, secondOutcome = OK] of rounds) {
    nowMs += stepMs;
    const integration = { key: `${receiver}/webhook/0`, hasProxy: receiver.startsWith('proxied') } as Integration;
    const request = { integration, startMs: nowMs, endMs: nowMs };
    first.record({ ...request, outcome, failover: undefined });
    if (outcome.kind === 'delivered') continue;
    const failover = { failures: [{ notifier: 'first', ...outcome }], timeouts: 0 };
    second.record({ ...request, outcome: secondOutcome, failover });
  }
  const takeovers = second.listTakeovers(nowMs);
  const reported = isSecondOld ? takeovers.map(({ earlierAtMs: _, ...latest }) => latest) : takeovers;
  return first.findFault(reported, nowMs + 30_000) !== null;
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
    [
      'a proxy that hangs once, although direct requests work',
      [
        ['proxied', HANGS],
        ['b', OK],
      ],
    ],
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
    ['one timeout', [['a', HANGS]]],
    [
      'one timeout at a proxy that then works',
      [
        ['proxied', HANGS],
        ['proxied too', OK],
      ],
    ],
    ['a restart that failed each notifier differently', [['a', REFUSED, BUSY], ...repeat(2, ['a', REFUSED])]],
    ['one failure before an outage', [['a', REFUSED], ...downForAll(REFUSED)]],
    ['a 503 before the receiver rejects everyone', [['a', BUSY], ...downForAll(REVOKED)]],
  ])('blames no one for %s', (_, rounds) => {
    expect(isFirstBlamed(rounds)).toBe(false);
  });

  it('blames no one for a batch of 503s at one moment', () => {
    expect(isFirstBlamed(repeat(20, ['a', BUSY]), { stepMs: 1 })).toBe(false);
  });

  it('judges alike if the other notifier runs version 0.6.0', () => {
    expect(isFirstBlamed(repeat(2, ['a', HANGS]), { isSecondOld: true })).toBe(true);
    expect(isFirstBlamed(scatter(BUSY), { isSecondOld: true })).toBe(false);
  });
});
