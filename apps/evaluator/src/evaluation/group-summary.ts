import type { Rule, RuleGroup } from '../rules/rule-group';
import type { ChangedRules, GroupState } from '../state/group-states.service';
import type { RestoredAlerts } from '../state/restored-alerts';
import { type GroupSummary, type QuietRules, type RuleHealth, wasEvaluated } from '../state/rule-state-codec';
import type { EvaluatedRule, EvaluatedRules } from './evaluation';
import type { RemovedRules } from './removed-rules.service';

export interface EvaluationResult {
  /** Epoch ms. */
  readonly startedAtMs: number;
  readonly durationMs: number;
  /** False if the group has no state yet, and the datasource did not answer what it had before. */
  readonly isRestored: boolean;
  /** Why series were not written, by rule id. Undefined: none are written. */
  readonly writeErrors: ReadonlyMap<string, string> | undefined;
  readonly cleanUp: RemovedRules;
}

/** What is stored of an evaluation besides alerts and series. */
export function summarize(
  group: RuleGroup,
  evaluated: EvaluatedRules,
  { startedAtMs, durationMs, isRestored, writeErrors, cleanUp }: EvaluationResult,
): GroupSummary {
  const rules = healthOf(evaluated, writeErrors);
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
    ...(isUnrestored && { isUnrestored }),
  };
}

/** The rules that were not in the group at its last evaluation. They may have been in another one. If the state is a copy
 *  (`isCopy`), all rules count as new, because it may lack their latest alerts. */
export function newRules({ rules }: RuleGroup, prev: GroupState | null): readonly Rule[] {
  return prev === null || prev.isCopy ? rules : rules.filter(({ id }) => !wasEvaluated(prev.summary, id));
}

/** The states of all rules after an evaluation. */
export function statesAfter(before: Pick<GroupState, 'alerts' | 'series'>, evaluated: EvaluatedRules) {
  const next = { alerts: new Map(before.alerts), series: new Map(before.series) };
  for (const [{ id }, { alerts, series }] of evaluated) {
    next.alerts.set(id, alerts);
    next.series.set(id, series);
  }
  return next;
}

/** Restored alerts that may still be found: those of rules without a complete result. */
export function stillRestored(restored: RestoredAlerts, evaluated: EvaluatedRules): RestoredAlerts {
  if (restored.size === 0) return restored;
  const unknown = Array.from(evaluated).filter(([{ id }, { isComplete }]) => !isComplete && restored.has(id));
  return new Map(unknown.map(([{ id }]) => [id, restored.get(id)!]));
}

export function sampleCountOf(evaluated: EvaluatedRules): number {
  let count = 0;
  for (const { sampleCount } of evaluated.values()) count += sampleCount;
  return count;
}

/** What must be saved of each rule. */
export function changedRules(evaluated: EvaluatedRules): ChangedRules {
  const changed = new Map<string, 'all' | 'last-sent'>();
  for (const [{ id }, rule] of evaluated) if (rule.changed !== null) changed.set(id, rule.changed);
  return changed;
}

function healthOf(
  evaluated: EvaluatedRules,
  writeErrors: ReadonlyMap<string, string> = new Map(),
): Record<string, RuleHealth> {
  const health: Record<string, RuleHealth> = {};
  for (const [{ id }, { error, durationMs, evaluatedAtMs, problems, kept, lastResult }] of evaluated) {
    const lastError = error ?? writeErrors.get(id) ?? null;
    health[id] = {
      health: lastError === null ? 'ok' : 'err',
      lastError: lastError ?? '',
      durationMs,
      evaluatedAtMs,
      ...(problems.length > 0 && { problems }),
      ...(kept && { kept }),
      ...(lastResult && { lastResult }),
    };
  }
  return health;
}

/** The other rules of the group. They share the time that remains. */
function quietRules({ rules }: RuleGroup, health: Readonly<Record<string, RuleHealth>>, groupMs: number): QuietRules {
  const ids = new Set<string>();
  for (const { id } of rules) if (health[id] === undefined) ids.add(id);
  const restMs = Object.values(health).reduce((rest, { durationMs }) => rest - durationMs, groupMs);
  return { ids, durationMs: Math.round((Math.max(0, restMs) / Math.max(1, ids.size)) * 1000) / 1000 };
}

/** Until when the last evaluation counts towards `for`: for an interval, or as long as it took if that was longer. So a
 *  slow datasource does not prolong `for`. */
export function coveredUntil(
  { evaluationTimeMs, summary }: GroupState,
  { intervalMs }: Pick<RuleGroup, 'intervalMs'>,
): number {
  const { evaluatedAtMs, durationMs } = summary;
  const nextMs = evaluationTimeMs + Math.max(summary.intervalMs, intervalMs);
  // An evaluation that was repeated after an outage does not cover the outage.
  return Math.max(nextMs, Math.min(evaluatedAtMs, nextMs) + durationMs);
}

function hasFailedWithoutState({ error, alerts, series }: EvaluatedRule): boolean {
  return error !== null && alerts.size + series.size === 0;
}
