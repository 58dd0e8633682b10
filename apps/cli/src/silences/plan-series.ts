import { type PostableSilence, REPEAT, REPEAT_LOCATION } from '@tocsin/api/silences';
import { findCronWarning } from '@tocsin/common/time/cron-schedule';
import { parseRecurrence } from '@tocsin/common/time/recurrence';
import { localZone } from '@tocsin/go/time/zone';
import { UsageError } from '../command-line/command';
import { formatInLayout } from '../command-line/local-time';
import { toLines } from '../command-line/text-output';
import { formatPeriod } from './silences';

const PRINTED_OCCURRENCES = 3;

/** What `tocsin silence add` posts and prints for a recurring silence. */
interface NewSeries {
  readonly first: PostableSilence;
  /** Lines with the occurrence that is under way, if any, and the next three. */
  readonly summary: string;
  readonly warning: string | null;
}

/** How the command line chooses the first occurrence of a series. */
interface FirstOccurrence {
  /**
   * If true, it is the scheduled occurrence that is under way or next. If false, the silence itself is the first
   * occurrence, as with amtool.
   */
  readonly followsSchedule: boolean;
  /** Whether the user gave `--start`, before which no occurrence may begin. */
  readonly hasStart: boolean;
}

/** Plans the series of a silence with a schedule. Throws a `UsageError` if the schedule is invalid or over. */
export function planSeries(
  silence: PostableSilence,
  { followsSchedule, hasStart }: FirstOccurrence,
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

  const starts = [startMs, ...recurrence.listStarts(Math.max(startMs, nowMs), PRINTED_OCCURRENCES)];
  return {
    first: { ...silence, ...formatPeriod(startMs, startMs + lengthMs) },
    summary: describeOccurrences(starts, lengthMs, annotations[REPEAT_LOCATION] ?? 'UTC', nowMs),
    warning: findCronWarning(annotations[REPEAT] ?? ''),
  };
}

/** `starts` are epoch ms in ascending order. Times are shown in the time zone `location`. */
function describeOccurrences(starts: readonly number[], lengthMs: number, location: string, nowMs: number): string {
  const format = (ms: number): string => formatInLayout(ms, 'Mon 2006-01-02 15:04', localZone(location));
  const activeStartMs = starts.find((ms) => ms <= nowMs);
  const upcoming = starts.filter((ms) => ms > nowMs).slice(0, PRINTED_OCCURRENCES);
  const lines: string[] = [];
  if (activeStartMs !== undefined) lines.push(`Active now, until ${format(activeStartMs + lengthMs)} ${location}.`);
  lines.push(upcoming.length === 0 ? 'There are no further occurrences.' : `Next occurrences (${location}):`);
  for (const startMs of upcoming) lines.push(`  ${format(startMs)} to ${format(startMs + lengthMs)}`);
  return toLines(lines);
}
