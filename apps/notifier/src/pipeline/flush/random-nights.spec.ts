import { randomRuns } from '@tocsin/common/testing/random-runs';
import { UTC } from '@tocsin/go/time/zone';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { buildPolicy, type EscalationPolicy } from '../../on-call/escalation-policy';
import { onCallAt } from '../../on-call/schedule';
import { MINUTE_MS, type NightEvent, OWN, PAGERDUTY, playNight, policyOf, START_MS } from './testing/play-night';

describe('random nights on call', () => {
  const minute = fc.integer({ min: 0, max: 300 }).map((count) => START_MS + count * MINUTE_MS);
  const alert = fc.constantFrom('db1', 'db2');
  const event: fc.Arbitrary<NightEvent> = fc.oneof(
    { weight: 3, arbitrary: fc.record({ atMs: minute, kind: fc.constant('fires' as const), alert }) },
    { weight: 2, arbitrary: fc.record({ atMs: minute, kind: fc.constant('resolves' as const), alert }) },
    fc.record({ atMs: minute, kind: fc.constantFrom('silenced' as const, 'audible' as const), alert }),
    fc.record({
      atMs: minute,
      kind: fc.constant('acknowledges' as const),
      by: fc.constantFrom('alice', 'bob'),
      forMs: fc.constantFrom(null, 15 * MINUTE_MS, 60 * MINUTE_MS),
      only: fc.constantFrom(undefined, 'db1'),
    }),
    fc.record({ atMs: minute, kind: fc.constant('withdraws' as const) }),
  );
  const nights = fc.record({
    events: fc.array(event, { minLength: 1, maxLength: 12 }).map((list) => list.sort((a, b) => a.atMs - b.atMs)),
    policy: fc.constantFrom(
      policyOf({ '0s': 'alice', '10m': 'bob' }, 2),
      policyOf({ '5m': 'alice, bob', '20m': `alice, ${OWN}` }, 1, '13m'),
      policyOf({ '40m': 'bob' }),
      policyOf({ '0s': 'alice', '10m': PAGERDUTY }, 1),
    ),
  });
  const endMs = START_MS + 420 * MINUTE_MS;

  const check = (verify: (night: ReturnType<typeof playNight>, policy: EscalationPolicy) => void): void =>
    fc.assert(
      fc.property(nights, ({ events, policy }) => verify(playNight(policy, events, endMs), policy)),
      { numRuns: randomRuns(500) },
    );

  it('repeat nothing after an acknowledgement, of which each receiver learns once', () => {
    check(({ flushes, notifications }) => {
      for (const { atMs: flushMs } of flushes.filter(({ unacknowledged }) => unacknowledged.length === 0)) {
        const reasons = notifications.filter(({ atMs }) => atMs === flushMs).map(({ reason }) => reason);
        expect(reasons).not.toContain('repeat interval elapsed');
        expect(reasons).not.toContain('not acknowledged');
      }
      // An incident is acknowledged again if it was opened for another alert, which has resolved.
      const learned = notifications.filter(
        ({ reason, receiver }) => reason === 'acknowledged' && receiver !== PAGERDUTY,
      );
      const keys = learned.map(({ receiver, acknowledgement }) => `${receiver} ${acknowledgement?.atMs}`);
      expect(new Set(keys).size).toBe(keys.length);
    });
  });

  it('leave nobody in the belief that somebody works on an alert', () => {
    check(({ flushes, notifications }) => {
      const receivers = new Set(notifications.map(({ receiver }) => receiver));
      for (const { atMs: flushMs, unacknowledged } of flushes) {
        for (const receiver of receivers) {
          const known = notifications.filter((one) => one.receiver === receiver && one.atMs <= flushMs);
          // It is called for that at its step.
          if (receiver === PAGERDUTY) continue;
          for (const alert of unacknowledged) {
            const last = known.findLast(({ firing, resolved }) => [...firing, ...resolved].includes(alert));
            expect(last?.acknowledgedBy[alert]).toBeUndefined();
          }
        }
      }
    });
  });

  it('open an acknowledged escalation again, once, when nobody works on one of its alerts', () => {
    check(({ notifications }) => {
      let isAcknowledged = false;
      for (const { receiver, reason, firing, acknowledgedBy, reopens } of notifications) {
        if (receiver !== PAGERDUTY) continue;
        const isAnyOpen = firing.some((alert) => acknowledgedBy[alert] === undefined);
        expect(reopens).toBe(isAcknowledged && isAnyOpen);
        isAcknowledged = firing.length > 0 && !isAnyOpen && (isAcknowledged || reason === 'acknowledged');
      }
    });
  });

  it('say who acknowledged only to those who were notified before', () => {
    check(({ notifications }) => {
      for (const { receiver, acknowledgement } of notifications) {
        if (acknowledgement === null) continue;
        if (receiver === PAGERDUTY) {
          expect(acknowledgement.unacknowledged).toBeUndefined();
          continue;
        }
        const before = notifications.filter((one) => one.receiver === receiver && one.atMs < acknowledgement.atMs);
        expect(before).not.toEqual([]);
      }
    });
  });

  it('notify the person on call of all alerts that nobody has acknowledged, and call nobody else', () => {
    const turns = { people: ['alice', 'bob', 'carol'], startLocalMs: START_MS, shiftMs: 45 * MINUTE_MS, active: null };
    const schedule = { name: 'db', zone: UTC, rotations: [turns], overrides: [] };
    const steps = [0, 10].map((minutes) => ({
      afterMs: minutes * MINUTE_MS,
      people: [],
      receivers: [],
      schedules: [schedule],
    }));
    const policy = buildPolicy(steps, { repeat: 3, repeatAfterMs: null }, null);
    fc.assert(
      fc.property(nights, ({ events }) => {
        const { flushes, notifications } = playNight(policy, events, endMs);
        for (const { receiver, isCall, atMs } of notifications) {
          if (receiver !== OWN && isCall) expect(receiver).toBe(onCallAt(schedule, atMs));
        }
        for (const { atMs, unacknowledged } of flushes.filter(({ isEarly }) => !isEarly)) {
          const person = onCallAt(schedule, atMs);
          const last = notifications.findLast(
            (one) => one.receiver === person && one.atMs <= atMs && one.reason !== 'acknowledged',
          );
          expect(last?.firing ?? []).toEqual(expect.arrayContaining([...unacknowledged]));
        }
      }),
      { numRuns: randomRuns(500) },
    );
  });
});
