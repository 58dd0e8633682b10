import { describe, expect, it } from 'vitest';
import { checkNotifications, type Findings, type NotifiedAlert } from './check-notifications';
import { SCENARIOS } from './scenarios';
import { planAlerts, RUN_MS } from './workload';

const ALLOWED_DELAY_MS = 20;
const ALERT = { id: 'a', dueAtMs: 10, endsAtMs: 60 };
const CLEAN: Findings = { expected: 1, lost: [], late: [], falselyResolved: [], repeated: 0, worstDelayMs: 0 };
const LOST = { lost: ['a'], worstDelayMs: null };

const firing = (atMs: number, id = 'a') => ({ id, isFiring: true, atMs });
const resolved = (atMs: number) => ({ id: 'a', isFiring: false, atMs });
const check = (notified: NotifiedAlert[], alerts = [ALERT]) =>
  checkNotifications({ alerts, notified, endedAtMs: 100 }, ALLOWED_DELAY_MS);

describe('checkNotifications', () => {
  it.each<[string, NotifiedAlert[], Partial<Findings>]>([
    ['accepts one "firing" and one "resolved"', [firing(8), resolved(60)], {}],
    ['accepts exactly the allowed delay', [firing(30)], { worstDelayMs: 20 }],
    ['finds a late alert', [firing(31)], { late: ['a'], worstDelayMs: 21 }],
    ['counts a notification after the end of the alert as late', [firing(70)], { late: ['a'], worstDelayMs: 60 }],
    ['finds a lost alert', [firing(10, 'other')], LOST],
    ['counts an alert that was only notified as resolved as lost', [resolved(61)], LOST],
    ['takes the delay from the earliest notification', [firing(50), firing(10)], { repeated: 1 }],
    ['counts each repetition', [firing(10), firing(11), resolved(61), firing(62), resolved(63)], { repeated: 3 }],
    ['finds a false "resolved"', [firing(10), resolved(59), resolved(70)], { falselyResolved: ['a'], repeated: 1 }],
  ])('%s', (_name, notified, findings) => {
    expect(check(notified)).toEqual({ ...CLEAN, ...findings });
  });

  it('counts an alert as lost only if both it and the run outlasted the allowed delay', () => {
    const alerts = [
      { id: 'too short', dueAtMs: 10, endsAtMs: 30 },
      { id: 'long enough', dueAtMs: 10, endsAtMs: 31 },
      { id: 'too recent', dueAtMs: 80, endsAtMs: Infinity },
    ];
    expect(check([], alerts)).toMatchObject({ expected: 1, lost: ['long enough'] });
  });

  it('reports the worst delay of all alerts', () => {
    expect(check([firing(25), firing(12, 'b')], [ALERT, { ...ALERT, id: 'b' }]).worstDelayMs).toBe(15);
  });

  it('rejects a run in which no alert could be lost', () => {
    expect(() => check([], [{ ...ALERT, endsAtMs: 11 }])).toThrow('proves nothing');
  });

  it.each(SCENARIOS)('would notice the loss of any alert in the scenario $name', ({ allowedDelayMs }) => {
    const alerts = planAlerts();
    const { lost } = checkNotifications({ alerts, notified: [], endedAtMs: RUN_MS }, allowedDelayMs);
    expect(lost).toHaveLength(alerts.length);
  });
});
