import { loadZone, type Zone } from '@tocsin/go/time/zone';
import { containsTime } from '../time-intervals/contains-time';
import type { Range, TimeInterval } from '../time-intervals/time-interval';
import { instantOf, localMsAt } from './local-time';

/** People who take turns. */
export interface Rotation {
  readonly people: readonly string[];
  /** When the first person's first shift begins, as local time: see `localMsAt`. Nobody is on call before. Null: long ago. */
  readonly startLocalMs: number | null;
  /** In local time: a shift of a day ends at the same time of day, also when the clocks change. */
  readonly shiftMs: number;
  /** It applies only while one of these contains the time. Null: always. */
  readonly active: readonly TimeInterval[] | null;
}

/** Whose turn it is. Null: the rotation does not apply. */
export function personAt(rotation: Rotation, zone: Zone, atMs: number): string | null {
  const { people, active } = rotation;
  const shift = shiftsBefore(rotation, zone, atMs);
  if (shift < 0 || active?.some((interval) => containsTime(interval, atMs)) === false) return null;
  return people[turnsBefore(rotation, zone, shift) % people.length] ?? null;
}

/** The number of shifts that have ended. Negative: the first one has not begun. */
function shiftsBefore({ startLocalMs, shiftMs }: Rotation, zone: Zone, atMs: number): number {
  if (startLocalMs === null) return 0;
  const endOf = (count: number): number => instantOf(startLocalMs + count * shiftMs, zone);
  const count = Math.floor((localMsAt(atMs, zone) - startLocalMs) / shiftMs);
  // In the hours around a change of the clocks, some local times come twice or never.
  if (endOf(count + 1) <= atMs) return count + 1;
  return endOf(count) > atMs ? count - 1 : count;
}

/** The last result for each rotation. Counting from the start can take 50 ms, and every flush needs the number. */
const counted = new WeakMap<Rotation, { readonly shift: number; readonly turns: number }>();

/** The number of turns before a shift. A shift in which the rotation never applies is nobody's turn. */
function turnsBefore(rotation: Rotation, zone: Zone, shift: number): number {
  const { people, startLocalMs, shiftMs, active } = rotation;
  if (people.length === 1 || startLocalMs === null || active === null) return shift;
  const isTurn = (at: number): boolean => {
    const startMs = startLocalMs + at * shiftMs;
    return active.some((interval) => appliesBetween(interval, startMs, startMs + shiftMs, zone));
  };
  let { shift: at, turns } = counted.get(rotation) ?? { shift: 0, turns: 0 };
  for (; at < shift; at++) if (isTurn(at)) turns++;
  for (; at > shift; at--) if (isTurn(at - 1)) turns--;
  counted.set(rotation, { shift, turns });
  return turns;
}

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const ALL_DAY: readonly Range[] = [{ begin: 0, end: 24 * 60 }];

/** Whether the interval contains a time between two local times of the zone. */
function appliesBetween(interval: TimeInterval, startMs: number, endMs: number, zone: Zone): boolean {
  const aheadMs = clocksAheadMs(interval.location, zone, startMs);
  const [fromMs, toMs] = [startMs + aheadMs, endMs + aheadMs];
  // Local times are compared as if they were in UTC, which is much faster.
  const local = { ...interval, location: null };
  for (let dayMs = Math.floor(fromMs / DAY_MS) * DAY_MS; dayMs < toMs; dayMs += DAY_MS) {
    for (const { begin, end } of interval.times ?? ALL_DAY) {
      const atMs = Math.max(fromMs, dayMs + begin * MINUTE_MS);
      if (atMs < Math.min(toMs, dayMs + end * MINUTE_MS) && containsTime(local, atMs)) return true;
    }
  }
  return false;
}

/** How far the clocks of a location are ahead of those of the zone, at noon of that day: no clocks are changed then. */
function clocksAheadMs(location: string | null, zone: Zone, localMs: number): number {
  const other = loadZone(location ?? '');
  if (!other.ok || other.zone === zone) return 0;
  const noonMs = (Math.floor(localMs / DAY_MS) + 0.5) * DAY_MS;
  return localMsAt(instantOf(noonMs, zone), other.zone) - noonMs;
}
