// Finds out what people did about an escalation, and how it ended.
import type { AcknowledgementDetail } from '@tocsin/api/timeline';
import { getOrAdd } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { createMatcher, type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import type { Firing } from '../backtest/firing';
import { listRecordedSilences, type PastSilence } from '../backtest/recorded-silences';
import type { TimelineEvent } from '../timeline/timeline-event';
import { compareReceived, countUpTo } from './paged-firings';
import type { PastEscalation } from './past-escalations';

/** An escalation with its outcome at the end of the report's period. */
export interface Outcome {
  readonly escalation: PastEscalation;
  /** When someone first acknowledged or silenced one of its alerts, in epoch ms. Null if no one did. */
  readonly acknowledgedAtMs: number | null;
  readonly isAutoResolved: boolean;
  /** The silences for its alerts that began while it lasted, oldest first. */
  readonly silences: readonly CompiledSilence[];
}

/** A past silence that can be tested against alerts. Times are epoch ms. */
export interface CompiledSilence extends Pick<PastSilence, 'startsAtMs' | 'endsAtMs'> {
  readonly matcherSets: readonly (readonly Matcher[])[];
}

/** Returns whether a silence's matchers select an alert. */
export function isSilencedBy({ matcherSets }: CompiledSilence, { labels }: Firing): boolean {
  return matcherSets.some((matchers) => matchesLabels(matchers, labels));
}

/** Returns the outcome of each escalation at `toMs`. `events` must be ordered oldest first. */
export function* listOutcomes(
  escalations: readonly PastEscalation[],
  events: readonly TimelineEvent[],
  toMs: number,
): Sliced<Outcome[]> {
  const timesByFingerprint = yield* collectAcknowledgements(events);
  const allSilences = yield* compileSilences(events);
  const countSilencesUpTo = (atMs: number) => countUpTo(allSilences, atMs, ({ startsAtMs }) => startsAtMs);
  const outcomes: Outcome[] = [];
  for (const escalation of escalations) {
    const firings = [...escalation.firings];
    const untilMs = Math.min(escalation.endMs, toMs);
    const silences: CompiledSilence[] = [];
    for (const silence of allSilences.slice(countSilencesUpTo(escalation.startMs - 1), countSilencesUpTo(untilMs))) {
      if (firings.some((firing) => isSilencedBy(silence, firing))) silences.push(silence);
      yield;
    }
    let firstMs = silences[0]?.startsAtMs ?? Infinity;
    for (const { fingerprint, receivedAtMs } of firings) {
      const times = timesByFingerprint.get(fingerprint) ?? [];
      firstMs = Math.min(firstMs, times[countUpTo(times, receivedAtMs - 1, Number)] ?? Infinity);
    }
    const acknowledgedAtMs = firstMs <= untilMs ? firstMs : null;
    const isAutoResolved = acknowledgedAtMs === null && escalation.endMs <= toMs && hasResolved(firings);
    outcomes.push({ escalation, acknowledgedAtMs, isAutoResolved, silences });
    yield;
  }
  return outcomes;
}

/** Returns whether the last firing of each alert resolved, as opposed to timing out with no data. */
function hasResolved(firings: readonly Firing[]): boolean {
  const oldestFirst = firings.toSorted(compareReceived);
  const lastByFingerprint = new Map(oldestFirst.map((firing) => [firing.fingerprint, firing]));
  return [...lastByFingerprint.values()].every(({ hasEndedWithNoData }) => hasEndedWithNoData !== true);
}

/** Returns the times at which each alert was acknowledged, by fingerprint, oldest first. */
function* collectAcknowledgements(events: readonly TimelineEvent[]): Sliced<Map<string, number[]>> {
  const timesByFingerprint = new Map<string, number[]>();
  for (const { kind, atMs, fingerprints = [], detail = {} } of events) {
    if (kind !== 'acknowledgement') continue;
    const { action, to } = detail as Partial<AcknowledgementDetail>;
    if (action !== 'acknowledged' || to !== undefined) continue;
    for (const fingerprint of fingerprints) getOrAdd(timesByFingerprint, fingerprint, () => []).push(atMs);
    yield;
  }
  return timesByFingerprint;
}

/** Returns the silences that were ever active, in the order of their starts. */
function* compileSilences(events: readonly TimelineEvent[]): Sliced<CompiledSilence[]> {
  const silences: CompiledSilence[] = [];
  for (const { startsAtMs, endsAtMs, matcherSets } of listRecordedSilences(events, [])) {
    if (endsAtMs <= startsAtMs) continue;
    const compiled = matcherSets.map((set) => set.map(({ name, op, value }) => createMatcher(name, op, value)));
    const valid = compiled.filter((set) => set.every(({ ok }) => ok));
    const sets = valid.map((set) => set.flatMap((created) => (created.ok ? [created.matcher] : [])));
    silences.push({ startsAtMs, endsAtMs, matcherSets: sets });
    yield;
  }
  return silences.sort((a, b) => a.startsAtMs - b.startsAtMs);
}
