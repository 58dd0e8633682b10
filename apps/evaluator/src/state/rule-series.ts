import { getOrAdd } from '@tocsin/common/collections';
import { type Labels, withoutEmpty } from '@tocsin/labels/label-set';
import type { Sample } from '../datasource/datasource';
import type { SeriesSample } from '../recording/series-writer';
import type { RecordingRule } from '../rules/rule-group';
import { isActive, toLabelsKey, type RuleAlerts } from './alert-state';

/** The series of a recording rule at its last successful evaluation, by `toLabelsKey`. */
export type RecordedSeries = ReadonlyMap<string, Labels>;

export const NO_SERIES: RecordedSeries = new Map();

/** The outcome of evaluating a recording rule: its current series, and the samples to write. */
export interface Recording {
  readonly series: RecordedSeries;
  /** Whether series appeared or ended, which must be saved. */
  readonly isChanged: boolean;
  /** Samples of the result, and stale markers for series that ended. */
  readonly samples: readonly SeriesSample[];
  /** Why the rule failed; null if it succeeded. If it failed, nothing is written. */
  readonly error: string | null;
}

/** The time and conditions under which a recording rule's result is turned into samples. */
interface RecordContext {
  readonly atMs: number;
  /** Maximum number of series; 0 is unlimited. */
  readonly limit: number;
  /** See `QueryVector`. Series that are missing from an incomplete result get no stale marker. */
  readonly isComplete: boolean;
}

/** Records the result of a successful query. Source: Prometheus' recording rule. */
export function recordSeries(
  rule: RecordingRule,
  prev: RecordedSeries,
  result: readonly Sample[],
  { atMs, limit, isComplete }: RecordContext,
): Recording {
  const failed = (error: string): Recording => ({ series: prev, isChanged: false, samples: [], error });
  const series = new Map<string, Labels>();
  const samples: SeriesSample[] = [];
  let known = 0;
  for (const { labels: given, value } of result) {
    const made = recordedLabels(rule, given);
    const key = toLabelsKey(made);
    const before = prev.get(key);
    if (before !== undefined) known++;
    // Keeps the label object, so that its encoded form can be cached.
    const labels = before ?? made;
    series.set(key, labels);
    samples.push({ labels, value, atMs });
  }
  if (series.size < result.length) {
    return failed('vector contains metrics with the same labelset after applying rule labels');
  }
  if (limit > 0 && series.size > limit) return failed(`exceeded limit of ${limit} with ${series.size} series`);
  const isChanged = known < prev.size || known < series.size;
  if (known < prev.size) {
    for (const [key, labels] of prev) {
      if (series.has(key)) continue;
      if (isComplete) samples.push({ labels, value: 'stale', atMs });
      else series.set(key, labels);
    }
  }
  return { series, isChanged, samples, error: null };
}

/** Returns stale markers for all of a recording rule's series. */
export function toStaleMarkers(series: RecordedSeries, atMs: number): SeriesSample[] {
  return Array.from(series.values(), (labels) => ({ labels, value: 'stale', atMs }));
}

function recordedLabels(rule: RecordingRule, given: Labels): Labels {
  return withoutEmpty({ ...given, ...rule.labels, __name__: rule.name });
}

/** The label sets of an alert's series, each created at its first use. Source: Prometheus' alerting rule. */
interface SeriesLabels {
  pending: Labels | null;
  firing: Labels | null;
  /** The labels of `ALERTS_FOR_STATE`, whose value is when the alert became active, so that `for` can be restored. */
  forState: Labels | null;
}

/** The key is the alert's label set, which stays the same object as long as the alert exists. */
const seriesByAlert = new WeakMap<Labels, SeriesLabels>();

const createSeriesLabels = (): SeriesLabels => ({ pending: null, firing: null, forState: null });

/** Returns the same object each time, so that its encoded form can be cached. */
function getSeriesLabels(labels: Labels, kind: keyof SeriesLabels): Labels {
  const series = getOrAdd(seriesByAlert, labels, createSeriesLabels);
  if (kind === 'forState') return (series.forState ??= { ...labels, __name__: 'ALERTS_FOR_STATE' });
  return (series[kind] ??= { ...labels, __name__: 'ALERTS', alertstate: kind });
}

/**
 * Returns the `ALERTS` and `ALERTS_FOR_STATE` samples of an evaluation, with stale markers for the series that ended.
 */
export function buildAlertSamples(prev: RuleAlerts, next: RuleAlerts, atMs: number): SeriesSample[] {
  const samples: SeriesSample[] = [];
  for (const { labels, state } of next.values()) {
    if (state.phase === 'resolved') continue;
    samples.push({ labels: getSeriesLabels(labels, state.phase), value: 1, atMs });
    samples.push({ labels: getSeriesLabels(labels, 'forState'), value: Math.floor(state.activeAtMs / 1000), atMs });
  }
  for (const [key, { labels, state }] of prev) {
    if (state.phase === 'resolved') continue;
    const now = next.get(key);
    if (now?.state.phase === state.phase) continue;
    samples.push({ labels: getSeriesLabels(labels, state.phase), value: 'stale', atMs });
    if (now === undefined || !isActive(now))
      samples.push({ labels: getSeriesLabels(labels, 'forState'), value: 'stale', atMs });
  }
  return samples;
}
