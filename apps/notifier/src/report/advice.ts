// Works out what a longer `for`, or `keep_firing_for`, would have done to the escalations of one alert.
import { getOrAdd } from '@tocsin/common/collections';
import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import { type Firing, getAlertName } from '../backtest/firing';
import type { Outcome } from './outcomes';
import { compareReceived, FiringHistory, type FiringPage } from './paged-firings';
import { listEscalations, type PastEscalation } from './past-escalations';
import type { SilenceIndex } from './past-silences';

const MINUTE_MS = 60_000;

/** The extensions of `for` that the report tries. */
const EXTENSIONS_MS = [2, 5, 10, 15].map((minutes) => minutes * MINUTE_MS);
const SHORTEST_MS = Math.min(...EXTENSIONS_MS);

/** With fewer escalations than this, it could be chance that they resolved by themselves. */
const MIN_ESCALATIONS = 5;

/** What would have happened if an alert's rule had waited `byMs` longer. */
export interface Replay {
  readonly byMs: number;
  /** When each of the remaining escalations would have begun, in epoch ms. */
  readonly startsMs: readonly number[];
  /** The number of acknowledged escalations in which the alert wouldn't have paged. */
  readonly acknowledgedAvoided: number;
}

/** Returns the middle value, or the mean of the two middle ones. Null if there are no values. */
export function findMedian(values: readonly number[]): number | null {
  const sorted = Float64Array.from(values).sort();
  const [low, high] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return low === undefined || high === undefined ? null : (low + high) / 2;
}

/**
 * Replays the escalations of one alert name, up to `toMs`, with each extension of `for`. The list is empty unless the
 * alert has at least five escalations, and at least half of them resolved by themselves.
 */
export function* replayLongerFor(
  alertname: string,
  outcomes: readonly Outcome[],
  silences: SilenceIndex,
  toMs: number,
): Sliced<Replay[]> {
  const autoResolved = outcomes.filter(({ isAutoResolved }) => isAutoResolved).length;
  if (outcomes.length < MIN_ESCALATIONS || autoResolved * 2 < outcomes.length) return [];
  const isOwn = (firing: Firing): boolean => getAlertName(firing) === alertname;
  const hasOwn = ({ firings }: FiringPage): boolean => firings.some(isOwn);
  const acknowledged = outcomes.filter(({ acknowledgedAtMs }) => acknowledgedAtMs !== null).length;
  // Most escalations of a noisy alert are over before the shortest extension, and need no replay.
  const outlasts = (firing: Firing): boolean => !isOwn(firing) || firing.startsAtMs + SHORTEST_MS < firing.endsAtMs;
  const lasting = outcomes.filter(({ escalation }) => [...escalation.firings].some(outlasts));
  const lastingGroups = new Set(lasting.map(({ escalation }) => escalation.group));
  const waitMsByGroup = yield* measureWaits(outcomes.filter(({ escalation }) => lastingGroups.has(escalation.group)));
  const replays: Replay[] = [];
  for (const byMs of EXTENSIONS_MS) {
    const firings: Firing[] = [];
    const pages: FiringPage[] = [];
    let acknowledgedAvoided = acknowledged;
    for (const outcome of lasting) {
      const delayed = Array.from(outcome.escalation.firings, (one) => (isOwn(one) ? delayFiring(one, byMs) : one));
      const left = delayed.filter(({ receivedAtMs, endsAtMs }) => receivedAtMs < endsAtMs).sort(compareReceived);
      const waitMs = waitMsByGroup.get(outcome.escalation.group) ?? 0;
      const predicted = predictPages(left, outcome, silences, waitMs).filter(({ atMs }) => atMs <= toMs);
      for (const firing of left) firings.push(firing);
      for (const page of predicted) pages.push(page);
      if (outcome.acknowledgedAtMs !== null && predicted.some(hasOwn)) acknowledgedAvoided--;
      yield;
    }
    // Without its short firings, an escalation can fall apart into several, so the pages are divided again.
    const remaining = (yield* divideIntoEscalations(pages, firings)).filter((escalation) =>
      escalation.pages.some(hasOwn),
    );
    replays.push({ byMs, startsMs: remaining.map(({ startMs }) => startMs), acknowledgedAvoided });
  }
  return replays;
}

function delayFiring(firing: Firing, byMs: number): Firing {
  const startsAtMs = firing.startsAtMs + byMs;
  return { ...firing, startsAtMs, receivedAtMs: Math.max(firing.receivedAtMs, startsAtMs) };
}

/**
 * Returns a page for each firing that lasts until its group's first flush. `firings` must be ordered oldest first. The
 * pages in the middle of an escalation aren't exact, which doesn't change the number of escalations.
 */
function predictPages(
  firings: readonly Firing[],
  outcome: Outcome,
  silences: SilenceIndex,
  waitMs: number,
): FiringPage[] {
  const { escalation, acknowledgedAtMs } = outcome;
  const pages: FiringPage[] = [];
  let flushMs = -Infinity;
  for (const firing of firings) {
    if (firing.receivedAtMs > flushMs) flushMs = firing.receivedAtMs + waitMs;
    // Whatever held back the real first page, such as an inhibition, would have held back this one, too.
    let atMs = Math.max(flushMs, escalation.startMs);
    // A silence counts as an acknowledgement, so none began before the first acknowledgement.
    const period = { fromMs: Math.max(escalation.startMs, acknowledgedAtMs ?? Infinity), toMs: firing.endsAtMs };
    for (const { startsAtMs, endsAtMs } of silences.listMatching(firing.labels, period)) {
      if (startsAtMs <= atMs) atMs = Math.max(atMs, endsAtMs);
    }
    if (atMs < firing.endsAtMs) pages.push({ atMs, group: escalation.group, receiver: '', firings: [firing] });
  }
  return pages;
}

function* divideIntoEscalations(pages: readonly FiringPage[], firings: readonly Firing[]): Sliced<PastEscalation[]> {
  const history = new FiringHistory();
  for (const firing of yield* sortInSlices(firings, compareReceived)) history.add(firing);
  return yield* listEscalations(yield* sortInSlices(pages, (a, b) => a.atMs - b.atMs), history);
}

/**
 * Returns how long each group usually takes from an alert to its first page: `group_wait`, plus the delay of the first
 * step. It is measured, because the configuration may have changed since.
 */
function* measureWaits(outcomes: readonly Outcome[]): Sliced<Map<string, number>> {
  const waitsByGroup = new Map<string, number[]>();
  for (const { escalation } of outcomes) {
    const { group, startMs, pages } = escalation;
    const firstMs = pages[0]?.firings.reduce((ms, { receivedAtMs }) => Math.min(ms, receivedAtMs), startMs) ?? startMs;
    getOrAdd(waitsByGroup, group, () => []).push(startMs - firstMs);
    yield;
  }
  return new Map(Array.from(waitsByGroup, ([group, waitsMs]) => [group, findMedian(waitsMs) ?? 0]));
}

/**
 * Returns the longest gap of an alert that flaps, rounded up to minutes, or to seconds if it is shorter than a minute.
 * Null if no alert of this name flapped in these escalations.
 */
export function findGapToBridgeMs(alertname: string, outcomes: readonly Outcome[]): number | null {
  const longestMs = outcomes.reduce((ms, { longestGapMsByName }) => {
    return Math.max(ms, longestGapMsByName.get(alertname) ?? 0);
  }, 0);
  const unitMs = longestMs < MINUTE_MS ? 1_000 : MINUTE_MS;
  return longestMs === 0 ? null : Math.ceil(longestMs / unitMs) * unitMs;
}
