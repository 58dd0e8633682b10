import type * as api from '@tocsin/api/timeline';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { TimelineEvent } from './timeline-event';

/** Converts a timeline event to its API form, without the internal `state`. */
export function toEventJson(event: TimelineEvent): api.TimelineEvent {
  const { atMs, state: _, ...fields } = event;
  return { at: formatRfc3339Millis(atMs), ...fields };
}

/** Says where the history begins if a period from `fromMs` reaches further back. A null `fromMs` always does. */
export function toHistoryStart(beginsAtMs: number | null, fromMs: number | null = null): api.HistoryStart {
  return beginsAtMs !== null && beginsAtMs > (fromMs ?? -Infinity)
    ? { historyBeginsAt: formatRfc3339Millis(beginsAtMs) }
    : {};
}
