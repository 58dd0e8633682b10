import type { Labels } from '@tocsin/api/labels';
import { REPEAT, REPEAT_LOCATION, REPEAT_UNTIL } from '@tocsin/api/silences';
import { parseRfc3339 } from '@tocsin/go/time/rfc3339';
import { checkCron, checkTimeZone, CronSchedule } from './cron-schedule';
import { ProgressCheck } from './progress';
import { formatPrometheusDuration } from './prometheus-duration';

/** How many occurrences `checkLength` looks at. */
const CHECKED_OCCURRENCES = 50;

/** When the occurrences of a recurring silence begin. All times are epoch ms. */
export class Recurrence {
  constructor(
    private readonly schedule: CronSchedule,
    /** No occurrence begins later. Infinity if the series has no end. */
    readonly untilMs: number,
  ) {}

  /** Returns the first start later than `afterMs`, or null if the series ends before then. */
  findStartMs(afterMs: number): number | null {
    const startMs = this.schedule.findNextMs(afterMs);
    return startMs !== null && startMs <= this.untilMs ? startMs : null;
  }

  /** Returns the first `count` starts later than `afterMs`, or fewer if the series ends. */
  listStarts(afterMs: number, count: number): number[] {
    const starts: number[] = [];
    const progress = new ProgressCheck('the schedule of a recurring silence');
    while (starts.length < count) {
      const startMs = this.findStartMs(starts.at(-1) ?? afterMs);
      if (startMs === null) break;
      progress.step(startMs);
      starts.push(startMs);
    }
    return starts;
  }

  /** Returns the last `count` scheduled times before `beforeMs`, latest first, even from before the series began. */
  listPastStarts(beforeMs: number, count: number): number[] {
    return this.schedule.listPrevious(beforeMs, count);
  }

  /**
   * Returns the start of the occurrence that is under way at `nowMs`, or else of the next one. Occurrences that begin
   * before `earliestMs` don't count. Null if there is none.
   */
  findFirstStartMs(lengthMs: number, nowMs: number, earliestMs = -Infinity): number | null {
    return this.findStartMs(Math.max(nowMs - lengthMs, earliestMs - 1));
  }

  /** Returns an error if one of the 50 occurrences after `afterMs` would last until the next begins, or else null. */
  checkLength(lengthMs: number, afterMs: number): string | null {
    const starts = this.listStarts(afterMs, CHECKED_OCCURRENCES + 1);
    const gaps = starts.slice(1).map((startMs, at) => startMs - (starts[at] ?? 0));
    const shortestMs = Math.min(...gaps);
    if (lengthMs < shortestMs) return null;
    const [length, shortest, example] = [lengthMs, shortestMs, shortestMs / 2].map(formatPrometheusDuration);
    return (
      `a silence of ${length} would never pause, because two occurrences begin only ${shortest} apart; ` +
      `repeat it less often, or use a shorter duration such as ${example}`
    );
  }
}

/** A recurrence, or an error and the name of the annotation that caused it. */
type ParsedRecurrence =
  | { readonly ok: true; readonly recurrence: Recurrence }
  | { readonly ok: false; readonly annotation: string; readonly error: string };

/** Reads the annotations of a recurring silence. Never throws; each error contains an example of a valid value. */
export function parseRecurrence(annotations: Labels): ParsedRecurrence {
  const { [REPEAT]: cron = '', [REPEAT_LOCATION]: location = 'UTC', [REPEAT_UNTIL]: until } = annotations;
  const cronError = checkCron(cron);
  if (cronError !== null) return { ok: false, annotation: REPEAT, error: cronError };
  const zoneError = checkTimeZone(location);
  if (zoneError !== null) return { ok: false, annotation: REPEAT_LOCATION, error: zoneError };
  const untilMs = until === undefined ? Infinity : parseTimeWithOffset(until);
  if (untilMs === null) {
    const error = `expected an RFC 3339 time such as "2027-12-31T00:00:00Z", got ${JSON.stringify(until)}`;
    return { ok: false, annotation: REPEAT_UNTIL, error };
  }
  return { ok: true, recurrence: new Recurrence(new CronSchedule(cron, location), untilMs) };
}

/**
 * Parses an RFC 3339 time into epoch ms, or returns null. Unlike Alertmanager's API, it requires the offset from UTC,
 * because a time without one would seem to be in the schedule's time zone.
 */
export function parseTimeWithOffset(text: string): number | null {
  const parsed = parseRfc3339(text);
  return parsed.ok && /(?:Z|[+-]\d\d:\d\d)$/.test(text) ? parsed.ms : null;
}
