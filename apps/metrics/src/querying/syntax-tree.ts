import { formatFloat } from '@tocsin/go/number/format-float';
import type {
  BinaryOperation,
  DurationOperand,
  EvaluationTime,
  Expression,
  TimeSpan,
  VectorSelector,
} from '@tocsin/promql/ast';
import { isSetOperator, getValueType } from '@tocsin/promql/expressions';
import { FUNCTIONS } from '@tocsin/promql/functions';
import { formatExpression } from '@tocsin/promql/print-expression';
import type { RequestParameters } from '../requests/requests';
import { readExpression } from './parameter-values';
import { type QueryResponse, success } from './query-response';
import type { QueryContext } from './query-context';

/** Handles `/api/v1/format_query`, which pretty-prints an expression. */
export function formatQuery(parameters: RequestParameters, { features }: QueryContext): QueryResponse {
  return success(formatExpression(readExpression(parameters.text('query'), features)));
}

/** Handles `/api/v1/parse_query`, which returns an expression's syntax tree. */
export function parseQuery(parameters: RequestParameters, { features }: QueryContext): QueryResponse {
  return success(syntaxTree(readExpression(parameters.text('query'), features)));
}

/** An expression as `parse_query` shows it. Source: Prometheus, `web/api/v1/translate_ast.go`. */
export function syntaxTree(expression: Expression): unknown {
  switch (expression.kind) {
    case 'number':
      return { type: 'numberLiteral', val: formatFloat(expression.value, 'f') };
    case 'string':
      return { type: 'stringLiteral', val: expression.value };
    case 'parentheses':
      return { type: 'parenExpr', expr: syntaxTree(expression.inner) };
    case 'unary':
      return { type: 'unaryExpr', op: expression.operator, expr: syntaxTree(expression.operand) };
    case 'binary':
      return binaryTree(expression);
    case 'aggregation': {
      const { operator, body, parameter, labels, grouping } = expression;
      return {
        type: 'aggregation',
        op: operator,
        expr: syntaxTree(body),
        param: parameter && syntaxTree(parameter),
        grouping: labels,
        without: grouping === 'without',
      };
    }
    case 'call':
      return { type: 'call', func: describeSignature(expression.name), args: expression.args.map(syntaxTree) };
    case 'vectorSelector':
      return { type: 'vectorSelector', ...selectorFields(expression) };
    case 'matrixSelector': {
      const { range, selector } = expression;
      return { type: 'matrixSelector', ...spanFields('range', range), ...selectorFields(selector) };
    }
    case 'subquery': {
      const { inner, range, step, offset, at } = expression;
      const spans = {
        ...spanFields('range', range),
        ...spanFields('offset', offset),
        ...spanFields('step', step ?? 0),
      };
      return { type: 'subquery', expr: syntaxTree(inner), ...spans, ...timeFields(at) };
    }
  }
}

function binaryTree({ operator, left, right, matching, returnsBool }: BinaryOperation): unknown {
  const isSet = isSetOperator(operator);
  const many = matching?.group?.many;
  const card = isSet
    ? 'many-to-many'
    : many === 'left'
      ? 'many-to-one'
      : many === 'right'
        ? 'one-to-many'
        : 'one-to-one';
  return {
    type: 'binaryExpr',
    op: operator,
    lhs: syntaxTree(left),
    rhs: syntaxTree(right),
    matching:
      isVector(left) && isVector(right)
        ? {
            card,
            labels: matching?.labels ?? [],
            on: matching?.by === 'on',
            include: matching?.group?.include ?? [],
            fillValues: { lhs: matching?.fillLeft ?? null, rhs: matching?.fillRight ?? null },
          }
        : null,
    bool: returnsBool,
  };
}

function isVector(expression: Expression): boolean {
  return getValueType(expression) === 'vector';
}

function describeSignature(name: string): unknown {
  const { args, minArgs, maxArgs, returns } = FUNCTIONS.get(name)!;
  return { name, argTypes: args, variadic: maxArgs === Infinity ? -1 : maxArgs - minArgs, returnType: returns };
}

function selectorFields({ name, offset, matchers, at, edges }: VectorSelector): object {
  return {
    name,
    ...spanFields('offset', offset),
    matchers: matchers.map((matcher) => ({ name: matcher.name, value: matcher.value, type: matcher.operator })),
    ...timeFields(at),
    anchored: edges === 'anchored',
    smoothed: edges === 'smoothed',
  };
}

/**
 * Returns the JSON fields for a range, offset, or step, in whole ms. If it is a duration expression rather than a
 * constant, the value is 0 and the expression goes in a second field, such as `rangeExpr`.
 */
function spanFields(name: string, span: TimeSpan): object {
  return typeof span === 'number'
    ? { [name]: Math.trunc(span), [`${name}Expr`]: null }
    : { [name]: 0, [`${name}Expr`]: durationTree(span) };
}

function durationTree(duration: DurationOperand): object {
  switch (duration.kind) {
    case 'number': {
      const { value, isDuration } = duration;
      return { type: 'numberLiteral', val: formatFloat(value, 'f'), duration: isDuration };
    }
    case 'durationParentheses': {
      const { inner } = duration;
      // Prometheus's number nodes have no `wrapped` field, so a parenthesized number becomes a unary plus.
      return { ...(inner.kind === 'number' ? operation('+', null, inner) : durationTree(inner)), wrapped: true };
    }
    case 'durationNegation':
      return operation('-', null, duration.operand);
    case 'queryDuration':
      return operation(duration.name, null, null);
    case 'durationExtreme':
      return operation(duration.name, duration.left, duration.right);
    case 'durationArithmetic':
      return operation(duration.operator, duration.left, duration.right);
  }
}

function operation(op: string, left: DurationOperand | null, right: DurationOperand | null): object {
  return {
    type: 'durationExpr',
    op,
    lhs: left && durationTree(left),
    rhs: right && durationTree(right),
    wrapped: false,
  };
}

function timeFields(at: EvaluationTime): object {
  const isFixed = at !== null && typeof at !== 'string';
  return { timestamp: isFixed ? at.timestampMs : null, startOrEnd: isFixed ? null : at };
}
