import type { SampleColumns } from '../sample-columns';
import { type RangeVector, windowEnd } from '../selectors/range-vector';
import type { StepVector } from '../vectors/step-vector';
import { type Steps, getStepTimeMs } from '../vectors/steps';

/** The input of a range function such as `rate`: the samples of one series within the range, at one evaluation time. */
export interface Window {
  /**
   * The samples of the series in columns, ordered by time. Those from index `from` up to, but not including, `to`
   * belong to the window; there is at least one.
   */
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
  readonly from: number;
  readonly to: number;
  /** The range: after `startMs`, up to and including `endMs`. */
  readonly startMs: number;
  readonly endMs: number;
  /** The evaluation time. Differs from `endMs` with `offset` and `@`. */
  readonly evaluationMs: number;
}

/** Computes the value of a series at one step; null if it has none. `first` and `second` are the scalar arguments. */
export type RangeFunction = (window: Window, first: number, second: number) => number | null;

/** A range function such as `quantile_over_time`, with the values of its scalar arguments at each time step. */
interface RangeCall {
  readonly compute: RangeFunction;
  readonly first: Float64Array | undefined;
  readonly second: Float64Array | undefined;
}

/** How far `addOverRange` got with one series, so that it can resume after the query has yielded to other work. */
export interface Progress {
  /** The index of the next time step to evaluate. */
  step: number;
  /** Whether there is a result at an earlier step. */
  isFound: boolean;
}

/**
 * How many samples the range function may process for one series before the query yields to other work. This many take
 * from 0.2 ms for sums to 20 ms for quantiles.
 */
const MAX_SAMPLES = 200_000;

/**
 * Applies a range function to one series at each time step, and appends the series to `vector` if it has any result.
 * `vector` must have room for it, and `samples` is a scratch buffer.
 *
 * Returns false if it stopped early to avoid blocking. The caller should then yield, and call it again with the same
 * `progress`.
 */
export function addOverRange(
  vector: StepVector,
  range: RangeVector,
  row: number,
  { compute, first, second }: RangeCall,
  steps: Steps,
  samples: SampleColumns,
  progress: Progress,
): boolean {
  samples.clear();
  range.read(row, samples);
  const { timesMs, values, length } = samples;
  const window = { timesMs, values, from: 0, to: 0, startMs: 0, endMs: 0, evaluationMs: 0 };
  const { rangeMs, beforeMs, afterMs } = range.window;
  const start = vector.length * steps.count;
  let used = 0;
  for (let { step } = progress; step < steps.count; step++) {
    if (used > MAX_SAMPLES) {
      progress.step = step;
      return false;
    }
    window.evaluationMs = getStepTimeMs(steps, step);
    window.endMs = windowEnd(range.window, window.evaluationMs);
    window.startMs = window.endMs - rangeMs;
    while (window.to < length && timesMs[window.to]! <= window.endMs + afterMs) window.to++;
    while (window.from < window.to && timesMs[window.from]! <= window.startMs - beforeMs) window.from++;
    if (window.from === window.to) continue;
    used += window.to - window.from;
    const value = compute(window, first === undefined ? 0 : first[step]!, second === undefined ? 0 : second[step]!);
    if (value === null) continue;
    vector.values[start + step] = value;
    vector.present[start + step] = 1;
    progress.isFound = true;
  }
  if (progress.isFound) vector.list.addFrom(range.series, row);
  return true;
}
