import { testSeed } from '@tocsin/common/testing/random-runs';
import { runToCompletion } from '@tocsin/common/time/slices';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { getZone } from '../../suppression/time-intervals/time-interval';
import { findPersonOnCall, listShifts } from '../schedules/schedule';
import { aSchedule } from '../testing/a-schedule';
import { anOverride } from '../testing/an-override';
import { applyOverrides, type LiveOverride, OVERRIDES } from './live-override';

const MINUTE_MS = 60_000;
const DAY_MINUTES = 24 * 60;
const YEAR_MINUTES = 365 * DAY_MINUTES;
const START_MS = Date.UTC(2027, 0, 1);
const ROTATION = ['alice', 'bob', 'carol'];
const PEOPLE = [...ROTATION, 'dave'];

/** Returns who is on call in each minute of 2027 if the rotation moves on whenever the zone's clocks show 09:00. */
function listRotationMinutes(timeZone: string): string[] {
  const clock = new Intl.DateTimeFormat('en-GB', { timeZone, timeStyle: 'short' });
  const minutes: string[] = [];
  let turn = 0;
  // The first shift begins in the two days before the year. All zones differ from UTC by multiples of 15 minutes.
  for (let minute = -2 * DAY_MINUTES; minute < YEAR_MINUTES; minute += 15) {
    if (clock.format(START_MS + minute * MINUTE_MS) === '09:00') turn++;
    if (minute >= 0) minutes.push(...Array<string>(15).fill(ROTATION[(turn - 1) % ROTATION.length] ?? ''));
  }
  return minutes;
}

const randomOverride = fc.record({
  person: fc.constantFrom(...PEOPLE, 'removed'),
  insteadOf: fc.constantFrom(null, ...PEOPLE),
  schedule: fc.constantFrom(null, 'db', 'web'),
  start: fc.noBias(fc.integer({ min: 0, max: YEAR_MINUTES })),
  length: fc.oneof(fc.integer({ min: 0, max: 600 }), fc.noBias(fc.integer({ min: 0, max: 20 * DAY_MINUTES }))),
});

describe('applyOverrides', () => {
  // `firstDay` is the local date of the zone's first 09:00 after midnight UTC on December 30.
  it.each([
    ['UTC', 30],
    ['Europe/Berlin', 30],
    ['America/New_York', 30],
    ['Asia/Kathmandu', 30],
    ['Australia/Lord_Howe', 31],
  ])('agrees with a simple reference in each minute of a year of random overrides in %s', (location, firstDay) => {
    const seed = testSeed() + location.length;
    const drawn = fc.sample(randomOverride, { seed, numRuns: 300 });
    const expected = listRotationMinutes(location);
    for (const { person, insteadOf, schedule, start, length } of drawn) {
      if (schedule === 'web' || person === 'removed') continue;
      for (let minute = start; minute < Math.min(start + length, YEAR_MINUTES); minute++) {
        if (insteadOf === null || expected[minute] === insteadOf) expected[minute] = person;
      }
    }

    const rotation = {
      people: ROTATION,
      startLocalMs: Date.UTC(2026, 11, firstDay, 9),
      shiftMs: DAY_MINUTES * MINUTE_MS,
    };
    const schedules = [{ ...aSchedule('db', rotation), zone: getZone(location) }, aSchedule('web')];
    const rows = drawn.map(({ start, length, ...names }, at) => {
      const startMs = START_MS + start * MINUTE_MS;
      return anOverride({ ...names, id: `${at}`, startMs, endMs: startMs + length * MINUTE_MS, createdAtMs: at });
    });
    const db = applyOverrides({ people: PEOPLE, schedules, escalationPolicies: new Map() }, rows.toReversed())
      .schedules[0]!;
    const shifts = runToCompletion(listShifts(db, START_MS, START_MS + YEAR_MINUTES * MINUTE_MS));
    const actual = shifts.flatMap(({ person, startMs, endMs }) =>
      Array<unknown>((endMs - startMs) / MINUTE_MS).fill(person),
    );
    expect(actual.length).toBe(YEAR_MINUTES);
    expect(
      expected.findIndex((person, minute) => person !== actual[minute]),
      `seed ${seed}`,
    ).toBe(-1);
    const edges = shifts.map(({ startMs, endMs }) => [findPersonOnCall(db, startMs), findPersonOnCall(db, endMs - 1)]);
    expect(edges).toEqual(shifts.map(({ person }) => [person, person]));
  });
});

describe('listShifts', () => {
  it('applies an override to more shifts than a function can have arguments', () => {
    const count = 150_000;
    const rotation = { people: ROTATION, startLocalMs: START_MS, shiftMs: MINUTE_MS };
    const endMs = START_MS + count * MINUTE_MS;
    const liveOverrides = [anOverride({ person: 'dave', insteadOf: 'bob', startMs: START_MS, endMs })];
    const shifts = runToCompletion(listShifts({ ...aSchedule('db', rotation), liveOverrides }, START_MS, endMs));
    expect(shifts.filter(({ person }) => person === 'dave').length).toBe(count / ROTATION.length);
  });
});

describe('OVERRIDES.corrected', () => {
  const times = ({ startMs, endMs, createdAtMs }: LiveOverride) => [startMs, endMs, createdAtMs];

  it.each([
    ['started then', { startMs: 1_010, endMs: 5_000, createdAtMs: 1_010 }, [110, 5_000, 110]],
    ['was added for later', { startMs: 4_000, endMs: 5_000, createdAtMs: 1_010 }, [4_000, 5_000, 110]],
    ['was expired then', { startMs: 50, endMs: 1_010, createdAtMs: 50 }, [50, 110, 50]],
  ])('moves only the times from the wrong clock if the override %s', (_, fields, expected) => {
    const override = anOverride({ ...fields, changedAtMs: 1_010 });
    expect(times(OVERRIDES.corrected(override, { fromMs: 1_000, byMs: 900 }))).toEqual(expected);
  });
});
