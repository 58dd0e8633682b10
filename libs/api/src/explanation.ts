import type { Labels } from './labels';
import type { ResolvedBecause, TimelineEvent } from './timeline';

/** The response to `POST /api/tocsin/v1/explain`: why an alert is or is not notified. Times are RFC 3339. */
export interface Explanation {
  /** The point in time that the explanation describes. */
  readonly at: string;
  readonly fingerprint: string;
  /**
   * The labels of the explained alert. Tocsin looks for an alert with exactly the requested labels, then for a single
   * alert that includes them, and finally uses the alert that the matching alerting rule would create. If the request
   * sets `exact`, these are always the requested labels.
   */
  readonly labels: Labels;
  /**
   * The text to show first. It includes the alert's state, and its first sentence names the most likely cause of a
   * surprise, such as a file that wasn't reloaded or a route that nearly matched.
   */
  readonly summary: ExplanationSentence;
  /** What else nearly applied, most important first, and who is on call. If several alerts match, these concern all of them. */
  readonly notes: readonly ExplanationSentence[];
  /** Whether the alert is firing, and why or why not. */
  readonly firing: ExplanationSentence;
  /**
   * The first 100 candidates, if several alerts include the requested labels and none has exactly those. Lists firing
   * and pending alerts, or resolved ones if there are no others. The list ends early after about 1 MiB of labels.
   * The most severe come first. `answers` and `groups` then describe an alert with only the requested labels.
   */
  readonly matching: readonly { readonly labels: Labels; readonly state: 'firing' | 'pending' | 'resolved' }[];
  /** A short summary of why each integration was or was not notified. The other fields hold the details. */
  readonly answers: readonly IntegrationSummary[];
  /** Null if no such alert is known. The other fields then describe what would happen if it started firing at `at`. */
  readonly alert: ExplainedAlert | null;
  /** The root of the routing tree. */
  readonly route: ExplainedRoute;
  /** The inhibiting alert; `rule` is the name of the inhibition rule, or `#` and its number. Null if not inhibited. */
  readonly inhibitedBy: {
    readonly rule: string;
    /** Names of the labels that are the same in both alerts. */
    readonly equal: readonly string[];
    readonly fingerprint: string;
    readonly labels: Labels;
  } | null;
  readonly silencedBy: readonly ExplainedSilence[];
  /** The alert's group at each route whose receiver it is sent to, in the order of the routes. */
  readonly groups: readonly ExplainedGroup[];
}

/** Why one integration was or was not notified about an alert. */
export interface IntegrationSummary extends ExplanationSentence {
  readonly receiver: string;
  /** `receiver/kind/index`. Null if the receiver has no integrations. */
  readonly integration: string | null;
  /** ID of the group. */
  readonly group: string;
  /**
   * The state of the notification:
   *
   * - `scheduled`: it is due or being sent.
   * - `failing`: the receiver did not accept it.
   * - `not sent`: a setting prevented it, or the alert resolved too early.
   * - `not firing`: the sentence says what would happen if the alert fired.
   * - `unknown`: Tocsin keeps only the last notification, and a later one has replaced the one in question.
   */
  readonly state: 'notified' | 'scheduled' | 'suppressed' | 'failing' | 'not sent' | 'not firing' | 'unknown';
}

/** One sentence of an explanation, both as plain text and in parts. */
export interface ExplanationSentence {
  /** The sentence as plain text, with times in UTC. */
  readonly sentence: string;
  /** The sentence in parts, so that clients can show times in another time zone and add links. */
  readonly parts: readonly SentencePart[];
  /** The raw errors behind the sentence. Absent if there are none. */
  readonly errors?: readonly string[];
}

/** A piece of a sentence: plain text, an RFC 3339 time, or a link. */
export type SentencePart =
  | string
  | { readonly time: string }
  /** A link to the silence with this ID. */
  | { readonly text: string; readonly silence: string }
  /** A link to the alert with this fingerprint. */
  | { readonly text: string; readonly alert: string };

/** The current state of the explained alert. */
export interface ExplainedAlert {
  readonly status: 'firing' | 'resolved';
  readonly startsAt: string;
  readonly endsAt: string;
  /** Why the firing alert has no data. Absent if it has data. */
  readonly noData?: string;
  /**
   * Why the alert resolved. `text` is human-readable, and `continuedBy` is the fingerprint of the alert that replaced
   * it after its rule's labels changed. Absent while the alert is firing.
   */
  readonly resolved?: { readonly because: ResolvedBecause; readonly text: string; readonly continuedBy?: string };
  /** Present if the alert was already resolved when it first arrived, at the time `at`. `hint` suggests a cause. */
  readonly endedOnArrival?: { readonly at: string; readonly hint: string };
}

/** A node of the routing tree, with the result of matching the alert against it. */
export interface ExplainedRoute {
  readonly id: string;
  readonly receiver: string;
  /** `not asked`: not evaluated, because an earlier sibling matched without `continue`. */
  readonly outcome: 'matched' | 'not matched' | 'not asked';
  /** Whether its receiver is notified: it matched, and none of its child routes did. */
  readonly notifies: boolean;
  readonly continue: boolean;
  /** The route's matchers, such as `severity="critical"`. `matches` is null if the route was not evaluated. */
  readonly matchers: readonly { readonly matcher: string; readonly matches: boolean | null }[];
  /** Present if the route failed on one matcher only, apparently by mistake. */
  readonly nearMiss?: RouteNearMiss;
  /** Present if the route was not evaluated, but its matchers match the alert. */
  readonly wouldMatch?: true;
  /** Child routes. Empty unless this route matched. */
  readonly routes: readonly ExplainedRoute[];
}

