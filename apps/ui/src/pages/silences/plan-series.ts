import type { Labels } from '@tocsin/api/labels';
import { omitSchedule, type PostableSilence } from '@tocsin/api/silences';
import { parseRecurrence } from '@tocsin/common/time/recurrence';
import { type Result, toFailure } from '@tocsin/go/failure';
import { toSentence } from '../../components/texts';
import type { Period } from '../../features/graph/chart-data';
import { Occurrences } from './occurrences';
import { getLengthMs, type Repeat, toCron, toScheduleAnnotations } from './repeat';
import { type Draft, toPostableSilence, withoutUntilResolved } from './silence-draft';

/** The series that the silence form would save. `error` is a sentence. */
export type PlannedSeries = Result<{ first: Period; occurrences: Occurrences; schedule: Labels }>;

/**
 * Validates the form's schedule, and finds its first occurrence. A new series may begin with one that is under way. An
 * edited one continues with the next, or keeps its pending start if its times haven't changed, so that a skip stays.
 */
export function planSeries(
  repeat: Repeat,
  { id, pending }: Pick<Draft, 'id' | 'pending'>,
  nowMs: number,
): PlannedSeries {
  const lengthMs = getLengthMs(repeat);
  if (lengthMs === null) {
    const error = repeat.kind === 'cron' ? 'Expected a duration such as 2h or 1d.' : 'Enter two different times.';
    return { ok: false, error };
  }
  if (repeat.kind === 'weekly' && repeat.weekdays.length === 0) return toFailure('Select at least one day.');
  const isUnchanged = pending !== undefined && hasSameTimes(pending.repeat, repeat);
  // The stored spelling stays, so that `tocsin silence apply` sees no change to the schedule.
  const schedule = toScheduleAnnotations(isUnchanged ? { ...repeat, kind: 'cron', cron: pending.repeat.cron } : repeat);
  const parsed = parseRecurrence(schedule);
  if (!parsed.ok) return toFailure(toSentence(parsed.error));
  const { recurrence } = parsed;
  const scheduledMs = recurrence.findFirstStartMs(id === null ? lengthMs : 0, nowMs);
  const startMs = isUnchanged ? pending.startMs : scheduledMs;
  if (startMs === null || startMs > recurrence.untilMs) {
    return toFailure('No occurrence begins before the last date.');
  }
  const overlap = recurrence.checkLength(lengthMs, Math.max(startMs, nowMs));
  if (overlap !== null) return toFailure(toSentence(overlap));
  const first = { startMs, endMs: startMs + lengthMs };
  return { ok: true, first, occurrences: new Occurrences(first, recurrence), schedule };
}

function hasSameTimes(a: Repeat, b: Repeat): boolean {
  return toCron(a) === toCron(b) && a.location === b.location;
}

/** Returns the first occurrence of the series, as the API takes it. */
export function toPostableSeries(draft: Draft, { first, schedule }: PlannedSeries & { ok: true }): PostableSilence {
  const annotations = { ...omitSchedule(withoutUntilResolved(draft.annotations)), ...schedule };
  const end = { kind: 'at', ms: first.endMs } as const;
  return toPostableSilence({ ...draft, startsAt: first.startMs, end, annotations }, first.startMs);
}
