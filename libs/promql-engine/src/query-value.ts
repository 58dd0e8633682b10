import type { Sliced } from '@tocsin/common/time/slices';
import type { Labels } from '@tocsin/labels/label-set';
import { type Budget, inParts, LABELS_COST } from './budget';
import type { MatrixResult, MatrixSeries, VectorResult } from './query-result';
import type { SampleColumns } from './sample-columns';
import type { RangeVector } from './selectors/range-vector';
import { sortByLabels } from './vectors/sort-by-labels';
import type { StepVector } from './vectors/step-vector';
import { type Steps, timeOf } from './vectors/steps';

/** The only step of a vector as a result. */
export function* resultOfVector(vector: StepVector, timeMs: number): Sliced<VectorResult> {
  const labels: Labels[] = [];
  const values = new Float64Array(vector.length);
  const add = (row: number, _: number, value: number): void => {
    values[labels.push(vector.list.get(row).toLabels()) - 1] = value;
  };
  yield* vector.forEach(add, LABELS_COST);
  return {
    type: 'vector',
    timeMs,
    labels,
    values: labels.length < values.length ? values.slice(0, labels.length) : values,
  };
}

export function matrixOfScalar(values: Float64Array, steps: Steps): MatrixResult {
  return { type: 'matrix', series: [{ labels: {}, timesMs: timesOf(steps), values }] };
}

export function* matrixOfVector(vector: StepVector, steps: Steps): Sliced<MatrixResult> {
  const allTimes = timesOf(steps);
  const series: MatrixSeries[] = [];
  const addPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) {
      const values = vector.values.subarray(row * steps.count, (row + 1) * steps.count);
      const present = vector.present.subarray(row * steps.count, (row + 1) * steps.count);
      const isPresent = (_: number, step: number): boolean => present[step] === 1;
      if (!present.includes(1)) continue;
      const isComplete = !present.includes(0);
      series.push({
        labels: vector.list.get(row).toLabels(),
        timesMs: isComplete ? allTimes : allTimes.filter(isPresent),
        values: isComplete ? values : values.filter(isPresent),
      });
    }
  };
  yield* inParts(vector.budget, vector.length, addPart, LABELS_COST + steps.count);
  return { type: 'matrix', series: yield* sortByLabels(series) };
}

function timesOf(steps: Steps): Float64Array {
  return Float64Array.from({ length: steps.count }, (_, step) => timeOf(steps, step));
}

/** The samples of a range vector, for a query that consists of a range selector or a subquery. `samples`: a buffer for
 *  those of one series. */
export function* matrixOfRange(range: RangeVector, budget: Budget, samples: SampleColumns): Sliced<MatrixResult> {
  const series: MatrixSeries[] = [];
  for (let row = 0; row < range.series.length; row++) {
    samples.clear();
    range.read(row, samples);
    const { length } = samples;
    if (length > 0) {
      budget.hold(length);
      series.push({
        labels: range.series.get(row).toLabels(),
        timesMs: samples.timesMs.slice(0, length),
        values: samples.values.slice(0, length),
      });
    }
    if (budget.needsPause(LABELS_COST + length)) yield;
  }
  return { type: 'matrix', series: yield* sortByLabels(series) };
}
