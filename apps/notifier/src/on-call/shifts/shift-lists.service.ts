import { Injectable } from '@nestjs/common';
import type * as api from '@tocsin/api/receivers';
import { unique } from '@tocsin/common/collections';
import { Clock } from '@tocsin/common/time/clock';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { toIanaName } from '@tocsin/go/time/zone';
import { streamJsonArray, streamJsonObject } from '@tocsin/http/requests/json-text';
import { badRequest } from '@tocsin/http/server/http.errors';
import { ActiveOnCall } from '../active-on-call';
import { findShift, type Schedule } from '../schedules/schedule';
import { type Period, type ScheduleShifts, SchedulesService } from './schedules.service';

const WEEK_MS = 7 * 24 * 3_600_000;
export const DEFAULT_WEEKS = 4;
/** How far ahead shifts can be listed. That covers every override. */
const MAX_AHEAD_MS = 63 * WEEK_MS;

/** The period to list. Each time is a function that returns epoch ms, because a local time depends on the schedule. */
interface ShiftsQuery {
  /** Null for now. */
  readonly from: ((schedule: Schedule) => number) | null;
  /** Null for `weeks` after `from` or now, whichever is later. */
  readonly until: ((schedule: Schedule) => number) | null;
  /** Null for `DEFAULT_WEEKS`. */
  readonly weeks: number | null;
}

/** Lists the shifts of all schedules for the API. */
@Injectable()
export class ShiftListsService {
  constructor(
    private readonly active: ActiveOnCall,
    private readonly shifts: SchedulesService,
    private readonly clock: Clock,
  ) {}

  /** Returns the JSON of `Schedules` in pieces. Throws a 400 if the period is empty or too far ahead. */
  async stream(query: ShiftsQuery): Promise<Generator<string>> {
    const nowMs = this.clock.nowMs();
    const getPeriod = (schedule: Schedule): Period => resolvePeriod(query, schedule, nowMs);
    const listed = await this.shifts.list(this.active.config.schedules, getPeriod, nowMs);
    // A year can have hundreds of thousands of shifts, so the response is streamed.
    const schedules = streamJsonArray(listed, (one) =>
      streamSchedule(one, getPeriod(one.schedule), query.until === null, nowMs),
    );
    return streamJsonObject({}, 'schedules', schedules);
  }
}

/** Returns the period that a query asks for. Throws a 400 if it is empty or too far ahead. */
function resolvePeriod(query: ShiftsQuery, schedule: Schedule, nowMs: number): Period {
  const fromMs = query.from?.(schedule) ?? nowMs;
  const toMs = query.until?.(schedule) ?? Math.max(fromMs, nowMs) + (query.weeks ?? DEFAULT_WEEKS) * WEEK_MS;
  if (toMs <= fromMs) throw badRequest('parameter until: expected a time after from, which defaults to now');
  if (toMs > nowMs + MAX_AHEAD_MS) throw badRequest('shifts can be listed for at most a year from now');
  return { fromMs, toMs };
}

/** Clips the shifts to the period. With `isOpenEnded`, the shift that reaches the end of the period has no `until`. */
function streamSchedule(
  { schedule, shifts }: ScheduleShifts,
  { fromMs, toMs }: Period,
  isOpenEnded: boolean,
  nowMs: number,
): Generator<string> {
  const sinceMs = findShift(schedule, nowMs).startMs;
  const fields: Omit<api.Schedule, 'shifts'> = {
    name: schedule.name,
    location: toIanaName(schedule.zone),
    people: unique(schedule.rotations.flatMap(({ people }) => people)),
    ...(sinceMs !== -Infinity && { currentSince: formatRfc3339Millis(sinceMs) }),
  };
  const shiftsJson = streamJsonArray(shifts, ({ person, startMs, endMs, override }) =>
    JSON.stringify({
      person,
      from: formatRfc3339Millis(Math.max(startMs, fromMs)),
      until: isOpenEnded && endMs >= toMs ? null : formatRfc3339Millis(Math.min(endMs, toMs)),
      ...(override !== undefined && { override }),
    } satisfies api.Shift),
  );
  return streamJsonObject(fields, 'shifts', shiftsJson);
}
