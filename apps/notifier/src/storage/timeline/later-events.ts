// Reduces the events after a period. Readers need them, because only the event about an alert's end has its labels.
import { type EndedAlert, listEndedAlerts } from '@tocsin/api/timeline';
import { appendTo } from '@tocsin/common/collections';
import type { TimelineEvent } from './timeline-event';

/** Returns the event with only the wanted alerts, and without its message. Null if it has none of them. */
export function keepAlerts(
  event: TimelineEvent,
  wanted: Pick<ReadonlySet<string>, 'has'>,
  reduceAlert = (alert: EndedAlert) => alert,
): TimelineEvent | null {
  const fingerprints = event.fingerprints?.filter((fingerprint) => wanted.has(fingerprint)) ?? [];
  if (fingerprints.length === 0) return null;
  // `filter` leaves spare capacity in its result, which the copy drops.
  const kept = { ...event, message: '', fingerprints: [...fingerprints] };
  if (kept.kind !== 'received' || kept.detail?.alerts === undefined) return kept;
  const alerts = kept.detail.alerts.filter(({ fingerprint }) => wanted.has(fingerprint)).map(reduceAlert);
  return { ...kept, detail: { ...kept.detail, alerts } };
}

/** Returns the fingerprints of an event's ended alerts that had begun by `atMs`. */
export function listBegunBy(event: TimelineEvent, atMs: number): string[] {
  return listEndedAlerts(event).flatMap(({ fingerprint, startsAtMs }) => (startsAtMs <= atMs ? fingerprint : []));
}

/** Keeps each alert's events up to its first end, however often the alert fires again. */
export class UntilFirstEnd {
  private readonly eventsByFingerprint = new Map<string, TimelineEvent[]>();

  get alertCount(): number {
    return this.eventsByFingerprint.size;
  }

  /** Adds an event. Events must be added newest first. */
  add(event: TimelineEvent): void {
    const isEnd = event.kind === 'received' && event.detail?.change === 'resolved';
    for (const fingerprint of event.fingerprints ?? []) {
      if (isEnd) this.eventsByFingerprint.delete(fingerprint);
      appendTo(this.eventsByFingerprint, fingerprint, event);
    }
  }

  /** Returns the kept events, each with only the alerts for which it was kept, newest first. */
  list(): TimelineEvent[] {
    const fingerprintsByEvent = new Map<TimelineEvent, string[]>();
    for (const [fingerprint, events] of this.eventsByFingerprint) {
      for (const event of events) appendTo(fingerprintsByEvent, event, fingerprint);
    }
    const events = [...fingerprintsByEvent].flatMap(([event, wanted]) => keepAlerts(event, new Set(wanted)) ?? []);
    return events.sort((a, b) => b.atMs - a.atMs);
  }
}
