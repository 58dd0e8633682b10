import type { Alert } from '@tocsin/api/live-events';
import { describe, expect, it } from 'vitest';
import { listActiveEscalations, formatShiftPeriod, listShifts, describeHandoff } from './on-call';

/** A Tuesday. */
const NOW_MS = Date.parse('2026-12-22T03:12:00Z');

/** `changes`: day and time in December at which the next person begins, such as `23T09:00`. */
function shifts(people: readonly (string | null)[], ...changes: string[]) {
  const times = ['22T03:00', ...changes].map((time) => `2026-12-${time}:00Z`);
  const all = people.map((person, at) => ({ person, from: times[at]!, until: times[at + 1] ?? null }));
  return listShifts({ name: 'db', location: 'UTC', shifts: all }, NOW_MS);
}

describe('describeHandoff', () => {
  it.each([
    [shifts(['alice']), 'for five weeks or more'],
    [shifts(['alice', 'bob'], '23T09:00'), 'until Wed 09:00, then bob'],
    [shifts(['alice', null], '22T18:00'), 'until 18:00, then no one'],
  ])('says who is next: %#', ([, next], expected) => {
    expect(describeHandoff(next, NOW_MS, 'utc')).toBe(expected);
  });
});

describe('formatShiftPeriod', () => {
  it('leaves out shifts that have ended, names weekdays, and dates from next week on', () => {
    const all = shifts(['old', 'a', 'b', 'c', 'd'], '22T03:05', '23T09:00', '28T09:00', '29T09:00');
    expect(all.map((shift) => formatShiftPeriod(shift, NOW_MS, 'utc'))).toEqual([
      'now – Wed 09:00',
      'Wed 09:00 – Mon 09:00',
      expect.stringMatching(/^Mon 09:00 – Tue (29 Dec|Dec 29) 09:00$/),
      expect.stringMatching(/^from Tue (29 Dec|Dec 29) 09:00 on$/),
    ]);
  });
});

describe('listActiveEscalations', () => {
  it('lists unacknowledged escalations first, and leaves out silenced and resolved ones', () => {
    const ids = ['taken', 'partly', 'silenced', 'resolved'];
    const alert = (group: string, more: Partial<Alert> = {}): Alert => {
      return { fingerprint: '', labels: {}, annotations: {}, startsAt: 0, groups: [group], ...more };
    };
    const taken = (group: string) => alert(group, { acknowledgements: { [group]: { by: 'bob', at: 1 } } });
    const open = listActiveEscalations(
      { escalations: ids.map((group) => ({ group, summary: [] })), more: 0 },
      {
        groups: new Map(ids.map((id) => [id, { id, route: '', receiver: 'db', labels: {} }])),
        alerts: [taken('taken'), taken('partly'), alert('partly'), alert('silenced', { silencedBy: ['1'] })],
      },
    );
    expect(open.map(({ group, people }) => [group.id, ...people])).toEqual([['partly'], ['taken', 'bob']]);
  });
});