/** The one matcher that keeps a route from matching, and how the alert differs from it. */
export interface RouteNearMiss {
  /** Such as `severity="critical"`. */
  readonly matcher: string;
  /** The alert's label or annotation that nearly matches. */
  readonly actual: { readonly name: string; readonly value: string };
  /** The label with which the route would match. Null if there is no single such label, as for a pattern. */
  readonly expected: { readonly name: string; readonly value: string } | null;
  /** The kind of difference, such as `case`, `port`, `typo`, or `label name`. Later versions may add kinds. */
  readonly difference: string;
  /** The difference as a clause, such as `the case differs`. */
  readonly reason: string;
}

/** An active silence that matches the alert. */
export interface ExplainedSilence {
  readonly id: string;
  /** Matcher sets, such as `{severity="critical"}`. */
  readonly matchers: readonly string[];
  readonly createdBy: string;
  readonly comment: string;
  readonly startsAt: string;
  readonly endsAt: string;
}

/** The notification group of the alert at one route. */
export interface ExplainedGroup {
  readonly id: string;
  /** Alertmanager's group key. */
  readonly key: string;
  readonly labels: Labels;
  readonly receiver: string;
  /** Number of alerts. */
  readonly alerts: number;
  /** False if the group doesn't exist yet, and the alert would create it. */
  readonly exists: boolean;
  readonly nextFlush: string;
  /**
   * The time intervals that mute the group, or null if none does. With `active_time_interval`, the group is muted
   * because the time is outside all `intervals`.
   */
  readonly mutedByTime: {
    readonly kind: 'mute_time_interval' | 'active_time_interval';
    readonly intervals: readonly string[];
    readonly timeZones: readonly string[];
    /** When the muting ends. Null if that is more than a week away. */
    readonly until: string | null;
  } | null;
  readonly integrations: readonly ExplainedIntegration[];
  /** The people whom the escalation policy has paged, oldest first, and who is next. Absent if there are none. */
  readonly pages?: readonly {
    readonly name: string;
    readonly at: string;
    readonly state: 'paged' | 'waiting' | 'unreachable' | 'next';
    /** Present if this is a delayed contact method of someone who was paged, such as `Phone call`. */
    readonly contact?: string;
  }[];
  /** Present if an acknowledgement keeps the group from reminding anyone of the alert. */
  readonly isAcknowledged?: true;
  /** When the escalation policy pages again unless someone acknowledges. Present only if all its steps have run. */
  readonly nextReminder?: string;
}

/** The notification state of one integration for one group. */
export interface ExplainedIntegration {
  /** `receiver/kind/index`. */
  readonly integration: string;
  /**
   * What Tocsin would decide for this integration if the group were flushed now: the reason for sending a notification,
   * `none` if nothing has changed, or `muted` if all alerts are suppressed.
   */
  readonly verdict: string;
  /**
   * The last notification that the receiver accepted, or null if there is none. `firing` and `resolved` hold
   * fingerprints.
   */
  readonly lastNotified: {
    readonly at: string;
    readonly firing: readonly string[];
    readonly resolved: readonly string[];
  } | null;
  /** A notification that the receiver has not accepted yet. Null if there are none. */
  readonly pending: {
    readonly reason: string;
    readonly since: string;
    /** The deadline: the notification fails unless an attempt succeeds by then. */
    readonly until: string;
    /** Number of failed attempts. */
    readonly attempts: number;
    /** The error of the last attempt. Null if no attempt has failed. */
    readonly error: string | null;
    /** Null if the time of the next attempt is unknown. */
    readonly nextAttempt: string | null;
  } | null;
  /** The last notification that failed. Null if there is none, or if it was retried or dismissed. */
  readonly lastFailed: { readonly reason: string; readonly at: string; readonly error: string } | null;
  /** When the last notification is repeated if nothing changes. Null if there is nothing to repeat. */
  readonly nextRepeat: string | null;
}

/** The response to `POST /api/tocsin/v1/simulate`. Times are RFC 3339. */
export interface Simulation {
  readonly start: string;
  readonly end: string;
  /** Oldest first. */
  readonly notifications: readonly SimulatedNotification[];
  /** Oldest first. */
  readonly events: readonly TimelineEvent[];
}

/** A notification that an integration would send. */
export interface SimulatedNotification {
  readonly at: string;
  readonly receiver: string;
  /** `receiver/kind/index`. */
  readonly integration: string;
  /** `firing` if any of the notification's alerts is firing. */
  readonly status: 'firing' | 'resolved';
  /** Why it is sent, such as `new alerts added`. */
  readonly reason: string;
  /** `call` for a page and `quiet` for an update. Absent unless an escalation policy sends the notification. */
  readonly loudness?: 'call' | 'quiet';
  /** Alertmanager's group key. */
  readonly groupKey: string;
  readonly groupLabels: Labels;
  readonly alerts: readonly SimulatedAlert[];
}

/** An alert in a simulated notification. Times are in RFC 3339 format. */
export interface SimulatedAlert {
  readonly status: 'firing' | 'resolved';
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly startsAt: string;
  /** Present only if the alert is resolved. */
  readonly endsAt?: string;
}
