import type { Labels } from './labels';

/** The response to `GET /api/tocsin/v1/receivers`: all receivers of the configuration. */
export interface Receivers {
  readonly receivers: readonly Receiver[];
}

/** A configured receiver with the delivery status of its integrations. */
export interface Receiver {
  readonly name: string;
  /** Present if the receiver is a person of the on-call file. Its integrations are then contact methods. */
  readonly isPerson?: true;
  readonly integrations: readonly Integration[];
  /** The steps of the receiver's escalation policy. Absent if it has no policy. */
  readonly escalation?: readonly EscalationStep[];
}

/** A step of an escalation policy: who is notified if no one has acknowledged by then. */
export interface EscalationStep {
  /** The time from the start of the escalation, such as `10m`. */
  readonly after: string;
  /** Schedules such as `schedule db`, followed by the names of people and receivers. */
  readonly notify: readonly string[];
  /** Who is on call now in each of the step's schedules, or null if no one is. Absent if the step has no schedules. */
  readonly onCall?: readonly { readonly schedule: string; readonly person: string | null }[];
}

/** The delivery status of an integration. An instance reports only its own attempts. Times are RFC 3339. */
export interface Integration {
  /** `receiver/kind/index`. */
  readonly integration: string;
  /** The integration type, such as `slack`. */
  readonly kind: string;
  /** The channel or the email address. Absent if the integration has none, or if it is a template. */
  readonly destination?: string;
  readonly sendResolved: boolean;
  /** The number of pending notifications across all instances, including those in flight. */
  readonly waiting: number;
  readonly inFlight: number;
  /** The receiver asked Tocsin to make no attempt before this time. Null if attempts are not paused. */
  readonly pausedUntil: string | null;
  /** Null if this instance has made no attempt since it started. */
  readonly lastAttempt: {
    readonly at: string;
    readonly outcome: 'delivered' | 'failed';
    /** Only if it failed. */
    readonly error?: string;
  } | null;
}

/** The response to `POST /api/tocsin/v1/receivers/{name}/test`. */
export interface ReceiverTest {
  readonly receiver: string;
  readonly integrations: readonly IntegrationTest[];
}

/** Result of a test notification to one integration. */
export interface IntegrationTest {
  /** `receiver/kind/index`. */
  readonly integration: string;
  readonly outcome: 'delivered' | 'failed';
  /** Present if a resolved notification was sent, too. */
  readonly ended?: true;
  /** The template error that caused the fallback message to be sent. Absent if the configured message was sent. */
  readonly fallbackReason?: string;
  /** Only if it failed. */
  readonly error?: string;
  readonly durationMs: number;
  /** What the receiver responded. Absent if there was no response; for email and SNS, also absent after a failure. */
  readonly response?: ReceiverResponse;
}

/** A receiver's response to a test notification, without secrets. */
export interface ReceiverResponse {
  /** The HTTP status or SMTP reply code. */
  readonly status: number;
  /** The first 300 characters, on one line. */
  readonly body: string;
  /** The URL that the request was redirected to. Absent if there was no redirect. */
  readonly redirectedTo?: string | undefined;
}

/** Returns the response as text, such as `200 ok`. Null if there was none, or if the error already contains it. */
export function describeTestResponse({ response, error }: IntegrationTest): string | null {
  if (response === undefined) return null;
  const { status, body, redirectedTo } = response;
  if (error?.includes(String(status)) && error.includes(body.replace(/…$/, ''))) return null;
  const redirect = redirectedTo === undefined ? '' : ` (redirected to ${redirectedTo})`;
  return `${status}${redirect} ${body}`.trimEnd();
}

/** The response to `GET /api/tocsin/v1/failed-notifications`. */
export interface FailedNotifications {
  readonly failedNotifications: readonly FailedNotification[];
  /** The parameter `cursor` for the next page. Null if this is the last one. */
  readonly next: string | null;
}

/** The last notification of a group that an integration failed to deliver. */
export interface FailedNotification {
  readonly id: string;
  readonly receiver: string;
  /** `receiver/kind/index`. */
  readonly integration: string;
  /** Group ID. */
  readonly group: string;
  /** Alertmanager's group key. */
  readonly groupKey: string;
  readonly groupLabels: Labels;
  /** Why the notification was sent, such as `first notification`. */
  readonly reason: string;
  /** Number of attempts. */
  readonly attempts: number;
  /** Error of the last attempt. */
  readonly error: string;
  /** When it failed, RFC 3339. */
  readonly failedAt: string;
  /** False if a retry would send nothing, for example because the alerts have resolved or are silenced. */
  readonly canRetry: boolean;
}

