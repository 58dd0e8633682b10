import { filterEntries } from '@tocsin/common/records';
import type { Resolution } from '@tocsin/labels/alert';
import { type Labels, sortedNames } from '@tocsin/labels/label-set';
import type { AlertingRule, NamedTemplates } from '../rules/rule-group';
import type { ExternalSettings } from '../rules/rule-template';

/**
 * The state of an alert of a rule. Times are evaluation times, epoch ms.
 *
 *              seen                  `for` has passed             not seen, `keep_firing_for` passed
 *   inactive ────────▶ pending ────────────────────▶ firing ──────────────────────────────────────▶ resolved
 *      ▲                 │  ▲                                                                         │   │
 *      │     not seen    │  │                                                                         │   │
 *      ├─────────────────┘  │                                          seen: a new alert              │   │
 *      │                    └─────────────────────────────────────────────────────────────────────────┘   │
 *      └──────────────────────────────────────────────────────────────── kept for 15 minutes ─────────────┘
 *
 * "Not seen" means that the problem is over. If only the data is missing, a pending or firing alert stays in its phase
 * and gets a `NoDataState`.
 */
export type AlertState = Inactive | Pending | Firing | Resolved;

export interface Inactive {
  readonly phase: 'inactive';
}

export interface Pending {
  readonly phase: 'pending';
  /** When the alert was first seen, plus the time without evaluations or data since then. */
  readonly activeAtMs: number;
  /** Set while the alert has no data. */
  readonly noData?: NoDataState | undefined;
}

export interface Firing {
  readonly phase: 'firing';
  readonly activeAtMs: number;
  readonly firedAtMs: number;
  readonly lastSentMs: number | null;
  /** When the alert dropped out of the result, if only `keep_firing_for` keeps it firing. Null otherwise. */
  readonly keepFiringSinceMs: number | null;
  /** Why the alert will resolve, while `keep_firing_for` keeps it firing. */
  readonly resolution?: Resolution | undefined;
  /** Set from a long downtime until a query returns the alert again. It isn't sent meanwhile (ADR 73). */
  readonly isUnconfirmed?: true | undefined;
  /** Set while the alert has no data. */
  readonly noData?: NoDataState | undefined;
}

/**
 * The state of an alert that dropped out of the result because its data is missing. The alert stays pending or firing.
 */
export interface NoDataState {
  /** The time of the last evaluation that had the alert in its result. */
  readonly seenMs: number;
  /** The time of the first evaluation without the alert, moved forward by any gaps in evaluation since then. */
  readonly sinceMs: number;
  /** When the data came back, while the expression's ranges are still refilling. Null otherwise. */
  readonly backSinceMs: number | null;
  /**
   * How many of the alert's targets had stopped exposing its series at the last evaluation. The series must be missing
   * in two evaluations before the alert resolves.
   */
  readonly endingTargets: number;
  /**
   * Whether a finished check has found a reason to keep the alert: `none` so far, `found`, or found by a `search` over
   * many metric names, which the datasource may reject next time. Version 0.7.0 stored nothing, which counts as
   * `found`.
   */
  readonly evidence?: 'none' | 'found' | 'search' | undefined;
  /** How long after `sinceMs` the wait for a check's result began, ms. Undefined once a check has had a result. */
  readonly uncheckedAfterMs?: number | undefined;
}

/** The decision about an alert that dropped out of the query result: it has resolved, has no data, or has timed out. */
export type Verdict =
  | { readonly kind: 'over'; readonly resolution: Resolution }
  /**
   * The alert has no data. `text` is the reason to show, or null if the gap is still too short to mention. `silentJob`
   * is set if the alert's whole job sends no data. `isBeingChecked` is set if the check has no result yet.
   */
  | {
      readonly kind: 'no-data';
      readonly noData: NoDataState;
      readonly text: string | null;
      readonly silentJob?: SilentJob;
      readonly isBeingChecked?: true;
    }
  /** The alert has had no data for the whole grace period. It times out, although the problem may still exist. */
  | { readonly kind: 'expired'; readonly text: string };

/**
 * For each alert that dropped out of the query result, whether it has resolved, has no data, or has timed out. The keys
 * come from `toLabelsKey`. A missing alert without an entry resolves.
 */
export type Verdicts = ReadonlyMap<string, Verdict>;

/** A job that has sent no data at all since `sinceMs`. */
export interface SilentJob {
  readonly job: string;
  readonly sinceMs: number;
}

export interface Resolved {
  readonly phase: 'resolved';
  readonly activeAtMs: number;
  readonly firedAtMs: number;
  readonly resolvedAtMs: number;
  readonly lastSentMs: number | null;
  /** Why the alert resolved. Undefined if it simply dropped out of the result. */
  readonly resolution?: Resolution | undefined;
}

export const INACTIVE: Inactive = { phase: 'inactive' };

/** What an alert's annotations were expanded from. If this and the alert's value are unchanged, they are reused. */
interface AnnotationSource {
  readonly templates: NamedTemplates;
  readonly external: ExternalSettings;
  /** Labels of the sample. Different samples may give the same alert. */
  readonly labels: Labels;
  /** False if the annotations change with time. */
  readonly isCacheable: boolean;
}

/** A pending, firing, or recently resolved alert of a rule. */
export interface TrackedAlert {
  readonly labels: Labels;
  /** Annotations and value are from the last time the alert was seen. */
  readonly annotations: Labels;
  /** Null if unknown, as after a restart. Not stored. */
  readonly annotationSource: AnnotationSource | null;
  readonly value: number;
  readonly state: Exclude<AlertState, Inactive>;
  /**
   * The evaluation time at which the alert's missing-data check began. Undefined if no check is running. It isn't
   * stored, because a check ends with its process.
   */
  readonly checkStartedMs?: number | undefined;
}

/** The alerts of a rule by `toLabelsKey`. */
export type RuleAlerts = ReadonlyMap<string, TrackedAlert>;

export const NO_ALERTS: RuleAlerts = new Map();

/** Whether the alert is pending or firing. */
export function isActive({ state }: Pick<TrackedAlert, 'state'>): boolean {
  return state.phase !== 'resolved';
}

/** Returns the alerts as if they had never been sent, which makes all of them due. */
export function markAllUnsent(alerts: RuleAlerts): RuleAlerts {
  const unsent = (alert: TrackedAlert): TrackedAlert =>
    alert.state.phase === 'pending' ? alert : { ...alert, state: { ...alert.state, lastSentMs: null } };
  return new Map(Array.from(alerts, ([key, alert]) => [key, unsent(alert)]));
}

/**
 * Returns the labels of the query result sample that produced the alert, without the metric name. After a restart, the
 * original values of labels that the rule overwrites are unknown, so those labels are left out.
 */
export function getSampleLabels(rule: AlertingRule, { labels, annotationSource }: TrackedAlert): Labels {
  if (annotationSource !== null) {
    const { __name__: _, ...sampleLabels } = annotationSource.labels;
    return sampleLabels;
  }
  return filterEntries(labels, (name) => name !== 'alertname' && !Object.hasOwn(rule.labels, name));
}

/** Returns a unique map key for a label set. Names and values are prefixed with their lengths to avoid collisions. */
export function toLabelsKey(labels: Labels): string {
  const parts: string[] = [];
  for (const name of sortedNames(labels)) {
    const value = labels[name] ?? '';
    parts.push(`${name.length}:${name}${value.length}:${value}`);
  }
  // With `+=`, V8 would keep the key as a tree of its parts, which takes five times the memory.
  return parts.join('');
}
