// Finds the past silences for an alert without testing every silence.
import { appendTo, countUpTo } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import type { Sliced } from '@tocsin/common/time/slices';
import type { Labels } from '@tocsin/labels/label-set';
import { createMatcher, type Matcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import type { Period } from '../backtest/firing';
import { collectRecordedSilences, type PastSilence } from '../backtest/recorded-silences';
import { countBefore } from './times';

/** One set of matchers of a past silence, with the silence's times in epoch ms. */
interface CompiledSilence extends Pick<PastSilence, 'startsAtMs' | 'endsAtMs'> {
  readonly matchers: readonly Matcher[];
}

/** The key of the silences that require no particular label value, and so have to be tested against every alert. */
const ANY_LABEL = '';

/** Looks up silences by a label value that they require, and by their start. */
export class SilenceIndex {
  private readonly all: CompiledSilence[] = [];
  private readonly byLabel = new Map<string, CompiledSilence[]>();

  /** Adds a silence. Silences must be added in the order of their starts. */
  add(silence: CompiledSilence): void {
    const required = silence.matchers.filter(({ op, value }) => op === '=' && value !== '');
    const keys = required.map(({ name, value }) => toLabelKey(name, value));
    // Any of these keys would do. The one with the fewest silences keeps the lists short.
    const [key = ANY_LABEL] = keys.sort(ascending((one) => this.get(one).length));
    appendTo(this.byLabel, key, silence);
    this.all.push(silence);
  }

  /** Returns the silences that match these labels and began within the period, in the order of their starts. */
  listMatching(labels: Labels, period: Period): CompiledSilence[] {
    // This is a shortcut for most escalations, during which no silence begins at all.
    const next = this.all[countBefore(this.all, period.fromMs, getStartMs)];
    if (next === undefined || next.startsAtMs > period.toMs) return [];
    const keys = Object.entries(labels).map(([name, value]) => toLabelKey(name, value));
    const candidates = [ANY_LABEL, ...keys].flatMap((key) => listStarted(this.get(key), period));
    return candidates.filter(({ matchers }) => matchesLabels(matchers, labels)).sort(ascending(getStartMs));
  }

  private get(key: string): readonly CompiledSilence[] {
    return this.byLabel.get(key) ?? [];
  }
}

/** Indexes the silences in `events` (oldest first) that were ever active. It leaves out invalid sets of matchers. */
export function* indexSilences(events: readonly TimelineEvent[]): Sliced<SilenceIndex> {
  const index = new SilenceIndex();
  const silencesById = yield* collectRecordedSilences(events);
  for (const { startsAtMs, endsAtMs, matcherSets } of [...silencesById.values()].sort(ascending('startsAtMs'))) {
    if (endsAtMs <= startsAtMs) continue;
    for (const set of matcherSets) {
      const results = set.map(({ name, op, value }) => createMatcher(name, op, value));
      const matchers = results.flatMap((result) => (result.ok ? [result.matcher] : []));
      if (matchers.length === set.length) index.add({ startsAtMs, endsAtMs, matchers });
    }
    yield;
  }
  return index;
}

function listStarted(silences: readonly CompiledSilence[], { fromMs, toMs }: Period): CompiledSilence[] {
  return silences.slice(countBefore(silences, fromMs, getStartMs), countUpTo(silences, toMs, getStartMs));
}

function toLabelKey(name: string, value: string): string {
  return `${name}=${value}`;
}

function getStartMs({ startsAtMs }: CompiledSilence): number {
  return startsAtMs;
}
