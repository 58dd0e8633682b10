import { getOrAdd } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { fnv1a64Hex } from '@tocsin/labels/fingerprint';
import type { AlertMessage } from '@tocsin/state/queue/alerts.queue';
import { type DatasourceResult, EMPTY_RESULT, type QueryVector } from '../datasource/datasource';
import type { SeriesSample } from '../recording/series-writer';
import type { ActiveRules } from '../rules/active-rules';
import type { MissingDataPolicies, Rule, RuleGroup } from '../rules/rule-group';
import type { SendContext } from '../sending/alerts-to-send';
import { getLabeling } from '../sending/labeling';
import type { RuleAlerts, Verdicts } from '../state/alert-state';
import type { GroupState, LatestEvaluation } from '../state/group-states.service';
import type { RestoredAlerts } from '../state/restored-alerts';
import type { RuleBudget } from '../state/rule-budget';
import type { RecordedSeries } from '../state/rule-series';
import type { DatedResult, KeptAlerts, RuleHealth, RuleProblem } from '../state/rule-state-codec';
import type { EvaluationOptions } from './evaluation-options';
import type { Supervision } from './group-evaluator.service';
import type { LabelingPlan } from './labeling-plan';

/** The context of one evaluation of a rule group, which all its rules share. */
export interface GroupEvaluation {
  readonly group: RuleGroup;
  readonly evaluationTimeMs: number;
  /** The group's previous evaluation. Undefined if this is the first. */
  readonly previous?: LatestEvaluation | undefined;
  /** The length of the gap, if evaluations were missed before this one. It doesn't count toward `for`. */
  readonly unevaluatedMs: number;
  /** See `AlertSender.resendIfSentBeforeMs`. */
  readonly resendIfSentBeforeMs?: number | undefined;
  /** Undefined in a dry run of a single rule, which uses the active settings. */
  readonly labeling?: LabelingPlan;
  readonly signal: AbortSignal;
  /** Whether there is anywhere to write recorded series and `ALERTS`. */
  readonly storesSeries: boolean;
  readonly restored?: RestoredAlerts;
  /** By rule ID, the last results of the rules that have just brought their alerts from another group. */
  readonly movedResults?: ReadonlyMap<string, DatedResult>;
  /** Limits the growth of the group's rules. Undefined if they have no limit. */
  readonly budget?: RuleBudget | undefined;
  /** The results of the batched query. Rules that aren't in this map are queried one by one. */
  readonly results?: ReadonlyMap<Rule, DatasourceResult>;
  /** Called when a missing-data check starts for `rule`, so that the group's next rules needn't wait for the check. */
  readonly onDataCheck?: (rule: Rule) => void;
  readonly supervision?: Supervision | undefined;
}

/** The alerts and recorded series of a group's rules before an evaluation. */
export type StatesBefore = Pick<GroupState, 'alerts' | 'series'>;

export const NEVER_EVALUATED: StatesBefore = { alerts: new Map(), series: new Map() };

/** The result of evaluating a rule. Nothing has been sent, written or saved yet. */
export interface EvaluatedRule {
  readonly alerts: RuleAlerts;
  readonly series: RecordedSeries;
  /** False if the rule may have further alerts, because its result is unknown or incomplete. */
  readonly isComplete: boolean;
  /** Which part of the state must be saved: `all` of it, only the `last-sent` times of alerts, or nothing (null). */
  readonly changed: 'all' | 'last-sent' | null;
  /** Alerts to send. */
  readonly messages: readonly AlertMessage[];
  readonly samplesToWrite: readonly SeriesSample[];
  readonly error: string | null;
  readonly problems: readonly RuleProblem[];
  /** The warnings that came with the query result. */
  readonly warnings: readonly string[];
  /** The alerts that keep firing because their job sends no data, counted by job. See `RuleHealth`. */
  readonly kept?: RuleHealth['kept'];
  readonly lastResult?: RuleHealth['lastResult'];
  readonly sampleCount: number;
  readonly evaluatedAtMs: number;
  readonly durationMs: number;
}

/** The results of a group's rules, in order. Rules that were skipped because nothing changed are left out. */
export type EvaluatedRules = ReadonlyMap<Rule, EvaluatedRule>;

