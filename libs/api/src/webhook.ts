import type { Labels } from './labels';

/**
 * Why a notification is sent. The first five values are Alertmanager's, and Tocsin adds these:
 *
 * - `acknowledged`: someone acknowledged the alerts.
 * - `not acknowledged`: the acknowledgement no longer applies, or an escalation policy pages again.
 * - `no data`: replaces `… alerts resolved` if alerts timed out with no data, so their problem may persist.
 * - `muted by …`: alerts that still fire are sent as resolved, because they are suppressed and `on_muted` is `close`.
 */
export type NotificationReason =
  | 'first notification'
  | 'new alerts added'
  | 'all alerts resolved'
  | 'some alerts resolved'
  | 'repeat interval elapsed'
  | 'acknowledged'
  | 'not acknowledged'
  | 'no data'
  | `muted by ${string}`;

/** The body that a webhook without a `payload` gets: Alertmanager's format, plus optional fields. */
export interface WebhookMessage {
  /** The receiver's name. As in Alertmanager, the special characters of regular expressions are escaped. */
  readonly receiver: string;
  /** `firing` if any listed alert fires. Check `notification_reason` before you treat `resolved` as a recovery. */
  readonly status: 'firing' | 'resolved';
  readonly alerts: readonly WebhookAlert[];
  readonly notification_reason: NotificationReason;
  readonly groupLabels: Labels;
  readonly commonLabels: Labels;
  readonly commonAnnotations: Labels;
  /** The `labels` of the group's route. */
  readonly routeLabels: Labels;
  /** The URL of the web UI. */
  readonly externalURL: string;
  readonly version: '4';
  /** Identifies the alert group. All notifications about one group have the same key. */
  readonly groupKey: string;
  /** The number of alerts that `max_alerts` left out. */
  readonly truncatedAlerts: number;
  /** What suppresses the alerts, in a sentence. Present if the reason is `muted by …`. */
  readonly suppression?: string;
  /** Present if the reason is `acknowledged`. `alerts` then lists only the newly acknowledged alerts. */
  readonly acknowledgement?: WebhookAcknowledgement;
  /** `call` for a page, which should wake someone, or `quiet` for an update. Only escalation policies set it. */
  readonly loudness?: 'call' | 'quiet';
  /** Why the person is paged, such as `You are on call for db.` */
  readonly why?: string;
  /** The alerts and the error as plain text. Present if a template failed or several attempts did not finish. */
  readonly plainMessage?: string;
}

/** An alert in a webhook message. */
export interface WebhookAlert {
  readonly status: 'firing' | 'resolved';
  readonly labels: Labels;
  /** A resolved alert with the annotation `tocsin_no_data` timed out with no data, so its problem may persist. */
  readonly annotations: Labels;
  /** An RFC 3339 time. */
  readonly startsAt: string;
  /** An RFC 3339 time, which is `0001-01-01T00:00:00Z` while the alert fires. */
  readonly endsAt: string;
  /** A link to the alert's source, or an empty string. */
  readonly generatorURL: string;
  /** Identifies the alert's labels. */
  readonly fingerprint: string;
  /** Why Tocsin's evaluator resolved the alert, such as `the value is now 71, threshold 80`. */
  readonly resolution?: string;
  /** Who acknowledged the alert. */
  readonly acknowledgedBy?: string;
}

/** The acknowledgement that a webhook message announces. */
export interface WebhookAcknowledgement {
  readonly by: string;
  /** An RFC 3339 time. */
  readonly at: string;
  /** The person's comment, or an empty string. */
  readonly note: string;
  /** When the acknowledgement times out. Absent if it lasts until the alerts resolve. */
  readonly until?: string;
  /** The number of the group's firing alerts that remain unacknowledged. Absent if there are none. */
  readonly unacknowledged?: number;
}
