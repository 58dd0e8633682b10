import { unique } from '@tocsin/common/collections';
import { runToCompletion } from '@tocsin/common/time/slices';
import {
  type EscalationStep,
  findPersonOnCall,
  findShiftIndex,
  listShifts,
  type Schedule,
} from '@tocsin/notifier/config';

/** A shift of the calendar. Times are epoch ms, and the end is exclusive. */
export interface CalendarShift {
  readonly person: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** A period in which Tocsin would page other people than the calendar names. Times are epoch ms. */
export interface Difference {
  readonly startMs: number;
  readonly endMs: number;
  /** In alphabetical order. Empty during a gap. */
  readonly calendar: readonly string[];
  /** Null during a gap. */
  readonly schedule: string | null;
  /** The people of the calendar whom Tocsin wouldn't page, in alphabetical order. */
  readonly dropped: readonly string[];
}

/**
 * Returns where a schedule differs from a calendar between two times, in order. `calendar` is ordered by start.
 *
 * `steps` are the escalation steps that notify the schedule. A second person in the calendar is a difference unless all
 * of them page that person too.
 */
export function compareSchedule(
  schedule: Schedule,
  steps: readonly EscalationStep[],
  calendar: readonly CalendarShift[],
  fromMs: number,
  toMs: number,
): Difference[] {
  const shifts = runToCompletion(listShifts(schedule, fromMs, toMs));
  const others = unique(steps.flatMap(({ schedules }) => schedules)).filter((other) => other !== schedule);
  const otherShifts = others.flatMap((other) => runToCompletion(listShifts(other, fromMs, toMs)));
  const edges = [...shifts, ...otherShifts, ...calendar].flatMap(({ startMs, endMs }) => [startMs, endMs]);
  const ends = unique(edges)
    .filter((atMs) => atMs > fromMs && atMs <= toMs)
    .sort((a, b) => a - b);
  const differences: Difference[] = [];
  let startMs = fromMs;
  let running: CalendarShift[] = [];
  let next = 0;
  for (const endMs of ends) {
    const firstStarted = next;
    while ((calendar[next]?.startMs ?? Infinity) <= startMs) next++;
    running = [...running, ...calendar.slice(firstStarted, next)].filter((shift) => shift.endMs >= endMs);
    const people = unique(running.map(({ person }) => person)).sort();
    const person = shifts[findShiftIndex(shifts, startMs)]?.person ?? null;
    const dropped = people.filter((name) => name !== person && !isPagedByAll(steps, name, startMs));
    const period = { startMs, endMs, calendar: people, schedule: person, dropped };
    if (hasWrongPerson(period) || dropped.length > 0) append(differences, period);
    startMs = endMs;
  }
  return differences;
}

/** Returns whether the schedule's person is none of the calendar's, or only one of the two has a gap. */
export function hasWrongPerson({ calendar, schedule }: Difference): boolean {
  return schedule === null ? calendar.length > 0 : !calendar.includes(schedule);
}

function isPagedByAll(steps: readonly EscalationStep[], person: string, atMs: number): boolean {
  const isPagedBy = ({ people, schedules }: EscalationStep): boolean =>
    people.includes(person) || schedules.some((schedule) => findPersonOnCall(schedule, atMs) === person);
  return steps.length > 0 && steps.every(isPagedBy);
}

/** Adds a difference to the list, or extends the last one if the new one continues it. */
function append(differences: Difference[], added: Difference): void {
  const last = differences.at(-1);
  const toKey = ({ schedule, calendar, dropped }: Difference): string => JSON.stringify([schedule, calendar, dropped]);
  const isContinued = last?.endMs === added.startMs && toKey(last) === toKey(added);
  if (isContinued) differences[differences.length - 1] = { ...last, endMs: added.endMs };
  else differences.push(added);
}
