import type * as api from '@tocsin/api/timeline';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { TimelineEvent } from '../../timeline/timeline-event';
import type { TimelineAnswer } from '../../timeline/timeline-queries.service';
import { type CountedNotifications, formatCursor } from '../../timeline/timeline-query';

export function timelineJson({ events, next, latest }: TimelineAnswer): api.TimelinePage {
  return {
    events: events.map(({ cursor, event }) => ({ id: formatCursor(cursor), ...eventJson(event) })),
    next: next === null ? null : formatCursor(next),
    latest,
  };
}

export function eventJson(event: TimelineEvent): api.TimelineEvent {
  const { atMs, state: _, ...fields } = event;
  return { at: formatRfc3339Millis(atMs), ...fields };
}

export function notificationHistoryJson({ fromMs, integrations }: CountedNotifications): api.NotificationHistory {
  return {
    from: formatRfc3339Millis(fromMs),
    integrations: integrations.map(({ integration, hours, fallback }) => ({
      integration,
      hours: hours.map(({ fromMs: hourMs, ...counts }) => ({ from: formatRfc3339Millis(hourMs), ...counts })),
      fallback: fallback && { sent: fallback.sent, at: formatRfc3339Millis(fallback.atMs), error: fallback.error },
    })),
  };
}
