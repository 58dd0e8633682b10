import type { WebhookRequest } from '@tocsin/api/receivers';
import { truncateRunes } from '@tocsin/common/text';
import type { Labels } from '@tocsin/labels/label-set';
import type { OnMuted } from '../routing/route';
import type { DeliveryLimits, DeliveryOutcome } from './delivery';
import type { DrawnTrend } from './templates/message';
import type {
  DeliveredNotification,
  Loudness,
  NotifiedAcknowledgement,
  NotifiedAlert,
  PendingContent,
  ReceiverData,
} from '../storage/notifications/notification-record';

/** One entry of a receiver's `<kind>_configs`. */
export interface Integration {
  /** The kind, such as `webhook` or `email`. It is the `integration` label of Alertmanager's metrics. */
  readonly kind: string;
  readonly receiver: string;
  /** Position in its `<kind>_configs`. */
  readonly index: number;
  /** The key `receiver/kind/index`, which identifies the integration in records, queues, and the timeline. */
  readonly key: string;
  readonly sendResolved: boolean;
  /** The integration's own `on_muted`. Null if the route's setting applies. */
  readonly onMuted: OnMuted | null;
  readonly limits: DeliveryLimits;
  /** The maximum number of alerts that a message lists, or 0 for no limit. */
  readonly maxAlerts: number;
  /** True for a webhook that has not asked for acknowledgements. It is notified as if there were none. */
  readonly ignoresAcknowledgements?: boolean;
  /** True if its messages have a place for a trend. */
  readonly showsTrend?: boolean;
  /** Whether its `http_config` has a proxy. Default false. */
  readonly hasProxy?: boolean;
  /** Set in a shadow, where `notify` reports a delivery but sends nothing. */
  readonly isShadow?: true;
  /**
   * Returns a hash of its settings, including secrets but not the contents of files. Absent if it has no settings, as
   * in a simulation.
   */
  hashSettings?(): string;
  /**
   * Returns whether the last notification keeps ringing on the recipient's device until another request stops it. If
   * so, `notify` is called when the alerts resolve, even with `send_resolved: false`. Absent for integrations that
   * never ring like that.
   */
  readonly isRinging?: ((lastNotified: DeliveredNotification | null) => boolean) | undefined;
  /** Set if every notification rings, as a phone does. Such an integration gets no updates. */
  readonly takesOnlyPages?: true | undefined;
  /** How long after a person's first page this contact method is used (`after`). Absent if it is used immediately. */
  readonly afterMs?: number | undefined;
  /**
   * Makes one delivery attempt, which ends when `signal` aborts. Receiver and network errors are returned, not thrown.
   * `onResponse` gets the response to each request that isn't read-only, and `onRequest` gets a webhook's request.
   */
  notify(
    notification: Notification,
    signal: AbortSignal,
    onResponse?: OnResponse,
    onRequest?: OnRequest,
  ): Promise<DeliveryOutcome>;
  /** Waits for the notifications in flight, then closes the connections. */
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

/** A callback that gets the receiver's response to each request of a delivery attempt. */
export type OnResponse = (response: ReceiverResponse) => void;

/** A request to a webhook. */
export interface SentRequest {
  /** The value of the headers `Idempotency-Key` and `webhook-id`. */
  readonly messageId: string;
  /** Returns the request as it may be stored. */
  redact(): WebhookRequest;
}

/** A callback that gets a webhook's request just before it is sent. */
export type OnRequest = (request: SentRequest) => void;

/** Returns the key `receiver/kind/index`, such as `team/slack/0`, which identifies an integration in stored state. */
export function integrationKey(receiver: string, kind: string, index: number): string {
  return `${receiver}/${kind}/${index}`;
}

/** One notification to one integration. */
export interface Notification extends Pick<PendingContent, 'reason' | 'suppression'> {
  /** Present if the notification announces an acknowledgement. `alerts` then lists the newly acknowledged alerts. */
  readonly acknowledgement?: NotifiedAcknowledgement;
  /** Absent if the receiver's own sound and priority settings apply. */
  readonly loudness?: Loudness;
  /** Why the person is paged. Absent if the notification isn't a page. */
  readonly why?: string;
  /**
   * A number that increases with each notification for this group and integration. It stays the same across retries, so
   * the idempotency key is derived from it.
   */
  readonly sequence: number;
  readonly groupKey: string;
  /** The receiver of the group's route, if an escalation step notifies a different receiver. Absent otherwise. */
  readonly groupReceiver?: string;
  /** Present if the integration is a contact of a person in the on-call file. */
  readonly isForPerson?: true;
  /** The time zone of the recipient's schedule. Absent if the server's applies. */
  readonly timeZone?: string;
  /** Present if the message replaces the original firing message, whose details it must keep. */
  readonly isEdit?: true;
  readonly groupLabels: Labels;
  readonly routeLabels: Labels;
  /**
   * The alerts in Alertmanager's order, except that a page lists new alerts first. With `send_resolved: false`,
   * resolved alerts are omitted.
   */
  readonly alerts: readonly NotifiedAlert[];
  /** What the integration returned with the previous notification. Empty for a first notification. */
  readonly receiverData: ReceiverData;
  readonly previous: DeliveredNotification | null;
  /**
   * The links to acknowledge or silence. Absent if nothing fires, the alerts are acknowledged, the recipient couldn't
   * open the links, or the message has buttons instead.
   */
  readonly links?: ActionUrls;
  /**
   * The tokens for the acknowledge and silence buttons. Present if the chat is set up to send button presses to Tocsin.
   */
  readonly buttons?: ActionTokens;
  /**
   * In an update that acknowledges only some alerts, the links or buttons for the rest. An integration that edits its
   * original firing message keeps them in that message.
   */
  readonly alarmActions?: Pick<Notification, 'links' | 'buttons'>;
  /**
   * A line such as `Was silenced until 04:00 by alice: kernel patches` in the first notification after a silence. A page
   * has it at the end of `why` instead.
   */
  readonly wasSilenced?: string;
  /** The trends that are ready for these alerts. Unlike the other fields, they can differ between attempts. */
  readonly trendsByFingerprint?: ReadonlyMap<string, DrawnTrend>;
  /** The text of a message about the person's own shifts, such as the handoff message. It replaces the templates. */
  readonly shiftMessage?: { readonly subject: string; readonly body: string };
  /** Send the fallback message, without rendering templates: they may be why earlier attempts never finished. */
  readonly useFallback?: true;
  /** Send the email only to these addresses, because the other recipients have it already. */
  readonly onlyTo?: readonly string[];
  /** Aborts when a newer email is waiting for this retry, which should then end unless the server is receiving it. */
  readonly superseded?: AbortSignal;
}

/**
 * One-tap links that act on a notification's alerts. `GET` shows a confirmation screen, and `POST` performs the action.
 */
export interface ActionUrls {
  readonly acknowledge: string;
  /** Silences the alerts for an hour. */
  readonly silence: string;
}

/**
 * The tokens that a chat sends back when someone presses a button: the last segment of each URL, up to 64 characters.
 */
export type ActionTokens = ActionUrls;

const MAX_LOGGED_KEY_LENGTH = 2_000;

/** Shortens a group key for the log, because it can contain all labels of an alert. */
export function toLoggedGroupKey(groupKey: string): string {
  return truncateRunes(groupKey, MAX_LOGGED_KEY_LENGTH);
}
