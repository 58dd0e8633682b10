import { getEventTimeMs, type ReceivedDetail, type SilenceDetail, type TimelineEvent } from '@tocsin/api/timeline';
import type { Labels } from '@tocsin/labels/label-set';
import { matchesLabels } from '@tocsin/labels/matchers/matcher';
import { parseMatchers } from '@tocsin/labels/matchers/parse-matchers';

/** A timeline event with `kind=received`. */
export type ReceivedEvent = Pick<TimelineEvent, 'at'> & { readonly detail: ReceivedDetail };

/** A timeline event with `kind=silence`. */
export interface SilenceEvent {
  readonly detail: SilenceDetail;
}

/** A period during which an alert was firing. */
export interface FiringPeriod {
  /** Null: before the first event. */
  readonly startMs: number | null;
  /** Null: it is still firing, or timed out before version 0.3.0, which did not record it. */
  readonly endMs: number | null;
}

/** When an alert was firing. Events and periods are newest first. */
export function firingPeriods(events: readonly ReceivedEvent[]): FiringPeriod[] {
  const periods: FiringPeriod[] = [];
  /** The period whose start comes next. */
  let ended: FiringPeriod | null = null;
  for (const event of events) {
    const { change, alerts: [alert] = [] } = event.detail;
    const atMs = getEventTimeMs(event);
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

/** Silences that matched the alert during a period, in their last version. Events are newest first. */
export function silencesDuring(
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
