export interface LocalTime {
  readonly year: number;
  /** 1 … 12. */
  readonly month: number;
  readonly day: number;
  /** Minutes since midnight. */
  readonly minute: number;
}

const minuteMs = 60_000;

interface ZoneClock {
  readonly format: Intl.DateTimeFormat;
  /** The last result: groups that are due together need the same minute. */
  last: { readonly minuteMs: number; readonly time: LocalTime };
}

const clocks = new Map<string, ZoneClock>();

/** The local time in an IANA zone, `UTC` or `Local`, to the minute. */
export function localTime(nowMs: number, zone: string): LocalTime {
  const startMs = Math.floor(nowMs / minuteMs) * minuteMs;
  if (zone === 'UTC') return utcTime(startMs);
  let clock = clocks.get(zone);
  if (clock?.last.minuteMs === startMs) return clock.last.time;
  const format = clock?.format ?? formatOf(zone);
  clock = { format, last: { minuteMs: startMs, time: read(format, startMs) } };
  clocks.set(zone, clock);
  return clock.last.time;
}

function utcTime(ms: number): LocalTime {
  const date = new Date(ms);
  return {
    year: date.getUTCFullYear(),
    month: date.getUTCMonth() + 1,
    day: date.getUTCDate(),
    minute: date.getUTCHours() * 60 + date.getUTCMinutes(),
  };
}

function formatOf(zone: string): Intl.DateTimeFormat {
  return new Intl.DateTimeFormat('en-US', {
    ...(zone !== 'Local' && { timeZone: zone }),
    calendar: 'gregory',
    numberingSystem: 'latn',
    hourCycle: 'h23',
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
  });
}

function read(format: Intl.DateTimeFormat, ms: number): LocalTime {
  const parts = new Map(format.formatToParts(ms).map(({ type, value }) => [type, Number(value)]));
  const part = (type: Intl.DateTimeFormatPartTypes): number => parts.get(type) ?? 0;
  return { year: part('year'), month: part('month'), day: part('day'), minute: part('hour') * 60 + part('minute') };
}

/** 28 … 31. */
export function daysInMonth({ year, month }: Pick<LocalTime, 'year' | 'month'>): number {
  return new Date(Date.UTC(year, month, 0)).getUTCDate();
}

/** 0 is Sunday. */
export function weekdayOf({ year, month, day }: LocalTime): number {
  return new Date(Date.UTC(year, month - 1, day)).getUTCDay();
}
