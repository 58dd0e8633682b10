// Connects each page with the firings that it was about.
import { getOrAdd } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import type { Labels } from '@tocsin/labels/label-set';
import type { Firing } from '../backtest/firing';
import { type DeliveredPage, isDeliveredNotification, listNotifiedAsFiring } from '../timeline/pages';
import type { TimelineEvent } from '../timeline/timeline-event';

/** A page with the firings that it listed. */
export interface FiringPage extends Omit<DeliveredPage, 'fingerprints'> {
  readonly firings: readonly Firing[];
}

/** Returns the page that an event reports, or null if it reports none. */
export type PageReader = (event: TimelineEvent) => DeliveredPage | null;

/** A page can list an alert that started or ended this long from its time, such as when it is retried. */
const TOLERANCE_MS = 15 * 60_000;

/** Finds the firings of an alert by time, even if it has fired thousands of times. */
export class FiringHistory {
  private readonly byFingerprint = new Map<string, Firing[]>();

  /** Adds a firing. Those of one alert must be added oldest first. */
  add(firing: Firing): void {
    getOrAdd(this.byFingerprint, firing.fingerprint, () => []).push(firing);
  }

  /** Returns the firing that a page at this time is about, or undefined if the timeline lacks it. */
  findNear(fingerprint: string, atMs: number): Firing | undefined {
    const firings = this.list(fingerprint);
    const started = countUpTo(firings, atMs, getReceivedAtMs);
    const [last, next] = [firings[started - 1], firings[started]];
    if (last !== undefined && last.endsAtMs >= atMs) return last;
    if (next !== undefined && next.receivedAtMs - atMs <= TOLERANCE_MS) return next;
    return last !== undefined && atMs - last.endsAtMs <= TOLERANCE_MS ? last : undefined;
  }

  /** Returns the firings of an alert, oldest first. */
  list(fingerprint: string): readonly Firing[] {
    return this.byFingerprint.get(fingerprint) ?? [];
  }
}

/** Compares firings, so that the oldest sorts first. */
export function compareReceived(a: Firing, b: Firing): number {
  return a.receivedAtMs - b.receivedAtMs;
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

/**
 * Reads a notification about firing alerts as a page, for teams that have no on-call file. The update that
 * follows an acknowledgement doesn't count.
 */
export function readNotification(event: TimelineEvent): DeliveredPage | null {
  if (!isDeliveredNotification(event) || event.detail?.['reason'] === 'acknowledged') return null;
  const fingerprints = listNotifiedAsFiring(event);
  if (fingerprints.length === 0) return null;
  const { receiver = '', group = '' } = event;
  // A notification's sequence number doubles as the time of its flush, which all integrations of a receiver share.
  const sequence = event.detail?.['sequence'];
  return { atMs: typeof sequence === 'number' ? sequence : event.atMs, receiver, group, fingerprints };
}

/** Returns the pages in the order of `events`. Each counts once, however many contact methods delivered it. */
export function* listFiringPages(
  events: readonly TimelineEvent[],
  readPage: PageReader,
  history: FiringHistory,
): Sliced<FiringPage[]> {
  const pagesByKey = new Map<string, FiringPage>();
  for (const event of events) {
    const page = readPage(event);
    if (page === null) continue;
    const { atMs, group, receiver, fingerprints } = page;
    const listed = fingerprints.map((one) => history.findNear(one, atMs) ?? toUnknownFiring(one, atMs, event));
    const key = `${atMs} ${group} ${receiver}`;
    const known = pagesByKey.get(key);
    const firings = known === undefined ? listed : [...new Set([...known.firings, ...listed])];
    pagesByKey.set(key, { atMs, group, receiver, firings });
    yield;
  }
  return [...pagesByKey.values()];
}

/** Stands in for an alert whose end fell into a gap of the timeline. Only the labels of its group are known. */
function toUnknownFiring(fingerprint: string, atMs: number, { detail }: TimelineEvent): Firing {
  const labels = (detail?.['groupLabels'] ?? {}) as Labels;
  const times = { startsAtMs: atMs, receivedAtMs: atMs, endsAtMs: atMs };
  const end = { isAbandoned: false, hasEndedWithNoData: true, noDataChanges: [] };
  return { fingerprint, labels, annotations: {}, generatorURL: '', replay: null, ...times, ...end };
}
