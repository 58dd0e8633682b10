import type { Explanation as ApiExplanation, ExplainedRoute } from '@tocsin/api/explanation';
import type { LatePush } from '@tocsin/api/pushes';
import type { EndedOnArrival } from '../../ingest/ended-on-arrival.service';
import type { PendingPeriods } from '../../evaluator-api/pending-periods';
import type { RuleData } from '../../evaluator-api/rule-data';
import type { RuleLookup } from '../../evaluator-api/rule-lookup';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { DatedRejection } from '../../storage/timeline/rejection';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { Silence } from '../../suppression/silences/silence';
import type { ConfigStates } from './hints/config-hints';
import type { Hint } from './hints/hint';
import type { AlertLookupResult } from './look-up-alert';
import type { GroupTrace, OnCallSetup } from './trace-group';

/** The alert and the time that a user asks about. */
export interface ExplainQuestion extends AlertLookupResult {
  /** The time for which alerts, silences and time intervals are evaluated. */
  readonly nowMs: number;
}

/** Why an alert is or is not notified. */
export interface Explanation extends ExplainQuestion {
  /** Null if no such alert is known. The other fields then describe what would happen if it started firing. */
  readonly alert: StoredAlert | null;
  readonly isFiring: boolean;
  /** Set if the alert had already ended when it arrived, and hasn't fired since. */
  readonly ended: EndedOnArrival | null;
  /** For a resolved alert or an earlier time, the alert's latest events from the timeline, newest first. */
  readonly past: readonly TimelineEvent[];
  /**
   * Why the notifier rejected the alert, or null if it didn't. If `labelSets` is empty, the rejected request's alerts
   * are unknown, so this is only a possible reason.
   */
  readonly rejection: DatedRejection | null;
  /** The root of the routing tree, annotated with which routes match. */
  readonly route: ExplainedRoute;
  readonly inhibition: InhibitionTrace | null;
  /** Active silences that match. */
  readonly silences: readonly Silence[];
  readonly groups: readonly GroupTrace[];
  readonly onCall: OnCallSetup;
  /** The alert's rules as the evaluator reports them. */
  readonly rules: RuleLookup;
  /** What the alert's rule finds in the datasource. Null if the datasource wasn't queried. */
  readonly data: RuleData | null;
  /** How often the alert was pending recently without firing. Null if it wasn't, or if that is unknown. */
  readonly pendingPeriods: PendingPeriods | null;
  /** If no rule has the alert's name, the name of a rule that is spelled almost the same. */
  readonly similarRule: string | null;
  /** If no rule has the alert's name, a file that has such a rule, but that the evaluator isn't told to load. */
  readonly unlistedRuleFile: string | null;
  /** Set if the alert's series are pushed to Tocsin rather than scraped, and the next push is overdue. */
  readonly latePush: LatePush | null;
  /** For an unknown alert, a firing one with the same alertname but other labels. Null if there is none. */
  readonly similar: Pick<StoredAlert, 'fingerprint' | 'labels'> | null;
  /** Set if the user asks about a future time and the alert is firing now. */
  readonly later: LaterExplanation | null;
  /** Set if the user asks about a past time. */
  readonly earlier: EarlierTime | null;
  /** What applied or nearly applied among the routes, silences, inhibition rules, and time intervals. */
  readonly hints: readonly Hint[];
  /** Whether the servers run what their files say. Null if that wasn't checked. */
  readonly configs: ConfigStates | null;
}

/** Additional facts for explaining a past time. */
export interface EarlierTime {
  /** When the notifier last loaded its configuration, if that was after the time in question. Otherwise null. */
  readonly reloadedAtMs: number | null;
  /** When the timeline begins, if that is after the time in question. Otherwise null. */
  readonly timelineFromMs: number | null;
}

/** Additional facts for explaining what will happen to a firing alert at a future time. */
export interface LaterExplanation {
  /** The explanation of the same alert at the present time. */
  readonly current: Explanation;
  /** When the alert stops being suppressed, by group ID. Null if it stays suppressed until the time in question. */
  readonly unsuppressedMs: ReadonlyMap<string, number | null>;
}

/** The inhibiting alert. */
export type InhibitionTrace = NonNullable<ApiExplanation['inhibitedBy']>;
