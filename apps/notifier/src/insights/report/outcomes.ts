// Finds out what people did about an escalation, and how it ended.
import { appendTo, findMax } from '@tocsin/common/collections';
import { forEachInSlices, type Sliced } from '@tocsin/common/time/slices';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { compareReceived, type Firing } from '../backtest/firing';
import { measureFlapping } from './flapping';
import type { PastEscalation } from './past-escalations';
import { indexSilences, type SilenceIndex } from './past-silences';
import { countBefore } from './times';

/** An escalation with its outcome at the end of the report's period. */
export interface Outcome {
  readonly escalation: PastEscalation;
  /** When someone first acknowledged or silenced one of its alerts, in epoch ms. Null if no one did. */
  readonly acknowledgedAtMs: number | null;
  /** Whether all of its alerts resolved unacknowledged. An alert that timed out with no data has not resolved. */
  readonly isAutoResolved: boolean;
  /** The duration of its longest firing. Infinity if an alert is still firing. */
  readonly longestFiringMs: number;
  /** The longest gap of the alerts that flapped in it, in ms, by alert name. */
  readonly longestGapMsByName: ReadonlyMap<string, number>;
}

/** How people responded to alerts. The lists reach up to now, so their readers must ignore what follows `toMs`. */
export interface Responses {
  /** The times at which each alert was acknowledged, in epoch ms, oldest first. */
  readonly acknowledgementsByFingerprint: ReadonlyMap<string, readonly number[]>;
  readonly silences: SilenceIndex;
  /** The end of the report's period, in epoch ms. */
  readonly toMs: number;
}

/** Indexes the acknowledgements and silences in `events`, which must be ordered oldest first. */
export function* indexResponses(events: readonly TimelineEvent[], toMs: number): Sliced<Responses> {
  const acknowledgementsByFingerprint = yield* collectAcknowledgements(events);
  return { acknowledgementsByFingerprint, silences: yield* indexSilences(events), toMs };
}

/** Returns the outcome of an escalation at the end of the period. */
export function* findOutcome(escalation: PastEscalation, responses: Responses): Sliced<Outcome> {
  const { acknowledgementsByFingerprint, silences, toMs } = responses;
  const untilMs = Math.min(escalation.endMs, toMs);
  let firstResponseMs = Infinity;
  yield* forEachInSlices(escalation.firings, ({ fingerprint, labels, receivedAtMs }) => {
    const acknowledgedMs = findFirstSinceMs(acknowledgementsByFingerprint.get(fingerprint) ?? [], receivedAtMs);
    const period = { fromMs: escalation.startMs, toMs: Math.min(untilMs, firstResponseMs) };
    const [silence] = silences.listMatching(labels, period);
    firstResponseMs = Math.min(firstResponseMs, acknowledgedMs, silence?.startsAtMs ?? Infinity);
  });
  const acknowledgedAtMs = firstResponseMs <= untilMs ? firstResponseMs : null;
  const isAutoResolved = acknowledgedAtMs === null && escalation.endMs <= toMs && hasResolved(escalation.firings);
  const longestGapMsByName = yield* measureFlapping(escalation);
  const longestFiringMs = findMax(escalation.firings, (one) => one.endsAtMs - one.startsAtMs);
  return { escalation, acknowledgedAtMs, isAutoResolved, longestFiringMs, longestGapMsByName };
}

/** Returns the first of these sorted times that is at or after `fromMs`, or Infinity if there is none. */
function findFirstSinceMs(timesMs: readonly number[], fromMs: number): number {
  return timesMs[countBefore(timesMs, fromMs, Number)] ?? Infinity;
}

/** Returns whether the last firing of each alert resolved, as opposed to timing out with no data. */
function hasResolved(firings: readonly Firing[]): boolean {
  if (!firings.some(hasEndedWithNoData)) return true;
  const resolved = new Set<string>();
  for (const firing of firings.toSorted(compareReceived).reverse()) {
    if (!hasEndedWithNoData(firing)) resolved.add(firing.fingerprint);
    else if (!resolved.has(firing.fingerprint)) return false;
  }
  return true;
}

function hasEndedWithNoData(firing: Firing): boolean {
  return firing.hasEndedWithNoData === true;
}

/** Returns the times at which each alert was acknowledged, by fingerprint, oldest first. */
function* collectAcknowledgements(events: readonly TimelineEvent[]): Sliced<Map<string, number[]>> {
  const timesByFingerprint = new Map<string, number[]>();
  for (const { kind, atMs, fingerprints = [], detail } of events) {
    if (kind !== 'acknowledgement') continue;
    const { action, to } = detail ?? {};
    // An event with `to` is a reassignment, which doesn't acknowledge anything.
    if (action !== 'acknowledged' || to !== undefined) continue;
    for (const fingerprint of fingerprints) appendTo(timesByFingerprint, fingerprint, atMs);
    yield;
  }
  return timesByFingerprint;
}
