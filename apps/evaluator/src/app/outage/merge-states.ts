import { getCoveredUntilMs } from '../../evaluation/group-summary';
import { RESOLVED_RETENTION_MS } from '../../state/advance-alert';
import { skipEvaluationGap } from '../../state/advance-rule';
import { markAllUnsent, NO_ALERTS, type RuleAlerts, type TrackedAlert } from '../../state/alert-state';
import type { GroupState } from '../../state/group-states.service';

/** What `mergeStates` needs to know about a Redis outage. */
interface MergeContext {
  /** The time of the first evaluation without Redis. */
  readonly outageModeFromMs: number;
  /** The longest gap in evaluations after which pending alerts keep their progress toward `for`. */
  readonly forOutageToleranceMs: number;
}

/** The times of one of the two rule group states being merged: the one in memory, or the one in Redis. */
interface Side {
  readonly evaluationTimeMs: number;
  /**
   * If the other state has the same alert and it became active by this time, the alert counts as having been active all
   * along, and the other state just noticed it late.
   */
  readonly knownUntilMs: number;
}

type SideAlert = Side & { readonly alert: TrackedAlert };

/** After an outage, other evaluators may start using Redis again up to this long before this evaluator does, in ms. */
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
  // If the latest state is marked `isUnrestored`, use the other summary, or else the merged alerts would be ignored.
  return withAlerts(latest.summary.isUnrestored ? { ...latest, summary: earlier.summary } : latest, alerts);
}

/**
 * Returns a state that is newer than both inputs, so that every evaluator loads it. Marks all alerts as unsent, because
 * the notifiers may have missed them during the outage.
 */
function withAlerts(state: GroupState, alerts: ReadonlyMap<string, RuleAlerts>): GroupState {
  const rules = Array.from(alerts, ([id, all]) => [id, markAllUnsent(all)] as const);
  return { ...state, evaluationTimeMs: state.evaluationTimeMs + 1, alerts: new Map(rules) };
}

/**
 * Given an alert that only the earlier state has, returns whether the later state never saw it. Resolved alerts are
 * kept for `RESOLVED_RETENTION_MS`, so within that time the later state would still have an alert that it had resolved.
 */
function wasUnknown({ state }: TrackedAlert, laterByMs: number): boolean {
  return state.phase !== 'pending' && laterByMs < RESOLVED_RETENTION_MS;
}

function mergeAlert(earlier: SideAlert, later: SideAlert): TrackedAlert {
  const a = earlier.alert.state;
  const b = later.alert.state;
  if (b.phase === 'resolved')
    return a.phase !== 'resolved' && a.activeAtMs > b.resolvedAtMs ? earlier.alert : later.alert;
  // The earlier state has resolved the alert. Treat it as active only if the later state has seen it in a query result.
  if (a.phase === 'resolved') {
    const hasResult = b.noData === undefined && (b.phase === 'pending' || b.keepFiringSinceMs === null);
    return hasResult || b.activeAtMs > a.resolvedAtMs ? later.alert : earlier.alert;
  }
  // The alert resolved and started again after the earlier state.
  if (b.activeAtMs > earlier.knownUntilMs) return later.alert;
  if (b.phase === 'pending') return a.phase === 'firing' || a.activeAtMs < b.activeAtMs ? earlier.alert : later.alert;
  if (a.phase === 'pending' || a.keepFiringSinceMs === null || b.keepFiringSinceMs === null) return later.alert;
  const isKeptAnew = a.keepFiringSinceMs < b.keepFiringSinceMs && b.keepFiringSinceMs <= earlier.knownUntilMs;
  return isKeptAnew ? earlier.alert : later.alert;
}
