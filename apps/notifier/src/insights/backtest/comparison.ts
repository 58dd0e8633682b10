// Compares the notifications of a backtest's two simulations with each other, and with those that were really sent.
import { addCount, countIf, getOrAdd, unique } from '@tocsin/common/collections';
import type { Zone } from '@tocsin/go/time/zone';
import { isNight } from '../../storage/timeline/night';
import { createPersonTest, type DeliveredPage, listDeliveredPages } from '../../storage/timeline/pages';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { type Firing, getAlertName, isWithin, type Period } from './firing';
import type { Recording } from './recording';
import { mapSides, type Sides, type SimulatedSide } from './side';

/** The counts of a backtest. Both lists have a row for everything that occurs on either side, most pages first. */
export interface Comparison {
  /** The number of times that an alert started firing before the change. */
  readonly fired: number;
  /** The pages that were really sent within the period, oldest first. */
  readonly recordedPages: readonly DeliveredPage[];
  /** The recorded pages that the simulation of the base doesn't have, oldest first. */
  readonly unreproducedPages: readonly DeliveredPage[];
  readonly receivers: readonly ReceiverRow[];
  readonly alerts: readonly AlertRow[];
}

/** What a person or another receiver gets. */
export interface ReceiverRow {
  readonly name: string;
  readonly pages: Sides<number>;
  readonly atNight: Sides<number>;
  /** Includes pages. Each integration or contact method counts separately. */
  readonly notifications: Sides<number>;
}

/** What the alerts with one name cause. */
export interface AlertRow {
  readonly alertname: string;
  readonly fired: Sides<number>;
  /** A page about alerts with several names counts for each name. */
  readonly pages: Sides<number>;
  /** How many of the firings before the change don't happen after it, and how many of those were acknowledged. */
  readonly noLongerFiring: { readonly total: number; readonly acknowledged: number };
  /** How many of the firings after the change never really happened. No one responds to those. */
  readonly neverFired: number;
}

/** The input of `compareSides`. */
interface ComparisonInput {
  readonly period: Period;
  /** The time zone of the night. */
  readonly zone: Zone;
  readonly recording: Recording;
  readonly sides: Sides<SimulatedSide>;
}

/** The things that happened on one side within the period. */
interface Outcome {
  readonly firingsByName: ReadonlyMap<string, readonly Firing[]>;
  readonly pages: readonly DeliveredPage[];
  readonly pagesByReceiver: ReadonlyMap<string, readonly DeliveredPage[]>;
  readonly pageCountsByName: ReadonlyMap<string, number>;
  readonly deliveriesByReceiver: ReadonlyMap<string, readonly TimelineEvent[]>;
}

/**
 * How far a simulated page may be from the recorded page that it reproduces. Each real flush is a little late, which
 * adds up in a group that stays open for days.
 */
const TOLERANCE_MS = 60_000;

/** Counts what both sides do within the period. */
export function compareSides(input: ComparisonInput): Comparison {
  const { period, recording, sides } = input;
  const outcomes = mapSides(sides, (side) => toOutcome(side, period));
  const recorded = listSidePages({ ...sides.before, deliveries: recording.deliveries }, period);
  return {
    fired: [...outcomes.before.firingsByName.values()].flat().length,
    recordedPages: recorded,
    unreproducedPages: listUnreproduced(recorded, outcomes.before.pages),
    receivers: listReceiverRows(outcomes, input.zone),
    alerts: listAlertRows(outcomes, input),
  };
}

/** Returns the pages of a side within a period, oldest first. */
export function listSidePages({ deliveries, config }: SimulatedSide, period: Period): DeliveredPage[] {
  return listDeliveredPages(deliveries, createPersonTest(config)).filter(({ atMs }) => isWithin(atMs, period));
}

function toOutcome(side: SimulatedSide, period: Period): Outcome {
  const firings = side.firings.all.filter(({ receivedAtMs }) => isWithin(receivedAtMs, period));
  const deliveries = side.deliveries.filter(({ atMs }) => isWithin(atMs, period));
  const pages = listSidePages(side, period);
  const namesByFingerprint = new Map(side.firings.all.map((firing) => [firing.fingerprint, getAlertName(firing)]));
  const pageCountsByName = new Map<string, number>();
  for (const { fingerprints } of pages) {
    const names = new Set(fingerprints.map((fingerprint) => namesByFingerprint.get(fingerprint) ?? ''));
    for (const name of names) addCount(pageCountsByName, name);
  }
  return {
    firingsByName: Map.groupBy(firings, getAlertName),
    pages,
    pagesByReceiver: Map.groupBy(pages, ({ receiver }) => receiver),
    pageCountsByName,
    deliveriesByReceiver: Map.groupBy(deliveries, ({ receiver }) => receiver ?? ''),
  };
}

