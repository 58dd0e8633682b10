import type { Labels } from '@tocsin/labels/label-set';
import { toLabelsKey, type TrackedAlert } from '../state/alert-state';
import type { GroupState } from '../state/group-states.service';
import type { WaitingAlert } from './alert-backlog';

/**
 * Returns the waiting alerts of one rule group that a later evaluation has made obsolete.
 *
 * A backlog can't tell this on its own, because the group may have moved to another evaluator. That evaluator has sent
 * the later state or is about to. A resolved alert that the group has forgotten is still needed, because no evaluator
 * repeats it.
 *
 * `state` is the group's shared state, and `toSentKey` returns the `toLabelsKey` with which an alert of that state is
 * sent.
 */
export function findSuperseded(
  waiting: readonly WaitingAlert[],
  state: Pick<GroupState, 'evaluationTimeMs' | 'alerts'>,
  toSentKey: (labels: Labels) => string,
): WaitingAlert[] {
  const earlier = waiting.filter(({ evaluationTimeMs }) => evaluationTimeMs < state.evaluationTimeMs);
  if (earlier.length === 0) return [];
  const tracked = [...state.alerts.values()].flatMap((alerts) => [...alerts.values()]);
  const trackedBySentKey = Map.groupBy(tracked, ({ labels }) => toSentKey(labels));
  return earlier.filter((one) => isSuperseded(one, trackedBySentKey.get(toLabelsKey(one.sourceLabels)) ?? []));
}

/**
 * Returns whether an alert has ended or been sent again since. `tracked` is its current state, with several entries if
 * relabeling makes alerts equal.
 */
function isSuperseded({ alert, evaluationTimeMs }: WaitingAlert, tracked: readonly TrackedAlert[]): boolean {
  const wasFiring = alert.endsAtMs > evaluationTimeMs;
  if (wasFiring && !tracked.some(({ state }) => state.phase === 'firing')) return true;
  // An alert without `lastSentMs` is sent at the next evaluation.
  return tracked.some(({ state }) => state.phase !== 'pending' && (state.lastSentMs ?? Infinity) > evaluationTimeMs);
}
