// Connects each page with the firings that it was about.
import { countUpTo, unique } from '@tocsin/common/collections';
import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import type { DeliveredPage } from '../../storage/timeline/pages';
import type { Firing } from '../backtest/firing';
import type { RecordedPage } from './report-timeline';

/** A page with the firings that it listed. */
export interface FiringPage extends Omit<DeliveredPage, 'fingerprints'> {
  readonly firings: readonly Firing[];
}

/** How long before or after a page's time an alert that it lists may have fired, such as when the page is retried. */
const TOLERANCE_MS = 15 * 60_000;

/** Finds the firings of an alert by time, even if it has fired thousands of times. */
export class FiringHistory {
  /** The lists must be ordered oldest first. Firings that were received after `toMs` are ignored. */
  constructor(
    private readonly byFingerprint: ReadonlyMap<string, readonly Firing[]>,
    private readonly toMs: number,
  ) {}

  /**
   * Returns the firing that a page at this time is about: the one under way, or else the next or the previous one
   * within 15 minutes. Undefined if the timeline has none.
   */
  findNear(fingerprint: string, atMs: number): Firing | undefined {
    const firings = this.byFingerprint.get(fingerprint) ?? [];
    const started = countUpTo(firings, atMs, getReceivedAtMs);
    const last = firings[started - 1];
    const next = firings[started];
    if (last !== undefined && last.endsAtMs >= atMs) return last;
    if (next !== undefined && next.receivedAtMs <= Math.min(atMs + TOLERANCE_MS, this.toMs)) return next;
    return last !== undefined && atMs - last.endsAtMs <= TOLERANCE_MS ? last : undefined;
  }

  /** Returns the firings of an alert that were received by `toMs`, oldest first. */
  list(fingerprint: string): readonly Firing[] {
    const firings = this.byFingerprint.get(fingerprint) ?? [];
    return firings.slice(0, countUpTo(firings, this.toMs, getReceivedAtMs));
  }
}

function getReceivedAtMs({ receivedAtMs }: Firing): number {
  return receivedAtMs;
}

/** Returns the number of alerts that a page listed, which can be tens of thousands. */
export function countFirings({ firings }: FiringPage): number {
  return firings.length;
}

/** Looks up the firings that a page listed. */
export function toFiringPage(page: RecordedPage, history: FiringHistory): FiringPage {
  const { atMs, group, receiver, fingerprints } = page;
  const firings = fingerprints.map((fingerprint) => {
    return history.findNear(fingerprint, atMs) ?? toUnknownFiring(fingerprint, page);
  });
  return { atMs, group, receiver, firings };
}

/** Returns the pages of one group, oldest first. Each counts once, however many contact methods delivered it. */
export function* sortAndMergePages(pages: readonly FiringPage[]): Sliced<readonly FiringPage[]> {
  if (pages.length < 2) return pages;
  const merged: FiringPage[] = [];
  for (const page of yield* sortInSlices(pages, comparePages)) {
    const last = merged.at(-1);
    if (last === undefined || comparePages(last, page) !== 0) merged.push(page);
    else merged[merged.length - 1] = { ...last, firings: unique([...last.firings, ...page.firings]) };
    yield;
  }
  return merged;
}

/** Orders the pages of one group by time, and then by receiver. Returns 0 for two deliveries of the same page. */
function comparePages(a: FiringPage, b: FiringPage): number {
  if (a.atMs !== b.atMs) return a.atMs - b.atMs;
  if (a.receiver === b.receiver) return 0;
  return a.receiver < b.receiver ? -1 : 1;
}

/**
 * Returns a placeholder for an alert whose end, and with it its labels, fell into a gap of the timeline. It has the
 * labels of its group, and ends with no data, so that its escalation doesn't count as auto-resolved.
 */
function toUnknownFiring(fingerprint: string, { atMs, groupLabels: labels = {} }: RecordedPage): Firing {
  const times = { startsAtMs: atMs, receivedAtMs: atMs, endsAtMs: atMs };
  const end = { isAbandoned: false, hasEndedWithNoData: true, noDataChanges: [] };
  return { fingerprint, labels, annotations: {}, generatorURL: '', replay: null, ...times, ...end };
}
