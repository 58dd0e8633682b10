import type { Labels } from '@tocsin/api/labels';
import { REPEAT, REPEAT_LOCATION, REPEAT_UNTIL } from '@tocsin/api/silences';
import { splitCron } from '@tocsin/common/time/cron-schedule';
import { formatPrometheusDuration, parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { parseTimeWithOffset } from '@tocsin/common/time/recurrence';
import { DAY_MS, MINUTE_MS } from '@tocsin/common/time/units';
import { parseDateTimeInput, toIsoTime } from '../../time/format-time';

/** The names of the weekdays, by their number in cron. */
export const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'] as const;
export const MONDAY_FIRST = [1, 2, 3, 4, 5, 6, 0] as const;

/** The weeks of a month, by their suffix in cron's weekday field. */
export const WEEKS = { '#1': 'first', '#2': 'second', '#3': 'third', '#4': 'fourth', L: 'last' } as const;
export type Week = keyof typeof WEEKS;

/** The schedule in the silence form. It has the fields of every kind, so that trying another kind loses no input. */
export interface Repeat {
  readonly kind: 'daily' | 'weekdays' | 'weekly' | 'monthly' | 'cron';
  /** Times of day, such as `02:00`. If `to` is earlier than `from`, it is on the next day. Not used by `cron`. */
  readonly from: string;
  readonly to: string;
  /** 0 is Sunday. `monthly` uses only the first. */
  readonly weekdays: readonly number[];
  /** For `monthly`, the week of the weekday, or null to use `day`. */
  readonly week: Week | null;
  /** For `monthly`, a day from `1` to `31`, or `L` for the last. */
  readonly day: string;
  /** For `cron`, its five fields, and a length such as `2h`. */
  readonly cron: string;
  readonly duration: string;
  readonly location: string;
  /** No occurrence begins later. Epoch ms, or null if the series has no end. */
  readonly untilMs: number | null;
}

export const DEFAULT_REPEAT: Repeat = {
  kind: 'weekly',
  from: '02:00',
  to: '04:00',
  weekdays: [2],
  week: null,
  day: '1',
  cron: '0 2 * * tue',
  duration: '2h',
  location: 'UTC',
  untilMs: null,
};

const toCronDay = (weekday: number): string => (WEEKDAYS[weekday] ?? '').slice(0, 3).toLowerCase();
const toMs = (clock: string): number => parseDateTimeInput(`1970-01-01T${clock}`, 'utc') ?? NaN;
const toClock = (ms: number): string => toIsoTime(ms).slice(11, 16);

/** Returns the schedule as five cron fields, such as `0 2 * * tue`. */
export function toCron(repeat: Repeat): string {
  if (repeat.kind === 'cron') return repeat.cron.trim();
  const [hour, minute] = repeat.from.split(':').map(Number);
  return `${minute} ${hour} ${toDayFields(repeat)}`;
}

function toDayFields({ kind, weekdays, week, day }: Repeat): string {
  if (kind === 'daily') return '* * *';
  if (kind === 'weekdays') return '* * mon-fri';
  if (kind === 'weekly') return `* * ${weekdays.map(toCronDay).join(',')}`;
  if (week === null) return `${day} * *`;
  const [weekday = 0] = weekdays;
  return `* * ${week === 'L' ? weekday : toCronDay(weekday)}${week}`;
}

/** Returns the length of each occurrence, or null if the input is incomplete or the length is zero. */
export function getLengthMs({ kind, from, to, duration }: Repeat): number | null {
  if (kind !== 'cron') {
    const lengthMs = (toMs(to) - toMs(from) + DAY_MS) % DAY_MS;
    return lengthMs > 0 ? lengthMs : null;
  }
  const parsed = parsePrometheusDuration(duration.trim());
  return parsed.ok && parsed.ms > 0 ? parsed.ms : null;
}

/** Returns the annotations that make a silence repeat on this schedule. */
export function toScheduleAnnotations(repeat: Repeat): Labels {
  return {
    [REPEAT]: toCron(repeat),
    [REPEAT_LOCATION]: repeat.location,
    ...(repeat.untilMs !== null && { [REPEAT_UNTIL]: toIsoTime(repeat.untilMs) }),
  };
}

/** Changes the kind of a schedule. Switching to cron starts from the schedule that the other fields describe. */
export function withKind(repeat: Repeat, kind: Repeat['kind']): Repeat {
  const lengthMs = getLengthMs(repeat);
  if (kind !== 'cron' || lengthMs === null) return { ...repeat, kind };
  return { ...repeat, kind, cron: toCron(repeat), duration: formatPrometheusDuration(lengthMs) };
}

/** Reads a silence's schedule into the form. The kind is `cron` unless the other fields can express it. */
export function parseRepeat(annotations: Labels, lengthMs: number): Repeat {
  const { [REPEAT]: cron = '', [REPEAT_LOCATION]: location = 'UTC', [REPEAT_UNTIL]: until = '' } = annotations;
  const duration = formatPrometheusDuration(lengthMs);
  const repeat: Repeat = {
    ...DEFAULT_REPEAT,
    kind: 'cron',
    cron,
    duration,
    location,
    untilMs: parseTimeWithOffset(until),
  };
  const pattern = parsePattern(cron);
  if (pattern === null || lengthMs >= DAY_MS || lengthMs % MINUTE_MS !== 0) return repeat;
  return { ...repeat, ...pattern, to: toClock(toMs(pattern.from) + lengthMs) };
}

type Days = Pick<Repeat, 'kind'> & Partial<Pick<Repeat, 'weekdays' | 'week' | 'day'>>;

/** Returns null unless the schedule has one time of day, and days that the form has fields for. */
function parsePattern(cron: string): (Days & Pick<Repeat, 'from'>) | null {
  const [minute = '', hour = '', day = '', month, weekday = ''] = splitCron(cron);
  const from = `${hour.padStart(2, '0')}:${minute.padStart(2, '0')}`;
  if (!/^([01]\d|2[0-3]):[0-5]\d$/.test(from) || month !== '*') return null;
  const days = parseDays(day, weekday.toLowerCase());
  return days && { ...days, from };
}

function parseDays(day: string, weekday: string): Days | null {
  if (weekday === '*' && day === '*') return { kind: 'daily' };
  if (weekday === '*') return /^([1-9]\d?|L)$/.test(day) ? { kind: 'monthly', week: null, day } : null;
  if (day !== '*') return null;
  if (weekday === 'mon-fri' || weekday === '1-5') return { kind: 'weekdays' };
  const week = (Object.keys(WEEKS) as Week[]).find((suffix) => weekday.endsWith(suffix.toLowerCase()));
  const names = week === undefined ? weekday.split(',') : [weekday.slice(0, -week.length)];
  const weekdays = names.map((name) =>
    /^[0-7]$/.test(name) ? Number(name) % 7 : WEEKDAYS.findIndex((_, at) => toCronDay(at) === name),
  );
  if (weekdays.includes(-1)) return null;
  return week === undefined ? { kind: 'weekly', weekdays } : { kind: 'monthly', weekdays, week };
}

/** Describes a silence's schedule, such as `every Tuesday 02:00 Europe/Berlin`. */
export function describeSchedule(annotations: Labels = {}): string {
  const { [REPEAT]: cron = '', [REPEAT_LOCATION]: location = 'UTC' } = annotations;
  const pattern = parsePattern(cron);
  if (pattern === null) return `cron ${cron} ${location}`;
  return `every ${describeDays(pattern)} ${pattern.from} ${location}`;
}

function describeDays({ kind, weekdays = [], week = null, day }: Days): string {
  if (kind === 'daily') return 'day';
  if (kind === 'weekdays') return 'weekday';
  const names = MONDAY_FIRST.filter((weekday) => weekdays.includes(weekday)).map((weekday) => WEEKDAYS[weekday]);
  if (kind === 'weekly') return names.map((name) => (names.length > 2 ? name.slice(0, 3) : name)).join(', ');
  if (week !== null) return `month on the ${WEEKS[week]} ${names.join()}`;
  return day === 'L' ? 'month on the last day' : `month on day ${day},`;
}
