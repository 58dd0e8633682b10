import type { Sliced } from '@tocsin/common/time/slices';
import type { Aggregation, AggregationOperator } from '@tocsin/promql/ast';
import { SAMPLES_BETWEEN_PAUSES } from '../budget';
import {
  type Accumulator,
  Count,
  Maximum,
  Mean,
  Minimum,
  Presence,
  Quantile,
  Sum,
  Variance,
} from '../numbers/accumulators';
import { StepVector } from '../vectors/step-vector';
import { groupSeries } from './group-series';

class StandardDeviation extends Variance {
  override result(): number {
    return Math.sqrt(super.result());
  }
}

/** The aggregations that compute one value for each group. */
const ACCUMULATORS = new Map<AggregationOperator, new () => Accumulator>([
  ['avg', Mean],
  ['count', Count],
  ['group', Presence],
  ['max', Maximum],
  ['min', Minimum],
  ['quantile', Quantile],
  ['stddev', StandardDeviation],
  ['stdvar', Variance],
  ['sum', Sum],
]);

/** Steps that are computed together. Each has an accumulator. */
const STEPS = 1_000;

/** Computes one value for each group at each step. `parameter`: the parameter at each step, if there is one. */
export function* aggregate(
  vector: StepVector,
  aggregation: Aggregation,
  parameter: Float64Array | null,
): Sliced<StepVector> {
  const { budget, steps } = vector;
  const groups = yield* groupSeries(vector.list, aggregation);
  const result = new StepVector(budget, steps, groups.length);
  const Operator = ACCUMULATORS.get(aggregation.operator)!;
  const series = Math.ceil(SAMPLES_BETWEEN_PAUSES / Math.min(steps, STEPS));
  for (const { labels, rows } of groups) {
    const group = result.add(labels);
    for (let first = 0; first < steps; first += STEPS) {
      const end = Math.min(first + STEPS, steps);
      const accumulators: Accumulator[] = [];
      for (let step = first; step < end; step++) accumulators.push(new Operator());
      for (let from = 0; from < rows.length; from += series) {
        const to = Math.min(from + series, rows.length);
        for (let at = from; at < to; at++) addSeries(vector, rows[at]!, first, end, accumulators, result, group);
        if (budget.needsPause((to - from) * (end - first))) yield;
      }
      for (let step = first; step < end; step++) {
        if (!result.has(group, step)) continue;
        const accumulator = accumulators[step - first]!;
        result.set(group, step, accumulator.result(parameter === null ? 0 : parameter[step]!));
      }
    }
  }
  return result;
}

/** Adds the values of a series at the steps `first` to `end` (exclusive), and marks these steps in the result. */
function addSeries(
  { steps, values, present }: StepVector,
  row: number,
  first: number,
  end: number,
  accumulators: readonly Accumulator[],
  result: StepVector,
  group: number,
): void {
  const start = row * steps;
  const groupStart = group * steps;
  const { present: used } = result;
  for (let step = first; step < end; step++) {
    if (present[start + step] === 0) continue;
    accumulators[step - first]!.add(values[start + step]!);
    used[groupStart + step] = 1;
  }
}
