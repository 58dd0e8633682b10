import { mapValues } from '@tocsin/common/records';
import type { RuleAlerts, TrackedAlert } from './alert-state';
import type { GroupSummary } from './rule-state-codec';

interface EvaluatedState {
  readonly evaluationTimeMs: number;
  readonly summary: GroupSummary;
  readonly alerts: ReadonlyMap<string, RuleAlerts>;
}

/**
 * Rewinds a group's state as if its last evaluation had been at `atMs`, for use after the system clock was set back.
 * All timestamps after `atMs` move by the same amount.
 */
export function rewindState<State extends EvaluatedState>(state: State, atMs: number): State {
  const byMs = state.evaluationTimeMs - atMs;
  const back = (ms: number): number => (ms > atMs ? ms - byMs : ms);
  const alerts = new Map<string, RuleAlerts>();
  for (const [ruleId, ofRule] of state.alerts) {
    alerts.set(ruleId, new Map(Array.from(ofRule, ([key, alert]) => [key, rewindAlert(alert, byMs, back)])));
  }
  const { summary } = state;
  const orphans = mapValues(summary.orphans, back);
  return { ...state, evaluationTimeMs: atMs, summary: { ...summary, evaluatedAtMs: atMs, orphans }, alerts };
}

function rewindAlert(alert: TrackedAlert, byMs: number, back: (ms: number) => number): TrackedAlert {
  const state = rewindNoDataState(alert.state, byMs, back);
  // When the clock jumped ahead, `activeAtMs` moved with it so that the gap wouldn't count toward `for`. Undo that.
  if (state.phase === 'pending') return { ...alert, state: { ...state, activeAtMs: state.activeAtMs - byMs } };
  const firedAtMs = back(state.firedAtMs);
  const activeAtMs = firedAtMs === state.firedAtMs ? state.activeAtMs : state.activeAtMs - byMs;
  const lastSentMs = state.lastSentMs === null ? null : back(state.lastSentMs);
  const times = { activeAtMs, firedAtMs, lastSentMs };
  if (state.phase === 'resolved') {
    return { ...alert, state: { ...state, ...times, resolvedAtMs: Math.max(firedAtMs, back(state.resolvedAtMs)) } };
  }
  const { keepFiringSinceMs } = state;
  return { ...alert, state: { ...state, ...times, keepFiringSinceMs: keepFiringSinceMs && back(keepFiringSinceMs) } };
}

function rewindNoDataState(
  state: TrackedAlert['state'],
  byMs: number,
  back: (ms: number) => number,
): TrackedAlert['state'] {
  if (state.phase === 'resolved' || state.noData === undefined) return state;
  const { seenMs, sinceMs, backSinceMs } = state.noData;
  // Like `activeAtMs`, `sinceMs` moved when the clock jumped ahead.
  const times = { seenMs: back(seenMs), sinceMs: sinceMs - byMs, backSinceMs: backSinceMs && back(backSinceMs) };
  return { ...state, noData: { ...state.noData, ...times } };
}
