// Connects each page with the firings that it was about.
import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import type { Firing } from '../backtest/firing';
import type { DeliveredPage } from '../timeline/pages';
import type { RecordedPage } from './report-timeline';

/** A page with the firings that it listed. */
export interface FiringPage extends Omit<DeliveredPage, 'fingerprints'> {
  readonly firings: readonly Firing[];
}

/** A page can list an alert that started or ended this long from its time, such as when it is retried. */
const TOLERANCE_MS = 15 * 60_000;

/** Finds the firings of an alert by time, even if it has fired thousands of times. */
export class FiringHistory {
  /** The lists must be ordered oldest first. Firings that were received after `toMs` are ignored. */
  constructor(
    private readonly byFingerprint: ReadonlyMap<string, readonly Firing[]>,
    private readonly toMs: number,
  ) {}

  /** Returns the firing that a page at this time is about, or undefined if the timeline lacks it. */
  findNear(fingerprint: string, atMs: number): Firing | undefined {
    const firings = this.byFingerprint.get(fingerprint) ?? [];
    const started = countUpTo(firings, atMs, getReceivedAtMs);
    const [last, next] = [firings[started - 1], firings[started]];
    if (last !== undefined && last.endsAtMs >= atMs) return last;
    if (next !== undefined && next.receivedAtMs <= Math.min(atMs + TOLERANCE_MS, this.toMs)) return next;
    return last !== undefined && atMs - last.endsAtMs <= TOLERANCE_MS ? last : undefined;
  }

  /** Returns the firings of an alert, oldest first. */
  list(fingerprint: string): readonly Firing[] {
    const firings = this.byFingerprint.get(fingerprint) ?? [];
    return firings.slice(0, countUpTo(firings, this.toMs, getReceivedAtMs));
  }
}

function getReceivedAtMs({ receivedAtMs }: Firing): number {
  return receivedAtMs;
}

/** Returns how many items of a list, which is sorted by time, are at or before `atMs`. */
export function countUpTo<Item>(sorted: readonly Item[], atMs: number, getTimeMs: (item: Item) => number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (getTimeMs(sorted[middle] as Item) <= atMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the number of alerts that a page listed, which can be tens of thousands. */
export function countFirings({ firings }: FiringPage): number {
  return firings.length;
}

/** Looks up the firings that a page listed. */
export function toFiringPage(page: RecordedPage, history: FiringHistory): FiringPage {
  const { atMs, group, receiver, fingerprints } = page;
  const firings = fingerprints.map((one) => history.findNear(one, atMs) ?? toUnknownFiring(one, page));
  return { atMs, group, receiver, firings };
}

/** Returns the pages of one group, oldest first. Each counts once, however many contact methods delivered it. */
export function* sortAndMergePages(pages: readonly FiringPage[]): Sliced<readonly FiringPage[]> {
  if (pages.length < 2) return pages;
  const merged: FiringPage[] = [];
  for (const page of yield* sortInSlices(pages, comparePages)) {
    const last = merged.at(-1);
    if (last === undefined || comparePages(last, page) !== 0) merged.push(page);
    else merged[merged.length - 1] = { ...last, firings: [...new Set([...last.firings, ...page.firings])] };
    yield;
  }
  return merged;
}

function comparePages(a: FiringPage, b: FiringPage): number {
  return a.atMs - b.atMs || Number(a.receiver > b.receiver) - Number(a.receiver < b.receiver);
}

/** Stands in for an alert whose end fell into a gap of the timeline. Only the labels of its group are known. */
function toUnknownFiring(fingerprint: string, { atMs, groupLabels: labels = {} }: RecordedPage): Firing {
  const times = { startsAtMs: atMs, receivedAtMs: atMs, endsAtMs: atMs };
  const end = { isAbandoned: false, hasEndedWithNoData: true, noDataChanges: [] };
  return { fingerprint, labels, annotations: {}, generatorURL: '', replay: null, ...times, ...end };
}
