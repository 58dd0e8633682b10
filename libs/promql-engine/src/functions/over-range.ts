import type { SampleColumns } from '../sample-columns';
import { type RangeVector, windowEnd } from '../selectors/range-vector';
import type { StepVector } from '../vectors/step-vector';
import { type Steps, getStepTimeMs } from '../vectors/steps';

/** The samples of one series that a function over a range vector gets, at one step. */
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

/** A function and its scalar arguments at each step. */
export interface RangeCall {
  readonly compute: RangeFunction;
  readonly first: Float64Array | undefined;
  readonly second: Float64Array | undefined;
}

/** Where the work on a series continues after an interruption. */
export interface Progress {
  /** The next step. */
  step: number;
  /** Whether there is a result at an earlier step. */
  isFound: boolean;
}

/**
 * Work on a series yields after its windows have covered this many samples in total, which takes from 0.2 ms for sums
 * to 20 ms for quantiles. Its samples must be reread afterward.
 */
const MAX_SAMPLES = 200_000;

/**
 * Computes a function over the windows of one series from `progress` on. Returns false if it was interrupted. If there
 * is a result, adds the series to `vector` at the end, which must have room for it. The samples are read into
 * `samples`; each window starts where the one before it did, or later.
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
