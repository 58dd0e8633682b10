import type * as api from '@tocsin/api/explanation';
import type { TimelineEvent as ShownEvent } from '@tocsin/api/timeline';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { SimulatedNotification, Simulation } from './simulation/simulation';
import type { NotifiedAlert } from '../notifications/notification-record';
import type { TimelineEvent } from '../timeline/timeline-event';

export function simulationJson({ startMs, endMs, notifications, events }: Simulation): api.Simulation {
  return {
    start: formatRfc3339Millis(startMs),
    end: formatRfc3339Millis(endMs),
    notifications: notifications.map(notificationJson),
    events: events.map(eventJson),
  };
}

function notificationJson(notification: SimulatedNotification): api.SimulatedNotification {
  const { atMs, receiver, integration, status, reason, groupKey, groupLabels, alerts } = notification;
  const { loudness } = notification.notification;
  return {
    at: formatRfc3339Millis(atMs),
    receiver,
    integration,
    status,
    reason,
    ...(loudness && { loudness }),
    groupKey,
    groupLabels,
    alerts: alerts.map(alertJson),
  };
}

function alertJson({ fingerprint, labels, annotations, startsAtMs, endsAtMs }: NotifiedAlert): api.SimulatedAlert {
  return {
    status: endsAtMs === 0 ? 'firing' : 'resolved',
    fingerprint,
    labels,
    annotations,
    startsAt: formatRfc3339Millis(startsAtMs),
    ...(endsAtMs !== 0 && { endsAt: formatRfc3339Millis(endsAtMs) }),
  };
}

export function eventJson(event: TimelineEvent): ShownEvent {
  const { atMs, state: _, ...fields } = event;
  return { at: formatRfc3339Millis(atMs), ...fields };
}
