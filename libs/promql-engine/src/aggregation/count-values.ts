import type { Sliced } from '@tocsin/common/time/slices';
import { formatFloat } from '@tocsin/go/number/format-float';
import { quote } from '@tocsin/go/text/quote';
import { isValidLabelName } from '@tocsin/labels/label-set';
import type { Aggregation } from '@tocsin/promql/ast';
import { LABELS_COST } from '../budget';
import { EvaluationError } from '../evaluation-error';
import type { StepVector } from '../vectors/step-vector';
import { VectorBuilder } from '../vectors/vector-builder';
import { groupLabels } from './group-series';

/** `count_values("name", …)`: for each group and each value, how many series have it. The value becomes the label
 *  `name`. */
export function* countValues(vector: StepVector, { grouping, labels }: Aggregation, name: string): Sliced<StepVector> {
  if (!isValidLabelName(name, 'utf8')) throw new EvaluationError(`invalid label name ${quote(name)}`);
  const withValue = { grouping, labels: grouping === 'by' ? [...labels, name] : labels };
  const counts = new VectorBuilder(vector.budget, vector.steps, 1);
  const count = (row: number, step: number, value: number): void => {
    const written = formatFloat(value, 'f', -1, 64);
    const to = counts.rowOf(groupLabels(vector.list.get(row).with(name, written), withValue));
    counts.vector.set(to, step, counts.vector.has(to, step) ? counts.vector.get(to, step) + 1 : 1);
  };
  yield* vector.forEach(count, LABELS_COST);
  return counts.vector;
}
