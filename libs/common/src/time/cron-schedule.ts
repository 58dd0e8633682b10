import { loadZone } from '@tocsin/go/time/zone';
import { Cron, CronPattern } from 'croner';
import { memoize } from '../collections';

/** Bounds the work that a client can cause. A schedule that lists every minute and every hour is still shorter. */
const MAX_CRON_LENGTH = 500;

const CRON_EXAMPLE = 'such as "0 2 * * tue" (minute, hour, day of month, month, weekday)';

/**
 * The times that five fields of cron select in a time zone. Only croner's arithmetic is used, never its timers.
 *
 * When the clocks change, a time that is skipped comes at the moment of the change, and a time that repeats comes only
 * the first time.
 */
export class CronSchedule {
  private readonly cron: Cron;

  /** Throws if `checkCron` or `checkTimeZone` reports a problem. */
  constructor(text: string, timeZone: string) {
    // croner applies the rules above only to schedules without wildcards, so the minutes and hours become plain lists.
    const { minute, hour } = new CronPattern(text);
    const fields = [listSelected(minute), listSelected(hour), ...splitCron(text).slice(2)];
    this.cron = new Cron(fields.join(' '), { timezone: toCanonicalZone(timeZone), fixedTimeRule: 'no-wildcard' });
  }

  /** Returns the first time later than `afterMs`, in epoch ms, or null if there is none. */
  findNextMs(afterMs: number): number | null {
    return this.cron.nextRun(new Date(afterMs))?.getTime() ?? null;
  }

  /** Returns the last `count` times before `beforeMs`, in epoch ms, latest first. */
  listPrevious(beforeMs: number, count: number): number[] {
    return this.cron.previousRuns(count, new Date(beforeMs)).map((time) => time.getTime());
  }
}

function listSelected(isSelected: readonly number[]): string {
  return [...isSelected.keys()].filter((value) => isSelected[value]).join(',');
}

export function splitCron(text: string): string[] {
  return text.trim().split(/\s+/);
}

/** Returns why a text isn't five fields of cron whose time ever comes, with an example. Null if it is valid. */
export function checkCron(text: string): string | null {
  if (text.length > MAX_CRON_LENGTH) return `expected at most ${MAX_CRON_LENGTH} characters of cron, ${CRON_EXAMPLE}`;
  const expected = `expected five fields of cron, ${CRON_EXAMPLE}, got ${JSON.stringify(text)}`;
  if (splitCron(text).length !== 5) return expected;
  try {
    const isComing = new CronSchedule(text, 'UTC').findNextMs(0) !== null;
    return isComing ? null : `the time ${JSON.stringify(text)} never comes; expected a schedule ${CRON_EXAMPLE}`;
  } catch {
    return expected;
  }
}

/** Returns why a text isn't the name of a time zone, with an example. Null if it is one. */
export function checkTimeZone(name: string): string | null {
  // `Local` could mean a different zone on each notifier.
  const isKnown = name !== '' && name !== 'Local' && loadZone(name).ok;
  return isKnown ? null : `unknown time zone ${JSON.stringify(name)}; expected a name such as "Europe/Berlin"`;
}

/** croner caches a formatter for each spelling of a name forever, and names are case-insensitive. */
const toCanonicalZone = memoize(100, (name: string): string => {
  return new Intl.DateTimeFormat('en-US', { timeZone: name }).resolvedOptions().timeZone;
});

/** Returns a warning if a schedule sets both the day of month and the weekday, and otherwise null. */
export function findCronWarning(text: string): string | null {
  const [, , day = '*', , weekday = '*'] = splitCron(text);
  if (day === '*' || day === '?' || weekday === '*' || weekday === '?' || weekday.startsWith('+')) return null;
  return (
    `${JSON.stringify(text)} sets both the day of month and the weekday, which cron reads as "or"; ` +
    'for the second Tuesday of each month, write "0 2 * * tue#2"'
  );
}
