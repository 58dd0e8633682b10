import type { Call, Expression } from '@tocsin/promql/ast';
import { operandsOf, withoutParentheses } from '@tocsin/promql/operands-of';
import type { QueryTimes } from '../selectors/time-spans';
import { infoTime } from './info-times';

/** Functions whose result depends on the evaluation time even if their arguments do not. Source: Prometheus
 *  `AtModifierUnsafeFunctions`. */
const DEPENDS_ON_TIME: ReadonlySet<string> = new Set([
  'day_of_month',
  'day_of_week',
  'day_of_year',
  'days_in_month',
  'hour',
  'minute',
  'month',
  'predict_linear',
  'time',
  'timestamp',
  'year',
]);

/** Whether an expression has the same value at each step, because all its selectors have a fixed time. It is then
 *  evaluated once. */
export function isStepInvariant(expression: Expression, times: QueryTimes): boolean {
  switch (expression.kind) {
    case 'vectorSelector':
    case 'subquery':
      return expression.at !== null;
    // As in Prometheus, the parameter does not count.
    case 'aggregation':
      return isStepInvariant(expression.body, times);
    case 'call':
      return isInvariantCall(expression, times);
    default:
      return operandsOf(expression).every((operand) => isStepInvariant(operand, times));
  }
}

function isInvariantCall({ name, args }: Call, times: QueryTimes): boolean {
  const [first] = args;
  // The time of a sample is fixed, that of a computed value is the evaluation time.
  if (name === 'timestamp') return first !== undefined && isFixedSelector(withoutParentheses(first));
  // If the selectors have different fixed times, info series are read at the evaluation time.
  if (name === 'info') return isStepInvariant(first!, times) && infoTime(first!, times).fixedMs !== null;
  return !DEPENDS_ON_TIME.has(name) && args.every((arg) => isStepInvariant(arg, times));
}

function isFixedSelector(expression: Expression): boolean {
  return expression.kind === 'vectorSelector' && expression.at !== null;
}
