import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { runToCompletion } from '@tocsin/common/time/slices';
import { loadConfig } from '@tocsin/notifier/config/config.loader';
import { listShifts } from '@tocsin/notifier/on-call/schedules/schedule';
import { formatCalendar } from '@tocsin/notifier/on-call/shifts/calendar';
import fc from 'fast-check';
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { tocsin } from '../testing/fake-server';

/** A Monday, shortly after the handoff. */
const NOW_MS = Date.parse('2027-01-04T10:00:00Z');
const MINUTE_MS = 60_000;

const directory = mkdtempSync(join(tmpdir(), 'tocsin-check-schedule-'));
afterAll(() => rmSync(directory, { recursive: true }));
beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: NOW_MS }));
afterEach(() => void vi.useRealTimers());

function write(name: string, text: string | Buffer): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

const configFile = write(
  'alertmanager.yml',
  `
global: { smtp_smarthost: 'localhost:25', smtp_from: tocsin@example.com }
route: { receiver: db }
receivers: [{ name: db }]
time_intervals: [{ name: weekends, time_intervals: [{ weekdays: [saturday, sunday] }] }]
`,
);

const WEEKLY = 'location: Europe/Berlin\n    rotations: [{ people: [alice, bob], start: 2027-01-04 09:00 }]';

function writeOnCall(schedule: string): string {
  const people = `people:
  alice: { contacts: [{ email: A.Archer@example.com }] }
  bob: { contacts: [{ ntfy: bob }] }
  bob-jr: { contacts: [{ ntfy: bob-jr }] }`;
  return write('oncall.yml', `${people}\nschedules:\n  db:\n    ${schedule}\n`);
}

function check(calendar: string | Buffer, flags: readonly string[] = [], schedule = WEEKLY) {
  const files = [`--config.file=${configFile}`, `--oncall.file=${writeOnCall(schedule)}`];
  return tocsin('check', 'schedule', 'db', write('old.ics', calendar), ...files, ...flags);
}

/** Returns an event from 09:00 in Berlin on one day of January 2027 to the same time on another. */
function anEvent(summary: string, from: number, to: number, ...lines: string[]): string[] {
  const format = (day: number): string => `202701${String(day).padStart(2, '0')}T090000`;
  const times = [`DTSTART;TZID=Europe/Berlin:${format(from)}`, `DTEND;TZID=Europe/Berlin:${format(to)}`];
  return [`SUMMARY:${summary}`, ...times, ...lines];
}

function aCalendar(...events: string[][]): string {
  const lines = events.flatMap((event, at) => ['BEGIN:VEVENT', `UID:${at}`, ...event, 'END:VEVENT']);
  return ['BEGIN:VCALENDAR', 'VERSION:2.0', ...lines, 'END:VCALENDAR', ''].join('\r\n');
}

