import type { Schedule, Schedules, Shift } from '@tocsin/api/receivers';
import { didYouMean } from '@tocsin/common/errors/input-errors';
import { callNotifier } from '../client/call-api';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatOutput, formatTable } from '../command-line/text-output';

export const showOnCall: RunCommand = async (flags, [name], console) => {
  const { schedules } = await callNotifier<Schedules>(flags, { method: 'GET', path: '/api/tocsin/v1/schedules' });
  if (name === undefined) {
    console.out(formatOutput(flags, schedules, formatOnCallTable));
    return 0;
  }
  const schedule = schedules.find((one) => one.name === name);
  if (schedule === undefined) {
    const names = schedules.map((one) => one.name);
    throw new UsageError(`there is no schedule named '${name}'${didYouMean(name, names)}`);
  }
  console.out(formatOutput(flags, schedule, formatShiftTable));
  return 0;
};

/** Formats a table of who is on call now and next, with one row per schedule. */
export function formatOnCallTable(schedules: readonly Schedule[]): string {
  if (schedules.length === 0) return 'No schedules.\n';
  const rows = schedules.map(({ name, location, shifts: [current, next] }) => [
    name,
    describePerson(current),
    until(current, location),
    next === undefined ? '' : describePerson(next),
  ]);
  return formatTable([['SCHEDULE', 'ON CALL', 'UNTIL', 'THEN'], ...rows]);
}

/** Formats a table of a schedule's shifts for the next four weeks. */
export function formatShiftTable({ location, shifts }: Schedule): string {
  const rows = shifts.map((shift, at) => [
    at === 0 ? 'now' : localTime(shift.from, location),
    until(shift, location),
    describePerson(shift),
  ]);
  return formatTable([['FROM', 'UNTIL', 'ON CALL'], ...rows]);
}

function describePerson(shift: Shift | undefined): string {
  return shift?.person ?? '(no one)';
}

function until(shift: Shift | undefined, location: string): string {
  return shift?.until ? `${localTime(shift.until, location)} ${location}` : 'more than four weeks';
}

/** Formats a time in the schedule's time zone, such as `Mon 2026-12-28 09:00`. */
function localTime(time: string, location: string): string {
  const date = new Date(time);
  const weekday = date.toLocaleDateString('en-US', { timeZone: location, weekday: 'short' });
  // Sweden writes dates like ISO 8601.
  const minute = date.toLocaleString('sv-SE', { timeZone: location, dateStyle: 'short', timeStyle: 'short' });
  return `${weekday} ${minute}`;
}
