import type { Labels } from './labels';

/** The envelope of every response of Prometheus's HTTP API, which the evaluator also uses. */
export type PrometheusResponse<Data> =
  | { readonly status: 'success'; readonly data: Data }
  | { readonly status: 'error'; readonly errorType: PrometheusErrorType; readonly error: string };

/** The `errorType` of an error response in Prometheus's HTTP API. */
export type PrometheusErrorType =
  | 'bad_data'
  | 'execution'
  | 'canceled'
  | 'timeout'
  | 'unavailable'
  | 'internal'
  | 'not_found'
  | 'not_acceptable';

/** Data of `GET /api/v1/rules`. Durations are seconds, times RFC 3339. */
export interface Rules {
  readonly groups: readonly RuleGroup[];
  /** The parameter `group_next_token` for the next page. Absent if this is the last one. */
  readonly groupNextToken?: string;
}

/** A rule group in the format of Prometheus's `/api/v1/rules`. Durations are in seconds. */
export interface RuleGroup {
  /** Not in Prometheus's API. */
  readonly id: string;
  readonly name: string;
  readonly file: string;
  readonly rules: readonly Rule[];
  readonly interval: number;
  /** Maximum number of alerts or series of a rule. 0: no limit. */
  readonly limit: number;
  /** How long the last evaluation took, in seconds. */
  readonly evaluationTime: number;
  /** `0001-01-01T00:00:00Z` if the group has never been evaluated. */
  readonly lastEvaluation: string;
}

/** A rule in the format of Prometheus's `/api/v1/rules`. The `type` field tells the two kinds apart. */
export type Rule = AlertingRule | RecordingRule;

interface EvaluatedRule {
  /** Unique in its group. Not in Prometheus's API. */
  readonly id: string;
  readonly name: string;
  readonly query: string;
  /** Set if `query` is LogsQL, as in vmalert. Not in Prometheus's API. */
  readonly datasourceType?: 'vlogs';
  readonly labels: Labels;
  /** `unknown` if the rule has never been evaluated. */
  readonly health: 'ok' | 'err' | 'unknown';
  /** Absent if the last evaluation succeeded. */
  readonly lastError?: string;
  /**
   * Up to three warnings that the datasource returned with the last result. Absent if there were none. Not in
   * Prometheus's API.
   */
  readonly warnings?: readonly string[];
  /** How long the last evaluation took, in seconds. */
  readonly evaluationTime: number;
  /** `0001-01-01T00:00:00Z` if the rule has never been evaluated. */
  readonly lastEvaluation: string;
}

/** An alerting rule with its current state, in the format of Prometheus's `/api/v1/rules`. */
export interface AlertingRule extends EvaluatedRule {
  readonly type: 'alerting';
  /**
   * The rule's labels after adding external labels and applying `alert_relabel_configs`. See `RuleAlert.sentLabels`.
   */
  readonly sentLabels?: Labels;
  /**
   * The external labels that the rule's alerts are sent with. Present only if Prometheus or vmalert evaluates the rule.
   * Not in Prometheus's API.
   */
  readonly externalLabels?: Labels;
  /** `unknown` if the rule has never been evaluated. */
  readonly state: 'firing' | 'pending' | 'inactive' | 'unknown';
  /** The rule's `for` duration, in seconds. */
  readonly duration: number;
  readonly keepFiringFor: number;
  readonly annotations: Labels;
  /** Null if the request sets `exclude_alerts`. */
  readonly alerts: readonly RuleAlert[] | null;
  /**
   * How many of the rule's pending and firing alerts have no data, and the reason for the first. Absent if all have
   * data. Not in Prometheus's API.
   */
  readonly noData?: { readonly alerts: number; readonly reason: string };
  /** Sums up the alerts that `exclude_alerts` leaves out. Absent if there are none. Not in Prometheus's API. */
  readonly active?: ActiveAlertsSummary;
}

/** The pending and firing alerts of a rule, in a few numbers. */
export interface ActiveAlertsSummary {
  readonly firing: number;
  readonly pending: number;
  /** The earliest `activeAt`. */
  readonly since: string;
  /** In Prometheus's format, such as `1e+00`. */
  readonly lowestValue: string;
  readonly highestValue: string;
}

