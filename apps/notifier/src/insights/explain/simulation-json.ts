import type * as api from '@tocsin/api/explanation';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type NotifiedAlert, RELEASED_LOUDNESS } from '../../storage/notifications/notification-record';
import { toEventJson } from '../../storage/timeline/event-json';
import type { SimulatedNotification, Simulation } from './simulation/simulation';

/** Converts a simulation to the response of `POST /api/tocsin/v1/simulate`. */
export function toSimulationJson({ startMs, endMs, notifications, events }: Simulation): api.Simulation {
  return {
    start: formatRfc3339Millis(startMs),
    end: formatRfc3339Millis(endMs),
    notifications: notifications.map(notificationJson),
    events: events.map(toEventJson),
  };
}

function notificationJson(notification: SimulatedNotification): api.SimulatedNotification {
  const { atMs, receiver, integration, status, reason, loudness, groupKey, groupLabels, alerts } = notification;
  return {
    at: formatRfc3339Millis(atMs),
    receiver,
    integration,
    status,
    reason,
    ...(loudness && { loudness: RELEASED_LOUDNESS[loudness] }),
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
