import { describe, expect, it } from 'vitest';
import { advanceAlert, type Presence, RESOLVED_RETENTION_MS, skipUnevaluated } from './advance-alert';
import { type AlertState, type Firing, INACTIVE, type Pending, type Resolved } from './alert-state';

const S = 1_000;
const pending = (activeAtMs: number): Pending => ({ phase: 'pending', activeAtMs });
const firing = (activeAtMs: number, firedAtMs: number, more: Partial<Firing> = {}): Firing => {
  return { phase: 'firing', activeAtMs, firedAtMs, lastSentMs: null, keepFiringSinceMs: null, ...more };
};
const resolved = (resolvedAtMs: number, lastSentMs: number | null = 0): Resolved => {
  return { phase: 'resolved', activeAtMs: 0, firedAtMs: 0, resolvedAtMs, lastSentMs };
};

interface Hold {
  forMs?: number;
  keepFiringForMs?: number;
}
type Row = [string, AlertState, Presence, Hold, number, AlertState];

describe('advanceAlert', () => {
  it.each<Row>([
    ['stays inactive without a result', INACTIVE, 'absent', {}, 0, INACTIVE],
    ['fires at once without "for"', INACTIVE, 'seen', {}, 30 * S, firing(30 * S, 30 * S)],
    ['is pending with "for"', INACTIVE, 'seen', { forMs: 15 * S }, 30 * S, pending(30 * S)],
    ['stays pending until "for" has passed', pending(0), 'seen', { forMs: 60 * S }, 60 * S - 1, pending(0)],
    ['fires at the evaluation where "for" is met', pending(0), 'seen', { forMs: 60 * S }, 60 * S, firing(0, 60 * S)],
    ['fires if a reload removed "for"', pending(0), 'seen', {}, 15 * S, firing(0, 15 * S)],
    ['drops a pending alert without result', pending(0), 'absent', { forMs: 60 * S }, 15 * S, INACTIVE],
    [
      'keeps firing while there is a result',
      firing(0, 0, { lastSentMs: 9 }),
      'seen',
      {},
      30 * S,
      firing(0, 0, { lastSentMs: 9 }),
    ],
    [
      'keeps firing if a reload raised "for"',
      firing(0, 0, { lastSentMs: 9 }),
      'seen',
      { forMs: 90 * S },
      60 * S,
      firing(0, 0, { lastSentMs: 9 }),
    ],
    ['keeps firing if the raised "for" is already met', firing(0, 0), 'seen', { forMs: 60 * S }, 60 * S, firing(0, 0)],
    [
      'resolves a firing alert without result',
      firing(0, 5, { lastSentMs: 9 }),
      'absent',
      {},
      30 * S,
      { ...resolved(30 * S, 9), firedAtMs: 5 },
    ],
    [
      'keeps firing with keep_firing_for, from the first missing result',
      firing(0, 0),
      'absent',
      { keepFiringForMs: 60 * S },
      30 * S,
      firing(0, 0, { keepFiringSinceMs: 30 * S }),
    ],
    [
      'keeps firing until keep_firing_for has passed',
      firing(0, 0, { keepFiringSinceMs: 30 * S }),
      'absent',
      { keepFiringForMs: 60 * S },
      90 * S - 1,
      firing(0, 0, { keepFiringSinceMs: 30 * S }),
    ],
    [
      'resolves when keep_firing_for has passed',
      firing(0, 0, { keepFiringSinceMs: 30 * S }),
      'absent',
      { keepFiringForMs: 60 * S },
      90 * S,
      { ...resolved(90 * S, null) },
    ],
    [
      'restarts keep_firing_for when there is a result again',
      firing(0, 0, { keepFiringSinceMs: 30 * S }),
      'seen',
      { keepFiringForMs: 60 * S },
      60 * S,
      firing(0, 0),
    ],
    [
      'keeps firing if a reload raised "for" during keep_firing_for',
      firing(0, 0, { keepFiringSinceMs: 30 * S }),
      'absent',
      { forMs: 90 * S, keepFiringForMs: 60 * S },
      60 * S,
      firing(0, 0, { keepFiringSinceMs: 30 * S }),
    ],
    ['starts a new alert after a resolved one', resolved(30 * S, 30 * S), 'seen', {}, 60 * S, firing(60 * S, 60 * S)],
    [
      'starts a new pending alert after a resolved one, with "for"',
      resolved(30 * S, 30 * S),
      'seen',
      { forMs: 60 * S },
      60 * S,
      pending(60 * S),
    ],
    ['keeps a resolved alert for 15 minutes', resolved(60 * S), 'absent', {}, 960 * S, resolved(60 * S)],
    ['drops a resolved alert after 15 minutes', resolved(0), 'absent', {}, RESOLVED_RETENTION_MS + 1, INACTIVE],
    ['does not resolve a firing alert for an incomplete result', firing(0, 0), 'unknown', {}, 30 * S, firing(0, 0)],
    [
      'keeps a pending alert pending for an incomplete result',
      pending(0),
      'unknown',
      { forMs: 15 * S },
      30 * S,
      pending(0),
    ],
    [
      'drops a resolved alert after 15 minutes, also for an incomplete result',
      resolved(0),
      'unknown',
      {},
      RESOLVED_RETENTION_MS + 1,
      INACTIVE,
    ],
  ])('%s', (_, prev, presence, { forMs = 0, keepFiringForMs = 0 }, evaluationTimeMs, next) => {
    expect(advanceAlert(prev, presence, { forMs, keepFiringForMs }, evaluationTimeMs)).toEqual(next);
  });

  it('returns the same object if nothing changed', () => {
    const hold = { forMs: 60 * S, keepFiringForMs: 60 * S };
    for (const [prev, presence] of [
      [pending(0), 'seen'],
      [firing(-60 * S, 0), 'seen'],
      [firing(-60 * S, 0, { keepFiringSinceMs: 0 }), 'absent'],
      [resolved(0), 'absent'],
    ] as const) {
      expect(advanceAlert(prev, presence, hold, 30 * S)).toBe(prev);
    }
  });
});

