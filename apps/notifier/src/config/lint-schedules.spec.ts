import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it } from 'vitest';
import { checkConfig } from './check-config';
import { compileConfig } from './compile-config';
import { lintSchedules } from './lint-schedules';

/** On a Tuesday at noon. */
const NOW_MS = Date.parse('2026-12-22T12:00:00Z');

/** The warnings about a schedule with these rotations. */
function lint(
  rotations: string,
  overrides = '',
  schedule = 'db',
  steps = `{notify: [schedule: ${schedule}, schedule: web]}`,
): string[] {
  const text = `
route: {receiver: a}
receivers: [{name: a}, {name: bob}, {name: carol}]
time_intervals:
- {name: workdays, time_intervals: [{weekdays: ['monday:friday'], location: UTC}]}
- {name: first, time_intervals: [{days_of_month: ['1'], location: UTC}]}
schedules: {db: {rotations: [${rotations}], overrides: [${overrides}]}, web: {rotations: [{people: [bob]}]}}
escalation_policies: {a: {steps: [${steps}]}}
`;
  const checked = runToCompletion(checkConfig(text, 'fallback'));
  if (!checked.ok) throw new Error(checked.findings.map(({ message }) => message).join());
  const config = compileConfig(checked.file, text);
  return runToCompletion(lintSchedules(config, checked.document, NOW_MS)).map(({ message }) => message);
}

describe('lintSchedules', () => {
  it.each([
    ['{people: [bob]}', '', null],
    [
      '{people: [bob], start: 2026-12-01, active_time_intervals: [workdays]}, {people: [bob], start: 2026-12-22}',
      '',
      null,
    ],
    ['{people: [bob], start: 2099-01-05}', '', 'in the next five weeks: choose an earlier "start"'],
    ['{people: [bob], start: 2026-12-28 09:00}', '', 'until 2026-12-28 09:00: choose an earlier "start"'],
    [
      '{people: [bob], start: 2026-12-28}',
      '{person: bob, start: 2026-12-23, end: 2026-12-25}',
      'until 2026-12-23 00:00, from 2026-12-25 00:00 to 2026-12-28 00:00: choose an earlier "start"',
    ],
    [
      '{people: [bob], active_time_intervals: [workdays]}',
      '{person: bob, start: 2026-12-26, end: 2026-12-28}',
      'from 2027-01-02 00:00 to 2027-01-04 00:00, from 2027-01-09 00:00 to 2027-01-11 00:00, from 2027-01-16 00:00 to 2027-01-18 00:00, and 1 more in the next five weeks: add a rotation without active_time_intervals at the end',
    ],
    [
      '{people: [bob], active_time_intervals: [first]}',
      '',
      'until 2027-01-01 00:00, from 2027-01-02 00:00: add a rotation without active_time_intervals at the end',
    ],
  ])('says when no one is on call: %s, overrides [%s]', (rotations, overrides, times) => {
    expect(lint(rotations, overrides)).toEqual(times === null ? [] : [`schedule "db": no one is on call ${times}`]);
  });

  it('finds a schedule that no one uses', () => {
    expect(lint('{people: [bob]}', '', 'web')).toEqual(['no escalation policy uses schedule "db"']);
  });
});

describe('lintSchedules, about overrides', () => {
  const override = (person: string, start: number, end: number): string =>
    `{person: ${person}, start: 2026-12-${start}, end: 2026-12-${end}}`;

  it.each([
    ['completely', [override('a', 23, 28), override('bob', 24, 25)], '24 00:00 to 2026-12-25'],
    ['in part', [override('a', 23, 25), override('bob', 24, 28)], '24 00:00 to 2026-12-25'],
    ['as a short exception', [override('a', 24, 25), override('bob', 23, 28)], null],
    ['in the past', [override('a', 10, 20), override('bob', 12, 13)], null],
  ])('considers an override that hides another %s', (_, overrides, period) => {
    const warning = `the override for a hides the one for bob from 2026-12-${period}`;
    expect(lint('{people: [bob]}', overrides.join())).toEqual(period ? [expect.stringContaining(warning)] : []);
  });
});

describe('lintSchedules, about backups', () => {
  const warning =
    'from 2026-12-28 09:00 until 2027-01-04 09:00: bob is then in steps 1 and 2 of a, so there is no backup';

  it.each([
    ['schedule: web', [warning]],
    ['person: bob', [warning]],
    ['person: bob, person: carol', []],
    ['schedule: db', []],
  ])('considers a second step with %s', (second, expected) => {
    const steps = `{notify: [schedule: db]}, {after: 5m, notify: [${second}]}`;
    const warnings = lint('{people: [a, bob], start: 2026-12-21 09:00}', '', 'db', steps);
    expect(warnings.filter((text) => text.includes('steps'))).toEqual(expected);
  });
});
