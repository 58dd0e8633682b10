import { runToCompletion } from '@tocsin/common/time/slices';
import { DAY_MS } from '@tocsin/common/time/units';
import { toIanaName } from '@tocsin/go/time/zone';
import { findPersonOnCall, findShift, listShifts, type Schedule } from '../../on-call/schedules/schedule';
import type { LiveOverride } from '../../on-call/shifts/live-override';
import { type Sentence, sentence } from './sentence';

/** Someone who has mixed up dates or time zones expects a handoff up to this long before or after the real one. */
const MIX_UP_MS = DAY_MS;

/**
 * Says why the person who is on call in a schedule at `nowMs` is on call, such as `on call in schedule db until 14:00`.
 * Someone must be on call then.
 */
export function describeShift(schedule: Schedule, liveOverrides: readonly LiveOverride[], nowMs: number): Sentence {
  const why = describeOverride(schedule, liveOverrides, nowMs) ?? describeRotationShift(schedule, nowMs);
  return sentence`on call in schedule ${schedule.name}${why}`;
}

/** Returns null unless an override has put the person on call. */
function describeOverride(schedule: Schedule, liveOverrides: readonly LiveOverride[], nowMs: number): Sentence | null {
  const [shift] = runToCompletion(listShifts(schedule, nowMs, nowMs + 1));
  const live = liveOverrides.find(({ id }) => id === shift?.override);
  const override = live ?? schedule.overrides.find(({ startMs, endMs }) => startMs <= nowMs && nowMs < endMs);
  if (override === undefined || override.person !== shift?.person) return null;
  const others = schedule.liveOverrides?.filter(({ id }) => id !== live?.id) ?? [];
  const replaced = findPersonOnCall({ ...schedule, liveOverrides: others, ...(!live && { overrides: [] }) }, nowMs);
  const instead = replaced === null || replaced === override.person ? '' : ` instead of ${replaced}`;
  const origin = live === undefined ? 'in the on-call file' : `that ${live.by} made`;
  return sentence`${instead} until ${{ atMs: override.endMs }}, because of an override ${origin}`;
}

/** Says when the shift ends, or else what someone who expected another person has probably overlooked. */
function describeRotationShift(schedule: Schedule, nowMs: number): Sentence {
  const { person, startMs, endMs } = findShift(schedule, nowMs);
  const isRecent = nowMs - startMs <= MIX_UP_MS;
  const isEndingSoon = endMs - nowMs <= MIX_UP_MS;
  const overrides = [...schedule.overrides, ...(schedule.liveOverrides ?? [])];
  const ended = isRecent ? overrides.find((one) => one.endMs === startMs && one.person !== person) : undefined;
  if (ended !== undefined) return sentence` since the override for ${ended.person} ended at ${{ atMs: startMs }}`;
  const next = isEndingSoon ? overrides.find((one) => one.startMs === endMs && one.person !== person) : undefined;
  if (next !== undefined) return sentence` until the override for ${next.person} starts at ${{ atMs: endMs }}`;
  const zone = `, with handoffs in ${toIanaName(schedule.zone)}`;
  if (isEndingSoon) return sentence` until ${{ atMs: endMs }}${zone}`;
  return isRecent ? sentence` since ${{ atMs: startMs }}${zone}` : [];
}
