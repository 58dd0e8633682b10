import { countUpTo } from '@tocsin/common/collections';

/** A period in which the same person is on call. Times are epoch ms, and the end is exclusive. */
export interface Shift {
  /** Null if no one is on call. */
  readonly person: string | null;
  readonly startMs: number;
  readonly endMs: number;
  /** The ID of the live override that put `person` on call. Absent if the on-call file did. */
  readonly override?: string;
}

/** Who is on call, and why. */
export type Duty = Pick<Shift, 'person' | 'override'>;

/** Returns whether the same person is on call for the same reason. */
export function isSameDuty(a: Duty, b: Duty): boolean {
  return a.person === b.person && a.override === b.override;
}

/** Joins neighbors that have the same duty. `shifts` must be consecutive. */
export function joinShifts(shifts: readonly Shift[]): Shift[] {
  const joined: Shift[] = [];
  for (const shift of shifts) {
    const last = joined.at(-1);
    if (last !== undefined && isSameDuty(last, shift)) joined[joined.length - 1] = { ...last, endMs: shift.endMs };
    else joined.push(shift);
  }
  return joined;
}

/** Joins neighbors that have the same person, whether or not an override put that person on call. */
export function joinShiftsByPerson(shifts: readonly Shift[]): Shift[] {
  return joinShifts(shifts.map(({ person, startMs, endMs }) => ({ person, startMs, endMs })));
}

/** A period in which each of two lists has a single shift. */
interface ShiftOverlap {
  readonly startMs: number;
  readonly endMs: number;
  readonly first: Shift;
  readonly second: Shift;
}

/** Returns where the shifts of two ordered lists overlap, in order. */
export function listOverlaps(firsts: readonly Shift[], seconds: readonly Shift[]): ShiftOverlap[] {
  const overlaps: ShiftOverlap[] = [];
  let atFirst = 0;
  let atSecond = 0;
  for (;;) {
    const first = firsts[atFirst];
    const second = seconds[atSecond];
    if (first === undefined || second === undefined) return overlaps;
    const startMs = Math.max(first.startMs, second.startMs);
    const endMs = Math.min(first.endMs, second.endMs);
    if (startMs < endMs) overlaps.push({ startMs, endMs, first, second });
    if (first.endMs === endMs) atFirst++;
    else atSecond++;
  }
}

/** Returns the index of the first shift that ends after `atMs`, or the length of the list if there is none. */
export function findShiftIndex(shifts: readonly Shift[], atMs: number): number {
  return countUpTo(shifts, atMs, ({ endMs }) => endMs);
}
