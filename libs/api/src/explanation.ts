// The API keeps the names of version 0.1.0: `told` is the last notification that was delivered, `deadLetter` the last one
// that failed, and `not asked` means that a route was not evaluated.
import type { Labels } from './labels';
import type { ResolvedBecause, TimelineEvent } from './timeline';

/** Answer of `POST /api/tocsin/v1/explain`: why an alert is or is not notified. Times are RFC 3339. */
export interface Explanation {
  /** The time for which the question was answered. */
  readonly at: string;
  readonly fingerprint: string;
  /** Of the alert that is meant: the one with the labels of the request, otherwise the only one that has at least these, otherwise
   *  the one that its rule would create. With `exact` in the request: always those of the request. */
  readonly labels: Labels;
  /** Whether the alert is firing, and why or why not. */
  readonly firing: Statement;
  /** If several alerts have at least the labels of the request, and none exactly these: the first 100. Firing and pending
   *  ones, otherwise resolved ones. */
  readonly matching: readonly { readonly labels: Labels; readonly state: 'firing' | 'pending' | 'resolved' }[];
  /** Why each integration was or was not notified: the short answer. The other fields are the details. */
  readonly answers: readonly ExplainedAnswer[];
  /** Null: no such alert is known. The other fields describe what would happen if it started firing at `at`. */
  readonly alert: ExplainedAlert | null;
  /** The root of the routing tree. */
  readonly route: ExplainedRoute;
  /** The inhibiting alert; `rule` is the name of the inhibition rule, or `#` and its number. Null: not inhibited. */
  readonly inhibitedBy: {
    readonly rule: string;
    /** Names of the labels that are the same in both alerts. */
    readonly equal: readonly string[];
    readonly fingerprint: string;
    readonly labels: Labels;
  } | null;
  readonly silencedBy: readonly ExplainedSilence[];
  /** One for each route that notifies, in the order of the routes. */
  readonly groups: readonly ExplainedGroup[];
}

export interface ExplainedAnswer extends Statement {
  readonly receiver: string;
  /** `receiver/kind/index`. Null: the receiver has no integrations. */
  readonly integration: string | null;
  /** ID of the group. */
  readonly group: string;
  /** `scheduled`: a notification is due, or is being sent. `failing`: the receiver did not accept it. `not sent`: a setting, or
   *  the early end of the alert, prevented it. `not firing`: the sentence says what would happen. `unknown`: a later
   *  notification replaced what is known. */
  readonly state: 'notified' | 'scheduled' | 'suppressed' | 'failing' | 'not sent' | 'not firing' | 'unknown';
}

export interface Statement {
  /** With times in UTC. */
  readonly sentence: string;
  /** The sentence in pieces, to show times in another time zone, and links. */
  readonly parts: readonly SentencePart[];
  /** The raw errors behind the sentence. Absent: none. */
  readonly errors?: readonly string[];
}

export type SentencePart =
  | string
  | { readonly time: string }
  /** `silence`: its ID. */
  | { readonly text: string; readonly silence: string }
  /** `alert`: its fingerprint. */
  | { readonly text: string; readonly alert: string };

export interface ExplainedAlert {
  readonly status: 'firing' | 'resolved';
  readonly startsAt: string;
  readonly endsAt: string;
  /** Why its data is missing, while it is firing. Absent: it is not in doubt. */
  readonly inDoubt?: string;
  /** Why it resolved. `text` is for people, `continuedBy` the fingerprint of the alert that continues it with the new labels of
   *  its rule. Absent: it is firing. */
  readonly resolved?: { readonly because: ResolvedBecause; readonly text: string; readonly continuedBy?: string };
  /** The alert was not firing before, and had already ended when it arrived `at` this time. `hint`: how that can be. */
  readonly endedOnArrival?: { readonly at: string; readonly hint: string };
}

export interface ExplainedRoute {
  readonly id: string;
  readonly receiver: string;
  /** `not asked`: not evaluated, because an earlier sibling matched without `continue`. */
  readonly outcome: 'matched' | 'not matched' | 'not asked';
  /** Whether its receiver is notified: it matched, and none of its child routes did. */
  readonly notifies: boolean;
  readonly continue: boolean;
  /** Such as `severity="critical"`. `matches` is null if the route was not evaluated. */
  readonly matchers: readonly { readonly matcher: string; readonly matches: boolean | null }[];
  /** Child routes. Empty unless this route matched. */
  readonly routes: readonly ExplainedRoute[];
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
  /** False: the alert would create the group. */
  readonly exists: boolean;
  readonly nextFlush: string;
  /** `active_time_interval`: the time is outside of all `intervals`. Null: not muted. */
  readonly mutedByTime: {
    readonly kind: 'mute_time_interval' | 'active_time_interval';
    readonly intervals: readonly string[];
    readonly timeZones: readonly string[];
    /** Null: for more than a week. */
    readonly until: string | null;
  } | null;
  readonly integrations: readonly ExplainedIntegration[];
  /** Whom its escalation policy has called, oldest first, and who is next. Absent: nobody. */
  readonly calls?: readonly {
    readonly name: string;
    readonly at: string;
    readonly state: 'called' | 'not reached' | 'next';
  }[];
}

export interface ExplainedIntegration {
  /** `receiver/kind/index`. */
  readonly integration: string;
  /** What a flush would decide: the reason for a notification, `none` without changes, or `muted` if all alerts are
   *  suppressed. */
  readonly verdict: string;
  /** The last notification that the receiver accepted; `firing` and `resolved` are fingerprints. Null: none yet. */
  readonly told: {
    readonly at: string;
    readonly firing: readonly string[];
    readonly resolved: readonly string[];
  } | null;
  /** A notification that the receiver has not accepted yet. Null: none. */
  readonly pending: {
    readonly reason: string;
    readonly since: string;
    /** When it fails unless an attempt succeeds before. */
    readonly until: string;
    /** Number of failed attempts. */
    readonly attempts: number;
    /** Error of the last attempt; null: none has failed. */
    readonly error: string | null;
    /** Null: unknown. */
    readonly nextAttempt: string | null;
  } | null;
  /** The last notification that failed. Null: none, or it was retried or dismissed. */
  readonly deadLetter: { readonly reason: string; readonly at: string; readonly error: string } | null;
  /** When the last notification is repeated if nothing changes. Null: there is nothing to repeat. */
  readonly nextRepeat: string | null;
}

/** Answer of `POST /api/tocsin/v1/simulate`. Times are RFC 3339. */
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
  /** `firing` if any of its alerts is. */
  readonly status: 'firing' | 'resolved';
  /** Why it is sent, such as `new alerts added`. */
  readonly reason: string;
  /** Whether people on call are woken. Absent: it is no notification of an escalation policy. */
  readonly loudness?: 'call' | 'quiet';
  /** Alertmanager's group key. */
  readonly groupKey: string;
  readonly groupLabels: Labels;
  readonly alerts: readonly SimulatedAlert[];
}

export interface SimulatedAlert {
  readonly status: 'firing' | 'resolved';
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly startsAt: string;
  /** Only if it is resolved. */
  readonly endsAt?: string;
}
