import type { Edges } from '@tocsin/promql/ast';
import type { SampleColumns } from '../sample-columns';
import type { RangeFunction, Window } from './over-range';
import { changes, resets } from './rates';

/**
 * The range functions for selectors with the `anchored` or `smoothed` modifier. Instead of extrapolating, they use
 * samples just outside the range (within the lookback delta) to find the value at each boundary of the range.
 * `anchored` takes the last sample before the boundary, and `smoothed` interpolates between the samples on both sides.
 */
export const EXTENDED_FUNCTIONS: Readonly<Record<Edges, ReadonlyMap<string, RangeFunction>>> = {
  anchored: new Map<string, RangeFunction>([
    ['changes', (window) => sinceAnchor(window, changes)],
    ['delta', (window) => growthBetweenEnds(window, 'anchored', false)],
    ['increase', (window) => growthBetweenEnds(window, 'anchored', true)],
    ['rate', (window) => perSecond(window, growthBetweenEnds(window, 'anchored', true))],
    ['resets', (window) => sinceAnchor(window, resets)],
  ]),
  smoothed: new Map<string, RangeFunction>([
    ['delta', (window) => growthBetweenEnds(window, 'smoothed', false)],
    ['increase', (window) => growthBetweenEnds(window, 'smoothed', true)],
    ['rate', (window) => perSecond(window, growthBetweenEnds(window, 'smoothed', true))],
  ]),
};

function perSecond({ startMs, endMs }: Window, growth: number | null): number | null {
  return growth === null ? null : growth / ((endMs - startMs) / 1000);
}

/** Applies `count` from the last sample before the range onward. Null if the range has no samples. */
function sinceAnchor(window: Window, count: (window: Window) => number): number | null {
  const first = firstAfter(window, window.startMs);
  return first === window.to ? null : count({ ...window, from: Math.max(window.from, first - 1) });
}

/**
 * Returns the value at the end of the range minus the value at its start. For a counter, compensates for resets.
 * Source: Prometheus's `extendedRate`.
 */
function growthBetweenEnds(window: Window, edges: Edges, isCounter: boolean): number | null {
  const { timesMs, values, from, endMs } = window;
  const ends = findEnds(window, edges, isCounter);
  if (ends === null || timesMs[from]! > endMs) return null;
  const { start, end, first, last } = ends;
  if (!isCounter) return end - start;
  let lost = 0;
  let previous = start;
  for (let at = first; at <= last; at++) {
    if (values[at]! < previous) lost += previous;
    previous = values[at]!;
  }
  if (end < previous) lost += previous;
  return end - start + lost;
}

/** The values at the `start` and `end` of a range, and the indexes of the `first` and `last` samples between them. */
interface Ends {
  readonly start: number;
  readonly end: number;
  readonly first: number;
  readonly last: number;
}

/** Returns the values at both ends of the range, or null if all samples are before it. */
function findEnds(window: Window, edges: Edges, isCounter: boolean): Ends | null {
  const { timesMs, values, to, startMs, endMs } = window;
  const isSmoothed = edges === 'smoothed';
  const first = Math.max(window.from, Math.min(firstAfter(window, startMs), to - 1) - 1);
  const last = isSmoothed ? Math.min(firstAfter(window, endMs - 1), to - 1) : to - 1;
  if (timesMs[last]! <= startMs) return null;
  const isBetween = isSmoothed && last > window.from && timesMs[last]! > endMs;
  return {
    start: isSmoothed && timesMs[first]! < startMs ? valueAt(window, first, startMs, isCounter) : values[first]!,
    end: isBetween ? valueAt(window, last - 1, endMs, isCounter) : values[last]!,
    first: timesMs[first]! <= startMs ? first + 1 : first,
    last: timesMs[last]! >= endMs ? last - 1 : last,
  };
}

/**
 * Appends what a query for `x[5m] anchored` shows of a series: its samples inside the range, and the values at its
 * ends.
 */
export function appendWithEnds(
  into: SampleColumns,
  samples: SampleColumns,
  { startMs, endMs }: Pick<Window, 'startMs' | 'endMs'>,
  edges: Edges,
): void {
  const { timesMs, values, length } = samples;
  if (length === 0) return;
  const window = { timesMs, values, from: 0, to: length, startMs, endMs, evaluationMs: endMs };
  const ends = findEnds(window, edges, false);
  if (ends === null) return;
  into.append(startMs, ends.start);
  if (ends.first <= ends.last) into.appendFrom(samples, ends.first, ends.last + 1);
  into.append(endMs, ends.end);
}

/**
 * Returns the value of an instant selector with `smoothed`, interpolated linearly between the samples before and after
 * the evaluation time. If there is no later sample, returns the last value. Null if there is no earlier sample.
 */
export function smoothedValue(window: Window): number | null {
  const { timesMs, values, from, to, endMs } = window;
  const next = firstAfter(window, endMs - 1);
  if (next < to && timesMs[next] === endMs) return values[next]!;
  if (next === from) return null;
  return next === to ? values[to - 1]! : valueAt(window, next - 1, endMs, false);
}

/**
 * Interpolates linearly between the sample at index `before` and the next sample. If a counter was reset between the
 * two, the interpolation starts from 0.
 */
function valueAt({ timesMs, values }: Window, before: number, timeMs: number, isCounter: boolean): number {
  const next = values[before + 1]!;
  const start = isCounter && next < values[before]! ? 0 : values[before]!;
  return start + ((next - start) * (timeMs - timesMs[before]!)) / (timesMs[before + 1]! - timesMs[before]!);
}

/** The index of the first sample after a time, or the end of the window. */
function firstAfter({ timesMs, from, to }: Window, timeMs: number): number {
  let at = from;
  while (at < to && timesMs[at]! <= timeMs) at++;
  return at;
}