describe('tocsin check schedule', () => {
  it('prints a difference with the override that removes it', async () => {
    const weeks = [anEvent('alice', 4, 11), anEvent('bob', 11, 18)];
    const calendar = aCalendar(...weeks, anEvent('alice', 18, 20), anEvent('bob', 20, 21), anEvent('alice', 21, 25));
    expect(await check(calendar)).toEqual({
      code: 1,
      err: '',
      out: `Compared until Mon 2027-01-25 09:00 CET: 5 shifts, 1 difference

  Wed 2027-01-20 09:00 CET to Thu 2027-01-21 09:00 CET   calendar: bob    schedule: alice

To follow the calendar, add to the schedule:
    overrides:
      - { person: bob, start: 2027-01-20 09:00, end: 2027-01-21 09:00 }
`,
    });
  });

  it('prints gaps as JSON', async () => {
    const schedule = 'rotations: [{ people: [alice], start: 2027-01-05 08:00 }]';
    const { out } = await check(aCalendar(anEvent('alice', 4, 6), anEvent('alice', 7, 8)), ['-o', 'json'], schedule);
    expect(JSON.parse(out)).toEqual({
      differences: [
        { from: '2027-01-04T10:00:00.000Z', until: '2027-01-05T08:00:00.000Z', calendar: ['alice'], schedule: null },
        { from: '2027-01-06T08:00:00.000Z', until: '2027-01-07T08:00:00.000Z', calendar: [], schedule: 'alice' },
      ],
    });
  });

  it("prints the calendar's first shifts instead of overrides if most of the time differs", async () => {
    const { code, out } = await check(aCalendar(anEvent('bob', 4, 11), anEvent('alice', 11, 18)));
    expect(code).toBe(1);
    expect(out).toContain('first shifts are:\n  Mon 2027-01-04 09:00 CET to Mon 2027-01-11 09:00 CET   bob\n');
    expect(out).not.toContain('overrides:');
  });

  const everyOtherWeek = 'RRULE:FREQ=WEEKLY;INTERVAL=2';
  it.each([
    ["PagerDuty's attendees", [anEvent('On Call - Bob Smith - db', 4, 11, 'ATTENDEE:a.archer@example.com')]],
    ['attendees with mailto', [anEvent('On call', 4, 11, 'ATTENDEE;CN=A:mailto:a.archer@example.com', 'ATTENDEE:x@y')]],
    ["Opsgenie's summaries", [anEvent('ALICE Archer (user) is on call for schedule: Bobcats', 4, 11)]],
    ['canceled events', [anEvent('alice', 4, 11), anEvent('nobody', 4, 18, 'STATUS:CANCELLED')]],
    ['overlapping events of one person', [anEvent('alice', 4, 8), anEvent('alice', 6, 11)]],
    ['past events that name no one', [anEvent('Zoe', 1, 4), anEvent('alice', 4, 11)]],
    [
      'times without a zone',
      [['SUMMARY:alice', 'DTSTART:20270104T090000', 'DTEND:20270111T090000'], anEvent('bob', 11, 18)],
    ],
    [
      'ends a second early',
      [['SUMMARY:alice', 'DTSTART:20270104T080000Z', 'DTEND:20270111T075959Z'], anEvent('bob', 11, 18)],
    ],
    ['a year of recurring events', [anEvent('alice', 4, 11, everyOtherWeek), anEvent('bob', 11, 18, everyOtherWeek)]],
  ])('finds no difference in a calendar with %s', async (_, events) => {
    expect(await check(aCalendar(...events))).toEqual({
      code: 0,
      err: '',
      out: expect.stringMatching(/0 differences\n$/),
    });
  });

  const withSecondPerson = aCalendar(anEvent('bob', 4, 18), anEvent('alice', 4, 11));

  it('names a second person on call, whom Tocsin would not page', async () => {
    const { code, out } = await check(withSecondPerson);
    expect(out).toMatch(/1 difference\n.*calendar: alice, bob +schedule: alice\n.*would not page bob when/s);
    expect(out).not.toContain('overrides');
    expect(code).toBe(1);
  });

  it.each([
    ['the same step', '{ notify: [schedule: db, schedule: second] }', 0],
    ['a later step', '{ notify: [schedule: db] }, { after: 5m, notify: [schedule: second] }', 1],
  ])('compares a second person with a schedule in %s', async (_, steps, code) => {
    const second = '  second: { location: UTC, rotations: [{ people: [bob], start: 2027-01-01 09:00 }] }';
    const file = `${WEEKLY}\n${second}\nescalation_policies: { db: { steps: [${steps}] } }`;
    expect(await check(withSecondPerson, [], file)).toMatchObject({ code, err: '' });
  });

  const twoWeeks = aCalendar(anEvent('alice Müller', 4, 11), anEvent('bob', 11, 18));
  it.each([
    ['one UID for all shifts', twoWeeks.replaceAll(/UID:\d/g, 'UID:same')],
    ['occurrences without their series', twoWeeks.replaceAll(/UID:(\d)/g, 'UID:a\r\nRECURRENCE-ID:2027011$1T080000Z')],
    ['a line that breaks inside a character', Buffer.from(twoWeeks.replace('ü', '\xc3\r\n \xbc'), 'latin1')],
    ['a time zone of Windows', twoWeeks.replaceAll('Europe/Berlin', 'W. Europe Standard Time')],
  ])('reads all shifts of a calendar with %s', async (_, calendar) => {
    expect((await check(calendar)).out).toBe('Compared until Mon 2027-01-18 09:00 CET: 2 shifts, 0 differences\n');
  });

  it("reads all-day events in the schedule's time zone", async () => {
    const days = ['SUMMARY:alice', 'DTSTART;VALUE=DATE:20270104', 'DTEND;VALUE=DATE:20270111', 'RRULE:FREQ=WEEKLY'];
    const { out } = await check(aCalendar(days), [], 'location: Asia/Tokyo\n    rotations: [{ people: [alice] }]');
    expect(out).toMatch(/53 shifts, 0 differences/);
  });

  it('lets --person settle who an event names', async () => {
    const calendar = aCalendar(anEvent('Alice Bob', 4, 11), anEvent('On Call - Robert Baker', 11, 18));
    expect((await check(calendar, ['--person=Robert Baker=bob', '--person=alice bob=alice'])).code).toBe(0);
  });

  it.each([
    ['HTML', '<html>Sign in</html>', 'old.ics is not a calendar'],
    ['cut off', aCalendar(anEvent('alice', 4, 11)).slice(0, -16), 'END:VCALENDAR is missing'],
    ['too large', aCalendar(anEvent('x'.repeat(5 * 1024 * 1024), 4, 11)), 'old.ics is larger than 5 MiB'],
    ['over', aCalendar(anEvent('alice', 1, 4)), 'old.ics has no future event'],
    ['in an unknown time zone', twoWeeks.replaceAll('Europe/Berlin', 'Office'), 'the unknown time zone "Office"'],
    ['using RDATE', aCalendar(anEvent('alice', 4, 11, 'RDATE:20270118T080000Z')), 'RDATE, which is not supported'],
    ['about a stranger', aCalendar(anEvent('Robert', 4, 11)), "no one in the on-call file; add --person='Robert=NAME'"],
    ['about two people', aCalendar(anEvent('bob/alice', 4, 11)), "names alice and bob; add --person='bob/alice=NAME'"],
  ])('fails with the reason if the file is %s', async (_, calendar, reason) => {
    expect(await check(calendar)).toEqual({ code: 1, out: '', err: expect.stringContaining(reason) });
  });

  const people = ['alice', 'bob', 'bob-jr'];
  const randomCase = fc.record({
    location: fc.constantFrom('UTC', 'Europe/Berlin', 'America/Los_Angeles', 'Asia/Kathmandu', 'Australia/Lord_Howe'),
    order: fc.shuffledSubarray(people, { minLength: 1 }),
    start: fc.constantFrom('2026-03-01 02:30', '2026-12-21 09:00', '2027-01-01 17:45'),
    shift: fc.constantFrom('12h', '1d', '3d', '1w'),
    weekends: fc.constantFrom('', '{ people: [bob], active_time_intervals: [weekends] }, '),
    // The change ends before April, when a local time occurs twice on Lord Howe Island.
    change: fc.record({
      start: fc.nat(100_000),
      length: fc.integer({ min: 1, max: 10_000 }),
      by: fc.constantFrom(1, 2),
    }),
  });

  it("agrees with Tocsin's own calendar, and prints overrides that follow a random change to it", async () => {
    const property = fc.asyncProperty(randomCase, async ({ location, order, start, shift, weekends, change }) => {
      const rotation = `{ people: [${order.join(', ')}], start: ${start}, shift: ${shift} }`;
      const schedule = `location: ${location}\n    rotations: [${weekends}${rotation}]`;
      const loaded = await loadConfig(configFile, { matcherMode: 'fallback', onCallFile: writeOnCall(schedule) });
      if (!loaded.ok) throw new Error(JSON.stringify(loaded.findings));
      const list = (fromMs: number, toMs: number) =>
        runToCompletion(listShifts(loaded.config.schedules[0]!, fromMs, toMs)).map((one) => {
          return { ...one, schedule: 'db', person: one.person ?? '' };
        });
      const endMs = NOW_MS + 13 * 7 * 24 * 60 * MINUTE_MS;
      expect((await check(runToCompletion(formatCalendar('db', list(NOW_MS, endMs), NOW_MS)), [], schedule)).code).toBe(
        0,
      );

      const fromMs = NOW_MS + change.start * MINUTE_MS;
      const toMs = fromMs + change.length * MINUTE_MS;
      const replace = (person: string): string => people[(people.indexOf(person) + change.by) % people.length]!;
      const changed = list(fromMs, toMs).map((one) => ({ ...one, person: replace(one.person) }));
      const calendar = runToCompletion(
        formatCalendar('db', [...list(NOW_MS, fromMs), ...changed, ...list(toMs, endMs)], NOW_MS),
      );
      const { code, out } = await check(calendar, [], schedule);
      expect(code).toBe(1);
      const pasted = `${schedule}\n${out.slice(out.indexOf('    overrides:'))}`;
      expect(await check(calendar, [], pasted)).toMatchObject({ code: 0, err: '' });
    });
    await fc.assert(property, { numRuns: randomRuns(200) });
  }, 300_000);
});
