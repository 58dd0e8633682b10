import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatFloat } from '@tocsin/go/number/format-float';
import { quote } from '@tocsin/go/text/quote';
import { byteLength, compareBytes } from '@tocsin/go/text/strings';
import type {
  Aggregation,
  BinaryOperation,
  DurationOperand,
  EvaluationTime,
  Expression,
  LabelMatcher,
  NumberLiteral,
  Subquery,
  TimeSpan,
  VectorMatching,
  VectorSelector,
} from './ast';
import { listOperands } from './expressions';

/**
 * Prints an expression in Prometheus's normal form, as used in its API and links. Source: Prometheus
 * `promql/parser/printer.go`.
 */
export function printExpression(expression: Expression): string {
  switch (expression.kind) {
    case 'number':
      return printNumber(expression);
    case 'string':
      return quote(expression.value);
    case 'parentheses':
      return `(${printExpression(expression.inner)})`;
    case 'unary':
      return expression.operator + printExpression(expression.operand);
    case 'binary':
      return `${printExpression(expression.left)} ${printOperator(expression)} ${printExpression(expression.right)}`;
    case 'aggregation':
      return `${expression.operator}${printGrouping(expression)}(${printOperands(expression)})`;
    case 'call':
      return `${expression.name}(${printOperands(expression)})`;
    case 'vectorSelector': {
      const { at, offset, edges } = expression;
      return printLabels(expression) + printTime(at) + printEdges(edges) + printOffset(offset);
    }
    case 'matrixSelector': {
      const { selector, range } = expression;
      const modifiers = printEdges(selector.edges) + printTime(selector.at) + printOffset(selector.offset);
      return `${printLabels(selector)}[${printSpan(range)}]${modifiers}`;
    }
    case 'subquery':
      return printExpression(expression.inner) + printSubqueryTimes(expression);
  }
}

/** Prints a binary operator with its modifiers. */
function printOperator({ operator, returnsBool, matching }: BinaryOperation): string {
  return operator + (returnsBool ? ' bool' : '') + (matching === null ? '' : printMatching(matching));
}

/** Prints the brackets and modifiers that follow a subquery's inner expression. */
function printSubqueryTimes({ range, step, at, offset }: Subquery): string {
  const brackets = `[${printSpan(range)}:${step === null ? '' : printSpan(step)}]`;
  return brackets + printTime(at) + printOffset(offset);
}

/** Prints a clause such as ` by (a, b) `, or `''` if the aggregation has no grouping. */
function printGrouping({ grouping, labels }: Aggregation): string {
  return grouping === 'by' && labels.length === 0 ? '' : ` ${grouping} (${printNames(labels)}) `;
}

function printMatching({ by, labels, group, fillLeft, fillRight }: VectorMatching): string {
  const isListed = by === 'on' || labels.length > 0 || group !== null;
  const matched = isListed ? ` ${by} (${printNames(labels)})` : '';
  const grouped = group === null ? '' : ` group_${group.many} (${printNames(group.include)})`;
  if (fillLeft !== null && fillLeft === fillRight) return `${matched}${grouped} fill (${formatFloat(fillLeft)})`;
  const left = fillLeft === null ? '' : ` fill_left (${formatFloat(fillLeft)})`;
  const right = fillRight === null ? '' : ` fill_right (${formatFloat(fillRight)})`;
  return matched + grouped + left + right;
}

function printOperands(expression: Expression): string {
  return listOperands(expression).map(printExpression).join(', ');
}

function printNames(labels: readonly string[]): string {
  return labels.map(printName).join(', ');
}

function printName(label: string): string {
  return /^[a-zA-Z_][a-zA-Z0-9_]*$/.test(label) ? label : quote(label);
}

function printLabels({ name, matchers }: VectorSelector): string {
  // Leave out the matcher of the metric name before the braces.
  const written = name === '' ? matchers : matchers.filter((matcher) => !isNameMatcher(matcher, name));
  if (written.length === 0) return name === '' ? '{}' : name;
  return `${name}{${written.map(printMatcher).sort(compareBytes).join(',')}}`;
}

function isNameMatcher(matcher: LabelMatcher, name: string): boolean {
  return matcher.name === '__name__' && matcher.operator === '=' && matcher.value === name;
}

function printMatcher({ name, operator, value }: LabelMatcher): string {
  return printName(name) + operator + quote(value);
}

function printTime(at: EvaluationTime): string {
  if (at === null) return '';
  return typeof at === 'string' ? ` @ ${at}()` : ` @ ${formatFloat(at.timestampMs / 1000, 'f', 3)}`;
}

function printEdges(edges: VectorSelector['edges']): string {
  return edges === null ? '' : ` ${edges}`;
}

function printOffset(offset: VectorSelector['offset']): string {
  return offset === 0 ? '' : ` offset ${printSpan(offset)}`;
}

/** Prints a number without an exponent, or as a duration if it was written as one. */
function printNumber({ value, isDuration }: NumberLiteral): string {
  if (isDuration) return printMs(Math.trunc(value * 1e9) / 1e6);
  const text = String(value);
  return /^-?[1-9][0-9.]*$/.test(text) ? text : formatFloat(value, 'f');
}

/** Prints a range, step or offset. */
export function printSpan(span: TimeSpan): string {
  return typeof span === 'number' ? printMs(span) : printDuration(span);
}

function printDuration(duration: DurationOperand): string {
  switch (duration.kind) {
    case 'number':
      return printNumber(duration);
    case 'queryDuration':
      return `${duration.name}()`;
    case 'durationExtreme':
      return `${duration.name}(${printDuration(duration.left)}, ${printDuration(duration.right)})`;
    case 'durationNegation':
      return `-${printDuration(duration.operand)}`;
    case 'durationParentheses':
      return `(${printDuration(duration.inner)})`;
    case 'durationArithmetic':
      return `${printDuration(duration.left)} ${duration.operator} ${printDuration(duration.right)}`;
  }
}

/** Prints whole ms; fractions are cut off. */
function printMs(ms: number): string {
  return (ms < 0 ? '-' : '') + formatPrometheusDuration(Math.trunc(Math.abs(ms)));
}

/** Longer expressions are split. */
const MAX_LINE_BYTES = 100;

/** Prints an expression with line breaks and indentation. Source: Prometheus `promql/parser/prettier.go`. */
export function formatExpression(expression: Expression, level = 0): string {
  const indent = '  '.repeat(level);
  const line = printExpression(expression);
  const isShort = byteLength(line) <= MAX_LINE_BYTES;
  switch (expression.kind) {
    case 'unary':
      return indent + expression.operator + formatExpression(expression.operand, level).trim();
    case 'subquery':
      // As in Prometheus, a short subquery is not indented.
      return isShort ? line : formatExpression(expression.inner, level) + printSubqueryTimes(expression);
    case 'binary': {
      if (isShort) return indent + line;
      const operands = listOperands(expression).map((operand) => formatExpression(operand, level + 1));
      return operands.join(`\n${indent}${printOperator(expression)}\n`);
    }
    case 'parentheses':
      return isShort ? indent + line : indent + formatOperands(expression, level);
    case 'call':
      return isShort ? indent + line : indent + expression.name + formatOperands(expression, level);
    case 'aggregation':
      if (isShort) return indent + line;
      return indent + expression.operator + printGrouping(expression) + formatOperands(expression, level);
    default:
      return indent + line;
  }
}

function formatOperands(expression: Expression, level: number): string {
  const lines = listOperands(expression).map((operand) => formatExpression(operand, level + 1));
  return `(\n${lines.join(',\n')}\n${'  '.repeat(level)})`;
}
