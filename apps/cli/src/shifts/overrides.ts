import type { AddedOverride, NewOverride, Override, OverrideEffect, Overrides } from '@tocsin/api/overrides';
import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { LOCAL, type Zone } from '@tocsin/go/time/zone';
import { getZone } from '@tocsin/notifier/formatting';
import { callNotifier } from '../client/call-api';
import { readActor, requireActor } from '../command-line/arguments';
import { type Console, type RunCommand, UsageError } from '../command-line/command';
import { formatTableTime } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';
import { formatOutput, formatTable, formatTitledTable, stripControlCharacters } from '../command-line/text-output';
import { readTimeParameter } from '../command-line/time-flags';
import { fetchSchedules, findSchedule } from './on-call';

const PATH = '/api/tocsin/v1/overrides';

/**
 * Runs `tocsin override add`. Times are read and printed in the schedule's time zone, or else in the user's. Throws a
 * `UsageError` if the arguments are incomplete or the request fails.
 */
export const addOverride: RunCommand = async (flags, [schedule], console) => {
  if (flags.text('person') === '') throw new UsageError('add --person=NAME to say who goes on call');
  if (schedule === undefined && !flags.isSet('instead-of')) {
    throw new UsageError('name a schedule, or add --instead-of=NAME to replace that person in all schedules');
  }
  const by = requireActor(flags);
  const zone = schedule === undefined ? LOCAL : getZone(findSchedule(await fetchSchedules(flags), schedule).location);
  const from = readTimeParameter(flags, 'from', { ms: Date.now(), side: 'after', zone });
  const body: NewOverride = {
    person: flags.text('person'),
    ...(schedule !== undefined && { schedule }),
    ...(flags.isSet('instead-of') && { insteadOf: flags.text('instead-of') }),
    ...(from !== undefined && { from }),
    until: readEnd(flags, from, zone) ?? (await findShiftEnd(flags, schedule, from)),
    by,
    note: flags.text('note'),
  };
  const added = await callNotifier<AddedOverride>(flags, { method: 'POST', path: PATH, body });
  console.out(formatOutput(flags, added, (effect) => formatChanges(effect, () => zone)));
  printWarnings(added, console);
  return 0;
};

/** Runs `tocsin override list`. */
export const queryOverrides: RunCommand = async (flags, _, console) => {
  const { overrides } = await callNotifier<Overrides>(flags, { path: PATH, expectedField: 'overrides' });
  const findZone = await fetchZones(flags);
  console.out(formatOutput(flags, overrides, (listed) => formatOverrides(listed, findZone)));
  return 0;
};

/** Runs `tocsin override expire`. */
export const expireOverrides: RunCommand = async (flags, ids, console) => {
  const findZone = await fetchZones(flags);
  for (const id of ids) {
    const path = `${PATH}/${encodeURIComponent(id)}?${new URLSearchParams({ by: readActor(flags) })}`;
    const effect = stripControlCharacters(await callNotifier<OverrideEffect>(flags, { method: 'DELETE', path }));
    console.out(formatChanges(effect, findZone));
    printWarnings(effect, console);
  }
  return 0;
};

/** Returns the time zone of a schedule, or the user's for null or an unknown name. */
type FindZone = (schedule: string | null) => Zone;

async function fetchZones(flags: FlagValues): Promise<FindZone> {
  const schedules = await fetchSchedules(flags);
  const zonesByName = new Map<string | null, Zone>(schedules.map(({ name, location }) => [name, getZone(location)]));
  return (schedule) => zonesByName.get(schedule) ?? LOCAL;
}

/** Returns `--until` for the request. A duration is sent as it is, so that it counts from the notifier's clock. */
function readEnd(flags: FlagValues, from: string | undefined, zone: Zone): string | undefined {
  if (parsePrometheusDuration(flags.text('until')).ok) return flags.text('until');
  const startMs = Math.max(Date.now(), from === undefined ? 0 : Date.parse(from));
  return readTimeParameter(flags, 'until', { ms: startMs, side: 'after', zone });
}

/** Returns when the shift that is running at the start of the override ends. Throws a `UsageError` if it has no end. */
async function findShiftEnd(
  flags: FlagValues,
  schedule: string | undefined,
  from: string | undefined,
): Promise<string> {
  if (schedule === undefined) throw new UsageError('an override for all schedules needs an end; add --until=TIME');
  const query = new URLSearchParams({ weeks: '9' });
  if (from !== undefined && Date.parse(from) > Date.now()) query.set('from', from);
  const [current] = findSchedule(await fetchSchedules(flags, query), schedule).shifts;
  if (current?.until) return current.until;
  throw new UsageError(`the shift in ${schedule} does not end within nine weeks; add --until=TIME`);
}

function formatChanges({ shifts }: OverrideEffect, findZone: FindZone): string {
  if (shifts.length === 0) return 'No shift changed.\n';
  const rows = shifts.map(({ schedule, person, insteadOf, from, until }) => {
    const [start, end] = [from, until].map((time) => formatTableTime(time, findZone(schedule)));
    return [schedule, `${start} to ${end} `, `${person ?? 'no one'} instead of ${insteadOf ?? 'no one'}`];
  });
  return formatTable(rows);
}

function printWarnings({ warnings }: OverrideEffect, console: Console): void {
  for (const warning of stripControlCharacters(warnings)) console.err(`warning: ${warning}\n`);
}

function formatOverrides(overrides: readonly Override[], findZone: FindZone): string {
  if (overrides.length === 0) return 'No overrides.\n';
  const rows = overrides.map(({ id, schedule, person, insteadOf, from, until, by, note, noEffect }) => [
    id,
    schedule ?? '(all)',
    insteadOf === null ? person : `${person} instead of ${insteadOf}`,
    formatTableTime(from, findZone(schedule)),
    formatTableTime(until, findZone(schedule)),
    by,
    noEffect === undefined ? note : `(no effect: ${noEffect}) ${note}`,
  ]);
  return formatTitledTable([['ID', 'SCHEDULE', 'ON CALL', 'FROM', 'UNTIL', 'BY', 'NOTE'], ...rows]);
}
