import type { Labels } from '@tocsin/labels/label-set';
import type { OnMuted } from '../routing/route';
import type { DeliveryLimits, DeliveryOutcome } from './delivery';
import type { DeliveredNotification, NotifiedAlert, PendingNotification, ReceiverData } from './notification-record';

/** One entry of a receiver's `<kind>_configs`. */
export interface Integration {
  /** `webhook`, `email`, …: the label `integration` of Alertmanager's metrics. */
  readonly kind: string;
  readonly receiver: string;
  /** Position in its `<kind>_configs`. */
  readonly index: number;
  /** `receiver/kind/index`: its identity in notification records, due queue and timeline. */
  readonly key: string;
  readonly sendResolved: boolean;
  /** Null: the route's setting applies. */
  readonly onMuted: OnMuted | null;
  readonly limits: DeliveryLimits;
  /** Its messages list only so many alerts. 0: all. */
  readonly maxAlerts: number;
  /** True for a webhook that has not asked for acknowledgements. It is notified as if there were none. */
  readonly ignoresAcknowledgements?: boolean;
  /** Returns a hash of its settings, including secrets but not the contents of files. Absent if it has no settings, as in a simulation. */
  hashSettings?(): string;
  /** Returns whether `lastNotified` keeps ringing at the receiver until another request stops it. `notify` is then called when the alerts
   *  resolve, even with `send_resolved: false`. Absent if the receiver never rings like that. */
  readonly isRinging?: ((lastNotified: DeliveredNotification | null) => boolean) | undefined;
  /** Sends one notification. Errors of receiver and network are outcomes, not exceptions. Ends when `signal` aborts.
   *  `onResponse` is called with the response to each request that sends something. */
  notify(notification: Notification, signal: AbortSignal, onResponse?: OnResponse): Promise<DeliveryOutcome>;
  /** Closes connections, after the notifications that are being sent. */
  close(): Promise<void>;
}

/** A receiver's response, without secrets. */
export interface ReceiverResponse {
  /** The HTTP status or SMTP reply code. */
  readonly status: number;
  readonly body: string;
  /** The URL that the request was redirected to. Absent if there was no redirect. */
  readonly redirectedTo?: string | undefined;
}

export type OnResponse = (response: ReceiverResponse) => void;

/** See `Integration.key`. */
export function integrationKey(receiver: string, kind: string, index: number): string {
  return `${receiver}/${kind}/${index}`;
}

/** One notification to one integration. */
export interface Notification extends Pick<
  PendingNotification,
  'reason' | 'suppression' | 'acknowledgement' | 'loudness' | 'why'
> {
  /** Grows with each notification of this group and integration. Retries have the same number: it makes the idempotency
   *  key. */
  readonly sequence: number;
  readonly groupKey: string;
  /** The receiver of the group's route. Absent: that of the integration, which is another one for steps of an escalation policy. */
  readonly groupReceiver?: string;
  /** Present if the integration is a contact of a person in the on-call file. */
  readonly isForPerson?: true;
  readonly groupLabels: Labels;
  readonly routeLabels: Labels;
  /** In flush order, except that an escalation puts news first. Without resolved alerts if the integration has `send_resolved: false`. */
  readonly alerts: readonly NotifiedAlert[];
  /** What the integration returned with the previous notification. Empty for a first notification. */
  readonly receiverData: ReceiverData;
  readonly previous: DeliveredNotification | null;
  /** Absent if nothing fires, somebody has acknowledged, nobody could open them, or the message has buttons instead. */
  readonly links?: ActionUrls;
  /** Present if the chat reports who presses a button of the message. */
  readonly buttons?: ActionTokens;
  /** If only some alerts are acknowledged: the actions for the others. A message that replaces the alarm must keep them. */
  readonly alarmActions?: Pick<Notification, 'links' | 'buttons'>;
  /** Send the fallback message, without rendering templates: they may be why earlier attempts never finished. */
  readonly useFallback?: true;
}

/** Links that act on the alerts of a notification with one tap. `GET` shows a page with a button, `POST` acts. */
export interface ActionUrls {
  readonly acknowledge: string;
  /** For an hour. */
  readonly silence: string;
}

/** What the chat sends back when somebody presses a button: the last part of the URLs above. At most 64 characters. */
export type ActionTokens = ActionUrls;
