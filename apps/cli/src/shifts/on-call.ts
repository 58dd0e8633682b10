import type { Schedule, Schedules, Shift } from '@tocsin/api/receivers';
import { didYouMean } from '@tocsin/common/errors/input-errors';
import { parseWrittenTime } from '@tocsin/common/time/written-time';
import { getZone } from '@tocsin/notifier/formatting';
import { callNotifier } from '../client/call-api';
import { type RunCommand, UsageError } from '../command-line/command';
import { formatTableTime } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, formatTitledTable } from '../command-line/text-output';
import { readTimeParameter } from '../command-line/time-flags';

/** Runs `tocsin oncall`, which prints who is on call now, or the shifts of a schedule or a period. */
export const showOnCall: RunCommand = async (flags, [name], console) => {
  const query = new URLSearchParams();
  for (const flag of ['from', 'until']) {
    const text = flags.text(flag);
    const origin = { ms: Date.now(), side: flag === 'from' ? 'before' : 'after' } as const;
    // The notifier reads a time with a date in the time zone of each schedule.
    const time = parseWrittenTime(text) === null ? readTimeParameter(flags, flag, origin) : text;
    if (time !== undefined) query.set(flag, time);
  }
  const schedules = await fetchSchedules(flags, query);
  const hasPeriod = query.size > 0;
  if (name !== undefined) {
    console.out(formatOutput(flags, findSchedule(schedules, name), (one) => formatShiftTable(one, hasPeriod)));
  } else {
    console.out(formatOutput(flags, schedules, hasPeriod ? formatShiftTables : formatOnCallTable));
  }
  return 0;
};

/** Returns the notifier's schedules with their shifts. `query` has the parameters of `GET /schedules`. */
export async function fetchSchedules(flags: FlagValues, query = new URLSearchParams()): Promise<readonly Schedule[]> {
  const path = `/api/tocsin/v1/schedules${query.size > 0 ? `?${query}` : ''}`;
  const { schedules } = await callNotifier<Schedules>(flags, { path, expectedField: 'schedules' });
  return schedules;
}

/** Returns the schedule with this name. Throws a `UsageError` that suggests a similar name if there is none. */
export function findSchedule<Named extends { readonly name: string }>(
  schedules: readonly Named[],
  name: string,
): Named {
  const schedule = schedules.find((one) => one.name === name);
  if (schedule !== undefined) return schedule;
  const names = schedules.map((one) => one.name);
  throw new UsageError(`there is no schedule named '${name}'${didYouMean(name, names)}`);
}

/** Formats a table of who is on call now and next, with one row per schedule. */
function formatOnCallTable(schedules: readonly Schedule[]): string {
  if (schedules.length === 0) return 'No schedules.\n';
  const rows = schedules.map(({ name, location, shifts }) => {
    // An override can give the same person two shifts in a row.
    const next = shifts.find(({ person }) => person !== shifts[0]?.person);
    const end = describeEnd(next?.from ?? null, location);
    return [name, describePerson(shifts[0]), end, next === undefined ? '' : describePerson(next)];
  });
  return formatTitledTable([['SCHEDULE', 'ON CALL', 'UNTIL', 'THEN'], ...rows]);
}

function formatShiftTables(schedules: readonly Schedule[]): string {
  if (schedules.length === 0) return 'No schedules.\n';
  return schedules.map((schedule) => `${schedule.name}\n${formatShiftTable(schedule, true)}`).join('\n');
}

/** Formats a table of a schedule's shifts. Without `hasPeriod`, they start now. */
function formatShiftTable({ location, shifts }: Schedule, hasPeriod = false): string {
  if (shifts.length === 0) return 'Tocsin has no record of this period.\n';
  const rows = shifts.map((shift, at) => [
    at === 0 && !hasPeriod ? 'now' : formatTableTime(shift.from, getZone(location)),
    describeEnd(shift.until, location),
    `${describePerson(shift)}${shift.override === undefined ? '' : ' (override)'}`,
  ]);
  return formatTitledTable([['FROM', 'UNTIL', 'ON CALL'], ...rows]);
}

function describePerson(shift: Shift | undefined): string {
  return shift?.person ?? '(no one)';
}

function describeEnd(until: string | null, location: string): string {
  return until === null ? 'more than four weeks' : formatTableTime(until, getZone(location));
}
