import { type Sliced, sortedInSlices } from '@tocsin/common/time/slices';
import { compareBytes } from '@tocsin/go/text/strings';
import { compareNumbers } from '../numbers/arithmetic';
import { compareSeries, type SeriesLabels } from '../vectors/series-labels';
import { pickRows, type StepVector } from '../vectors/step-vector';

/** `sort`, `sort_desc`: orders the series of an instant query by value. NaN is last in both. */
export function* sortByValue(vector: StepVector, direction: 'ascending' | 'descending'): Sliced<StepVector> {
  const sign = direction === 'ascending' ? 1 : -1;
  const rows: number[] = [];
  yield* vector.forEach((row) => rows.push(row));
  const compare = (a: number, b: number): number => compareNumbers(vector.get(a, 0), vector.get(b, 0), sign);
  return yield* pickRows(vector, yield* sortedInSlices(rows, compare));
}

/** `sort_by_label`, `sort_by_label_desc`: orders the series of an instant query by the values of these labels, then by
 *  all labels. Numbers in values are ordered by size: `node2` is before `node10`. */
export function* sortByLabelValues(
  vector: StepVector,
  names: readonly string[],
  direction: 'ascending' | 'descending',
): Sliced<StepVector> {
  const sign = direction === 'ascending' ? 1 : -1;
  const compare = (a: SeriesLabels, b: SeriesLabels): number => {
    for (const name of names) {
      const order = compareNaturally(a.get(name), b.get(name));
      if (order !== 0) return order;
    }
    return compareSeries(a, b);
  };
  const series = yield* vector.list.toArray();
  const rows = yield* sortedInSlices([...series.keys()], (a, b) => sign * compare(series[a]!, series[b]!));
  return yield* pickRows(vector, rows);
}

const parts = /\d+|\D+/g;

function compareNaturally(a: string, b: string): number {
  const partsOfA = a.match(parts) ?? [];
  const partsOfB = b.match(parts) ?? [];
  for (const [at, part] of partsOfA.entries()) {
    const other = partsOfB[at];
    if (other === undefined) return 1;
    // Text gives NaN, which is neither 0 nor true.
    const order = Number(part) - Number(other) || compareBytes(part, other);
    if (order !== 0) return order;
  }
  return partsOfA.length - partsOfB.length;
}
