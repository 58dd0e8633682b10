import { ascending } from '@tocsin/common/order';
import type { Sliced } from '@tocsin/common/time/slices';
import type { EscalationPolicy, EscalationStep } from '../policies/escalation-policy';
import { listShifts, type Schedule } from '../schedules/schedule';
import { joinShiftsByPerson, listOverlaps, type Shift } from '../schedules/shift';

/** A period in which one person is in two steps of a policy, and is therefore their own backup. Times are epoch ms. */
interface DoubleDuty {
  readonly person: string;
  /** The receiver that has the policy. */
  readonly policy: string;
  /** The numbers of the two steps, starting at 1. */
  readonly steps: readonly [number, number];
  /** The schedules that put the person in these steps: one or two. */
  readonly schedules: readonly Schedule[];
  readonly startMs: number;
  readonly endMs: number;
}

/** One entry of a step. `schedule` is null for a person whom the step names directly. */
interface StepEntry {
  readonly step: number;
  readonly schedule: Schedule | null;
  readonly shifts: readonly Shift[];
}

/**
 * Returns the periods between two times in which a schedule puts someone in a second step of a policy, earliest first.
 *
 * Deliberate repetitions don't count: the same schedule or person in two steps, or a step that names a whole team.
 */
export function* findDoubleDuties(
  policies: ReadonlyMap<string, EscalationPolicy>,
  fromMs: number,
  toMs: number,
): Sliced<DoubleDuty[]> {
  const shiftsBySchedule = new Map<Schedule, readonly Shift[]>();
  const dutiesByEntry: DoubleDuty[][] = [];
  for (const [policy, { steps }] of policies) {
    if (steps.length < 2) continue;
    const entries: StepEntry[] = [];
    for (const [at, step] of steps.entries()) {
      const person = findOnlyPerson(step);
      const shifts = [{ person, startMs: fromMs, endMs: toMs }];
      if (person !== null) entries.push({ step: at + 1, schedule: null, shifts });
      for (const schedule of step.schedules) {
        if (entries.some((entry) => entry.schedule === schedule)) continue;
        const known = shiftsBySchedule.get(schedule) ?? joinShiftsByPerson(yield* listShifts(schedule, fromMs, toMs));
        shiftsBySchedule.set(schedule, known);
        entries.push({ step: at + 1, schedule, shifts: known });
      }
    }
    for (const earlier of entries) {
      dutiesByEntry.push(entries.flatMap((later) => compareEntries(policy, earlier, later)));
      yield;
    }
  }
  return dutiesByEntry.flat().sort(ascending('startMs'));
}

function findOnlyPerson({ people }: EscalationStep): string | null {
  return people.length === 1 ? (people[0] ?? null) : null;
}

function compareEntries(policy: string, earlier: StepEntry, later: StepEntry): DoubleDuty[] {
  if (earlier.step >= later.step || earlier.schedule === later.schedule) return [];
  const schedules = [earlier.schedule, later.schedule].filter((schedule) => schedule !== null);
  const steps = [earlier.step, later.step] as const;
  return listOverlaps(earlier.shifts, later.shifts).flatMap(({ first: { person }, second, startMs, endMs }) =>
    person !== null && person === second.person ? [{ person, policy, steps, schedules, startMs, endMs }] : [],
  );
}

/** Returns a warning such as `carol is then in steps 1 and 2 of db`. */
export function describeDoubleDuty({ person, steps, policy }: DoubleDuty): string {
  return `${person} is then in steps ${steps.join(' and ')} of ${policy}`;
}
