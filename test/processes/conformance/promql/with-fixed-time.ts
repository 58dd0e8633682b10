import { type Expression, type VectorSelector } from '@tocsin/promql/ast';

/** Functions whose result depends on the evaluation time, even if all selectors have a fixed one. */
const TIME_DEPENDENT: ReadonlySet<string> = new Set([
  'day_of_month',
  'day_of_week',
  'day_of_year',
  'days_in_month',
  'end',
  'hour',
  'minute',
  'month',
  'predict_linear',
  'range',
  'start',
  'step',
  'time',
  'timestamp',
  'year',
]);

/** Fixes the time of all selectors with `@`, so that the expression has the same result at every time. Null if a
 *  function prevents that. Inside a subquery with a fixed time, nothing changes. */
export function withFixedTime(expression: Expression, timestampMs: number): Expression | null {
  const at = { timestampMs };
  let isTimeDependent = false;
  const fixSelector = (selector: VectorSelector): VectorSelector => ({ ...selector, at: fixed(selector.at) });
  const fixed = (written: VectorSelector['at']) => (written === null || typeof written === 'string' ? at : written);
  const fix = (node: Expression): Expression => {
    switch (node.kind) {
      case 'number':
      case 'string':
        return node;
      case 'vectorSelector':
        return fixSelector(node);
      case 'matrixSelector':
        return { ...node, selector: fixSelector(node.selector) };
      case 'subquery':
        return { ...node, at: fixed(node.at) };
      case 'parentheses':
        return { ...node, inner: fix(node.inner) };
      case 'unary':
        return { ...node, operand: fix(node.operand) };
      case 'binary':
        return { ...node, left: fix(node.left), right: fix(node.right) };
      case 'aggregation':
        return { ...node, parameter: node.parameter && fix(node.parameter), body: fix(node.body) };
      case 'call':
        isTimeDependent ||= TIME_DEPENDENT.has(node.name);
        return { ...node, args: node.args.map(fix) };
    }
  };
  const result = fix(expression);
  return isTimeDependent ? null : result;
}
