// Rebuilds the periods in which alerts fired from the timeline's `received` events.
import type { EndedAlert } from '@tocsin/api/timeline';
import { appendTo, getOrAdd } from '@tocsin/common/collections';
import { runToCompletion, type Sliced } from '@tocsin/common/time/slices';
import { DAY_MS } from '@tocsin/common/time/units';
import type { EventOfKind, TimelineEvent } from '../../storage/timeline/timeline-event';
import { compareReceived, type Firing } from './firing';

/** An alert that is firing now. */
export type CurrentAlert = Pick<EndedAlert, 'fingerprint' | 'labels' | 'annotations' | 'startsAtMs' | 'generatorURL'>;

/** A firing whose end has not been found yet. */
interface OpenFiring {
  /** Its arrivals, oldest first. There are several if the alert timed out and returned between two flushes. */
  readonly arrivals: Arrival[];
  readonly noDataChanges: Firing['noDataChanges'][number][];
}

/** A `started` event of one alert. Times are epoch ms. */
interface Arrival {
  readonly atMs: number;
  readonly arrivalOrder?: number;
  /** When the alert's previous firing timed out. Undefined if it didn't. */
  readonly timedOutAtMs?: number | undefined;
}

type End = Pick<Firing, 'endsAtMs' | 'isAbandoned' | 'hasEndedWithNoData'>;

/**
 * An alert that is older than the timeline is simulated from at most this long before the timeline begins. That is
 * enough for its first escalation to be over.
 */
const MAX_LEAD_MS = DAY_MS;

/**
 * Returns the firings in `events`. Both lists are ordered oldest first.
 *
 * Only the event about an alert's end has its labels. So an alert without such an event is taken from `current`, and is
 * left out if it isn't there either, which happens if the timeline has a gap.
 */
export function listRecordedFirings(
  events: readonly TimelineEvent[],
  current: readonly CurrentAlert[],
  oldestMs = events[0]?.atMs ?? -Infinity,
): Firing[] {
  const byFingerprint = runToCompletion(collectRecordedFirings(events, current, oldestMs));
  return [...byFingerprint.values()].flat().sort(compareReceived);
}

/**
 * Does the same as `listRecordedFirings` in slices, and returns the firings by fingerprint, oldest first. `oldestMs` is
 * the time of the oldest event that was read, which need not be in `events`.
 */
export function* collectRecordedFirings(
  events: readonly TimelineEvent[],
  current: readonly CurrentAlert[],
  oldestMs: number,
): Sliced<Map<string, Firing[]>> {
  const collector = new FiringCollector(oldestMs - MAX_LEAD_MS);
  for (const event of events) {
    if (event.kind !== 'received') continue;
    collector.add(event);
    yield;
  }
  for (const alert of current) {
    collector.close(alert, { endsAtMs: Infinity, isAbandoned: false });
    yield;
  }
  return collector.firingsByFingerprint;
}

class FiringCollector {
  readonly firingsByFingerprint = new Map<string, Firing[]>();
  private readonly openByFingerprint = new Map<string, OpenFiring>();
  private arrivalCount = 0;

  constructor(private readonly earliestMs: number) {}

  add({ atMs, fingerprints = [], detail }: EventOfKind<'received'>): void {
    const { change, reason = '', because, hasTimedOut, timedOutAtMs, alerts = [] } = detail ?? {};
    if (change === 'started') {
      for (const fingerprint of fingerprints) {
        this.open(fingerprint).arrivals.push({
          atMs,
          arrivalOrder: this.arrivalCount++,
          timedOutAtMs: timedOutAtMs?.[fingerprint],
        });
      }
    } else if (change === 'no-data' || change === 'data-back') {
      const noDataChange = { atMs, reason: change === 'no-data' ? reason : null };
      for (const fingerprint of fingerprints) this.open(fingerprint).noDataChanges.push(noDataChange);
    } else if (change === 'resolved') {
      const isAbandoned = because === 'resolve-timeout' || because === 'not-sent-again';
      // A sender can resolve an alert with any end in the past, but that takes effect only when its message arrives.
      const toEndMs = ({ endsAtMs }: EndedAlert) => (isAbandoned || hasTimedOut ? endsAtMs : atMs);
      const hasEndedWithNoData = because === 'no-data';
      for (const alert of alerts) {
        this.close(withPlausibleStart(alert), { endsAtMs: toEndMs(alert), isAbandoned, hasEndedWithNoData });
      }
    }
  }

