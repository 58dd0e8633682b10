import type { Labels } from '@tocsin/labels/label-set';
import { toLabelsKey, type TrackedAlert } from '../state/alert-state';
import type { GroupState } from '../state/group-states.service';
import type { WaitingAlert } from './alert-backlog';

/**
 * Returns the unsent alerts of one rule group that a later evaluation has made obsolete.
 *
 * The local backlog can't tell this on its own, because another evaluator may have done the later evaluation and sent
 * its result. A resolved alert that is no longer in the group's state isn't obsolete, because no evaluator resends it.
 *
 * `state` is the group's state in Redis. `toSentKey` returns the map key for an alert's labels after relabeling.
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
 * Returns whether an unsent alert has resolved or been sent again since it entered the backlog. `tracked` is the
 * alert's current state, with several entries if relabeling gives several alerts the same labels.
 */
function isSuperseded({ alert, evaluationTimeMs }: WaitingAlert, tracked: readonly TrackedAlert[]): boolean {
  const wasFiring = alert.endsAtMs > evaluationTimeMs;
  if (wasFiring && !tracked.some(({ state }) => state.phase === 'firing')) return true;
  // An alert without `lastSentMs` is sent at the next evaluation.
  return tracked.some(({ state }) => state.phase !== 'pending' && (state.lastSentMs ?? Infinity) > evaluationTimeMs);
}
