import { runToCompletion } from '@tocsin/common/time/slices';
import { listShifts, type Schedule } from '@tocsin/notifier/on-call/schedule';
import { findShiftIndex } from '@tocsin/notifier/on-call/shift';

/** A shift of the calendar. Times are epoch ms, and the end is exclusive. */
export interface CalendarShift {
  readonly person: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** A period in which the schedule's person is none of the calendar's. Times are epoch ms. */
export interface Difference {
  readonly startMs: number;
  readonly endMs: number;
  /** In alphabetical order. Empty during a gap. */
  readonly calendar: readonly string[];
  /** Null during a gap. */
  readonly schedule: string | null;
}

/** Returns where a schedule differs from a calendar between two times, in order. `calendar` is ordered by start. */
export function compareSchedule(
  schedule: Schedule,
  calendar: readonly CalendarShift[],
  fromMs: number,
  toMs: number,
): Difference[] {
  const shifts = runToCompletion(listShifts(schedule, fromMs, toMs));
  const edges = [...shifts, ...calendar].flatMap(({ startMs, endMs }) => [startMs, endMs]);
  const ends = [...new Set(edges)].filter((atMs) => atMs > fromMs && atMs <= toMs).sort((a, b) => a - b);
  const differences: Difference[] = [];
  let startMs = fromMs;
  let running: CalendarShift[] = [];
  let next = 0;
  for (const endMs of ends) {
    const firstStarted = next;
    while ((calendar[next]?.startMs ?? Infinity) <= startMs) next++;
    running = [...running, ...calendar.slice(firstStarted, next)].filter((shift) => shift.endMs >= endMs);
    const people = [...new Set(running.map(({ person }) => person))].sort();
    const person = shifts[findShiftIndex(shifts, startMs)]?.person ?? null;
    const isSame = person === null ? people.length === 0 : people.includes(person);
    if (!isSame) append(differences, { startMs, endMs, calendar: people, schedule: person });
    startMs = endMs;
  }
  return differences;
}

/** Adds a difference to the list, or extends the last one if the new one continues it. */
function append(differences: Difference[], added: Difference): void {
  const last = differences.at(-1);
  const isContinued =
    last?.endMs === added.startMs && last.schedule === added.schedule && last.calendar.join() === added.calendar.join();
  if (isContinued) differences[differences.length - 1] = { ...last, endMs: added.endMs };
  else differences.push(added);
}