export interface RecordingRule extends EvaluatedRule {
  readonly type: 'recording';
}

/** Data of `GET /api/v1/alerts`. */
export interface RuleAlerts {
  readonly alerts: readonly RuleAlert[];
}

/** A pending or firing alert, as Prometheus's API returns it. */
export interface RuleAlert {
  readonly labels: Labels;
  /**
   * The labels after adding external labels and applying `alert_relabel_configs`. Absent if they equal `labels`. Not in
   * Prometheus's API.
   */
  readonly sentLabels?: Labels;
  /** Present if `alert_relabel_configs` drops the alert, so that it is never sent. Not in Prometheus's API. */
  readonly isDropped?: true;
  readonly annotations: Labels;
  readonly state: 'pending' | 'firing';
  readonly activeAt: string;
  /** When `keep_firing_for` began to keep the alert firing. Absent if the rule's expression still returns the alert. */
  readonly keepFiringSince?: string;
  /** The sample value in Prometheus's format, such as `1e+00`. */
  readonly value: string;
}

/** Data of `GET /api/tocsin/v1/rules/{group}/{rule}/evaluations`. */
export interface RuleEvaluations {
  readonly file: string;
  /** Name of the group. */
  readonly group: string;
  /** Name of the rule. */
  readonly rule: string;
  /** The evaluations that the responding instance ran, newest first. */
  readonly evaluations: readonly RuleEvaluation[];
}

/** The timing and outcome of one evaluation of a rule. Times are in RFC 3339 format. */
export interface RuleEvaluation {
  /** The evaluation time, for which the expression was evaluated. */
  readonly time: string;
  readonly startedAt: string;
  /** How long the evaluation took, in seconds. */
  readonly duration: number;
  /** Number of series in the result. */
  readonly samples: number;
  /** Absent if the evaluation succeeded. */
  readonly error?: string;
  readonly query: string;
  /** Shell command that repeats the query, without credentials. */
  readonly curl: string;
}

/** Data of `POST /api/tocsin/v1/rules/evaluate`: the result of a rule that was evaluated once, without side effects. */
export type TriedRule = TriedRuleQuery &
  (
    | { readonly type: 'alerting'; readonly alerts: readonly RuleAlert[] }
    /** The series that would be recorded; the value `stale` ends a series. */
    | { readonly type: 'recording'; readonly series: readonly RuleSample[] }
  );

interface TriedRuleQuery {
  /** The evaluation time. */
  readonly time: string;
  readonly query: string;
  /** Number of series in the result, of which `samples` has the first 1000. */
  readonly sampleCount: number;
  readonly samples: readonly RuleSample[];
  /** False if the datasource returned partial data. */
  readonly isComplete: boolean;
  readonly warnings: readonly string[];
  /** Absent if the evaluation succeeded. */
  readonly error?: string;
  /** How long the evaluation took, in seconds. */
  readonly evaluationTime: number;
}

export interface RuleSample {
  readonly labels: Labels;
  /** Such as `1e+00`, or the text of a native histogram. */
  readonly value: string;
}

/** The data of `GET /api/tocsin/v1/rules/status`: problems that may make the list of alerts incomplete or stale. */
export interface EvaluationStatus {
  /** The jobs that have firing alerts with no data, oldest first. */
  readonly jobsWithoutData: readonly JobWithoutData[];
  /**
   * When the evaluator lost Redis and began to evaluate all rules itself instead of sharing them with other evaluators,
   * in RFC 3339. Absent while Redis is usable.
   */
  readonly outageSince?: string;
  /** Number of targets whose last scrape failed. Default: 0. */
  readonly targetsDown?: number;
  /** Number of failing rules in Prometheus or vmalert. Tocsin's evaluator reports its own with an alert instead. */
  readonly rulesFailing?: number;
  /** False if the server has neither targets nor a query API, like vmalert. Default: true. */
  readonly hasMetrics?: boolean;
}

/** A job that delivers no metrics, because all its targets are down or its sender has stopped pushing. */
export interface JobWithoutData {
  /** The `job` label, or `''` for series that don't have one. */
  readonly job: string;
  readonly since: string;
  /** The number of alerts that keep firing with no data because of this job. */
  readonly keptAlerts: number;
}
