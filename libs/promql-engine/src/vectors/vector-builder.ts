import type { Sliced } from '@tocsin/common/time/slices';
import { type Budget, runInBatches, LABELS_COST } from '../budget';
import { EvaluationError } from '../query-result';
import { METADATA, type SeriesLabels } from './series-labels';
import { StepVector } from './step-vector';

const DUPLICATES = 'vector cannot contain metrics with the same labelset';

/** Builds a vector whose series are found by their labels. A series can only have one value at a step. */
export class VectorBuilder {
  readonly vector: StepVector;
  private readonly rows = new Map<string, number>();

  constructor(budget: Budget, steps: number, capacity: number) {
    this.vector = new StepVector(budget, steps, capacity);
  }

  /** The row of the series with these labels, which is added if necessary. */
  getOrAddRow(labels: SeriesLabels): number {
    const known = this.rows.get(labels.key);
    if (known !== undefined) return known;
    const row = this.vector.add(labels);
    this.rows.set(labels.key, row);
    return row;
  }

  set(row: number, step: number, value: number): void {
    if (this.vector.has(row, step)) throw new EvaluationError(DUPLICATES);
    this.vector.set(row, step, value);
  }
}

/** Merges series that have equal labels into one. Throws if two of them have a value at the same time step. */
export function* mergeDuplicates(vector: StepVector): Sliced<StepVector> {
  if (!(yield* hasDuplicates(vector))) return vector;
  const { budget, list, steps, length } = vector;
  const builder = new VectorBuilder(budget, steps, length);
  const rows = new Int32Array(length);
  const addPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) rows[row] = builder.getOrAddRow(list.get(row));
  };
  yield* runInBatches(budget, length, addPart, LABELS_COST);
  yield* vector.forEach((row, step, value) => builder.set(rows[row]!, step, value));
  return builder.vector;
}

function* hasDuplicates({ list, budget }: StepVector): Sliced<boolean> {
  if (list.length < 2) return false;
  const series = yield* list.toArray();
  const keys = new Set<string>();
  const addPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) keys.add(series[row]!.key);
  };
  yield* runInBatches(budget, series.length, addPart, LABELS_COST);
  return keys.size < series.length;
}

/** Concatenates two vectors in time: `second` covers the time steps that follow those of `first`. */
export function* joinSteps(first: StepVector, second: StepVector): Sliced<StepVector> {
  const builder = new VectorBuilder(first.budget, first.steps + second.steps, first.length);
  for (const { vector, before } of [
    { vector: first, before: 0 },
    { vector: second, before: first.steps },
  ]) {
    const labels = yield* vector.list.toArray();
    yield* vector.forEach((row, step, value) => builder.set(builder.getOrAddRow(labels[row]!), before + step, value));
  }
  return builder.vector;
}

/** When metric names are removed: by each function that changes the meaning of a value, or at the end of the query. */
export type NameRemoval = 'immediate' | 'delayed';

/**
 * Removes the metric name and other metadata of all series, or marks them for removal at the end of the query. Series
 * that become equal are joined.
 */
export function* dropMetadata(vector: StepVector, removal: NameRemoval): Sliced<StepVector> {
  const { list, budget } = vector;
  if (removal === 'delayed') {
    yield* list.change((labels) => labels.losingMetadata());
    return vector;
  }
  // Removing `__name__` and the other metadata labels can only create duplicates if the series differ in those labels.
  // If they don't, the expensive search for duplicates is skipped.
  let canBecomeEqual = false;
  const comparePart = (from: number, to: number): void => {
    for (const name of METADATA) {
      const first = list.label(0, name);
      for (let row = from; row < to && !canBecomeEqual; row++) canBecomeEqual = list.label(row, name) !== first;
    }
  };
  yield* runInBatches(budget, list.length, comparePart, METADATA.length);
  yield* list.dropMetadata();
  return canBecomeEqual ? yield* mergeDuplicates(vector) : vector;
}

/** Performs delayed name removal at the end of a query: drops the metadata labels of every series marked for it. */
export function* dropMarkedMetadata(vector: StepVector): Sliced<StepVector> {
  yield* vector.list.change((labels) => (labels.losesMetadata ? labels.withoutMetadata() : labels));
  return yield* mergeDuplicates(vector);
}
