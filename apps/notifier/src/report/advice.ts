// Works out what a longer `for`, or `keep_firing_for`, would have done to the escalations of one alert.
import { forEachInSlices, type Sliced } from '@tocsin/common/time/slices';
import { compareReceived, type Firing, getAlertName } from '../backtest/firing';
import type { Outcome, Responses } from './outcomes';
import type { FiringPage } from './paged-firings';
import { divideIntoEscalations } from './past-escalations';
import type { SilenceIndex } from './past-silences';

const MINUTE_MS = 60_000;

/** The extensions of `for` that the report tries. */
const EXTENSIONS_MS = [2, 5, 10, 15].map((minutes) => minutes * MINUTE_MS);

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

interface GrowingReplay extends Replay {
  readonly startsMs: number[];
  acknowledgedAvoided: number;
}

/** The escalations of one alert group in which an alert name paged. */
interface ReplayedGroup {
  readonly alertname: string;
  readonly outcomes: readonly Outcome[];
  /** The usual time from an alert to its first page. */
  readonly waitMs: number;
}

/** Returns the middle value, or the mean of the two middle ones. Null if there are no values. */
export function findMedian(values: readonly number[]): number | null {
  const sorted = values.toSorted((a, b) => a - b);
  const [low, high] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return low === undefined || high === undefined ? null : (low + high) / 2;
}

/**
 * Replays the escalations of one alert name with each extension of `for`. The list is empty unless the
 * alert has at least five escalations, and at least half of them resolved by themselves.
 */
export function* replayLongerFor(
  alertname: string,
  outcomes: readonly Outcome[],
  responses: Responses,
): Sliced<Replay[]> {
  const autoResolved = outcomes.filter(({ isAutoResolved }) => isAutoResolved).length;
  if (outcomes.length < MIN_ESCALATIONS || autoResolved * 2 < outcomes.length) return [];
  const acknowledged = outcomes.filter(({ acknowledgedAtMs }) => acknowledgedAtMs !== null).length;
  const replays = EXTENSIONS_MS.map((byMs): GrowingReplay => ({
    byMs,
    startsMs: [],
    acknowledgedAvoided: acknowledged,
  }));
  for (const own of splitByGroup(outcomes)) {
    const group = { alertname, outcomes: own, waitMs: measureWaitMs(own) };
    for (const replay of replays) yield* replayGroup(group, responses, replay);
    yield;
  }
  return replays;
}

/** Yields the outcomes of each group, which must be next to each other. */
function* splitByGroup(outcomes: readonly Outcome[]): Generator<Outcome[]> {
  let start = 0;
  for (const [index, { escalation }] of outcomes.entries()) {
    if (outcomes[index + 1]?.escalation.group === escalation.group) continue;
    yield outcomes.slice(start, index + 1);
    start = index + 1;
  }
}

/** Adds the escalations of one group that would remain to `replay`. */
function* replayGroup(group: ReplayedGroup, { silences, toMs }: Responses, replay: GrowingReplay): Sliced<void> {
  const isOwn = (firing: Firing): boolean => getAlertName(firing) === group.alertname;
  const hasOwn = ({ firings }: FiringPage): boolean => firings.some(isOwn);
  const firings: Firing[] = [];
  const pages: FiringPage[] = [];
  const replayOutcome = (outcome: Outcome): void => {
    const delayed = outcome.escalation.firings.map((one) => (isOwn(one) ? delayFiring(one, replay.byMs) : one));
    const left = delayed.filter(({ receivedAtMs, endsAtMs }) => receivedAtMs < endsAtMs).sort(compareReceived);
    const predicted = predictPages(left, outcome, silences, group.waitMs).filter(({ atMs }) => atMs <= toMs);
    for (const firing of left) firings.push(firing);
    for (const page of predicted) pages.push(page);
    if (outcome.acknowledgedAtMs !== null && predicted.some(hasOwn)) replay.acknowledgedAvoided--;
  };
  yield* forEachInSlices(group.outcomes, replayOutcome, ({ escalation }) => escalation.firings.length);
  if (pages.length === 0) return;
  // Without its short firings, an escalation can fall apart into several, so the pages are divided again.
  const paged = new Set(pages.map(({ firings: [firing] }) => firing?.fingerprint));
  const known = firings.filter(({ fingerprint }) => paged.has(fingerprint));
  for (const escalation of yield* divideIntoEscalations(pages.sort(compareTimes), known.sort(compareReceived))) {
    if (escalation.pages.some(hasOwn)) replay.startsMs.push(escalation.startMs);
  }
}

function compareTimes(a: FiringPage, b: FiringPage): number {
  return a.atMs - b.atMs;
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

/**
 * Returns how long a group usually takes from an alert to its first page: `group_wait`, plus the delay of the first
 * step. It is measured, because the configuration may have changed since.
 */
function measureWaitMs(outcomes: readonly Outcome[]): number {
  const waitsMs = outcomes.map(({ escalation: { startMs, pages } }) => {
    const firstMs = pages[0]?.firings.reduce((ms, { receivedAtMs }) => Math.min(ms, receivedAtMs), startMs) ?? startMs;
    return startMs - firstMs;
  });
  return findMedian(waitsMs) ?? 0;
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
