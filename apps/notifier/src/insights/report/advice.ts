// Works out what a longer `for`, or `keep_firing_for`, would have done to the escalations of one alert.
import { countIf, findMax } from '@tocsin/common/collections';
import { forEachInSlices, type Sliced } from '@tocsin/common/time/slices';
import { MINUTE_MS } from '@tocsin/common/time/units';
import { compareReceived, type Firing, getAlertName } from '../backtest/firing';
import type { Outcome, Responses } from './outcomes';
import type { FiringPage } from './paged-firings';
import { divideIntoEscalations } from './past-escalations';
import type { SilenceIndex } from './past-silences';
import { findMedian } from './times';

/** The extensions of `for` that the report tries. */
const EXTENSIONS_MS = [2, 5, 10, 15].map((minutes) => minutes * MINUTE_MS);

/** Fewer escalations than this may have resolved by themselves just by chance. */
const MIN_ESCALATIONS = 5;

/** What would have happened if an alert's rule had waited `byMs` longer. */
export interface Replay {
  readonly byMs: number;
  /** When each of the remaining escalations would have begun, in epoch ms. */
  readonly startsMs: readonly number[];
  /** The number of acknowledged escalations in which the alert wouldn't have paged. */
  readonly acknowledgedAvoided: number;
}

/**
 * A replay that is being computed. At first, all acknowledged escalations count as avoided. Each one that still pages
 * is then subtracted.
 */
interface GrowingReplay extends Replay {
  readonly startsMs: number[];
  acknowledgedAvoided: number;
}

/** The escalations of one alert group in which alerts with this name paged. */
interface ReplayedGroup {
  readonly alertname: string;
  readonly outcomes: readonly Outcome[];
  /** The usual time from an alert to its first page. */
  readonly waitMs: number;
}

/**
 * Replays the escalations of one alert name with each extension of `for`. The list is empty unless the alert has at
 * least five escalations, and at least half of them resolved by themselves. The outcomes of each group must be next to
 * each other, oldest first.
 */
export function* replayLongerFor(
  alertname: string,
  outcomes: readonly Outcome[],
  responses: Responses,
): Sliced<Replay[]> {
  const autoResolved = countIf(outcomes, ({ isAutoResolved }) => isAutoResolved);
  if (outcomes.length < MIN_ESCALATIONS || autoResolved * 2 < outcomes.length) return [];
  const acknowledged = countIf(outcomes, ({ acknowledgedAtMs }) => acknowledgedAtMs !== null);
  const replays = EXTENSIONS_MS.map((byMs): GrowingReplay => ({
    byMs,
    startsMs: [],
    acknowledgedAvoided: acknowledged,
  }));
  for (const groupOutcomes of splitByGroup(outcomes)) {
    // Most groups of a noisy alert have no firing that outlasts the extension, and need no replay.
    const longestMs = findMax(groupOutcomes, ({ longestFiringMs }) => longestFiringMs);
    const outlasted = replays.filter(({ byMs }) => byMs < longestMs);
    yield;
    if (outlasted.length === 0) continue;
    const group = { alertname, outcomes: groupOutcomes, waitMs: measureWaitMs(groupOutcomes) };
    for (const replay of outlasted) yield* replayGroup(group, responses, replay);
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

/**
 * Delays a group's alerts with the replayed name by `replay.byMs`, and records in `replay` the escalations in which
 * they would still have paged. The group's other alerts keep their times.
 */
function* replayGroup(group: ReplayedGroup, { silences, toMs }: Responses, replay: GrowingReplay): Sliced<void> {
  const hasName = (firing: Firing): boolean => getAlertName(firing) === group.alertname;
  const listsName = ({ firings }: FiringPage): boolean => firings.some(hasName);
  const firings: Firing[] = [];
  const pages: FiringPage[] = [];
  const replayOutcome = (outcome: Outcome): void => {
    const real = outcome.escalation.firings;
    const delayed = real.map((firing) => (hasName(firing) ? delayFiring(firing, replay.byMs) : firing));
    const remaining = delayed.filter(({ receivedAtMs, endsAtMs }) => receivedAtMs < endsAtMs).sort(compareReceived);
    const predicted = predictPages(remaining, outcome, silences, group.waitMs).filter(({ atMs }) => atMs <= toMs);
    for (const firing of remaining) firings.push(firing);
    for (const page of predicted) pages.push(page);
    if (outcome.acknowledgedAtMs !== null && predicted.some(listsName)) replay.acknowledgedAvoided--;
  };
  yield* forEachInSlices(group.outcomes, replayOutcome, ({ escalation }) => escalation.firings.length);
  if (pages.length === 0) return;

  // As in the real past, only the alerts that paged are known to be in the group. A predicted page lists one alert.
  const pagedFingerprints = new Set(pages.map((page) => page.firings[0]?.fingerprint));
  const groupFirings = firings.filter(({ fingerprint }) => pagedFingerprints.has(fingerprint));
  pages.sort(compareTimes);
  groupFirings.sort(compareReceived);
  // Without its short firings, an escalation can fall apart into several, so the pages are divided again.
  for (const escalation of yield* divideIntoEscalations(pages, groupFirings)) {
    if (escalation.pages.some(listsName)) replay.startsMs.push(escalation.startMs);
  }
}

function compareTimes(a: FiringPage, b: FiringPage): number {
  return a.atMs - b.atMs;
}

/** Returns the firing with a later start and the same end. It may then end before it is received. */
function delayFiring(firing: Firing, byMs: number): Firing {
  const startsAtMs = firing.startsAtMs + byMs;
  return { ...firing, startsAtMs, receivedAtMs: Math.max(firing.receivedAtMs, startsAtMs) };
}

/**
 * Returns a page, without a receiver, for each firing that outlasts `waitMs` and any silence. `firings` must be ordered
 * oldest first. The pages in the middle of an escalation aren't exact, which doesn't change the number of escalations.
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
    // A firing that arrives while the group is waiting goes out with the same flush.
    if (firing.receivedAtMs > flushMs) flushMs = firing.receivedAtMs + waitMs;
    // Whatever held back the real first page, such as an inhibition, would have held back this one, too.
    let atMs = Math.max(flushMs, escalation.startMs);
    // A silence counts as an acknowledgement, so no matching silence began before `acknowledgedAtMs`.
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
    let firstReceivedMs = startMs;
    for (const { receivedAtMs } of pages[0]?.firings ?? []) firstReceivedMs = Math.min(firstReceivedMs, receivedAtMs);
    return startMs - firstReceivedMs;
  });
  return findMedian(waitsMs) ?? 0;
}

/**
 * Returns the longest gap of an alert that flaps, rounded up to minutes, or to seconds if it is shorter than a minute.
 * Null if no alert of this name flapped in these escalations.
 */
export function findGapToBridgeMs(alertname: string, outcomes: readonly Outcome[]): number | null {
  const longestMs = findMax(outcomes, ({ longestGapMsByName }) => longestGapMsByName.get(alertname) ?? 0);
  if (longestMs === 0) return null;
  const unitMs = longestMs < MINUTE_MS ? 1_000 : MINUTE_MS;
  return Math.ceil(longestMs / unitMs) * unitMs;
}
