import type { Labels } from './labels';

/** Answer of `GET /api/tocsin/v1/receivers`: all receivers of the configuration. */
export interface Receivers {
  readonly receivers: readonly Receiver[];
}

export interface Receiver {
  readonly name: string;
  readonly integrations: readonly Integration[];
  /** The steps of its escalation policy. Absent: it has none. */
  readonly escalation?: readonly EscalationStep[];
}

/** Who is notified if nobody acknowledges. */
export interface EscalationStep {
  /** Since the start of the escalation, such as `10m`. */
  readonly after: string;
  /** Names of people and receivers, and schedules such as `schedule db`. */
  readonly notify: readonly string[];
}

/** Delivery status of an integration. The instance that answers only knows of its own attempts. Times are RFC 3339. */
export interface Integration {
  /** `receiver/kind/index`. */
  readonly integration: string;
  /** Such as `slack`. */
  readonly kind: string;
  readonly sendResolved: boolean;
  /** Number of pending notifications of all instances, with those in flight. */
  readonly waiting: number;
  readonly inFlight: number;
  /** Always `closed`. Only Tocsin 0.3 and earlier, which had a circuit breaker, return `open`. */
  readonly circuit: 'closed' | 'open';
  /** The receiver asked Tocsin to make no attempt before this time. Null if attempts are not paused. */
  readonly pausedUntil: string | null;
  /** Null: none since the start of this instance. */
  readonly lastAttempt: {
    readonly at: string;
    readonly outcome: 'delivered' | 'failed';
    /** Only if it failed. */
    readonly error?: string;
  } | null;
}

/** Answer of `POST /api/tocsin/v1/receivers/{name}/test`. */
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
  /** The template error because of which the fallback message was sent. Absent: the configured message was sent. */
  readonly degraded?: string;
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

// The API calls failed notifications "dead letters", and has kept its field names since version 0.1.0.

/** Answer of `GET /api/tocsin/v1/dead-letters`. */
export interface FailedNotifications {
  readonly deadLetters: readonly FailedNotification[];
  /** The parameter `cursor` for the next page. Null: this is the last one. */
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
  readonly givenUpAt: string;
}

/** Answer of `POST /api/tocsin/v1/dead-letters/{id}/replay` and `POST …/dead-letters/replay?receiver=NAME`. */
export interface RetryResult {
  /** Number of failed notifications whose groups are flushed now. */
  readonly replayed: number;
  /** Number of those that are not retried, because all alerts of their groups are resolved. */
  readonly ended: number;
}

/** Answer of `DELETE /api/tocsin/v1/dead-letters/{id}`. */
export interface DismissResult {
  readonly dropped: 1;
}

/** Answer of `GET /api/tocsin/v1/schedules`: who is on call. Times are RFC 3339. */
export interface Schedules {
  readonly schedules: readonly Schedule[];
}

export interface Schedule {
  readonly name: string;
  /** The time zone in which shifts begin, such as `Europe/Berlin`. */
  readonly location: string;
  /** For as many weeks as the parameter `weeks` says, by default four. Without gaps. The first one is the current one. */
  readonly shifts: readonly Shift[];
}

export interface Shift {
  /** Null: nobody is on call. */
  readonly person: string | null;
  /** Of the current shift: now. */
  readonly from: string;
  /** Null: it does not end within these weeks. */
  readonly until: string | null;
}

/** Answer of `GET /api/tocsin/v1/incidents`: the groups whose receiver has an escalation policy. */
export interface Incidents {
  /** `group`: its ID. `called`: who was called and who is next, as a text with times. Empty while no step runs. */
  readonly incidents: readonly { readonly group: string; readonly called: readonly (string | { time: string })[] }[];
  /** Number of further groups that are left out. */
  readonly more: number;
}

/** Answer of `POST /api/tocsin/v1/templates/render`. Status 400 has an error, which begins with its position. */
export type RenderedTemplate = { readonly text: string } | { readonly error: string };
