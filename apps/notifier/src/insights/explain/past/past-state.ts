// Rebuilds the alerts and silences of an earlier time from the current ones and the timeline.
import type { EndedAlert, ReceivedDetail, SilenceDetail } from '@tocsin/api/timeline';
import { appendTo } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { getFiringSinceMs, NO_DATA } from '@tocsin/labels/alert';
import type { StoredAlert } from '../../../storage/alerts/alert-store';
import { keepAlerts, listBegunBy } from '../../../storage/timeline/later-events';
import type { TimelineEvent } from '../../../storage/timeline/timeline-event';
import type { StoredSilence } from '../../../suppression/silences/silence';

/** Keeps the events that the state at `atMs` depends on. Of later ones, those are few. */
export class PastEvents {
  /** Newest first. */
  readonly events: TimelineEvent[] = [];
  /** The alerts that are known to have begun by `atMs`. */
  private readonly begun: Set<string>;
  private readonly silenceIds: ReadonlySet<string>;

  constructor(
    private readonly atMs: number,
    alerts: readonly StoredAlert[],
    silences: readonly StoredSilence[],
  ) {
    this.begun = new Set(alerts.flatMap((alert) => (getFiringSinceMs(alert) <= atMs ? alert.fingerprint : [])));
    this.silenceIds = new Set(silences.map(({ id }) => id));
  }

  /** Adds an event. Events must be added newest first, so that an alert's end comes before its arrival. */
  add(event: TimelineEvent): void {
    if (event.kind === 'silence' && this.silenceIds.has(event.detail?.id ?? '')) this.events.push(event);
    if (event.kind !== 'received' || event.detail?.change === 'changed') return;
    for (const fingerprint of listBegunBy(event, this.atMs)) this.begun.add(fingerprint);
    const kept = keepAlerts(event, this.begun);
    if (kept !== null) this.events.push(kept);
  }
}

/**
 * Returns the alerts that were firing at `atMs` or had resolved before, by fingerprint. `events` are the timeline's
 * events from some time before `atMs` until now, newest first. Alerts that resolved before the oldest are missing.
 */
export function* listAlertsAt(
  atMs: number,
  current: Iterable<StoredAlert>,
  events: readonly TimelineEvent[],
): Sliced<Map<string, StoredAlert>> {
  const candidates = [...current];
  const arrivalsByFingerprint = new Map<string, number[]>();
  const noDataByFingerprint = new Map<string, string | undefined>();
  for (const { kind, atMs: eventMs, detail, fingerprints = [] } of events.toReversed()) {
    if (kind !== 'received') continue;
    const { change, because, reason, alerts = [] } = detail ?? {};
    if (change === 'resolved') candidates.push(...alerts.map((alert) => fromEndedAlert(alert, because)));
    for (const fingerprint of fingerprints) {
      if (change === 'started') appendTo(arrivalsByFingerprint, fingerprint, eventMs);
      if (eventMs <= atMs && change !== 'changed') noDataByFingerprint.set(fingerprint, reason);
    }
    yield;
  }
  const known = new Map<string, StoredAlert>();
  for (const alert of candidates) {
    const { fingerprint } = alert;
    const sinceMs = getFiringSinceMs(alert);
    // A sender may date the start of an alert long before it sends the alert.
    const arrivedMs = arrivalsByFingerprint.get(fingerprint)?.find((ms) => ms >= sinceMs) ?? sinceMs;
    const other = known.get(fingerprint);
    if (arrivedMs > atMs || (other !== undefined && other.startsAtMs >= alert.startsAtMs)) continue;
    known.set(fingerprint, alert.endsAtMs > atMs ? toFiringAlert(alert, noDataByFingerprint.get(fingerprint)) : alert);
    yield;
  }
  return known;
}

/** Returns the alert as it was while it fired. `noData` is why it had no data, if that was so. */
function toFiringAlert(alert: StoredAlert, noData: string | undefined): StoredAlert {
  const { [NO_DATA]: _, ...own } = alert.annotations;
  const annotations = noData === undefined ? own : { ...own, [NO_DATA]: noData };
  return { ...alert, annotations, settledIn: [] };
}

function fromEndedAlert(ended: EndedAlert, because: ReceivedDetail['because'] = 'sender'): StoredAlert {
  const { fingerprint, labels, annotations, startsAtMs, endsAtMs, generatorURL = '', reason } = ended;
  const isFromEvaluator = because !== 'sender' && because !== 'resolve-timeout' && because !== 'not-sent-again';
  return {
    fingerprint,
    labels,
    annotations,
    startsAtMs,
    endsAtMs,
    generatorURL,
    // `whyResolved` tells the other reasons apart by these two fields.
    timeout: because === 'resolve-timeout',
    updatedAtMs: because === 'not-sent-again' ? startsAtMs : endsAtMs,
    ...(isFromEvaluator && { resolution: { because, value: reason } }),
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
    version: 0,
    settledIn: [],
  };
}

/**
 * Returns the silences that existed at `atMs`, with the times and the comment that they had then. `events` are as for
 * `listAlertsAt`. A silence whose last change before `atMs` is older than the events keeps its current values.
 */
export function listSilencesAt(
  atMs: number,
  current: Iterable<StoredSilence>,
  events: readonly TimelineEvent[],
): StoredSilence[] {
  const earlierById = new Map<string, SilenceDetail & { atMs: number }>();
  const createdLater = new Set<string>();
  for (const event of events.toReversed()) {
    if (event.kind !== 'silence' || event.detail === undefined) continue;
    const { detail } = event;
    if (event.atMs <= atMs) earlierById.set(detail.id, { ...detail, atMs: event.atMs });
    else if (detail.action === 'created' || detail.action === 'replaced') createdLater.add(detail.id);
  }
  return [...current].flatMap((silence) => {
    const earlier = earlierById.get(silence.id);
    if (earlier === undefined) return createdLater.has(silence.id) ? [] : silence;
    const { startsAtMs, endsAtMs, comment, createdBy } = earlier;
    return { ...silence, startsAtMs, endsAtMs, comment, createdBy, updatedAtMs: earlier.atMs };
  });
}
