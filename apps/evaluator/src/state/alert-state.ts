import type { Resolution } from '@tocsin/labels/alert';
import { type Labels, sortedNames } from '@tocsin/labels/label-set';
import type { NamedTemplates } from '../rules/rule-group';
import type { External } from '../rules/rule-template';

/**
 * The state of an alert of a rule. Times are evaluation times, epoch ms.
 *
 *              seen                  `for` has passed             not seen, `keep_firing_for` passed
 *   inactive ────────▶ pending ────────────────────▶ firing ──────────────────────────────────────▶ resolved
 *      ▲                 │  ▲                           │                                             │   │
 *      │     not seen    │  └── `for` was raised ───────┘                                             │   │
 *      ├─────────────────┘  ▲                                          seen: a new alert              │   │
 *      │                    └─────────────────────────────────────────────────────────────────────────┘   │
 *      └──────────────────────────────────────────────────────────────── kept for 15 minutes ─────────────┘
 *
 * "Not seen" means that the problem is over. If only its data is missing, a pending or firing alert stays so, with a `NoDataState`.
 */
export type AlertState = Inactive | Pending | Firing | Resolved;

export interface Inactive {
  readonly phase: 'inactive';
}

export interface Pending {
  readonly phase: 'pending';
  /** When it was first seen, plus the time without evaluations or data since then. */
  readonly activeAtMs: number;
  /** Absent: its data is there. */
  readonly doubt?: NoDataState | undefined;
}

export interface Firing {
  readonly phase: 'firing';
  readonly activeAtMs: number;
  readonly firedAtMs: number;
  readonly lastSentMs: number | null;
  /** Since when there is no result, while `keep_firing_for` keeps it firing. */
  readonly keepFiringSinceMs: number | null;
  /** Why it will resolve, while `keep_firing_for` keeps it firing. */
  readonly resolution?: Resolution | undefined;
  /** Absent: its data is there. */
  readonly doubt?: NoDataState | undefined;
}

/** An alert is in doubt if it is missing in the result, and it is not known that the problem is over. It stays pending or firing. */
export interface NoDataState {
  /** The last evaluation with the alert in the result. */
  readonly seenMs: number;
  /** The first one without it, plus the time without evaluations since then. */
  readonly sinceMs: number;
  /** Since when its data is back, while the ranges of the expression are not full again. Null: that is not the case. */
  readonly backSinceMs: number | null;
  /** How many of its targets were `series-gone` at the last evaluation. That must be seen twice before the alert resolves. */
  readonly endingTargets: number;
}

/** What is known of an alert that is missing in the result. */
export type Verdict =
  | { readonly kind: 'over'; readonly resolution: Resolution }
  /** `text`: why, for people; null: it is too early to mention. `silentJob`: the job, if it delivers nothing at all. */
  | {
      readonly kind: 'doubt';
      readonly doubt: NoDataState;
      readonly text: string | null;
      readonly silentJob?: SilentJob;
    }
  /** Its data has been missing for too long. It ends, but nobody knows whether the problem is over. */
  | { readonly kind: 'expired'; readonly text: string };

/** By `labelsKey`. A missing alert without a verdict has ended. */
export type Verdicts = ReadonlyMap<string, Verdict>;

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
  /** Absent: only that it was missing in the result is known. */
  readonly resolution?: Resolution | undefined;
}

export const INACTIVE: Inactive = { phase: 'inactive' };

/** What annotations were expanded from, besides the value. While it is the same, lasting ones are not expanded again. */
export interface AnnotationSource {
  readonly templates: NamedTemplates;
  readonly external: External;
  /** Labels of the sample. Different samples may give the same alert. */
  readonly labels: Labels;
  /** False if the annotations change with time. */
  readonly isLasting: boolean;
}

export interface TrackedAlert {
  readonly labels: Labels;
  /** Annotations and value are from the last time the alert was seen. */
  readonly annotations: Labels;
  /** Null if unknown, as after a restart. Not stored. */
  readonly annotationSource: AnnotationSource | null;
  readonly value: number;
  readonly state: Exclude<AlertState, Inactive>;
}

/** The alerts of a rule by `labelsKey`. */
export type RuleAlerts = ReadonlyMap<string, TrackedAlert>;

export const NO_ALERTS: RuleAlerts = new Map();

/** Whether the alert is pending or firing. */
export function isActive({ state }: Pick<TrackedAlert, 'state'>): boolean {
  return state.phase !== 'resolved';
}

/** Returns a string that only this label set has. Lengths make it unambiguous. */
export function labelsKey(labels: Labels): string {
  const parts: string[] = [];
  for (const name of sortedNames(labels)) {
    const value = labels[name] ?? '';
    parts.push(`${name.length}:${name}${value.length}:${value}`);
  }
  // With `+=`, V8 would keep the key as a tree of its parts, which takes five times the memory.
  return parts.join('');
}
