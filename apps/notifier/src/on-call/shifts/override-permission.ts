import { sumBy } from '@tocsin/common/collections';
import type { Identity } from '@tocsin/http/server/access/identity';
import { listSchedulePeople, type Schedule } from '../schedules/schedule';
import type { LiveOverride } from './live-override';
import type { OverridePlan, ShiftChange } from './plan-overrides';

/** The part of an identity that decides which shifts it may change. */
export type ShiftRights = Pick<Identity, 'person' | 'only'>;

/**
 * Returns the first of `schedules` in which `only` forbids the plan, or null if there is none.
 *
 * Anyone who takes a shift gets the pages of that schedule's team. A limited responder may therefore only give away
 * their own shifts, and change the schedules that name them in the on-call file.
 */
export function findForeignSchedule(
  { person, only }: ShiftRights,
  { rows, changes }: Pick<OverridePlan, 'rows' | 'changes'>,
  schedules: readonly Schedule[],
): Schedule | null {
  if (only === null) return null;
  const isAllowed = (schedule: Schedule): boolean => {
    if (person !== null && listSchedulePeople(schedule).includes(person)) return true;
    const changed = changes.filter((change) => change.schedule.name === schedule.name);
    if (changed.some(({ insteadOf }) => person === null || insteadOf !== person)) return false;
    // Where an override changes nothing now, it can take effect later, for example when another one is expired.
    return rows.every((row) => !mayChangeOthersShifts(row, schedule, person) || isFilledBy(changed, row));
  };
  return schedules.find((schedule) => !isAllowed(schedule)) ?? null;
}

/** Returns whether an override could replace someone other than `person` in a schedule. */
function mayChangeOthersShifts(override: LiveOverride, schedule: Schedule, person: string | null): boolean {
  const { insteadOf } = override;
  if (person !== null && insteadOf === person) return false;
  if (override.schedule !== null) return override.schedule === schedule.name;
  return insteadOf === null || listSchedulePeople(schedule).includes(insteadOf);
}

/** Returns whether there are changes, and they fill all the time that an override has left. They must not overlap. */
function isFilledBy(changes: readonly ShiftChange[], { startMs, endMs, changedAtMs }: LiveOverride): boolean {
  const overlapsMs = changes.map((change) => Math.min(change.endMs, endMs) - Math.max(change.startMs, startMs));
  const filledMs = sumBy(overlapsMs, (ms) => Math.max(ms, 0));
  return changes.length > 0 && filledMs >= endMs - Math.max(startMs, changedAtMs);
}
