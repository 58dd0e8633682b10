import type { Labels } from './labels';
import type { OutageWarnings } from './status';

/**
 * A record that someone has taken responsibility for a group's firing alerts. It doesn't cover alerts that fire later.
 */
export interface Acknowledgement {
  readonly by: string;
  /** When the alerts were acknowledged, in epoch ms. */
  readonly at: number;
  readonly note?: string;
  /** When the acknowledgement times out, in epoch ms. Absent if it lasts until its alerts resolve. */
  readonly until?: number;
}

/** The response to `POST /api/tocsin/v1/groups/{id}/acknowledgement`. */
export interface AcknowledgedGroup extends Acknowledgement, OutageWarnings {
  /** Number of acknowledged alerts. */
  readonly alerts: number;
  /** Present if nothing changed, because someone else had acknowledged all the alerts and `replace` was false. */
  readonly kept?: true;
}

/** Body of `POST /api/tocsin/v1/groups/{id}/acknowledgement`. */
export interface NewAcknowledgement {
  /** Required unless a person is signed in, whose login replaces it. */
  readonly by?: string;
  readonly note?: string;
  /**
   * When the acknowledgement times out: an RFC 3339 time or a duration such as `2h`. Defaults to the escalation
   * policy's `acknowledge_timeout`; without one, it lasts until its alerts resolve.
   */
  readonly until?: string;
  /**
   * The fingerprints of the alerts to acknowledge. Defaults to the firing alerts that the person `by` was last notified
   * about. If that person wasn't notified, defaults to the firing alerts in the last notifications to anyone. If
   * nothing has been sent yet, defaults to all of the group's firing alerts.
   */
  readonly alerts?: readonly string[];
  /** Whether to replace existing acknowledgements of these alerts. Defaults to true. */
  readonly replace?: boolean;
}

/** Body of `DELETE /api/tocsin/v1/groups/{id}/acknowledgement`, which ends acknowledgements. It may be absent. */
export interface Unacknowledgement {
  /** The fingerprints of the alerts to unacknowledge. Defaults to all alerts in the group. */
  readonly alerts?: readonly string[];
}

/** Body of `POST /api/tocsin/v1/groups/{id}/reassignment`. */
export interface NewReassignment {
  /** Who reassigns the alerts. A person's login replaces it. */
  readonly by?: string;
  /** A person in the on-call file. Defaults to the first person after the step of `by` who hasn't been paged. */
  readonly to?: string;
  /** A note for that person. */
  readonly note?: string;
  /** The fingerprints of the alerts to reassign. Defaults to all of the group's firing alerts. */
  readonly alerts?: readonly string[];
}

/** The response to `POST /api/tocsin/v1/groups/{id}/reassignment`. */
export interface Reassigned extends OutageWarnings {
  /** The person who is paged. */
  readonly to: string;
}

/**
 * The response to `GET /api/tocsin/v1/groups`: the groups with firing alerts that match the parameters `filter`, sorted
 * by labels and receiver.
 */
export interface FiringGroups {
  readonly groups: readonly FiringGroup[];
}

/** An acknowledgement that covers some of a group's alerts. */
export interface GroupAcknowledgement extends Acknowledgement {
  /** The number of alerts that it covers. */
  readonly alerts: number;
}

/** An alert group that has firing alerts. */
export interface FiringGroup {
  readonly id: string;
  readonly receiver: string;
  readonly labels: Labels;
  /** Fingerprints of the firing alerts that match. */
  readonly alerts: readonly string[];
  /** Present if the receiver has an escalation policy. Only then can the alerts be reassigned. */
  readonly hasEscalationPolicy?: true;
  /** Absent if none of these alerts is acknowledged. */
  readonly acknowledgements?: readonly GroupAcknowledgement[];
}

/**
 * The response to `GET /api/tocsin/v1/groups/alert-states`: the states of firing alerts that Alertmanager's list of
 * alerts doesn't show.
 */
export interface AlertStates {
  /** The alerts that are acknowledged in all of their groups that aren't muted, under their latest acknowledgement. */
  readonly acknowledged: readonly {
    readonly acknowledgement: Acknowledgement;
    readonly fingerprints: readonly string[];
  }[];
  /** The fingerprints of the other alerts whose groups are all muted by time intervals. */
  readonly muted: readonly string[];
}