/**
 * Returns the recorded pages for which the simulation has no page to the same receiver at about the same time. Pages
 * about the same alerts are paired first. The alerts don't have to agree, because a replay can lack external labels.
 */
function listUnreproduced(recorded: readonly DeliveredPage[], simulated: readonly DeliveredPage[]): DeliveredPage[] {
  const toAlertsKey = ({ receiver, fingerprints }: DeliveredPage) => `${fingerprints.toSorted().join()} ${receiver}`;
  const rest = removePairs({ recorded, simulated }, toAlertsKey);
  return removePairs(rest, ({ receiver }) => receiver).recorded;
}

/** Removes the pairs of a recorded and a simulated page that have the same key and about the same time. */
function removePairs(
  { recorded, simulated }: Record<'recorded' | 'simulated', readonly DeliveredPage[]>,
  toKey: (page: DeliveredPage) => string,
): Record<'recorded' | 'simulated', DeliveredPage[]> {
  // The lists are newest first, so that the oldest page that is still unmatched can be taken from the end.
  const unmatchedByKey = Map.groupBy(simulated.toReversed(), toKey);
  const paired = new Set<DeliveredPage | undefined>();
  for (const page of recorded) {
    const unmatched = getOrAdd(unmatchedByKey, toKey(page), () => []);
    const getOldestMs = (): number => unmatched.at(-1)?.atMs ?? Infinity;
    while (getOldestMs() < page.atMs - TOLERANCE_MS) unmatched.pop();
    if (getOldestMs() <= page.atMs + TOLERANCE_MS) paired.add(page).add(unmatched.pop());
  }
  const isUnpaired = (page: DeliveredPage): boolean => !paired.has(page);
  return { recorded: recorded.filter(isUnpaired), simulated: simulated.filter(isUnpaired) };
}

function listReceiverRows(outcomes: Sides<Outcome>, zone: Zone): ReceiverRow[] {
  const names = listNames(outcomes, ({ deliveriesByReceiver }) => [...deliveriesByReceiver.keys()]);
  const rows = names.map((name): ReceiverRow => {
    const pages = mapSides(outcomes, ({ pagesByReceiver }) => pagesByReceiver.get(name) ?? []);
    return {
      name,
      pages: mapSides(pages, ({ length }) => length),
      atNight: mapSides(pages, (some) => countIf(some, ({ atMs }) => isNight(atMs, zone))),
      notifications: mapSides(outcomes, ({ deliveriesByReceiver }) => deliveriesByReceiver.get(name)?.length ?? 0),
    };
  });
  return rows.sort(byMostPages);
}

function listAlertRows(outcomes: Sides<Outcome>, { recording, sides }: ComparisonInput): AlertRow[] {
  const acknowledgements = recording.responses.filter(({ action }) => action === 'acknowledged');
  const acknowledged = new Set(acknowledgements.flatMap(({ firings }) => firings));
  const wasAcknowledged = (firing: Firing) =>
    recording.firings.listCounterparts(firing).some((one) => acknowledged.has(one));
  const names = listNames(outcomes, (outcome) => [...outcome.firingsByName.keys(), ...outcome.pageCountsByName.keys()]);
  const rows = names.map((alertname): AlertRow => {
    const firings = mapSides(outcomes, ({ firingsByName }) => firingsByName.get(alertname) ?? []);
    const gone = firings.before.filter((firing) => sides.after.firings.listCounterparts(firing).length === 0);
    return {
      alertname,
      fired: mapSides(firings, ({ length }) => length),
      pages: mapSides(outcomes, ({ pageCountsByName }) => pageCountsByName.get(alertname) ?? 0),
      noLongerFiring: { total: gone.length, acknowledged: countIf(gone, wasAcknowledged) },
      neverFired: countIf(firings.after, (firing) => recording.firings.listCounterparts(firing).length === 0),
    };
  });
  return rows.sort(byMostPages);
}

/** Returns the names that occur on either side, in alphabetical order. */
function listNames({ before, after }: Sides<Outcome>, list: (outcome: Outcome) => readonly string[]): string[] {
  return unique([...list(before), ...list(after)]).sort();
}

function byMostPages(a: Pick<AlertRow, 'pages'>, b: Pick<AlertRow, 'pages'>): number {
  return Math.max(b.pages.before, b.pages.after) - Math.max(a.pages.before, a.pages.after);
}
