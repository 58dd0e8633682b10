import { epochNsOf, type Instant, isZeroTime } from '@tocsin/go/time/instant';
import type { Labels } from '@tocsin/labels/label-set';
import { isNotifiedAsFiring, type NotifiedAlert } from '../../notifications/notification-record';
import { NotificationFacts } from './notification-facts';

/** Source: Alertmanager, `template.Alert`. */
export interface TemplateAlert {
  readonly status: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly startsAt: Instant;
  /** Go's zero time if it has none. */
  readonly endsAt: Instant;
  readonly generatorURL: string;
  readonly fingerprint: string;
  /** See `noteOf`. Absent in data from a file, as is `resolution`. */
  readonly note?: string;
  readonly resolution?: string;
}

/** The data of templates. They can come from a notification or from a file, where the fields may contradict each other.
 *  Source: Alertmanager, `template.Data`. */
export interface TemplateData {
  readonly receiver: string;
  readonly status: string;
  readonly alerts: readonly TemplateAlert[];
  readonly reason: string;
  readonly groupLabels: Labels;
  readonly commonLabels: Labels;
  readonly commonAnnotations: Labels;
  readonly routeLabels: Labels;
  readonly externalUrl: string;
  /** See `NotificationFacts`. Absent in data from a file. */
  readonly state?: string;
  readonly groupReceiver?: string;
  readonly suppression?: string;
  readonly acknowledgement?: string;
  readonly notes?: string;
  readonly why?: string;
  readonly acknowledgeUrl?: string;
  readonly silenceUrl?: string;
}

/** A notification with these alerts, for Handlebars templates, whose data have more fields. */
export function notificationFactsOf(data: TemplateData): NotificationFacts {
  const alerts = data.alerts.map(frozen);
  const isResolved = !alerts.some(isNotifiedAsFiring);
  const notification = {
    reason: isResolved ? ('all alerts resolved' as const) : ('first notification' as const),
    sequence: 1,
    groupKey: '{}:{}',
    groupLabels: data.groupLabels,
    routeLabels: data.routeLabels,
    alerts,
    receiverData: {},
    previous: null,
  };
  return new NotificationFacts(notification, data.receiver, data.externalUrl);
}

function frozen({
  status,
  startsAt,
  endsAt,
  labels,
  annotations,
  generatorURL,
  fingerprint,
}: TemplateAlert): NotifiedAlert {
  const startsAtMs = msOf(startsAt);
  return {
    labels,
    annotations,
    generatorURL,
    fingerprint,
    startsAtMs,
    endsAtMs: status !== 'resolved' ? 0 : isZeroTime(endsAt) ? startsAtMs : msOf(endsAt),
    startsAtOffsetMin: 0,
    endsAtOffsetMin: 0,
    version: 1,
  };
}

function msOf(instant: Instant): number {
  return Number(epochNsOf(instant) / 1_000_000n);
}
