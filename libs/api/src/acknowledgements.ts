import type { Labels } from './labels';

/** Somebody works on firing alerts of a group. Alerts that fire later are not acknowledged. */
export interface Acknowledgement {
  readonly by: string;
  /** Epoch ms. */
  readonly at: number;
  /** Absent: none. */
  readonly note?: string;
  /** Epoch ms. Absent: it ends when its alerts resolve. */
  readonly until?: number;
}

/** Answer of `POST /api/tocsin/v1/groups/{id}/acknowledgement`. */
export interface AcknowledgedGroup extends Acknowledgement {
  /** Number of acknowledged alerts. */
  readonly alerts: number;
  /** Somebody else has acknowledged all of them, and `replace` was false. */
  readonly kept?: true;
}

/** Body of `POST /api/tocsin/v1/groups/{id}/acknowledgement`. */
export interface NewAcknowledgement {
  readonly by: string;
  readonly note?: string;
  /** RFC 3339, or a duration such as `2h`. Default: `acknowledge_timeout` of the escalation policy, otherwise until its alerts
   *  resolve. */
  readonly until?: string;
  /** The fingerprints of the alerts to acknowledge. Defaults to the firing alerts in the last notifications to `by`, or in those to anyone
   *  if `by` got none. If nothing has been sent about the group's alerts yet, defaults to all that are firing. */
  readonly alerts?: readonly string[];
  /** Default true. False: alerts that somebody has acknowledged stay as they are. */
  readonly replace?: boolean;
}

/** Body of `DELETE /api/tocsin/v1/groups/{id}/acknowledgement`, which ends acknowledgements. It may be absent. */
export interface Unacknowledgement {
  /** Fingerprints. Default: all alerts of the group. */
  readonly alerts?: readonly string[];
}

/** Answer of `GET /api/tocsin/v1/groups`: the groups with firing alerts that match the parameters `filter`, sorted by labels
 *  and receiver. */
export interface FiringGroups {
  readonly groups: readonly FiringGroup[];
}

/** Of some alerts of a group. */
export interface GroupAcknowledgement extends Acknowledgement {
  /** Number of these alerts. */
  readonly alerts: number;
}

export interface FiringGroup {
  readonly id: string;
  readonly receiver: string;
  readonly labels: Labels;
  /** Fingerprints of the firing alerts that match. */
  readonly alerts: readonly string[];
  /** Absent: nobody has acknowledged any of these alerts. */
  readonly acknowledgements?: readonly GroupAcknowledgement[];
}
