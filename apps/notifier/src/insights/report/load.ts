// Counts pages by person and by alert name.
import type { AlertLoad, EscalationDay, Insights, PersonLoad, Report } from '@tocsin/api/report';
import { addCount, countIf, getOrAdd, sumBy } from '@tocsin/common/collections';
import { toLocalMs } from '@tocsin/common/time/local-time';
import { forEachInSlices, type Sliced } from '@tocsin/common/time/slices';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { Zone } from '@tocsin/go/time/zone';
import { findNight } from '../../storage/timeline/night';
import { getAlertName } from '../backtest/firing';
import type { Outcome } from './outcomes';
import { countFirings, type FiringPage } from './paged-firings';
import { findMedian } from './times';

/** The pages of a period, and the escalations that they belong to. */
export interface Tally {
  /** One for each escalation. The escalations of a group are next to each other, oldest first. */
  readonly outcomes: Outcome[];
  pages: number;
  atNight: number;
}

/** The offsets of all time zones are multiples of this, so neither a date nor a night changes within such a slot. */
const SLOT_MS = 15 * 60_000;

/** Where a time falls in a time zone. Dates look like `2027-01-04`. */
interface LocalDay {
  readonly date: string;
  /** The date on which the night began. Null during the day. */
  readonly night: string | null;
}

/** The local dates and nights of a time zone. It caches them, because looking up a zone's offset is slow. */
export class LocalCalendar {
  private readonly bySlot = new Map<number, LocalDay>();

  constructor(private readonly zone: Zone) {}

  /** Returns the local date and the night of a time. */
  locate(atMs: number): LocalDay {
    return getOrAdd(this.bySlot, Math.floor(atMs / SLOT_MS), () => ({
      date: formatRfc3339Millis(toLocalMs(atMs, this.zone)).slice(0, 10),
      night: findNight(atMs, this.zone),
    }));
  }
}

/** The on-call load of a period: its pages in total, by alert name, and by person. */
export class Load {
  readonly total = createTally();
  readonly byAlertName = new Map<string, Tally>();
  /** The number of pages by person, and then by night. Pages during the day have the key null. */
  readonly byPerson = new Map<string, Map<string | null, number>>();

  constructor(
    private readonly fromMs: number,
    private readonly calendar: LocalCalendar,
  ) {}

  /** Counts an escalation's pages from `fromMs` on. An escalation that began earlier counts if it has such a page. */
  add(outcome: Outcome): Sliced<void> {
    const count = (page: FiringPage): void => {
      if (page.atMs < this.fromMs) return;
      const { night } = this.calendar.locate(page.atMs);
      const pagesByNight = getOrAdd(this.byPerson, page.receiver, () => new Map<string | null, number>());
      addCount(pagesByNight, night);
      addPage(this.total, outcome, night);
      const names = new Set(page.firings.map(getAlertName));
      for (const name of names) addPage(getOrAdd(this.byAlertName, name, createTally), outcome, night);
    };
    return forEachInSlices(outcome.escalation.pages, count, countFirings);
  }
}

function createTally(): Tally {
  return { outcomes: [], pages: 0, atNight: 0 };
}

function addPage(tally: Tally, outcome: Outcome, night: string | null): void {
  // The pages of an escalation are counted one after another, so only the last outcome can be the same.
  if (tally.outcomes.at(-1) !== outcome) tally.outcomes.push(outcome);
  tally.pages++;
  if (night !== null) tally.atNight++;
}

/** Converts a tally to the numbers that the report has both for each alert name and in total. */
export function toTotal({ outcomes, pages, atNight }: Tally): Report['total'] {
  const acknowledged = countIf(outcomes, ({ acknowledgedAtMs }) => acknowledgedAtMs !== null);
  const autoResolved = countIf(outcomes, ({ isAutoResolved }) => isAutoResolved);
  return { escalations: outcomes.length, pages, atNight, acknowledged, autoResolved };
}

/** Converts the tally of an alert name to its row. */
export function toAlertLoad(alertname: string, tally: Tally): AlertLoad {
  const delaysMs = tally.outcomes.flatMap(({ acknowledgedAtMs, escalation }) => {
    // An alert can be acknowledged before its first page.
    return acknowledgedAtMs === null ? [] : [Math.max(0, acknowledgedAtMs - escalation.startMs)];
  });
  const medianMs = findMedian(delaysMs);
  const medianSecondsToAcknowledge = medianMs === null ? null : Math.round(medianMs / 1000);
  const { autoResolved, ...counts } = toTotal(tally);
  return { alertname, ...counts, medianSecondsToAcknowledge, autoResolved };
}

/** Returns one row for each person, most pages first. */
export function listPeople({ byPerson }: Load): PersonLoad[] {
  const people = Array.from(byPerson, ([name, pagesByNight]) => {
    const pages = sumBy(pagesByNight.values(), (count) => count);
    const nightsInterrupted = pagesByNight.has(null) ? pagesByNight.size - 1 : pagesByNight.size;
    return { name, pages, atNight: pages - (pagesByNight.get(null) ?? 0), nightsInterrupted };
  });
  return people.sort((a, b) => b.pages - a.pages || a.name.localeCompare(b.name, 'en'));
}

/** Returns the nights in which each person was paged, oldest first. */
export function listNights({ byPerson }: Load): Insights['nights'] {
  const nights = [...byPerson].flatMap(([name, pagesByNight]) => {
    return [...pagesByNight].flatMap(([night, pages]) => (night === null ? [] : [{ name, night, pages }]));
  });
  return nights.sort((a, b) => a.night.localeCompare(b.night, 'en') || a.name.localeCompare(b.name, 'en'));
}

/** Counts escalations by the local date on which they began, oldest first. */
export function countByDay(startsMs: readonly number[], calendar: LocalCalendar): EscalationDay[] {
  const starts = startsMs.toSorted((a, b) => a - b).map((atMs) => calendar.locate(atMs));
  const startsByDate = Map.groupBy(starts, ({ date }) => date);
  return Array.from(startsByDate, ([date, startsOnDate]) => {
    const byDay = countIf(startsOnDate, ({ night }) => night === null);
    return { date, atNight: startsOnDate.length - byDay, byDay };
  });
}
