import { getEventTimeMs, type ReceivedDetail, type SilenceDetail, type TimelineEvent } from '@tocsin/api/timeline';
import type { Labels } from '@tocsin/labels/label-set';
import { matchesLabels } from '@tocsin/labels/matchers/matcher';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';

/** A timeline event with `kind=received`, which records a change such as an alert starting or resolving. */
export type ReceivedEvent = Pick<TimelineEvent, 'at'> & { readonly detail: ReceivedDetail };

/** A timeline event with `kind=silence`, which records a change to a silence. */
export interface SilenceEvent {
  readonly detail: SilenceDetail;
}

/** A period during which an alert was firing. */
export interface FiringPeriod {
  /** Null if the alert started before the oldest event in the timeline. */
  readonly startMs: number | null;
  /** Null if the alert is still firing. */
  readonly endMs: number | null;
}

/** Derives the periods when an alert was firing from its events. Both lists are ordered newest first. */
export function listFiringPeriods(events: readonly ReceivedEvent[]): FiringPeriod[] {
  const periods: FiringPeriod[] = [];
  // Events are newest first, so a `resolved` event comes before its `started` event. This holds the period in between.
  let ended: FiringPeriod | null = null;
  for (const event of events) {
    const { change, alerts: [alert] = [] } = event.detail;
    const atMs = getEventTimeMs({ ...event, kind: 'received' });
    if (change === 'started') {
      periods.push({ startMs: ended?.startMs ?? atMs, endMs: ended?.endMs ?? null });
      ended = null;
    } else if (change === 'resolved') {
      if (ended !== null) periods.push(ended);
      ended = { startMs: alert?.startsAtMs ?? null, endMs: atMs };
    }
  }
  if (ended !== null) periods.push(ended);
  return periods;
}

/** Returns the latest version of each silence that matched the alert during a period. `events` are newest first. */
export function listSilencesDuring(
  { startMs, endMs }: FiringPeriod,
  labels: Labels,
  events: readonly SilenceEvent[],
): SilenceDetail[] {
  const latest = new Map<string, SilenceDetail>();
  for (const { detail } of events) if (!latest.has(detail.id)) latest.set(detail.id, detail);
  return [...latest.values()].filter((silence) => {
    if (silence.startsAtMs > (endMs ?? startMs ?? 0) || silence.endsAtMs < (startMs ?? endMs ?? 0)) return false;
    const parsed = parseMatchers(silence.matchers, 'fallback', 'silence');
    return parsed.ok && matchesLabels(parsed.matchers, labels);
  });
}
