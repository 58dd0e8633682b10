import { getCoveredUntilMs } from '../evaluation/group-summary';
import { RESOLVED_RETENTION_MS } from '../state/advance-alert';
import { skipEvaluationGap } from '../state/advance-rule';
import { NO_ALERTS, type RuleAlerts, type TrackedAlert } from '../state/alert-state';
import type { GroupState } from '../state/group-states.service';

export interface MergeContext {
  /** The time of the first evaluation without Redis. */
  readonly outageModeFromMs: number;
  /** See `RuleSettings`. */
  readonly forOutageToleranceMs: number;
}

/** One of two states of a rule group. */
interface Side {
  readonly evaluationTimeMs: number;
  /**
   * If the other state has the same alert starting by this time, it is one continuous alert that was just noticed late.
   */
  readonly knownUntilMs: number;
}

type SideAlert = Side & { readonly alert: TrackedAlert };

/** Other evaluators may return to Redis up to this long before this one, ms. */
const RETURN_MS = 10_000;

/**
 * Merges the state that this evaluator built up in outage mode with the state in Redis.
 *
 * The later state is not always the better one. Either may come from an evaluator that started during the outage or
 * right after it, and that has seen its alerts for the first time.
 */
export function mergeStates(own: GroupState, stored: GroupState | null, context: MergeContext): GroupState {
  if (stored === null) return withAlerts(own, own.alerts);
  const { outageModeFromMs, forOutageToleranceMs } = context;
  const ownSide = { ...own, knownUntilMs: own.evaluationTimeMs + own.summary.intervalMs + RETURN_MS };
  const unevaluatedMs = outageModeFromMs - getCoveredUntilMs(stored, stored.summary);
  const storedSide = {
    ...stored,
    alerts: new Map(
      Array.from(stored.alerts, ([id, all]) => [id, skipEvaluationGap(all, unevaluatedMs, forOutageToleranceMs)]),
    ),
    knownUntilMs: Math.max(stored.evaluationTimeMs, outageModeFromMs),
  };
  const isOwnLater = own.evaluationTimeMs >= stored.evaluationTimeMs;
  const [earlier, later] = isOwnLater ? [storedSide, ownSide] : [ownSide, storedSide];
  const alerts = new Map<string, RuleAlerts>();
  for (const ruleId of new Set([...later.alerts.keys(), ...earlier.alerts.keys()])) {
    const merged = new Map(later.alerts.get(ruleId));
    for (const [key, alert] of earlier.alerts.get(ruleId) ?? NO_ALERTS) {
      const other = merged.get(key);
      if (other !== undefined) merged.set(key, mergeAlert({ ...earlier, alert }, { ...later, alert: other }));
      else if (wasUnknown(alert, later.evaluationTimeMs - earlier.evaluationTimeMs)) merged.set(key, alert);
    }
    alerts.set(ruleId, merged);
  }
  const latest = isOwnLater ? own : stored;
  // The alerts of a group that is marked as not restored would be ignored.
  return withAlerts(latest.summary.isUnrestored ? { ...latest, summary: earlier.summary } : latest, alerts);
}

/**
 * Returns a state that is newer than both inputs, so that every evaluator loads it. Marks all alerts as unsent, because
 * the notifiers may have missed them during the outage.
 */
function withAlerts(state: GroupState, alerts: ReadonlyMap<string, RuleAlerts>): GroupState {
  const unsent = (alert: TrackedAlert): TrackedAlert =>
    alert.state.phase === 'pending' ? alert : { ...alert, state: { ...alert.state, lastSentMs: null } };
  const rules = Array.from(
    alerts,
    ([id, all]) => [id, new Map(Array.from(all, ([key, one]) => [key, unsent(one)]))] as const,
  );
  return { ...state, evaluationTimeMs: state.evaluationTimeMs + 1, alerts: new Map(rules) };
}

/**
 * Returns whether the later state never saw an alert that it lacks. Had it resolved the alert, it would still retain
 * it.
 */
function wasUnknown({ state }: TrackedAlert, laterByMs: number): boolean {
  return state.phase !== 'pending' && laterByMs < RESOLVED_RETENTION_MS;
}

function mergeAlert(earlier: SideAlert, later: SideAlert): TrackedAlert {
  const a = earlier.alert.state;
  const b = later.alert.state;
  if (b.phase === 'resolved')
    return a.phase !== 'resolved' && a.activeAtMs > b.resolvedAtMs ? earlier.alert : later.alert;
  // Only a new result makes a resolved alert active again.
  if (a.phase === 'resolved') {
    const hasResult = b.doubt === undefined && (b.phase === 'pending' || b.keepFiringSinceMs === null);
    return hasResult || b.activeAtMs > a.resolvedAtMs ? later.alert : earlier.alert;
  }
  // The alert resolved and started again after the earlier state.
  if (b.activeAtMs > earlier.knownUntilMs) return later.alert;
  if (b.phase === 'pending') return a.phase === 'firing' || a.activeAtMs < b.activeAtMs ? earlier.alert : later.alert;
  if (a.phase === 'pending' || a.keepFiringSinceMs === null || b.keepFiringSinceMs === null) return later.alert;
  const isKeptAnew = a.keepFiringSinceMs < b.keepFiringSinceMs && b.keepFiringSinceMs <= earlier.knownUntilMs;
  return isKeptAnew ? earlier.alert : later.alert;
}
