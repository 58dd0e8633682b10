import type { Budget } from '../budget';
import type { SampleColumns } from '../sample-columns';
import type { SeriesSource } from '../series-source';
import { SeriesList } from '../vectors/series-list';
import type { StepVector } from '../vectors/step-vector';
import { type Steps, getStepTimeMs } from '../vectors/steps';

/** The series of a range selector or a subquery. */
export interface RangeVector {
  readonly series: SeriesList;
  readonly window: WindowTimes;
  /** Appends all samples that the query needs from the series at index `row` to `into`, without stale markers. */
  read(row: number, into: SampleColumns): void;
}

/**
 * The time window that a selector reads at evaluation time t. It ends at `(atMs ?? t) - offsetMs` (inclusive), and
 * starts `rangeMs` before that (exclusive).
 */
export interface WindowTimes {
  readonly rangeMs: number;
  readonly offsetMs: number;
  /** The fixed evaluation time of the modifier `@`, or null. */
  readonly atMs: number | null;
  /**
   * How far outside the range samples are needed: the lookback delta with `anchored` or `smoothed`, and otherwise 0.
   */
  readonly beforeMs: number;
  readonly afterMs: number;
}

/** Returns the end of a selector's time window at the evaluation time `timeMs`, after applying `@` and `offset`. */
export function windowEnd({ offsetMs, atMs }: WindowTimes, timeMs: number): number {
  return (atMs ?? timeMs) - offsetMs;
}

/** Returns the time range, with both ends inclusive, of all the samples that a selector needs across all time steps. */
export function getSampleTimeRange(window: WindowTimes, steps: Steps): { fromMs: number; toMs: number } {
  return {
    fromMs: windowEnd(window, steps.startMs) - window.rangeMs - window.beforeMs + 1,
    toMs: windowEnd(window, getStepTimeMs(steps, steps.count - 1)) + window.afterMs,
  };
}

/** Creates a range vector for the series IDs in `numbers`. Their samples are read from `source` on demand. */
export function rangeOfSeries(
  budget: Budget,
  source: SeriesSource,
  numbers: ArrayLike<number>,
  window: WindowTimes,
  steps: Steps,
): RangeVector {
  const { fromMs, toMs } = getSampleTimeRange(window, steps);
  const series = new SeriesList(budget, source);
  for (let at = 0; at < numbers.length; at++) series.addNumber(numbers[at]!);
  return {
    series,
    window,
    read(row, into) {
      source.read(numbers[row]!, fromMs, toMs, into);
      removeStale(into);
    },
  };
}

function removeStale(samples: SampleColumns): void {
  const { timesMs, values, length } = samples;
  let kept = 0;
  for (let at = 0; at < length; at++) {
    // Only a NaN can be a stale marker.
    if (Number.isNaN(values[at]) && samples.isStale(at)) continue;
    if (kept < at) {
      timesMs[kept] = timesMs[at]!;
      values[kept] = values[at]!;
    }
    kept++;
  }
  samples.length = kept;
}

/** The results of a subquery as samples, at the steps at which it was evaluated. */
export function rangeOfSubquery(results: StepVector, innerSteps: Steps, window: WindowTimes): RangeVector {
  return {
    series: results.list,
    window,
    read(row, into) {
      for (let step = 0; step < innerSteps.count; step++) {
        if (results.has(row, step)) into.append(getStepTimeMs(innerSteps, step), results.get(row, step));
      }
    },
  };
}

/** Which field of a sample an instant selector returns: its value, or for `timestamp()`, its time in seconds. */
export type SampleField = 'value' | 'time';

/**
 * Evaluates an instant selector for one series: appends the series to `vector` with its newest sample at each time
 * step. A step gets no value if that sample is a stale marker or older than the lookback delta (`window.rangeMs`). A
 * series without any values is left out. `vector` must have room, and `samples` is a scratch buffer.
 */
export function addNewest(
  vector: StepVector,
  source: SeriesSource,
  series: number,
  window: WindowTimes,
  steps: Steps,
  field: SampleField,
  samples: SampleColumns,
): void {
  samples.clear();
  const { fromMs, toMs } = getSampleTimeRange(window, steps);
  source.read(series, fromMs, toMs, samples);
  const { timesMs, values, length } = samples;
  const start = vector.length * steps.count;
  let newest = -1;
  let found = false;
  for (let step = 0; step < steps.count; step++) {
    const endMs = windowEnd(window, getStepTimeMs(steps, step));
    while (newest + 1 < length && timesMs[newest + 1]! <= endMs) newest++;
    if (newest === -1 || timesMs[newest]! <= endMs - window.rangeMs || samples.isStale(newest)) continue;
    vector.values[start + step] = field === 'value' ? values[newest]! : timesMs[newest]! / 1000;
    vector.present[start + step] = 1;
    found = true;
  }
  if (found) vector.list.addNumber(series);
}
