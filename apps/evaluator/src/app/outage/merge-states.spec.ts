import { describe, expect, it } from 'vitest';
import type { TrackedAlert } from '../../state/alert-state';
import type { GroupState } from '../../state/group-states.service';
import { mergeStates } from './merge-states';

type State = TrackedAlert['state'];

const MINUTE = 60_000;
const pending = (since: number): State => ({ phase: 'pending', activeAtMs: since * MINUTE });
const fired = (since: number) => ({ activeAtMs: since * MINUTE, firedAtMs: since * MINUTE, lastSentMs: null });
const firing = (since: number, keptSince?: number): State => {
  return { phase: 'firing', ...fired(since), keepFiringSinceMs: keptSince === undefined ? null : keptSince * MINUTE };
};
const resolved = (since: number, at: number): State => ({
  phase: 'resolved',
  ...fired(since),
  resolvedAtMs: at * MINUTE,
});

/** A group with at most one alert, evaluated at this minute. */
function group(minute: number, state: State | null): GroupState {
  const evaluationTimeMs = minute * MINUTE;
  const summary = { intervalMs: MINUTE, evaluatedAtMs: evaluationTimeMs, durationMs: 0, rules: {}, orphans: {} };
  const alert = state && { labels: {}, annotations: {}, annotationSource: null, value: 1, state };
  const alerts = new Map([['rule', new Map(alert ? [['alert', alert]] : [])]]);
  return { evaluationTimeMs, summary, alerts, series: new Map() };
}

const NO_DATA_STATE = { seenMs: 0, sinceMs: 21 * MINUTE, backSinceMs: null, endingTargets: 0 };
const CONTEXT = { outageModeFromMs: 12 * MINUTE, forOutageToleranceMs: 60 * MINUTE };
const stateIn = ({ alerts }: GroupState) => alerts.get('rule')?.get('alert')?.state ?? null;

describe('mergeStates', () => {
  it.each<[string, State | null, number, State | null, State | null]>([
    ['keeps "for" if this evaluator started during the outage', pending(12), 9, pending(5), pending(7)],
    ['keeps an alert firing that it found pending then', pending(12), 9, firing(5), firing(5)],
    ['starts "for" anew if it saw the alert end', pending(15), 9, firing(5), pending(15)],
    ['keeps a firing alert that it never knew, so that it resolves', null, 9, firing(5), firing(5)],
    ['does not bring back an alert that it has resolved', resolved(5, 15), 9, firing(5), resolved(5, 15)],
    ['nor one that it may have forgotten since', null, 4, firing(1), null],
    ['drops a pending alert that has ended', null, 9, pending(5), null],
    ['keeps "for" if a new evaluator was first', pending(15), 21, pending(21), pending(15)],
    ['keeps an alert firing that a new evaluator found pending', firing(13), 21, pending(21), firing(13)],
    ['keeps "keep_firing_for" then', firing(5, 18), 21, firing(5, 21), firing(5, 18)],
    ['does not start it after its end', resolved(5, 18), 21, firing(5, 21), resolved(5, 18)],
    [
      'does not revive a resolved alert that has no data',
      resolved(5, 18),
      21,
      { ...firing(5), noData: NO_DATA_STATE } as State,
      resolved(5, 18),
    ],
    ['believes an evaluator that saw the alert end later', firing(5), 40, pending(35), pending(35)],
  ])('%s', (_, own, storedMinute, stored, expected) => {
    expect(stateIn(mergeStates(group(20, own), group(storedMinute, stored), CONTEXT))).toEqual(expected);
  });

  it('has all alerts sent again, and is later than both states', () => {
    const sent = { ...firing(5), lastSentMs: 20 * MINUTE };
    const merged = mergeStates(group(20, sent), group(20, sent), CONTEXT);
    expect([stateIn(merged), merged.evaluationTimeMs]).toEqual([firing(5), 20 * MINUTE + 1]);
  });
});
