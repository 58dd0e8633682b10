/** The response to `GET /api/tocsin/v1/report`: who was paged how often, and by which alerts. Times are RFC 3339. */
export interface Report {
  readonly from: string;
  readonly to: string;
  /** Why `from` is later than requested: the `timeline` begins later, or more pages don't fit into `memory`. */
  readonly shortenedBy: 'timeline' | 'memory' | null;
  /** Whether the period is shorter because the timeline has deleted old events, and not because Tocsin is new. */
  readonly isCutByRetention: boolean;
  /** The time zone in which the night lasts from 22:00 to 08:00. */
  readonly location: string;
  /**
   * What the fields named `pages` count. Without people in an on-call file, they count the notifications about firing
   * alerts, and `people` lists receivers.
   */
  readonly counts: 'pages' | 'notifications';
  /** An escalation or page about alerts with several names counts once here, and once for each name in `alerts`. */
  readonly total: Omit<AlertLoad, 'alertname' | 'medianSecondsToAcknowledge'>;
  /** Everyone who was paged, most pages first. */
  readonly people: readonly PersonLoad[];
  /** Most pages first. */
  readonly alerts: readonly AlertLoad[];
  /** In the order of `alerts`. */
  readonly advice: readonly AlertAdvice[];
  /** The periods in which the timeline is incomplete, oldest first. */
  readonly gaps: readonly TimelineGap[];
}

/** The pages of a person, or of a receiver with a paging service. */
export interface PersonLoad {
  readonly name: string;
  readonly pages: number;
  readonly atNight: number;
  /** The number of nights with at least one page. */
  readonly nightsInterrupted: number;
}

/** The pages that the alerts with one name caused, and what came of them. */
export interface AlertLoad {
  /** Empty for alerts without a name. */
  readonly alertname: string;
  readonly escalations: number;
  readonly pages: number;
  readonly atNight: number;
  /** The number of escalations in which someone acknowledged or silenced an alert. */
  readonly acknowledged: number;
  /** Counted from the first page. Null if no escalation was acknowledged. */
  readonly medianSecondsToAcknowledge: number | null;
  /** The number of escalations that resolved before anyone acknowledged them. An end with no data doesn't count. */
  readonly autoResolved: number;
}

/** Changes to an alert's rule that would have avoided pages. */
export interface AlertAdvice {
  readonly alertname: string;
  /** Empty unless the alert usually resolves by itself. */
  readonly longerFor: readonly LongerFor[];
  /** The `keep_firing_for` that bridges the alert's longest gap, such as `7m`. Absent unless it flaps. */
  readonly keepFiringFor?: string;
}

/** What a longer `for` would have done. */
export interface LongerFor {
  /** How much longer, such as `5m`. */
  readonly by: string;
  /** The number of escalations that would still have happened. */
  readonly remaining: number;
  /** The number of acknowledged escalations that wouldn't have happened. */
  readonly acknowledgedAvoided: number;
}

/** A period in which no notifier was running, or in which the timeline dropped events. */
export interface TimelineGap {
  readonly from: string;
  readonly to: string;
  readonly reason: 'downtime' | 'dropped events';
}

/** The response to `GET /api/tocsin/v1/report/insights`: the report, and what only the web UI shows. */
export interface Insights extends Report {
  /** Each person's nights with pages. `night` is the local date on which it began, such as `2027-01-04`. */
  readonly nights: readonly { readonly name: string; readonly night: string; readonly pages: number }[];
  /** The details of the most promising advice. Null if no advice would have avoided anything. */
  readonly suggestion: Suggestion | null;
}

/** One alert's advice, with the rule that it is about and the escalations of each day. */
export interface Suggestion extends AlertAdvice {
  /** Null if the evaluator doesn't have exactly one rule with this name. */
  readonly rule: { readonly file: string; readonly forMs: number; readonly keepFiringForMs: number } | null;
  /** The real escalations. Days without any are left out. */
  readonly days: readonly EscalationDay[];
  /** One entry for each entry of `longerFor`. */
  readonly replays: readonly (LongerFor & { readonly byMs: number; readonly days: readonly EscalationDay[] })[];
}

/** The number of escalations that began on a local date, such as `2027-01-04`. */
export interface EscalationDay {
  readonly date: string;
  readonly atNight: number;
  readonly byDay: number;
}

/** What to tell people about a report that is shortened by `memory`. */
export const MEMORY_ADVICE =
  'A longer period has too many notifications for one report. Filter by labels, or give Tocsin more memory.';
