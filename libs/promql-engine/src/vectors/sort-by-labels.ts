import { type Sliced, sortedInSlices } from '@tocsin/common/time/slices';
import { compareLabelTexts, type Labels, labelTexts } from '@tocsin/labels/label-set';

/** Series between two pauses. */
const SERIES = 500;

/** Sorts series in the order of `compareSeriesLabels`, and sorts the names of each label set only once. */
export function* sortByLabels<T extends { readonly labels: Labels }>(series: readonly T[]): Sliced<T[]> {
  const entries: { readonly entry: T; readonly texts: readonly string[] }[] = [];
  for (const entry of series) if (entries.push({ entry, texts: labelTexts(entry.labels) }) % SERIES === 0) yield;
  const sorted = yield* sortedInSlices(entries, (a, b) => compareLabelTexts(a.texts, b.texts));
  return sorted.map(({ entry }) => entry);
}
