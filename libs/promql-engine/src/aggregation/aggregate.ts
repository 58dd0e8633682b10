import { type Sliced, sortInSlices } from '@tocsin/common/time/slices';
import { formatFloat } from '@tocsin/go/number/format-float';
import { quote } from '@tocsin/go/text/quote';
import { isValidLabelName } from '@tocsin/labels/label-set';
import type { Aggregation, AggregationOperator } from '@tocsin/promql/ast';
import { runInBatches, LABELS_COST, SAMPLES_BETWEEN_PAUSES } from '../budget';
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
import { compareNumbers } from '../numbers/arithmetic';
import { EvaluationError } from '../query-result';
import { keyOfValues, keyWithout, METADATA, NO_SERIES_LABELS, type SeriesLabels } from '../vectors/series-labels';
import type { SeriesList } from '../vectors/series-list';
import { pickRows, StepVector } from '../vectors/step-vector';
import { VectorBuilder } from '../vectors/vector-builder';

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

/**
 * The number of time steps that are aggregated in one pass over a group's series. Each step has its own accumulator.
 */
const STEPS = 1_000;

/**
 * Evaluates an aggregation such as `sum` or `quantile`, which computes one value per group at each time step.
 * `parameter` holds the phi of `quantile` for each step, and is null for the other aggregations.
 */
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

/**
 * Feeds one series' values for the time steps `first` to `end` (exclusive) into the accumulators of its group, and
 * marks the group as having a result at those steps.
 */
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

type Grouping = Pick<Aggregation, 'grouping' | 'labels'>;

/** The series that an aggregation combines. */
interface Group {
  labels: SeriesLabels;
  /** The indexes of the group's series in the input vector, in ascending order. */
  readonly rows: number[];
}

function* groupSeries(series: SeriesList, grouping: Grouping): Sliced<readonly Group[]> {
  const groups = new Map<string, Group>();
  const isSingle = grouping.grouping === 'by' && grouping.labels.length === 0;
  const addPart = (from: number, to: number): void => {
    for (let row = from; row < to; row++) {
      const key = isSingle ? '' : groupKey(series, row, grouping);
      let group = groups.get(key);
      if (group === undefined) {
        group = { labels: groupLabels(series.get(row), grouping), rows: [] };
        groups.set(key, group);
      } else if (series.losesMetadata(row) && !group.labels.losesMetadata) {
        group.labels = group.labels.losingMetadata();
      }
      group.rows.push(row);
    }
  };
  yield* runInBatches(series.budget, series.length, addPart, LABELS_COST);
  return [...groups.values()];
}

function groupKey(series: SeriesList, row: number, { grouping, labels }: Grouping): string {
  if (grouping === 'without') return keyWithout(series.get(row), [...METADATA, ...labels]);
  return labels.length === 1 ? series.label(row, labels[0]!) : keyOfValues(series.get(row), labels);
}

/** Returns a group's labels: `by` keeps the listed labels, and `without` removes them along with the metric name. */
function groupLabels(series: SeriesLabels, { grouping, labels }: Grouping): SeriesLabels {
  if (grouping === 'without') return series.without([...METADATA, ...labels]);
  return labels.length === 0 ? NO_SERIES_LABELS : series.only(labels);
}

/**
 * Implements `count_values("name", …)`: counts how many series in each group have each sample value. The result carries
 * the sample value in the label `name`. Throws an `EvaluationError` if `name` isn't a valid label name.
 */
export function* countValues(vector: StepVector, { grouping, labels }: Aggregation, name: string): Sliced<StepVector> {
  if (!isValidLabelName(name, 'utf8')) throw new EvaluationError(`invalid label name ${quote(name)}`);
  const withValue = { grouping, labels: grouping === 'by' ? [...labels, name] : labels };
  const counts = new VectorBuilder(vector.budget, vector.steps, 1);
  const count = (row: number, step: number, value: number): void => {
    const written = formatFloat(value, 'f');
    const to = counts.getOrAddRow(groupLabels(vector.list.get(row).with(name, written), withValue));
    counts.vector.set(to, step, counts.vector.has(to, step) ? counts.vector.get(to, step) + 1 : 1);
  };
  yield* vector.forEach(count, LABELS_COST);
  return counts.vector;
}

