import { type Sliced, sortedInSlices } from '@tocsin/common/time/slices';
import { formatFloat } from '@tocsin/go/number/format-float';
import type { Aggregation } from '@tocsin/promql/ast';
import { EvaluationError } from '../evaluation-error';
import { compareNumbers } from '../numbers/arithmetic';
import { pickRows, StepVector } from '../vectors/step-vector';
import { groupSeries } from './group-series';

/** `topk`, `bottomk`, `limitk`: at each step the `k` largest, smallest or first series of each group. In instant
 *  queries, the result of `topk` and `bottomk` is ordered by value. */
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

/** Whether at least one count selects something. Fails if one is not a number or beyond 64 bits. */
function checkCounts(k: Float64Array): boolean {
  const largest = k.reduce((a, b) => Math.max(a, b));
  const smallest = k.reduce((a, b) => Math.min(a, b));
  if (largest < 1) return false;
  if (Number.isNaN(largest)) throw new EvaluationError('Parameter value is NaN');
  if (smallest <= -(2 ** 63)) throw new EvaluationError(`Scalar value ${shown(smallest)} underflows int64`);
  if (largest >= 2 ** 63 - 1024) throw new EvaluationError(`Scalar value ${shown(largest)} overflows int64`);
  return true;
}

function shown(value: number): string {
  return formatFloat(value, 'g', -1, 64);
}

/** The best rows of one group at one step. */
class Selection {
  private rows: number[] = [];
  /** The worst of the best `count` rows when they were last sorted. */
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

  /** Returns whether there are so many rows that they should be cut. Doing that only now and then is as fast as a
   *  heap. */
  add(row: number): boolean {
    if (this.worst !== null && this.compare(row, this.worst) >= 0) return false;
    this.rows.push(row);
    return this.rows.length >= 2 * this.count + 16;
  }

  /** Keeps the best `count` rows, and returns them, the best one first. */
  *cut(): Sliced<readonly number[]> {
    if (this.sign !== 0) this.rows = yield* sortedInSlices(this.rows, (a, b) => this.compare(a, b));
    this.rows.length = Math.min(this.rows.length, this.count);
    if (this.rows.length === this.count) this.worst = this.rows.at(-1)!;
    return this.rows;
  }

  /** Negative if `a` is better. */
  private compare(a: number, b: number): number {
    const { vector, step } = this;
    return this.sign === 0 ? a - b : compareNumbers(vector.get(a, step), vector.get(b, step), this.sign);
  }
}
