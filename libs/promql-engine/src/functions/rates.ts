import type { Window } from './over-range';

/**
 * `rate`: increase per second of a counter. The increase is divided by the range, not by the time between the samples.
 */
export function rate(window: Window): number | null {
  if (window.to - window.from < 2) return null;
  const growth = getCounterGrowth(window);
  const seconds = (window.endMs - window.startMs) / 1000;
  return growth * (extrapolation(window, growth, true) / seconds);
}

/** `increase`: how much a counter grew in the range. */
export function increase(window: Window): number | null {
  if (window.to - window.from < 2) return null;
  const growth = getCounterGrowth(window);
  return growth * extrapolation(window, growth, true);
}

/** `delta`: how much a gauge changed in the range. */
export function delta(window: Window): number | null {
  const { values, from, to } = window;
  if (to - from < 2) return null;
  const change = values[to - 1]! - values[from]!;
  return change * extrapolation(window, change, false);
}

/** Returns how much a counter grew from its first to its last sample. A drop in value counts as a reset to 0. */
function getCounterGrowth({ values, from, to }: Window): number {
  let growth = values[to - 1]! - values[from]!;
  let previous = values[from]!;
  for (let at = from + 1; at < to; at++) {
    const value = values[at]!;
    if (value < previous) growth += previous;
    previous = value;
  }
  return growth;
}

/**
 * Returns the factor that extrapolates the change between the first and last samples to the whole range.
 *
 * The change is extrapolated all the way to a boundary of the range if the gap to that boundary is less than 1.1 times
 * the average sample interval. Otherwise, the series probably starts or ends inside the range, so it is extrapolated by
 * only half an interval. A counter is never extrapolated back past the point where it would have been 0.
 *
 * Source: Prometheus's `extrapolatedRate`.
 */
function extrapolation(
  { timesMs, values, from, to, startMs, endMs }: Window,
  change: number,
  isCounter: boolean,
): number {
  const first = timesMs[from]!;
  const last = timesMs[to - 1]!;
  const sampled = (last - first) / 1000;
  const distance = sampled / (to - from - 1);
  let before = (first - startMs) / 1000;
  let after = (endMs - last) / 1000;
  if (before >= distance * 1.1) before = distance / 2;
  if (after >= distance * 1.1) after = distance / 2;
  if (isCounter && change > 0 && values[from]! >= 0) before = Math.min(before, sampled * (values[from]! / change));
  return (sampled + before + after) / sampled;
}

/**
 * `irate`: increase per second between the last two samples of a counter. After a reset, the increase is the last
 * value.
 */
export function instantRate({ timesMs, values, from, to }: Window): number | null {
  if (to - from < 2) return null;
  const seconds = (timesMs[to - 1]! - timesMs[to - 2]!) / 1000;
  const last = values[to - 1]!;
  const previous = values[to - 2]!;
  return (last < previous ? last : last - previous) / seconds;
}

/** `idelta`: difference between the last two samples. */
export function instantDelta({ values, from, to }: Window): number | null {
  return to - from < 2 ? null : values[to - 1]! - values[to - 2]!;
}

/** `resets`: how often the value fell. */
export function resets({ values, from, to }: Window): number {
  let count = 0;
  for (let at = from + 1; at < to; at++) if (values[at]! < values[at - 1]!) count++;
  return count;
}

/** Implements `changes`: counts how often the value changed. Two consecutive NaNs don't count as a change. */
export function changes({ values, from, to }: Window): number {
  let count = 0;
  for (let at = from + 1; at < to; at++) {
    const value = values[at]!;
    const previous = values[at - 1]!;
    if (value !== previous && !(Number.isNaN(value) && Number.isNaN(previous))) count++;
  }
  return count;
}
