import type { Receiver } from '@tocsin/api/receivers';
import { describe, expect, it } from 'vitest';
import { searchOnCall } from './search-on-call';

const peopleBySchedule = { db: ['alice', 'bob'], web: ['carol'], backup: ['dave'] };
const schedules = Object.entries(peopleBySchedule).map(([name, people]) => ({
  name,
  location: 'UTC',
  people,
  shifts: [],
}));
const step = (schedule: string, person: string) => ({
  notify: [`schedule ${schedule}`],
  onCall: [{ schedule, person }],
});
const policies = [
  { name: 'storage', escalation: [step('db', 'alice'), step('backup', 'dave'), { notify: ['erin'] }] },
  { name: 'shop', escalation: [step('web', 'carol'), step('backup', 'dave')] },
] as unknown as Receiver[];

describe('searchOnCall', () => {
  it.each([
    ['', 'db web backup storage shop alice bob carol dave erin'],
    [' DB ', 'db storage alice bob'],
    ['storage', 'db backup storage alice bob dave erin'],
    ['bob', 'db storage bob'],
    ['erin', 'storage erin'],
    ['unknown', ''],
  ])('finds for "%s": %s', (text, expected) => {
    const { hasSchedule, hasPolicy, hasPerson } = searchOnCall(schedules, policies, text);
    const found = [
      ...Object.keys(peopleBySchedule).filter(hasSchedule),
      ...['storage', 'shop'].filter(hasPolicy),
      ...['alice', 'bob', 'carol', 'dave', 'erin'].filter(hasPerson),
    ];
    expect(found.join(' ')).toBe(expected);
  });
});
