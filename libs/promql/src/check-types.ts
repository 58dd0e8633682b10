import { quote } from '@tocsin/go/text/quote';
import type {
  Aggregation,
  BinaryOperation,
  Call,
  Expression,
  LabelMatcher,
  SourceRange,
  ValueType,
  VectorMatching,
  VectorSelector,
} from './ast';
import { isComparison, isSetOperator, describeValueType, getValueType } from './expressions';
import { FUNCTIONS } from './functions';
import type { ParseError } from './parse-error';
import { matchesEmpty } from './parse-selector';

/**
 * Checks types, numbers of arguments and selectors of a parsed expression. Returns the errors in Prometheus's order.
 * Source: Prometheus `promql/parser/parse.go`, `checkAST`.
 */
export function checkTypes(text: string, expression: Expression): ParseError[] {
  const checker = new Checker(text);
  checker.check(expression);
  return checker.errors;
}

class Checker {
  readonly errors: ParseError[] = [];

  constructor(readonly text: string) {}

  /** Checks an expression with all its parts and returns its type. */
  check(expression: Expression): ValueType {
    switch (expression.kind) {
      case 'number':
        return 'scalar';
      case 'string':
        return 'string';
      case 'vectorSelector':
        this.selector(expression);
        return 'vector';
      case 'matrixSelector':
        this.selector(expression.selector);
        return 'matrix';
      case 'subquery': {
        const type = this.check(expression.inner);
        if (type !== 'vector') this.add(expression, `subquery is only allowed on instant vector, got ${type} instead`);
        return 'matrix';
      }
      case 'parentheses':
        return this.check(expression.inner);
      case 'unary': {
        const type = this.check(expression.operand);
        if (!isOperand(type)) {
          const allowed = 'unary expression only allowed on expressions of type scalar or instant vector';
          this.add(expression, `${allowed}, got "${describeValueType(type)}"`);
        }
        return type;
      }
      case 'aggregation':
        this.aggregation(expression);
        return 'vector';
      case 'call':
        return this.call(expression);
      case 'binary':
        return this.binary(expression);
    }
  }

  private selector(selector: VectorSelector): void {
    const { name, matchers } = selector;
    if (name === '') {
      if (matchers.every(matchesMissing))
        this.add(selector, 'vector selector must contain at least one non-empty matcher');
      return;
    }
    for (const matcher of matchers.slice(0, -1)) {
      if (matcher.name === '__name__')
        this.add(selector, `metric name must not be set twice: ${quote(name)} or ${quote(matcher.value)}`);
    }
  }

  private aggregation({ operator, body, parameter }: Aggregation): void {
    this.expect(body, 'vector', 'aggregation expression');
    if (parameter !== null)
      this.expect(parameter, operator === 'count_values' ? 'string' : 'scalar', 'aggregation parameter');
  }

  private expect(expression: Expression, wanted: ValueType, where: string): void {
    const type = this.check(expression);
    if (type !== wanted)
      this.add(expression, `expected type ${describeValueType(wanted)} in ${where}, got ${describeValueType(type)}`);
  }

  private call(call: Call): ValueType {
    const { name, args } = call;
    const signature = FUNCTIONS.get(name);
    if (signature === undefined) throw new Error(`no function ${name}`);
    const { minArgs, maxArgs, returns } = signature;
    const bound = minArgs === maxArgs ? '' : args.length < minArgs ? 'at least ' : 'at most ';
    if (args.length < minArgs || args.length > maxArgs) {
      const count = args.length < minArgs ? minArgs : maxArgs;
      this.add(call, `expected ${bound}${count} argument(s) in call to "${name}", got ${args.length}`);
    }
    const info = name === 'info' ? args[1] : undefined;
    if (info !== undefined) this.infoLabels(call, info);
    args.forEach((arg, index) => {
      const wanted = signature.args[index] ?? (minArgs === maxArgs ? undefined : signature.args.at(-1));
      // The second argument of `info` selects labels, so it may match everything.
      if (wanted === undefined || (arg === info && arg.kind === 'vectorSelector')) return;
      this.expect(arg, wanted, `call to function "${name}"`);
    });
    return returns;
  }

  private infoLabels(call: Call, labels: Expression): void {
    const type = getValueType(labels);
    if (type !== 'vector')
      this.add(
        call,
        `expected type ${describeValueType('vector')} in call to function "info", got ${describeValueType(type)}`,
      );
    if (labels.kind !== 'vectorSelector') this.add(labels, 'expected label selectors only');
    else if (labels.name !== '') this.add(labels, 'expected label selectors only, got vector selector instead');
  }

  private binary(operation: BinaryOperation): ValueType {
    const { left, right, operator, returnsBool, matching } = operation;
    const leftType = this.check(left);
    const rightType = this.check(right);
    const areScalars = leftType === 'scalar' && rightType === 'scalar';
    const compares = isComparison(operator);
    if (returnsBool && !compares)
      this.add(this.operatorPlace(operation), 'bool modifier can only be used on comparison operators');
    if (compares && !returnsBool && areScalars)
      this.add(this.operatorPlace(operation), 'comparisons between scalars must use BOOL modifier');
    const shared =
      matching?.by === 'on' ? matching.labels.filter((label) => matching.group?.include.includes(label)) : [];
    for (const label of shared)
      this.add(this.operatorPlace(operation), `label ${quote(label)} must not occur in ON and GROUP clause at once`);
    const mustBeOperand = 'binary expression must contain only scalar and instant vector types';
    if (!isOperand(leftType)) this.add(left, mustBeOperand);
    if (!isOperand(rightType)) this.add(right, mustBeOperand);
    if (matching !== null) this.matching(operation, matching, leftType === 'vector' && rightType === 'vector');
    if (isSetOperator(operator) && (leftType === 'scalar' || rightType === 'scalar'))
      this.add(operation, `set operator "${operator}" not allowed in binary scalar expression`);
    return areScalars ? 'scalar' : 'vector';
  }

  private matching(operation: BinaryOperation, matching: VectorMatching, areVectors: boolean): void {
    const { labels, group, fillLeft, fillRight } = matching;
    const isFilled = (fillLeft ?? fillRight) !== null;
    if (!areVectors) {
      if (labels.length > 0) this.add(operation, 'vector matching only allowed between instant vectors');
      if (isFilled) this.add(operation, 'filling in missing series only allowed between instant vectors');
    } else if (isSetOperator(operation.operator)) {
      if (group !== null) this.add(operation, `no grouping allowed for "${operation.operator}" operation`);
      if (isFilled) this.add(operation, 'filling in missing series not allowed for set operators');
    }
  }

  /** The range from the operator to the right operand. */
  private operatorPlace({ left, right }: BinaryOperation): SourceRange {
    const start = left.end + (/^[ \t\r\n]*/.exec(this.text.slice(left.end, right.start))?.[0].length ?? 0);
    return { start, end: right.start };
  }

  private add({ start, end }: SourceRange, message: string): void {
    this.errors.push({ start, end, message });
  }
}

function isOperand(type: ValueType): boolean {
  return type === 'scalar' || type === 'vector';
}

/** Whether a matcher matches series without the label. */
function matchesMissing({ operator, value }: LabelMatcher): boolean {
  switch (operator) {
    case '=':
      return value === '';
    case '!=':
      return value !== '';
    case '=~':
      return matchesEmpty(value);
    case '!~':
      return !matchesEmpty(value);
  }
}
