// Prepares the report for the Insights screen.
import type { EscalationDay, Insights, Suggestion } from '@tocsin/api/report';
import type { Schedule } from '@tocsin/api/receivers';
import { sumBy } from '@tocsin/common/collections';
import { descending } from '@tocsin/common/order';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { DAY_MS, HOUR_MS } from '@tocsin/common/time/units';
import { formatDateTimeInput, parseDateTimeInput, toIsoTime, type Zone } from '../../time/format-time';

/** What a longer `for` would have done. */
export type Replay = Suggestion['replays'][number];

/** One person's nights, in the order of the dates. */
interface NightRow {
  readonly name: string;
  readonly nightsInterrupted: number;
  readonly nights: readonly { readonly date: string; readonly pages: number; readonly wasOnCall: boolean }[];
}

/** Returns the local dates from one time to another, such as `2027-01-04`. Both ends are inclusive. */
export function listDates(fromMs: number, toMs: number, zone: Zone): string[] {
  const toDayMs = (ms: number): number => Date.parse(formatDateTimeInput(ms, zone).slice(0, 10));
  const firstMs = toDayMs(fromMs);
  const length = (toDayMs(toMs) - firstMs) / DAY_MS + 1;
  return Array.from({ length }, (_, day) => toIsoTime(firstMs + day * DAY_MS).slice(0, 10));
}

/** Returns the dates on which the nights of a period begin. A night lasts from 22:00 to 08:00. */
export function listNightDates(fromMs: number, toMs: number, zone: Zone): string[] {
  return listDates(fromMs - 8 * HOUR_MS, toMs - 22 * HOUR_MS, zone);
}

/** Returns a row for everyone who was paged or on call, with the most nights interrupted first. */
export function listNightRows(
  { people, nights }: Pick<Insights, 'people' | 'nights'>,
  schedules: readonly Pick<Schedule, 'shifts'>[],
  dates: readonly string[],
  zone: Zone,
): NightRow[] {
  const shifts = schedules.flatMap((schedule) => schedule.shifts);
  const startsMs = dates.map((date) => parseDateTimeInput(`${date}T22:00`, zone) ?? NaN);
  const names = new Set([...people.map(({ name }) => name), ...shifts.flatMap(({ person }) => person ?? [])]);
  const rows = Array.from(names, (name) => {
    const ownShifts = shifts.filter(({ person }) => person === name);
    const pagesByDate = new Map(nights.filter((one) => one.name === name).map(({ night, pages }) => [night, pages]));
    const own = dates.map((date, index) => {
      const startMs = startsMs[index] ?? NaN;
      const wasOnCall = ownShifts.some(({ from, until }) => {
        return Date.parse(from) < startMs + 10 * HOUR_MS && (until === null || Date.parse(until) > startMs);
      });
      return { date, pages: pagesByDate.get(date) ?? 0, wasOnCall };
    });
    return { name, nightsInterrupted: pagesByDate.size, nights: own };
  });
  const shown = rows.filter(({ name, nights: own }) => {
    return people.some((person) => person.name === name) || own.some(({ wasOnCall }) => wasOnCall);
  });
  return shown.sort(descending('nightsInterrupted'));
}

/** Returns the number of escalations on these days. */
export function countEscalations(days: readonly EscalationDay[]): number {
  return sumBy(days, ({ atNight, byDay }) => atNight + byDay);
}

/**
 * Returns the shortest extension that avoids nearly as much as the best one, because every minute also delays the
 * pages that matter. Null if no extension avoids anything.
 */
export function chooseReplay({ days, replays }: Pick<Suggestion, 'days' | 'replays'>): Replay | null {
  const escalations = countEscalations(days);
  const mostAvoided = escalations - Math.min(...replays.map(({ remaining }) => remaining));
  if (mostAvoided <= 0) return null;
  return replays.find(({ remaining }) => escalations - remaining >= 0.9 * mostAvoided) ?? null;
}

/** The lines of a rule before and after a suggestion. `before` is null if the rule has no such line, or is unknown. */
export interface RuleChange {
  readonly before: string | null;
  readonly after: string;
}

/** Returns the change to the rule for a replay, or for the flapping if `replay` is null. Null if it isn't known. */
export function describeChange({ rule, keepFiringFor }: Suggestion, replay: Replay | null): RuleChange | null {
  const toLine = (name: string, ms: number): string | null =>
    ms > 0 ? `${name}: ${formatPrometheusDuration(ms)}` : null;
  if (replay === null) {
    return {
      before: toLine('keep_firing_for', rule?.keepFiringForMs ?? 0),
      after: `keep_firing_for: ${keepFiringFor}`,
    };
  }
  if (rule === null) return null;
  return { before: toLine('for', rule.forMs), after: `for: ${formatPrometheusDuration(rule.forMs + replay.byMs)}` };
}

/** Formats a date such as `2027-01-04` as `4 Jan`, in the browser's language. */
export function formatDate(date: string): string {
  return DATE_FORMAT.format(Date.parse(date));
}

const DATE_FORMAT = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'short', timeZone: 'UTC' });
