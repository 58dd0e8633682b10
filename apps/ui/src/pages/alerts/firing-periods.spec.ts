import { describe, expect, it } from 'vitest';
import {
  type FiringPeriod,
  listFiringPeriods,
  type ReceivedEvent,
  type SilenceEvent,
  listSilencesDuring,
} from './firing-periods';

describe('listFiringPeriods', () => {
  const changes = { s: 'started', r: 'resolved', c: 'changed' } as const;

  /** Turns events like `s1 r2` (oldest first) into periods like `1-2` (newest first). */
  function periods(text: string): string {
    const events = text.split(' ').map((word): ReceivedEvent => ({
      at: new Date(Number(word.slice(1))).toISOString(),
      detail: { change: changes[word[0] as keyof typeof changes] },
    }));
    return listFiringPeriods(events.reverse())
      .map(({ startMs, endMs }) => `${startMs ?? ''}-${endMs ?? ''}`)
      .join(' ');
  }

  it.each([
    ['an alert that is still firing', 's1 c2', '1-'],
    ['an alert that fired twice', 's1 r2 s3 c4 r5', '3-5 1-2'],
    ['an alert that started before the first event', 'r2 s3', '3- -2'],
    ['an alert that timed out, for which there is no event', 's1 s5 r6', '5-6 1-'],
    ['an alert that resolved twice', 's1 r2 r3', '-3 1-2'],
  ])('of %s', (_, events, expected) => expect(periods(events)).toBe(expected));
});

describe('listFiringPeriods with the alerts of events', () => {
  it('has the times of the alert, not those of the events', () => {
    const alert = { fingerprint: 'a', labels: {}, annotations: {}, startsAtMs: 10, endsAtMs: 20 };
    const at = (ms: number): string => new Date(ms).toISOString();
    const events: ReceivedEvent[] = [
      { at: at(90), detail: { change: 'resolved', alerts: [alert] } },
      { at: at(15), detail: { change: 'started' } },
    ];
    expect(listFiringPeriods(events)).toEqual([{ startMs: 10, endMs: 20 }]);
  });
});

describe('listSilencesDuring', () => {
  it('returns matching silences that overlap the period, in their last version', () => {
    const silence = (id: string, matchers: string, startsAtMs: number, endsAtMs: number): SilenceEvent => ({
      detail: { action: 'created', id, matchers, createdBy: 'jane', comment: '', startsAtMs, endsAtMs },
    });
    const events = [
      silence('expired early', '{a="1"}', 0, 9),
      silence('expired early', '{a="1"}', 0, 99),
      silence('other alerts', '{a="2"}', 0, 99),
      silence('overlapping', '{a=~"1|3"}', 15, 99),
      silence('later', '{a="1"}', 21, 99),
    ];
    const ids = (period: FiringPeriod): string[] => listSilencesDuring(period, { a: '1' }, events).map(({ id }) => id);
    expect(ids({ startMs: 10, endMs: 20 })).toEqual(['overlapping']);
    expect(ids({ startMs: 5, endMs: 6 })).toEqual(['expired early']);
    expect(ids({ startMs: null, endMs: 20 })).toEqual(['overlapping']);
  });
});
