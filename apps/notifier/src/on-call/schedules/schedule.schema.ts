import { toLocalMs } from '@tocsin/common/time/local-time';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { describeInvalidTime, parseWrittenTime, resolveTime, type WrittenTime } from '@tocsin/common/time/written-time';
import {
  custom,
  type Decoder,
  duration,
  list,
  listOrEmpty,
  object,
  optional,
  string,
  withDefault,
} from '@tocsin/config/decode';
import { quote } from '@tocsin/go/text/quote';
import { type TimeIntervals, getZone } from '../../suppression/time-intervals/time-interval';
import { location } from '../../suppression/time-intervals/time-interval.schema';
import { formatInZone, formatLocalTime, type Schedule } from './schedule';

/** A schedule as written in the file. Local times are as `toLocalMs` returns them. */
export interface ScheduleFields {
  /** The IANA time zone, or null for UTC. */
  readonly location: string | null;
  readonly rotations: readonly RotationFields[];
  readonly overrides: readonly { readonly person: string; readonly startMs: number; readonly endMs: number }[];
}

interface RotationFields {
  readonly people: readonly string[];
  readonly startLocalMs: number | null;
  readonly shiftMs: number;
  /** The names of the time intervals in which the rotation applies. Empty if it always applies. */
  readonly activeTimeIntervals: readonly string[];
}

const HOUR_MS = 3_600_000;
const WEEK_MS = 7 * 24 * HOUR_MS;

const time: Decoder<WrittenTime> = custom(
  string,
  (text, report) => parseWrittenTime(text) ?? report(describeInvalidTime(text)),
);

const rotation = custom(
  object({
    people: list(string),
    start: optional(time),
    shift: withDefault(duration, WEEK_MS),
    active_time_intervals: listOrEmpty(string),
  }),
  ({ people, start, shift, active_time_intervals }, report) => {
    if (people.length === 0) return report('the rotation has no people', ['people']);
    if (people.length > 1 && start === undefined) {
      return report(
        `"start" is missing: when the first shift of ${quote(people[0] ?? '')} begins, such as "2026-12-21 09:00"`,
      );
    }
    if (shift < HOUR_MS) return report('expected at least 1h', ['shift']);
    return { people, start, shiftMs: shift, activeTimeIntervals: active_time_intervals };
  },
);

/** A schedule of the on-call file. */
export const schedule: Decoder<ScheduleFields> = custom(
  object({
    location: optional(location),
    rotations: list(rotation),
    overrides: listOrEmpty(object({ person: string, start: time, end: time })),
  }),
  ({ location: name = null, ...written }, report) => {
    if (written.rotations.length === 0) return report('the schedule has no rotations', ['rotations']);
    const zone = getZone(name);
    const rotations = written.rotations.map(({ start, ...others }) => {
      const startLocalMs = start?.hasOffset ? toLocalMs(start.ms, zone) : (start?.ms ?? null);
      return { ...others, startLocalMs };
    });
    const overrides = written.overrides.map(({ person, start, end }) => ({
      person,
      startMs: resolveTime(start, zone),
      endMs: resolveTime(end, zone),
    }));
    for (const [at, { startMs, endMs }] of overrides.entries()) {
      if (endMs <= startMs) report('the override ends before it starts', ['overrides', at, 'end']);
    }
    return { location: name, rotations, overrides };
  },
);

/** Builds a schedule from its settings. `intervals` must contain every time interval that the rotations refer to. */
export function compileSchedule(name: string, fields: ScheduleFields, intervals: TimeIntervals): Schedule {
  const zone = getZone(fields.location);
  return {
    name,
    zone,
    rotations: fields.rotations.map(({ people, startLocalMs, shiftMs, activeTimeIntervals: names }) => ({
      people,
      startLocalMs,
      shiftMs,
      active: names.length === 0 ? null : names.flatMap((one) => intervals.get(one) ?? []),
    })),
    overrides: fields.overrides,
  };
}

/** Returns the schedule as the status API shows it. */
export function toScheduleView({ location: name, rotations, overrides }: ScheduleFields) {
  return {
    ...(name !== null && { location: name }),
    rotations: rotations.map(({ people, startLocalMs, shiftMs, activeTimeIntervals }) => ({
      people,
      ...(startLocalMs !== null && { start: formatLocalTime(startLocalMs) }),
      shift: formatPrometheusDuration(shiftMs),
      ...(activeTimeIntervals.length > 0 && { active_time_intervals: activeTimeIntervals }),
    })),
    ...(overrides.length > 0 && {
      overrides: overrides.map(({ person, startMs, endMs }) => ({
        person,
        start: formatInZone(startMs, getZone(name)),
        end: formatInZone(endMs, getZone(name)),
      })),
    }),
  };
}
