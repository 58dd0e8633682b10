import { getSeriesKey, hasSchedule, type Silence } from '@tocsin/api/silences';
import { ProgressCheck } from '@tocsin/common/time/progress';
import { parseRecurrence, type Recurrence } from '@tocsin/common/time/recurrence';
import type { Period } from '../../features/graph/chart-data';
import { getSilenceState } from './filter-silences';
import { formatDay, WHOLE_DAY } from '../../time/days';

export function getPeriod({ startsAt, endsAt }: Pick<Silence, 'startsAt' | 'endsAt'>): Period {
  return { startMs: Date.parse(startsAt), endMs: Date.parse(endsAt) };
}

/** The times of a recurring silence, beginning with one of its occurrences. */
export class Occurrences {
  constructor(
    private readonly first: Period,
    private readonly recurrence: Recurrence,
  ) {}

  /** Returns the first `count` occurrences, or fewer if the series ends. */
  list(count: number): Period[] {
    return [this.first, ...this.recurrence.listStarts(this.first.startMs, count - 1).map((ms) => this.toPeriod(ms))];
  }

  /** Returns the occurrences that begin before `untilMs`, except those within `gapMs` of the previous one returned. */
  sample(untilMs: number, gapMs: number): Period[] {
    const periods: Period[] = [];
    const progress = new ProgressCheck('the schedule of a recurring silence');
    let startMs: number | null = this.first.startMs;
    while (startMs !== null && startMs < untilMs) {
      progress.step(startMs);
      periods.push(this.toPeriod(startMs));
      startMs = this.recurrence.findStartMs(startMs + gapMs - 1);
    }
    return periods;
  }

  /** Returns the last `count` scheduled times that began before `nowMs`, latest first. */
  listPast(count: number, nowMs: number): Period[] {
    const beforeMs = Math.min(nowMs, this.first.startMs);
    return this.recurrence.listPastStarts(beforeMs, count).map((ms) => this.toPeriod(ms));
  }

  private toPeriod(startMs: number): Period {
    return { startMs, endMs: startMs + this.first.endMs - this.first.startMs };
  }
}

/** Returns the occurrences from a pending silence on. Null if it has no valid schedule. */
export function readOccurrences(silence: Silence): Occurrences | null {
  const parsed = hasSchedule(silence) ? parseRecurrence(silence.annotations ?? {}) : null;
  return parsed?.ok ? new Occurrences(getPeriod(silence), parsed.recurrence) : null;
}

/** Returns the pending occurrence of each series, by the series' key. */
export function findHeads(silences: Iterable<Silence>, nowMs: number): ReadonlyMap<string, Silence> {
  const heads = [...silences].filter((one) => hasSchedule(one) && getSilenceState(one, nowMs) === 'pending');
  return new Map(heads.map((head) => [getSeriesKey(head.id), head]));
}

/** Keeps the first silence of each series, so that a series is one row. Drops a series that is already in `shown`. */
export function keepOnePerSeries(silences: readonly Silence[], shown: readonly Silence[]): Silence[] {
  const keys = new Set(shown.map(({ id }) => getSeriesKey(id)));
  return silences.filter(({ id }) => {
    const isFirst = !keys.has(getSeriesKey(id));
    keys.add(getSeriesKey(id));
    return isFirst;
  });
}

/** Formats a period in an IANA time zone, such as `Thu 28 Jan 02:00 to 04:00`. */
export function formatPeriod({ startMs, endMs }: Period, timeZone: string): string {
  const toDay = (ms: number): string => formatDay(ms, 'browser', { ...WHOLE_DAY, timeZone });
  const clock = new Intl.DateTimeFormat(undefined, { timeZone, hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
  const endDay = endMs - startMs < 86_400_000 ? '' : `${toDay(endMs)} `;
  return `${toDay(startMs)} ${clock.format(startMs)} to ${endDay}${clock.format(endMs)}`;
}

/** Returns the calendar day of a time in an IANA time zone, as the number of days since 1970. */
export function toDayNumber(ms: number, timeZone: string): number {
  // The Swedish locale formats dates as ISO 8601 does.
  return Date.parse(new Date(ms).toLocaleDateString('sv', { timeZone })) / 86_400_000;
}
