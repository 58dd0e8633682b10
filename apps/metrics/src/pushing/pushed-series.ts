import { type Log, createFailureLog } from '@tocsin/common/log/log';
import type { Sliced } from '@tocsin/common/time/slices';
import { OUTCOME, type SampleOutcome, SampleBatch, type SeriesSink } from '@tocsin/series-store/series-sink';
import { getSampleLabels, expandSamples } from '../formats/metric-family';
import type { GroupMetric } from './pushed-group';

/** The series of a group in the store, with their current values. */
export interface PushedSeries {
  /** The current value of each series, keyed by series ID. */
  readonly values: ReadonlyMap<number, number>;
  /** Whether the store had room for all series. Otherwise the new ones are missing. */
  readonly isComplete: boolean;
}

/** Looks up or creates the series of a group's metrics, and pairs each with its value. */
export function* findOrCreateSeries(metrics: readonly GroupMetric[], sink: SeriesSink): Sliced<PushedSeries> {
  const values = new Map<number, number>();
  let isComplete = true;
  for (const { name, type, labels, metric } of metrics) {
    for (const sample of expandSamples(metric, type)) {
      yield;
      const series = sink.getOrCreateSeries(getSampleLabels(name, labels, sample));
      if (series === null) isComplete = false;
      // Metrics that differ only in empty labels are the same series. The first one wins.
      else if (!values.has(series)) values.set(series, sample.value);
    }
  }
  return { values, isComplete };
}

/** Returns whether all of a pushed group's series exist in the store, which evicts series without recent samples. */
export function hasAll(sink: SeriesSink, { values, isComplete }: PushedSeries): boolean {
  if (!isComplete) return false;
  for (const series of values.keys()) if (!sink.has(series)) return false;
  return true;
}

/** Writes the values of pushed groups to the series store. What fails is written again at the next interval. */
export class GroupWriter {
  private readonly batch = new SampleBatch();
  private readonly failure;

  constructor(
    private readonly sink: SeriesSink,
    log: Log,
  ) {
    this.failure = createFailureLog(log);
  }

  /** Writes the values of a group that changed, and stale markers for the series that it no longer has. */
  replace(before: PushedSeries | undefined, after: PushedSeries | undefined, nowMs: number): void {
    this.batch.clear();
    for (const series of before?.values.keys() ?? []) {
      if (!after?.values.has(series) && this.sink.has(series)) this.batch.addStale(series, nowMs);
    }
    if (after) this.add(after, nowMs);
    this.append();
  }

  writeAll(groups: Iterable<PushedSeries>, nowMs: number): void {
    this.batch.clear();
    for (const group of groups) this.add(group, nowMs);
    this.append();
  }

  private add({ values }: PushedSeries, nowMs: number): void {
    for (const [series, value] of values) this.batch.add(series, nowMs, value);
  }

  private append(): void {
    const batch = this.batch;
    if (batch.length === 0) return;
    const result = this.sink.append(batch, 'own');
    if (!result.ok) return this.failure.failed('Pushed metrics cannot be written to the series store', result.reason);
    this.failure.recovered('Pushed metrics are written to the series store again');
    const late = laterDuplicates(batch, result.outcomes);
    if (late !== null) this.sink.append(late, 'own');
  }
}

/**
 * Returns the samples that collided with an earlier change in the same millisecond, shifted by 1 ms. Null if none did.
 */
function laterDuplicates(
  { series, samples, length }: SampleBatch,
  outcomes: ArrayLike<SampleOutcome>,
): SampleBatch | null {
  let late: SampleBatch | null = null;
  for (let at = 0; at < length; at++) {
    if (outcomes[at] !== OUTCOME.duplicate) continue;
    late ??= new SampleBatch();
    const timeMs = samples.timesMs[at]! + 1;
    if (samples.isStale(at)) late.addStale(series[at]!, timeMs);
    else late.add(series[at]!, timeMs, samples.values[at]!);
  }
  return late;
}
