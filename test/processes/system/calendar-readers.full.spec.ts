import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Schedules } from '@tocsin/api/receivers';
import { afterAll, describe, expect, it } from 'vitest';
import { ShiftRun } from '../../in-process/support/shift-run';
import { Started } from '../../support/started';

const PACKAGES = fileURLToPath(new URL('../../../node_modules/.cache/tocsin-calendar-readers', import.meta.url));

/** Prints the summary, start, and end of each event of the calendar on standard input. */
const READ_EVENTS = `
import json, sys, icalendar, recurring_ical_events
calendar = icalendar.Calendar.from_ical(sys.stdin.buffer.read())
events = recurring_ical_events.of(calendar).between(2025, 2027)
print(json.dumps([[str(event['SUMMARY']), event['DTSTART'].dt.timestamp(), event['DTEND'].dt.timestamp()] for event in events]))
`;

/** Reads a calendar with Python's `recurring-ical-events`. The first call installs that package with pip. */
function readEvents(calendar: string): unknown[] {
  if (!existsSync(`${PACKAGES}/recurring_ical_events`)) {
    execFileSync('python3', ['-m', 'pip', 'install', '--quiet', '--target', PACKAGES, 'recurring-ical-events~=3.8']);
  }
  const env = { ...process.env, PYTHONPATH: PACKAGES };
  return JSON.parse(execFileSync('python3', ['-c', READ_EVENTS], { input: calendar, env }).toString()) as unknown[];
}

const started = new Started();
afterAll(() => started.stopAll());

describe("Tocsin's calendar", () => {
  it('has the shifts of the API when recurring-ical-events reads it', { timeout: 300_000 }, async () => {
    const name = `db, web; \\ ${'ü'.repeat(60)}`;
    const rotation = '{ people: [alice, bob], start: 2026-01-04 07:01, shift: 1d }';
    const shifts = await ShiftRun.start(
      started,
      `schedules: { '${name}': { location: America/New_York, rotations: [${rotation}] } }`,
    );
    await shifts.add({ person: 'carol', insteadOf: 'bob', from: '2026-03-06T00:00:00Z', until: '5d' });
    await shifts.notifier.pass(120_000);

    const api = `${shifts.notifier.url}/api/tocsin/v1`;
    const until = new Date(shifts.notifier.clock.nowMs() + 13 * 7 * 24 * 3_600_000).toISOString();
    const { schedules } = (await (await fetch(`${api}/schedules?from=2025-12-01&until=${until}`)).json()) as Schedules;
    const expected = (schedules[0]?.shifts ?? []).map((shift) => [
      `${shift.person} is on call for ${name}`,
      Date.parse(shift.from) / 1_000,
      Date.parse(shift.until ?? '') / 1_000,
    ]);
    expect(expected.length).toBeGreaterThan(91);
    const calendar = await fetch(`${api}/calendar.ics?${new URLSearchParams({ schedule: name })}`);
    expect(readEvents(await calendar.text())).toEqual(expected);
  });
});
