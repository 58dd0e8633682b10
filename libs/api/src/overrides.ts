/** The body of `POST /api/tocsin/v1/overrides`. Times are RFC 3339. */
export interface NewOverride {
  /** Who goes on call. */
  readonly person: string;
  /** Default: all schedules, which requires `insteadOf`. */
  readonly schedule?: string;
  /** Limits the override to the times at which this person would be on call. */
  readonly insteadOf?: string;
  /** Default: now. A time in the past also means now. */
  readonly from?: string;
  /** A time, or a duration such as `2h` that counts from the start. */
  readonly until: string;
  /** Makes the request a swap: `insteadOf` takes the shifts that `person` has in this period. */
  readonly inReturn?: { readonly from: string; readonly until: string };
  readonly by: string;
  readonly note?: string;
}

/** What adding or expiring an override changes. It is the response to `POST /api/tocsin/v1/overrides/preview`. */
export interface OverrideEffect {
  /** The periods in which someone else is now on call, by schedule and then by time. */
  readonly shifts: readonly ChangedShift[];
  /** Texts such as `carol is then in steps 1 and 2 of db`. */
  readonly warnings: readonly string[];
}

/** The response to `POST /api/tocsin/v1/overrides`. */
export interface AddedOverride extends OverrideEffect {
  readonly id: string;
  /** The ID of the second override of a swap. Absent unless the request has `inReturn`. */
  readonly inReturnId?: string;
}

/** A period in which an override changes who is on call. Times are RFC 3339. */
export interface ChangedShift {
  readonly schedule: string;
  /** Who is on call after the change. Null if no one is. */
  readonly person: string | null;
  /** Who was on call before the change. Null if no one was. */
  readonly insteadOf: string | null;
  readonly from: string;
  readonly until: string;
}

/** The response to `GET /api/tocsin/v1/overrides`. */
export interface Overrides {
  /** The overrides that have not ended, oldest first. A later one wins. */
  readonly overrides: readonly Override[];
}

/** An override that was added to a running Tocsin. Times are RFC 3339. */
export interface Override {
  readonly id: string;
  readonly person: string;
  /** Null if it applies to all schedules. */
  readonly schedule: string | null;
  /** Null if it applies no matter who would be on call. */
  readonly insteadOf: string | null;
  readonly from: string;
  readonly until: string;
  readonly by: string;
  /** Empty if there is no note. */
  readonly note: string;
  readonly createdAt: string;
  /** Why the override has no effect, such as `the on-call file has no person "erin"`. Absent if it applies. */
  readonly noEffect?: string;
}
