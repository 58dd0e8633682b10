import type { Sliced } from '@tocsin/common/time/slices';
import { type Budget, runInBatches } from '../budget';
import type { SeriesSource } from '../series-source';
import { NO_SERIES_LABELS, type SeriesLabels } from './series-labels';
import { SeriesList } from './series-list';

/**
 * An instant vector evaluated at every time step of a query, as a table with one row per series. The value of a series
 * at a step is `values[row * steps + step]`, and exists only if `present` is 1 at the same index. Vectors are never
 * shared, so a function that receives one may modify it in place.
 */
export class StepVector {
  readonly list: SeriesList;
  values: Float64Array;
  present: Uint8Array;

  /**
   * Reserves memory for `capacity` series, and throws if that exceeds the query's sample limit. `source` is the storage
   * in which to look up series that are added by ID.
   */
  constructor(
    readonly budget: Budget,
    readonly steps: number,
    capacity: number,
    source: SeriesSource | null = null,
  ) {
    budget.hold(capacity * steps);
    this.list = new SeriesList(budget, source);
    this.values = new Float64Array(capacity * steps);
    this.present = new Uint8Array(capacity * steps);
  }

  /** The number of series. Some may have no values. */
  get length(): number {
    return this.list.length;
  }

  /** Adds a series and returns its row index. The row is not cleared, so its values may be written beforehand. */
  add(labels: SeriesLabels): number {
    this.list.add(labels);
    if (this.length * this.steps > this.values.length) this.grow();
    return this.length - 1;
  }

  private grow(): void {
    const { values, present } = this;
    const size = Math.max(this.length * this.steps, 2 * values.length);
    this.budget.hold(size - values.length);
    this.values = new Float64Array(size);
    this.values.set(values);
    this.present = new Uint8Array(size);
    this.present.set(present);
  }

  set(row: number, step: number, value: number): void {
    const at = row * this.steps + step;
    this.values[at] = value;
    this.present[at] = 1;
  }

  has(row: number, step: number): boolean {
    return this.present[row * this.steps + step] === 1;
  }

  get(row: number, step: number): number {
    return this.values[row * this.steps + step]!;
  }

  /** Calls `visit` for each value, series by series. Use it with `yield*`; `cost` is as for `runInBatches`. */
  forEach(visit: (row: number, step: number, value: number) => void, cost = 1): Iterable<void> {
    const { steps, values, present } = this;
    const visitPart = (from: number, to: number): void => {
      let row = Math.floor(from / steps);
      let step = from % steps;
      for (let at = from; at < to; at++) {
        if (present[at] === 1) visit(row, step, values[at]!);
        if (++step < steps) continue;
        step = 0;
        row++;
      }
    };
    return runInBatches(this.budget, this.length * steps, visitPart, cost);
  }

  /** For each step 1 if any series has a value there, otherwise 0. */
  *usedSteps(): Sliced<Uint8Array> {
    const { steps, present } = this;
    const used = new Uint8Array(steps);
    let unused = steps;
    const usePart = (from: number, to: number): void => {
      for (let at = from, step = from % steps; at < to && unused > 0; at++) {
        if (present[at] === 1 && used[step] === 0) {
          used[step] = 1;
          unused--;
        }
        if (++step === steps) step = 0;
      }
    };
    yield* runInBatches(this.budget, this.length * steps, usePart);
    return used;
  }
}

/** Converts a scalar's value at each time step into a vector with one unlabeled series. The array is not copied. */
export function vectorOfScalar(budget: Budget, scalar: Float64Array): StepVector {
  const vector = new StepVector(budget, scalar.length, 0);
  vector.values = scalar;
  vector.present = new Uint8Array(scalar.length).fill(1);
  vector.add(NO_SERIES_LABELS);
  return vector;
}

/** Expands a vector that was evaluated at a single time into one with the same values at each of `steps` time steps. */
export function* repeatStep(vector: StepVector, steps: number): Sliced<StepVector> {
  const { budget, list } = vector;
  const repeated = new StepVector(budget, steps, vector.length, list.source);
  const repeatPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) {
      repeated.list.addFrom(list, row);
      if (!vector.has(row, 0)) continue;
      repeated.values.fill(vector.get(row, 0), row * steps, (row + 1) * steps);
      repeated.present.fill(1, row * steps, (row + 1) * steps);
    }
  };
  yield* runInBatches(budget, vector.length, repeatPart, steps);
  return repeated;
}

/**
 * Returns a vector with only the series at the indexes `rows`, in that order. `vector` must have a single time step.
 */
export function* pickRows(vector: StepVector, rows: readonly number[]): Sliced<StepVector> {
  const { budget, list } = vector;
  const picked = new StepVector(budget, 1, rows.length, list.source);
  const pickPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) {
      picked.list.addFrom(list, rows[row]!);
      if (vector.has(rows[row]!, 0)) picked.set(row, 0, vector.get(rows[row]!, 0));
    }
  };
  yield* runInBatches(budget, rows.length, pickPart);
  return picked;
}