/** The response to `GET /api/tocsin/v1/failed-notifications/{id}`. */
export interface FailedNotificationDetail extends FailedNotification {
  /** The last request of a webhook. Absent for other integrations, if none was made, or if it is no longer kept. */
  readonly request?: WebhookRequest;
}

/** A request that a webhook didn't accept. */
export interface WebhookRequest {
  /** The value of the headers `Idempotency-Key` and `webhook-id`. */
  readonly messageId: string;
  /** The JSON text of the body, up to 64 KiB. */
  readonly body: string;
  /** The size of the body as it was sent. */
  readonly totalBytes: number;
  /** Whether the end of `body` was cut off, so that it isn't valid JSON. */
  readonly isTruncated: boolean;
  /** Whether `body` has `<redacted>` in place of secrets or of the tokens of signed links. */
  readonly isRedacted: boolean;
}

/** The response to `POST /api/tocsin/v1/failed-notifications/{id}/retry` and `POST …/failed-notifications/retry?receiver=NAME`. */
export interface RetryResult {
  /** The number of failed notifications that are being retried, by flushing their alert groups right away. */
  readonly retried: number;
  /** The number of failed notifications that are not retried, because nothing is left to send; see `canRetry`. */
  readonly ended: number;
}

/** The response to `DELETE /api/tocsin/v1/failed-notifications/{id}`. */
export interface DismissResult {
  readonly dismissed: 1;
}

/** The response to `GET /api/tocsin/v1/people`: the people of the on-call file, in its order. */
export interface People {
  /** Each person is also a receiver with the same name, whose integrations are their contact methods. */
  readonly people: readonly { readonly name: string }[];
}

/** The response to `GET /api/tocsin/v1/schedules`: who is on call. Times are RFC 3339. */
export interface Schedules {
  readonly schedules: readonly Schedule[];
}

/** An on-call schedule with its upcoming shifts. */
export interface Schedule {
  readonly name: string;
  /** The time zone in which shifts begin, such as `Europe/Berlin`. */
  readonly location: string;
  /** Everyone in the rotations, even without a shift in the listed period. Absent before version 0.7.0. */
  readonly people?: readonly string[];
  /** When the current shift began. Absent if that was more than a week ago. */
  readonly currentSince?: string;
  /**
   * Consecutive shifts, by default from now for four weeks. If `from` is in the past, they start no earlier than Tocsin's
   * record of this schedule.
   */
  readonly shifts: readonly Shift[];
}

/** A period during which the same person, or no one, is on call. */
export interface Shift {
  /** Null if no one is on call. */
  readonly person: string | null;
  /** When the shift starts. The first shift is clipped to the parameter `from`, which defaults to now. */
  readonly from: string;
  /** Null if the shift doesn't end within the requested weeks. */
  readonly until: string | null;
  /** The ID of the live override that put `person` on call. Absent if the on-call file did. */
  readonly override?: string;
}

/** The response to `GET /api/tocsin/v1/escalations`: the groups whose receiver has an escalation policy. */
export interface Escalations {
  /**
   * One entry per alert group, whose ID is in `group`. `summary` is a sentence about who was paged and who is next,
   * split into text and timestamps. It is empty while no escalation is in progress.
   */
  readonly escalations: readonly { readonly group: string; readonly summary: readonly (string | { time: string })[] }[];
  /** The number of groups that were left out of the list. */
  readonly more: number;
}

/**
 * The response to `POST /api/tocsin/v1/templates/render`: the rendered text, or with status 400, an error message that
 * begins with the error's position in the template.
 */
export type RenderedTemplate = { readonly text: string } | { readonly error: string };

/** The response to `GET /api/tocsin/v1/calendar-link`. */
export interface CalendarLink {
  /** The path and query to append to Tocsin's external URL. It works until an admin revokes the links. */
  readonly path: string;
}

const PAGING_KINDS = new Set(['incidentio', 'ntfy', 'opsgenie', 'pagerduty', 'pushover', 'twilio', 'victorops']);

/** Returns whether integrations of this kind, such as `pagerduty`, are meant to wake someone. */
export function isPagingKind(kind: string): boolean {
  return PAGING_KINDS.has(kind);
}
