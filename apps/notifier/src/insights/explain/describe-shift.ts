import { runToCompletion } from '@tocsin/common/time/slices';
import { DAY_MS } from '@tocsin/common/time/units';
import { toIanaName } from '@tocsin/go/time/zone';
import { findPersonOnCall, findShift, listShifts, type Schedule } from '../../on-call/schedules/schedule';
import type { LiveOverride } from '../../on-call/shifts/live-override';
import { type Sentence, sentence } from './sentence';

/** Someone who has mixed up dates or time zones expects a handoff up to this long before or after the real one. */
const MIX_UP_MS = DAY_MS;

/** Why a person is on call in a schedule. */
export interface ShiftText {
  /** Continues "on call in schedule db", as in ` until 14:00`. It may be empty. */
  readonly period: Sentence;
  /** Continues "alice was paged". Present only if an override may have made someone expect another person. */
  readonly cause?: Sentence;
}

/** Says why the person who is on call in a schedule at `nowMs` is on call. Someone must be on call then. */
export function describeShift(schedule: Schedule, liveOverrides: readonly LiveOverride[], nowMs: number): ShiftText {
  return describeOverride(schedule, liveOverrides, nowMs) ?? describeRotationShift(schedule, nowMs);
}

/** Returns null unless an override has put the person on call. */
function describeOverride(schedule: Schedule, liveOverrides: readonly LiveOverride[], nowMs: number): ShiftText | null {
  const [shift] = runToCompletion(listShifts(schedule, nowMs, nowMs + 1));
  const live = liveOverrides.find(({ id }) => id === shift?.override);
  const override = live ?? schedule.overrides.find(({ startMs, endMs }) => startMs <= nowMs && nowMs < endMs);
  if (override === undefined || override.person !== shift?.person) return null;
  const others = schedule.liveOverrides?.filter(({ id }) => id !== live?.id) ?? [];
  const replaced = findPersonOnCall({ ...schedule, liveOverrides: others, ...(!live && { overrides: [] }) }, nowMs);
  const instead = replaced === null || replaced === override.person ? '' : ` instead of ${replaced}`;
  const origin = live === undefined ? 'in the on-call file' : `that ${live.by} made`;
  const why = `, because of an override ${origin}`;
  return { period: sentence`${instead} until ${{ atMs: override.endMs }}${why}`, cause: [`${instead}${why}`] };
}

/** Says when the shift ends, or else what someone who expected another person has probably overlooked. */
function describeRotationShift(schedule: Schedule, nowMs: number): ShiftText {
  const { person, startMs, endMs } = findShift(schedule, nowMs);
  const isRecent = nowMs - startMs <= MIX_UP_MS;
  const isEndingSoon = endMs - nowMs <= MIX_UP_MS;
  const overrides = [...schedule.overrides, ...(schedule.liveOverrides ?? [])];
  const ended = isRecent ? overrides.find((one) => one.endMs === startMs && one.person !== person) : undefined;
  if (ended !== undefined) {
    const change = sentence`the override for ${ended.person} ended at ${{ atMs: startMs }}`;
    return { period: sentence` since ${change}`, cause: sentence`, because ${change}` };
  }
  const next = isEndingSoon ? overrides.find((one) => one.startMs === endMs && one.person !== person) : undefined;
  if (next !== undefined) {
    const change = sentence`the override for ${next.person} starts at ${{ atMs: endMs }}`;
    return { period: sentence` until ${change}`, cause: sentence`, because ${change}` };
  }
  const zone = `, with handoffs in ${toIanaName(schedule.zone)}`;
  if (isEndingSoon) return { period: sentence` until ${{ atMs: endMs }}${zone}` };
  return { period: isRecent ? sentence` since ${{ atMs: startMs }}${zone}` : [] };
}
