import type { Sliced } from '@tocsin/common/time/slices';
import type { Aggregation } from '@tocsin/promql/ast';
import { withoutParentheses } from '@tocsin/promql/operands-of';
import { aggregate } from '../aggregation/aggregate';
import { countValues } from '../aggregation/count-values';
import { selectTop } from '../aggregation/select-top';
import { EvaluationError } from '../evaluation-error';
import type { StepVector } from '../vectors/step-vector';
import type { Steps } from '../vectors/steps';
import type { Context } from './context';
import { QUANTILE, warnOfParameters } from './warn-of-parameters';

export function* evaluateAggregation(context: Context, aggregation: Aggregation, steps: Steps): Sliced<StepVector> {
  const { operator } = aggregation;
  const parameter = aggregation.parameter === null ? null : withoutParentheses(aggregation.parameter);
  if (operator === 'count_values') {
    const name = parameter?.kind === 'string' ? parameter.value : '';
    return yield* countValues(yield* context.vector(aggregation.body, steps), aggregation, name);
  }
  if (operator === 'limit_ratio') throw new EvaluationError('aggregation limit_ratio is not supported');
  const parameters = parameter === null ? null : yield* context.scalar(parameter, steps);
  const vector = yield* context.vector(aggregation.body, steps);
  if (parameter === null || parameters === null) return yield* aggregate(vector, aggregation, null);
  if (operator !== 'quantile') return yield* selectTop(vector, aggregation, parameters);
  yield* warnOfParameters(context, QUANTILE, parameters, parameter);
  return yield* aggregate(vector, aggregation, parameters);
}