describe('skipUnevaluated', () => {
  it.each<[string, AlertState, number, AlertState]>([
    ['excludes time without evaluations from "for"', pending(0), 600 * S, pending(600 * S)],
    ['excludes it up to the tolerance', pending(0), 3_600 * S, pending(3_600 * S)],
    ['drops a pending alert after more than the tolerance', pending(0), 3_600 * S + 1, INACTIVE],
    ['does not change a firing alert', firing(0, 0), 7_200 * S, firing(0, 0)],
    ['does not drop a resolved alert', resolved(0), 7_200 * S, resolved(0)],
    ['ignores a time of 0', pending(0), 0, pending(0)],
    ['ignores a negative time', pending(0), -5, pending(0)],
  ])('%s', (_, prev, unevaluatedMs, next) => {
    expect(skipUnevaluated(prev, unevaluatedMs, 3_600 * S)).toEqual(next);
  });
});

describe('an alert with no data', () => {
  const noData = { seenMs: 0, sinceMs: 30 * S, backSinceMs: null, endingTargets: 0 };
  const hold = { forMs: 0, keepFiringForMs: 0 };

  it('keeps firing', () => {
    expect(advanceAlert(firing(0, 0), { kind: 'no-data', noData, text: null }, hold, 30 * S)).toEqual(
      firing(0, 0, { noData }),
    );
  });

  it('stops its timeout when the data is back', () => {
    expect(advanceAlert(firing(0, 0, { noData }), 'seen', hold, 60 * S)).toEqual(firing(0, 0));
  });

  it("doesn't count time without evaluations toward its timeout", () => {
    const later = { ...noData, sinceMs: 630 * S };
    expect(skipUnevaluated(firing(0, 0, { noData }), 600 * S, 3_600 * S)).toEqual(firing(0, 0, { noData: later }));
  });
});
