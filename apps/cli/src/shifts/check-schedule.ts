import { findMax } from '@tocsin/common/collections';
import { didYouMean } from '@tocsin/common/errors/input-errors';
import { MINUTE_MS } from '@tocsin/common/time/units';
import { quote } from '@tocsin/go/text/quote';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Zone } from '@tocsin/go/time/zone';
import { formatZonedShiftTime, type NotifierConfig, parseStrictAddressList } from '@tocsin/notifier/config';
import { type RunCommand, UsageError } from '../command-line/command';
import { describeInput } from '../command-line/read-input';
import { formatOutput } from '../command-line/text-output';
import { loadLocalConfig } from '../options/local-config';
import { type CalendarShift, compareSchedule } from './compare-schedule';
import { formatComparison } from './comparison-text';
import { nameEventPeople, type PersonNames } from './name-event-people';
import { findSchedule } from './on-call';
import { type CalendarEvent, readCalendar } from './read-calendar';

const YEAR_MS = 365 * 24 * 60 * MINUTE_MS;

/** How many unclear summaries an error lists. */
const MAX_ERRORS = 10;

/**
 * Runs `tocsin check schedule`. Returns 1 if the schedule and the calendar differ. Throws a `UsageError` if an argument
 * or configuration flag is missing, or if the calendar has no event in the coming year.
 */
export const checkSchedule: RunCommand = async (flags, [name = '', file], console) => {
  if (file === undefined) {
    throw new UsageError('expected a schedule and a calendar file, such as: tocsin check schedule db old.ics');
  }
  const missing = ['config.file', 'oncall.file'].find((flag) => flags.text(flag) === '');
  if (missing !== undefined) throw new UsageError(`the schedule comes from your configuration; add --${missing}=PATH`);
  const config = await loadLocalConfig(flags.text('config.file'), flags);
  const schedule = findSchedule(config.schedules, name);
  const aliases = flags.texts('person').map((text) => parseAlias(text, config.people));
  const fromMs = Math.ceil(Date.now() / MINUTE_MS) * MINUTE_MS;
  const events = await readCalendar(file, schedule.zone, fromMs, fromMs + YEAR_MS);
  if (events.length === 0) {
    throw new UsageError(`${describeInput(file)} has no future event within a year; export the calendar again`);
  }
  const names = { people: config.people, emails: listEmails(config), aliases, schedule: name };
  const calendar = assignPeople(events, names, schedule.zone);
  const lastEndMs = findMax(calendar, ({ endMs }) => endMs, fromMs);
  const toMs = Math.min(lastEndMs, fromMs + YEAR_MS);
  const allSteps = [...config.escalationPolicies.values()].flatMap((policy) => policy.steps);
  const steps = allSteps.filter(({ schedules }) => schedules.some((one) => one.name === name));
  const differences = compareSchedule(schedule, steps, calendar, fromMs, toMs);
  const json = differences.map(({ startMs, endMs, dropped: _, ...people }) => {
    return { from: formatRfc3339Millis(startMs), until: formatRfc3339Millis(endMs), ...people };
  });
  const toText = (): string => formatComparison({ schedule, calendar, differences, fromMs, toMs });
  console.out(formatOutput(flags, { differences: json }, toText));
  return differences.length === 0 ? 0 : 1;
};

/** Parses a value of `--person`, such as `Robert Baker=bob`. Throws a `UsageError` if it is invalid. */
function parseAlias(written: string, people: readonly string[]): readonly [text: string, person: string] {
  const at = written.lastIndexOf('=');
  if (at < 1) throw new UsageError(`--person: expected a value such as 'Robert Baker=bob', got '${written}'`);
  const person = written.slice(at + 1).trim();
  if (people.includes(person)) return [written.slice(0, at).trim(), person];
  throw new UsageError(`--person: the on-call file has no person ${quote(person)}${didYouMean(person, people)}`);
}

function listEmails({ receivers, people }: NotifierConfig): PersonNames['emails'] {
  return receivers
    .filter(({ name }) => people.includes(name))
    .flatMap(({ name, integrations }) =>
      integrations.flatMap((integration) => {
        const parsed = integration.kind === 'email' ? parseStrictAddressList(integration.config.to) : null;
        return parsed?.ok ? parsed.addresses.map(({ address }) => [address.toLowerCase(), name] as const) : [];
      }),
    );
}

/** Returns each event as a shift. Throws a `UsageError` that lists the events that name no one or several people. */
function assignPeople(events: readonly CalendarEvent[], names: PersonNames, zone: Zone): CalendarShift[] {
  const shifts: CalendarShift[] = [];
  const errorsByText = new Map<string, string>();
  for (const event of events) {
    const { summary, attendees, startMs, endMs } = event;
    const [person, ...others] = nameEventPeople(event, names);
    const text = person === undefined ? (attendees[0] ?? summary) : summary;
    if (person !== undefined && others.length === 0) {
      shifts.push({ person, startMs, endMs });
    } else if (!errorsByText.has(text)) {
      const problem = person === undefined ? 'no one in the on-call file' : [person, ...others].join(' and ');
      const flag = `--person='${text.replaceAll("'", "'\\''")}=NAME'`;
      const where = `the event ${quote(summary)} on ${formatZonedShiftTime(startMs, zone)}`;
      errorsByText.set(text, `${where} names ${problem}; add ${flag}`);
    }
  }
  if (errorsByText.size > 0) throw new UsageError([...errorsByText.values()].slice(0, MAX_ERRORS).join('\n'));
  return shifts;
}