/**
 * `topk`, `bottomk`, `limitk`: at each step the `k` largest, smallest or first series of each group. In instant
 * queries, the result of `topk` and `bottomk` is ordered by value.
 */
export function* selectTop(vector: StepVector, aggregation: Aggregation, k: Float64Array): Sliced<StepVector> {
  const { budget, steps } = vector;
  if (!checkCounts(k)) return new StepVector(budget, steps, 0);
  const selected: number[] = [];
  const kept = new Uint8Array(vector.present.length);
  for (const { rows } of yield* groupSeries(vector.list, aggregation)) {
    for (let step = 0; step < steps; step++) {
      const count = Math.trunc(k[step]!);
      if (count < 1) continue;
      const selection = new Selection(vector, step, count, aggregation.operator);
      for (const row of rows) {
        if (vector.has(row, step) && selection.add(row)) yield* selection.cut();
        if (budget.needsPause(1)) yield;
      }
      for (const row of yield* selection.cut()) {
        kept[row * steps + step] = 1;
        if (steps === 1) selected.push(row);
      }
    }
  }
  if (steps === 1) return yield* pickRows(vector, selected);
  vector.present = kept;
  return vector;
}

/**
 * Validates the parameter `k` of `topk` and similar aggregations, which has one value per time step. Returns false if
 * `k` is always below 1, so that nothing is selected. Throws if a value is NaN or overflows int64.
 */
function checkCounts(k: Float64Array): boolean {
  const largest = k.reduce((a, b) => Math.max(a, b));
  const smallest = k.reduce((a, b) => Math.min(a, b));
  if (largest < 1) return false;
  if (Number.isNaN(largest)) throw new EvaluationError('Parameter value is NaN');
  if (smallest <= -(2 ** 63)) throw new EvaluationError(`Scalar value ${formatFloat(smallest)} underflows int64`);
  if (largest >= 2 ** 63 - 1024) throw new EvaluationError(`Scalar value ${formatFloat(largest)} overflows int64`);
  return true;
}

/** Collects the `count` series that `topk`, `bottomk`, or `limitk` selects from one group at one time step. */
class Selection {
  private rows: number[] = [];
  /** The lowest-ranked series that the last `cut` kept. Candidates that don't rank above it are skipped. */
  private worst: number | null = null;
  private readonly sign: number;

  constructor(
    readonly vector: StepVector,
    readonly step: number,
    readonly count: number,
    operator: Aggregation['operator'],
  ) {
    this.sign = operator === 'topk' ? -1 : operator === 'bottomk' ? 1 : 0;
  }

  /**
   * Adds a candidate series. Returns true once so many candidates have piled up that the caller should call `cut` to
   * discard the surplus. Sorting only occasionally like this is as fast as using a heap.
   */
  add(row: number): boolean {
    if (this.worst !== null && this.compare(row, this.worst) >= 0) return false;
    this.rows.push(row);
    return this.rows.length >= 2 * this.count + 16;
  }

  /** Discards all but the `count` highest-ranked series, and returns their indexes, highest rank first. */
  *cut(): Sliced<readonly number[]> {
    if (this.sign !== 0) this.rows = yield* sortInSlices(this.rows, (a, b) => this.compare(a, b));
    this.rows.length = Math.min(this.rows.length, this.count);
    if (this.rows.length === this.count) this.worst = this.rows.at(-1)!;
    return this.rows;
  }

  /** Returns a negative number if series `a` ranks above series `b`, such as by having the larger value in `topk`. */
  private compare(a: number, b: number): number {
    const { vector, step } = this;
    return this.sign === 0 ? a - b : compareNumbers(vector.get(a, step), vector.get(b, step), this.sign);
  }
}
