import { compareBytes } from '@tocsin/go/text/strings';
import { formatFloat } from '@tocsin/go/number/format-float';
import { quote } from '@tocsin/go/text/quote';
import type {
  Aggregation,
  BinaryOperation,
  EvaluationTime,
  Expression,
  LabelMatcher,
  Subquery,
  VectorMatching,
  VectorSelector,
} from './ast';
import { printNumber, printSpan } from './print-duration';

/** Prints an expression in Prometheus' normal form, as used in its API and links. Source: Prometheus
 *  `promql/parser/printer.go`. */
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
    case 'aggregation': {
      const { operator, parameter, body } = expression;
      const first = parameter === null ? '' : `${printExpression(parameter)}, `;
      return `${operator}${printGrouping(expression)}(${first}${printExpression(body)})`;
    }
    case 'call':
      return `${expression.name}(${expression.args.map(printExpression).join(', ')})`;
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

/** The operator of a binary operation and its modifiers. */
export function printOperator({ operator, returnsBool, matching }: BinaryOperation): string {
  return operator + (returnsBool ? ' bool' : '') + (matching === null ? '' : printMatching(matching));
}

/** What follows the inner expression of a subquery. */
export function printSubqueryTimes({ range, step, at, offset }: Subquery): string {
  const brackets = `[${printSpan(range)}:${step === null ? '' : printSpan(step)}]`;
  return brackets + printTime(at) + printOffset(offset);
}

/** ` by (a, b) `, or nothing. */
export function printGrouping({ grouping, labels }: Aggregation): string {
  return grouping === 'by' && labels.length === 0 ? '' : ` ${grouping} (${printNames(labels)}) `;
}

function printMatching({ by, labels, group, fillLeft, fillRight }: VectorMatching): string {
  const isListed = by === 'on' || labels.length > 0 || group !== null;
  const matched = isListed ? ` ${by} (${printNames(labels)})` : '';
  const grouped = group === null ? '' : ` group_${group.many} (${printNames(group.include)})`;
  if (fillLeft !== null && fillLeft === fillRight) return `${matched}${grouped} fill (${printFill(fillLeft)})`;
  const left = fillLeft === null ? '' : ` fill_left (${printFill(fillLeft)})`;
  const right = fillRight === null ? '' : ` fill_right (${printFill(fillRight)})`;
  return matched + grouped + left + right;
}

function printFill(value: number): string {
  return formatFloat(value);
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