  close(alert: CurrentAlert, end: End): void {
    const { fingerprint, labels, annotations, generatorURL = '' } = alert;
    const { arrivals, noDataChanges } = this.takeOpen(fingerprint, end.endsAtMs);
    if (arrivals.length === 0) {
      // The end of an alert can be recorded twice: when it times out, and when its sender resolves it after all.
      const lastEndMs = this.firingsByFingerprint.get(fingerprint)?.at(-1)?.endsAtMs ?? -Infinity;
      const isRepeated = alert.startsAtMs <= lastEndMs;
      if (isRepeated || alert.startsAtMs >= end.endsAtMs) return;
      arrivals.push({ atMs: Math.max(alert.startsAtMs, this.earliestMs) });
    }

    // An alert that returns after a timeout starts a new firing. If the event lacks the time of that timeout, the
    // return counts only if the alert has a later start, and the earlier firing lasts until that start.
    const ownIndex = arrivals.findIndex(({ atMs }) => atMs >= alert.startsAtMs);
    const starts = arrivals.filter(({ timedOutAtMs }, index) => {
      return ownIndex === -1 || index <= ownIndex || timedOutAtMs !== undefined;
    });
    for (const [index, { atMs: receivedAtMs, arrivalOrder }] of starts.entries()) {
      const next = starts[index + 1];
      const startsAtMs = Math.min(alert.startsAtMs, receivedAtMs);
      const timedOutAtMs = next && (next.timedOutAtMs ?? Math.min(next.atMs, alert.startsAtMs));
      // If a rule engine stops sending an alert, the problem may persist, so that gap must not count as flapping.
      const ownEnd: End =
        timedOutAtMs === undefined
          ? end
          : { endsAtMs: timedOutAtMs, isAbandoned: true, hasEndedWithNoData: generatorURL !== '' };
      appendTo(this.firingsByFingerprint, fingerprint, {
        fingerprint,
        labels,
        annotations,
        generatorURL,
        startsAtMs,
        receivedAtMs,
        arrivalOrder,
        ...ownEnd,
        noDataChanges: noDataChanges.filter(({ atMs }) => atMs >= receivedAtMs && atMs < ownEnd.endsAtMs),
        replay: null,
      });
    }
  }

  /**
   * Removes and returns what is known about an alert up to its end. Later arrivals stay open, because one notifier of a
   * cluster can record a timeout after another has recorded the alert's return.
   */
  private takeOpen(fingerprint: string, endsAtMs: number): OpenFiring {
    const open = this.open(fingerprint);
    const laterIndex = open.arrivals.findIndex(({ atMs }) => atMs > endsAtMs);
    if (laterIndex === -1) this.openByFingerprint.delete(fingerprint);
    else this.openByFingerprint.set(fingerprint, { ...open, arrivals: open.arrivals.splice(laterIndex) });
    return open;
  }

  private open(fingerprint: string): OpenFiring {
    return getOrAdd(this.openByFingerprint, fingerprint, () => ({ arrivals: [], noDataChanges: [] }));
  }
}

/** Marks the start as unknown if the sender gave only an end, which the notifier then also uses as the start. */
function withPlausibleStart(alert: EndedAlert): EndedAlert {
  return alert.startsAtMs < alert.endsAtMs ? alert : { ...alert, startsAtMs: Infinity };
}
