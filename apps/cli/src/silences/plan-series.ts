import { type PostableSilence, REPEAT, REPEAT_LOCATION } from '@tocsin/api/silences';
import { findCronWarning } from '@tocsin/common/time/cron-schedule';
import { parseRecurrence } from '@tocsin/common/time/recurrence';
import { formatTime } from '@tocsin/go/time/format-time';
import { instantFromMs } from '@tocsin/go/time/instant';
import { localZone } from '@tocsin/go/time/zone';
import { UsageError } from '../command-line/command';
import { formatPeriod } from './silences';

const PRINTED_OCCURRENCES = 3;

/** What `tocsin silence add` posts and prints for a recurring silence. */
export interface NewSeries {
  readonly first: PostableSilence;
  /** Lines with the occurrence that is under way, if any, and the next three. */
  readonly summary: string;
  readonly warning: string | null;
}

/**
 * Plans the series of a silence with a schedule. Throws a `UsageError` if the schedule is invalid or over.
 *
 * With `followsSchedule`, the first occurrence is the scheduled one that is under way or next, but not before the
 * silence's start if `hasStart`. Otherwise the silence itself is the first occurrence, as with amtool.
 */
export function planSeries(
  silence: PostableSilence,
  followsSchedule: boolean,
  hasStart: boolean,
  nowMs: number,
): NewSeries {
  const { annotations = {} } = silence;
  const parsed = parseRecurrence(annotations);
  if (!parsed.ok) throw new UsageError(`invalid schedule (${parsed.annotation}): ${parsed.error}`);
  const { recurrence } = parsed;
  const postedMs = Date.parse(silence.startsAt);
  const lengthMs = Date.parse(silence.endsAt) - postedMs;
  const earliestMs = hasStart ? postedMs : -Infinity;
  const startMs = followsSchedule ? recurrence.findFirstStartMs(lengthMs, nowMs, earliestMs) : postedMs;
  if (startMs === null) throw new UsageError('no occurrence begins before --until; use a later time');

  const location = annotations[REPEAT_LOCATION] ?? 'UTC';
  const format = (ms: number): string => formatTime(instantFromMs(ms, localZone(location)), 'Mon 2006-01-02 15:04');
  const starts = [startMs, ...recurrence.listStarts(Math.max(startMs, nowMs), PRINTED_OCCURRENCES)];
  const coming = starts.filter((ms) => ms > nowMs).slice(0, PRINTED_OCCURRENCES);
  const lines = [
    ...(startMs <= nowMs ? [`Active now, until ${format(startMs + lengthMs)} ${location}.`] : []),
    coming.length === 0 ? 'There are no further occurrences.' : `Next occurrences (${location}):`,
    ...coming.map((ms) => `  ${format(ms)} to ${format(ms + lengthMs)}`),
  ];
  return {
    first: { ...silence, ...formatPeriod(startMs, startMs + lengthMs) },
    summary: `${lines.join('\n')}\n`,
    warning: findCronWarning(annotations[REPEAT] ?? ''),
  };
}