/** Returns the evaluation time minus the group's `query_offset`. Queries and recorded samples both use this time. */
export function getQueryTimeMs({ group, evaluationTimeMs }: GroupEvaluation): number {
  return evaluationTimeMs - group.queryOffsetMs;
}

/** Collects the times, external labels, and relabeling rules that are needed to send an evaluation's alerts. */
export function toSendContext(
  evaluation: Pick<GroupEvaluation, 'group' | 'evaluationTimeMs' | 'previous' | 'resendIfSentBeforeMs' | 'labeling'>,
  active: ActiveRules,
  { resendDelayMs }: EvaluationOptions,
): SendContext {
  const { evaluationTimeMs, group, previous, resendIfSentBeforeMs, labeling } = evaluation;
  const { externalLabels, relabelConfigs } = labeling?.current ?? getLabeling(active);
  const labels = {
    external: { ...active.external, labels: externalLabels },
    relabelConfigs,
    isLabelingChanged: labeling?.isNew || labeling?.endsOutdated,
  };
  const intervals = {
    intervalMs: group.intervalMs,
    queryOffsetMs: group.queryOffsetMs,
    previousIntervalMs: previous?.summary.intervalMs,
  };
  return { evaluationTimeMs, ...intervals, resendDelayMs, resendIfSentBeforeMs, ...labels };
}

/** A query result after the rule's policies for missing data were applied. */
interface InterpretedResult {
  /** Null if the result is unknown, in which case the alerts stay as they are. */
  readonly result: QueryVector | null;
  /** Why the rule failed; null if it succeeded. */
  readonly error: string | null;
  /** The problem to report: a result that is too large, or one for which `on_error` or `on_partial` is `alert`. */
  readonly problem: Extract<RuleProblem, 'memory' | 'query-failed' | 'partial'> | null;
}

/** Applies a rule's `on_error` and `on_partial` settings to a failed or incomplete query result. */
export function interpretResult(
  result: DatasourceResult,
  { onError, onPartial }: MissingDataPolicies,
): InterpretedResult {
  if (result.kind === 'failed') {
    // `on_error` doesn't apply, because a result that has grown doesn't mean that the problem is over.
    if (result.isTooLarge) return { result: null, error: result.reason, problem: 'memory' };
    return {
      result: onError === 'resolve' ? EMPTY_RESULT : null,
      error: result.reason,
      problem: onError === 'alert' ? 'query-failed' : null,
    };
  }
  if (result.isComplete) return { result, error: null, problem: null };
  // Alerts resolve only if they are missing in a complete result.
  const known = { ...result, isComplete: onPartial === 'resolve' };
  return { result: known, error: null, problem: onPartial === 'alert' ? 'partial' : null };
}

/** Returns the expression hash and time of a rule's last complete result before this evaluation. */
export function getPreviousResult(
  { previous, movedResults, evaluationTimeMs }: GroupEvaluation,
  rule: Rule,
): DatedResult {
  const moved = movedResults?.get(rule.id);
  if (moved && moved.atMs < evaluationTimeMs) return moved;
  const { expr = hashExpression(rule), atMs = Infinity } = previous?.summary.rules[rule.id]?.lastResult ?? {};
  return { expr, atMs: Math.min(atMs, previous?.evaluationTimeMs ?? evaluationTimeMs) };
}

const hashes = new WeakMap<Rule, string>();

/** Returns a short hash of the rule's expression, which is stored to detect edits. */
export function hashExpression(rule: Rule): string {
  return getOrAdd(hashes, rule, () => fnv1a64Hex(rule.expr).slice(-8));
}

/** Counts, per job, the alerts that keep firing because the whole job sends no data. Undefined if there are none. */
export function countKeptAlerts(alerts: RuleAlerts, verdicts: Verdicts): readonly KeptAlerts[] | undefined {
  const jobs = [...verdicts].flatMap(([key, verdict]) => {
    return verdict.kind === 'no-data' && alerts.get(key)?.state.phase === 'firing' ? (verdict.silentJob ?? []) : [];
  });
  if (jobs.length === 0) return undefined;
  jobs.sort(ascending('sinceMs'));
  return Array.from(Map.groupBy(jobs, ({ job }) => job).values(), (same) => ({ ...same[0]!, count: same.length }));
}
