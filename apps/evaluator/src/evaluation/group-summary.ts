import { unique } from '@tocsin/common/collections';
import { hasEntries } from '@tocsin/common/records';
import { excerpt } from '@tocsin/http/client/http-result';
import type { Rule, RuleGroup } from '../rules/rule-group';
import type { RuleAlerts } from '../state/alert-state';
import type { ChangedRules, GroupState } from '../state/group-states.service';
import type { RestoredAlerts } from '../state/restored-alerts';
import {
  type GroupSummary,
  type QuietRules,
  type RuleHealth,
  type UsedLabeling,
  wasEvaluated,
} from '../state/rule-state-codec';
import type { EvaluatedRule, EvaluatedRules, StatesBefore } from './evaluation';
import type { RemovedRules } from './removed-rules.service';

/** The summary is saved after every evaluation, so it keeps only this many warnings of a rule, cut to this length. */
const MAX_WARNINGS = 3;
const MAX_WARNING_LENGTH = 300;

/** The facts about a group evaluation that `summarizeEvaluation` needs besides the results of the rules. */
interface EvaluationResult {
  /** Epoch ms. */
  readonly startedAtMs: number;
  readonly durationMs: number;
  /** False if the query that restores alerts from `ALERTS_FOR_STATE` failed. */
  readonly isRestored: boolean;
  /** The write errors by rule ID. Undefined if series aren't stored at all. */
  readonly writeErrors: ReadonlyMap<string, string> | undefined;
  readonly cleanUp: RemovedRules;
  readonly labelings: readonly UsedLabeling[];
}

/** Builds the summary that is stored with a group's state: the timing of the evaluation and the health of each rule. */
export function summarizeEvaluation(
  group: RuleGroup,
  evaluated: EvaluatedRules,
  { startedAtMs, durationMs, isRestored, writeErrors, cleanUp, labelings }: EvaluationResult,
): GroupSummary {
  const rules = collectHealth(evaluated, writeErrors);
  const quiet = quietRules(group, rules, durationMs);
  const isUnrestored =
    !isRestored && evaluated.size === group.rules.length && Array.from(evaluated.values()).every(hasFailedWithoutState);
  return {
    place: { file: group.file, name: group.name },
    intervalMs: group.intervalMs,
    evaluatedAtMs: startedAtMs,
    durationMs,
    rules,
    ...(quiet.ids.size > 0 && { quiet }),
    orphans: cleanUp.orphans,
    ...(cleanUp.relabelled.length > 0 && { relabelled: cleanUp.relabelled }),
    ...(hasEntries(cleanUp.orphanResults) && { orphanResults: cleanUp.orphanResults }),
    ...(labelings.length > 0 && { labelings }),
    ...(isUnrestored && { isUnrestored }),
  };
}

/**
 * Returns the rules that weren't in the group at its last evaluation, and whose alerts therefore need restoring.
 * Returns all rules if there is no state, or if the state may lack the latest alerts because it is a copy (`isCopy`).
 */
export function listNewRules({ rules }: RuleGroup, prev: GroupState | null): readonly Rule[] {
  return prev === null || prev.isCopy ? rules : rules.filter(({ id }) => !wasEvaluated(prev.summary, id));
}

/** Returns the alerts and series of all rules, updated with the results of an evaluation. */
export function applyRuleResults(before: StatesBefore, evaluated: EvaluatedRules) {
  const next = { alerts: new Map(before.alerts), series: new Map(before.series) };
  for (const [{ id }, { alerts, series }] of evaluated) {
    next.alerts.set(id, alerts);
    next.series.set(id, series);
  }
  return next;
}

/** Returns the restored alerts that must be kept for the next evaluation, because their rule had no complete result. */
export function keepUnmatchedRestored(restored: RestoredAlerts, evaluated: EvaluatedRules): RestoredAlerts {
  if (restored.size === 0) return restored;
  const remaining = new Map<string, RuleAlerts>();
  for (const [{ id }, { isComplete }] of evaluated) {
    const alerts = restored.get(id);
    if (alerts !== undefined && !isComplete) remaining.set(id, alerts);
  }
  return remaining;
}

/** Returns which part of each rule's state must be saved, by rule ID. Unchanged rules are left out. */
export function listChangedRules(evaluated: EvaluatedRules, unsavedIds: Iterable<string>): ChangedRules {
  const changed = new Map<string, 'all' | 'last-sent'>();
  for (const [{ id }, rule] of evaluated) if (rule.changed !== null) changed.set(id, rule.changed);
  for (const id of unsavedIds) changed.set(id, 'all');
  return changed;
}

function collectHealth(
  evaluated: EvaluatedRules,
  writeErrors: ReadonlyMap<string, string> = new Map(),
): Record<string, RuleHealth> {
  const health: Record<string, RuleHealth> = {};
  for (const [{ id }, { error, durationMs, evaluatedAtMs, problems, warnings, kept, lastResult }] of evaluated) {
    const lastError = error ?? writeErrors.get(id) ?? null;
    health[id] = {
      health: lastError === null ? 'ok' : 'err',
      lastError: lastError ?? '',
      durationMs,
      evaluatedAtMs,
      ...(problems.length > 0 && { problems }),
      ...(warnings.length > 0 && { warnings: shortenWarnings(warnings) }),
      ...(kept && { kept }),
      ...(lastResult && { lastResult }),
    };
  }
  return health;
}

function shortenWarnings(warnings: readonly string[]): string[] {
  return unique(warnings)
    .slice(0, MAX_WARNINGS)
    .map((warning) => excerpt(warning, MAX_WARNING_LENGTH));
}

/** Lists the rules that were skipped because of an empty result, and divides the group's remaining time among them. */
function quietRules({ rules }: RuleGroup, health: Readonly<Record<string, RuleHealth>>, groupMs: number): QuietRules {
  const ids = new Set<string>();
  for (const { id } of rules) if (health[id] === undefined) ids.add(id);
  const restMs = Object.values(health).reduce((rest, { durationMs }) => rest - durationMs, groupMs);
  return { ids, durationMs: Math.round((Math.max(0, restMs) / Math.max(1, ids.size)) * 1000) / 1000 };
}

/**
 * Returns the time up to which the last evaluation counts toward `for`: one interval, or the evaluation's duration if
 * that was longer. This keeps a slow datasource from delaying alerts.
 */
export function getCoveredUntilMs(
  { evaluationTimeMs, summary }: GroupState,
  { intervalMs }: Pick<RuleGroup, 'intervalMs'>,
): number {
  const { evaluatedAtMs, durationMs } = summary;
  const nextMs = evaluationTimeMs + Math.max(summary.intervalMs, intervalMs);
  // An evaluation that was retried after an outage started late. Cap its start time, so that the outage doesn't count.
  return Math.max(nextMs, Math.min(evaluatedAtMs, nextMs) + durationMs);
}

function hasFailedWithoutState({ error, alerts, series }: EvaluatedRule): boolean {
  return error !== null && alerts.size + series.size === 0;
}
