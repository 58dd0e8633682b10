import { anyCharacter } from '@tocsin/go/testing/any-character';
import fc, { type Arbitrary } from 'fast-check';
import type {
  Aggregation,
  BinaryOperator,
  DurationExpression,
  DurationOperand,
  EvaluationTime,
  Expression,
  LabelMatcher,
  NumberLiteral,
  TimeSpan,
  ValueType,
  VectorMatching,
  VectorSelector,
} from '../ast';
import { FUNCTIONS } from '../functions';
import { printSpan } from '../print-expression';

/** Random trees have no positions. */
const nowhere = { start: 0, end: 0 };

// Precedences, repeated here to test the parser independently. 7: never needs parentheses.
const levels: Readonly<Record<number, readonly BinaryOperator[]>> = {
  1: ['or'],
  2: ['and', 'unless'],
  3: ['==', '!=', '<=', '<', '>=', '>', '</', '>/'],
  4: ['+', '-'],
  5: ['*', '/', '%', 'atan2'],
  6: ['^'],
};
const levelOf = new Map(Object.entries(levels).flatMap(([level, alike]) => alike.map((one) => [one, Number(level)])));
const SIGN = 5;
const POWER = 6;
const WHOLE = 7;

function isSigned({ value }: NumberLiteral): boolean {
  return value < 0 || Object.is(value, -0) || value === Infinity;
}

function levelAtTop(expression: Expression): number {
  if (expression.kind === 'binary') return levelOf.get(expression.operator) ?? 0;
  return expression.kind === 'unary' || (expression.kind === 'number' && isSigned(expression)) ? SIGN : WHOLE;
}

/** Adds parentheses to an expression with a lower precedence. */
function atLeast(level: number, expression: Expression): Expression {
  return levelAtTop(expression) >= level ? expression : { kind: 'parentheses', inner: expression, ...nowhere };
}

const seconds = fc.integer({ min: 1, max: 10 ** 8 });
const number: Arbitrary<NumberLiteral> = fc
  .oneof(
    fc.record({
      kind: fc.constant('number' as const),
      value: fc.oneof(fc.integer({ min: 0, max: 100 }), fc.double()),
      isDuration: fc.constant(false),
    }),
    fc.record({ kind: fc.constant('number' as const), value: seconds, isDuration: fc.constant(true) }),
  )
  .map((literal) => ({ ...literal, ...nowhere }));

// U+FFFD is not allowed in texts because it is the replacement for invalid bytes.
const text = fc.string({ unit: anyCharacter, maxLength: 8 }).filter((value) => !value.includes('\ufffd'));
const string: Arbitrary<Expression> = text.map((value) => ({ kind: 'string', value, ...nowhere }));

const duration = fc.letrec<{ any: DurationOperand; closed: DurationExpression }>((tie) => ({
  closed: fc.oneof(
    { maxDepth: 3 },
    fc
      .constantFrom('step' as const, 'range' as const)
      .map((name) => ({ kind: 'queryDuration', name, ...nowhere }) as const),
    fc
      .tuple(fc.constantFrom('max_of' as const, 'min_of' as const), tie('any'), tie('any'))
      .map(([name, left, right]) => ({ kind: 'durationExtreme', name, left, right, ...nowhere }) as const),
    tie('any').map(inParentheses),
  ),
  any: fc.oneof(
    { maxDepth: 3 },
    seconds.map((value) => ({ kind: 'number', value, isDuration: true, ...nowhere }) as const),
    tie('closed'),
    tie('closed').map((operand) => ({ kind: 'durationNegation', operand, ...nowhere }) as const),
    fc
      .tuple(
        fc.constantFrom('+' as const, '-' as const, '*' as const, '/' as const, '%' as const, '^' as const),
        tie('closed'),
        tie('closed'),
      )
      .map(([operator, left, right]) => ({ kind: 'durationArithmetic', operator, left, right, ...nowhere }) as const),
  ),
}));

function inParentheses(inner: DurationOperand): DurationExpression {
  return inner.kind === 'durationParentheses' ? inner : { kind: 'durationParentheses', inner, ...nowhere };
}

const ms = fc.integer({ min: 1, max: 10 ** 11 });
const span: Arbitrary<TimeSpan> = fc.oneof(
  ms,
  duration.any.map((any) => (any.kind === 'number' ? any.value * 1000 : any)),
);
// Prometheus's lexer only accepts a colon after a number: `[step():]` is an error.
const subqueryRange = span.filter((range) => /\d/.test(printSpan(range)));
// After parentheses, `offset` would include the following operator.
const offset: Arbitrary<TimeSpan> = fc.oneof(
  { weight: 3, arbitrary: fc.constant(0) },
  fc.integer({ min: -(10 ** 11), max: 10 ** 11 }),
  duration.closed.map((closed) =>
    closed.kind === 'durationParentheses'
      ? ({ kind: 'durationNegation', operand: closed, ...nowhere } as const)
      : closed,
  ),
);
const at: Arbitrary<EvaluationTime> = fc.oneof(
  { weight: 3, arbitrary: fc.constant(null) },
  fc.constantFrom('start' as const, 'end' as const),
  fc.integer({ min: -(10 ** 12), max: 10 ** 13 }).map((timestampMs) => ({ timestampMs })),
);

const value: Arbitrary<Pick<LabelMatcher, 'operator' | 'value'>> = fc.oneof(
  fc.record({ operator: fc.constantFrom('=' as const, '!=' as const), value: text }),
  fc.record({
    operator: fc.constantFrom('=~' as const, '!~' as const),
    value: fc.constantFrom('', 'a|b', '.*', '(a|b)+c', '[a-z]{2}', '(?i)x', '\\d+\\.\\d'),
  }),
);

/** In printing order. */
const matchers: Arbitrary<LabelMatcher[]> = fc
  .subarray(['', 'a label', 'my.label', 'été', 'a', 'by', 'job'])
  .chain((names) => fc.tuple(...names.map((name) => value.map((rest) => ({ name, ...rest })))));

const selector: Arbitrary<VectorSelector> = fc
  .record({
    name: fc.constantFrom('', 'up', 'job:x:rate5m', 'sum', 'offset', 'fill', 'and', 'start'),
    matchers,
    at,
    offset,
    edges: fc.constantFrom(null, null, 'anchored' as const, 'smoothed' as const),
  })
  .map(({ name, matchers: written, ...modifiers }) => {
    const own: LabelMatcher = { name: '__name__', operator: name === '' ? '!=' : '=', value: name };
    const quoted = written.filter((matcher) => /[^a-z]|^$/.test(matcher.name));
    const ordered = name === '' ? [...quoted, own, ...written.slice(quoted.length)] : [...written, own];
    return { kind: 'vectorSelector', name, matchers: ordered, ...modifiers, ...nowhere };
  });

const labels = fc.subarray(['a', 'job', 'on', 'offset', 'my.label', 'x y']);
const matching: Arbitrary<VectorMatching | null> = fc
  .record({
    by: fc.constantFrom('on' as const, 'ignoring' as const),
    labels,
    group: fc.option(
      fc.record({ many: fc.constantFrom('left' as const, 'right' as const), include: fc.subarray(['b', 'c']) }),
    ),
    fillLeft: fc.option(fc.integer().map((eighths) => eighths / 8)),
    fillRight: fc.option(fc.integer().map((eighths) => eighths / 8)),
  })
  .map((written) => {
    const saysNothing = written.by === 'ignoring' && written.labels.length === 0 && written.group === null;
    const { fillLeft, fillRight } = written;
    return saysNothing && fillLeft === null && fillRight === null ? null : written;
  });

type Trees = Record<ValueType, Expression>;

/** Random valid expressions by result type. */
export const randomExpression: { readonly [Type in ValueType]: Arbitrary<Expression> } = fc.letrec<Trees>((tie) => ({
  string,
  matrix: fc.oneof(
    { maxDepth: 5 },
    fc
      .record({ selector, range: span })
      .map((written) => ({ kind: 'matrixSelector', ...written, ...nowhere }) as const),
    fc
      .record({ inner: tie('vector'), range: subqueryRange, step: fc.option(span), at, offset })
      .map(({ inner, ...rest }) => ({ kind: 'subquery', inner: atLeast(WHOLE, inner), ...rest, ...nowhere }) as const),
  ),
  scalar: fc.oneof(
    { maxDepth: 5 },
    number,
    inner(tie('scalar')),
    signed(tie('scalar')),
    binary([tie('scalar'), tie('scalar')], [3, 4, 5, 6], 'scalars'),
    ...calls(tie, 'scalar'),
  ),
  vector: fc.oneof(
    { maxDepth: 5 },
    { weight: 20, arbitrary: selector },
    { weight: 5, arbitrary: inner(tie('vector')) },
    { weight: 5, arbitrary: signed(tie('vector')) },
    { weight: 10, arbitrary: binary([tie('vector'), tie('vector')], [1, 2, 3, 4, 5, 6], 'vectors') },
    { weight: 5, arbitrary: binary([tie('vector'), tie('scalar')], [3, 4, 5, 6], 'mixed') },
    { weight: 5, arbitrary: binary([tie('scalar'), tie('vector')], [3, 4, 5, 6], 'mixed') },
    { weight: 20, arbitrary: aggregation(tie) },
    ...calls(tie, 'vector'),
  ),
}));

function inner(expression: Arbitrary<Expression>): Arbitrary<Expression> {
  return expression.map((within) => ({ kind: 'parentheses', inner: within, ...nowhere }));
}

function signed(expression: Arbitrary<Expression>): Arbitrary<Expression> {
  return fc.tuple(fc.constantFrom('+' as const, '-' as const), expression).map(([operator, within]) => {
    // The sign of a number is part of the number.
    const operand = within.kind === 'number' ? atLeast(WHOLE + 1, within) : atLeast(POWER, within);
    return { kind: 'unary', operator, operand, ...nowhere };
  });
}

type Operands = readonly [left: Arbitrary<Expression>, right: Arbitrary<Expression>];

/** A random binary operation of vectors, scalars or both. */
function binary(
  [left, right]: Operands,
  among: readonly number[],
  kind: 'vectors' | 'scalars' | 'mixed',
): Arbitrary<Expression> {
  const operator = fc.constantFrom(...among.flatMap((level) => levels[level] ?? []));
  return fc.record({ left, right, operator, wantsBool: fc.boolean(), matching }).map((written) => {
    const level = levelOf.get(written.operator) ?? 0;
    const isComparison = ['==', '!=', '<=', '<', '>=', '>'].includes(written.operator);
    const isSigned = written.right.kind !== 'binary' && levelAtTop(written.right) === SIGN;
    return {
      kind: 'binary',
      operator: written.operator,
      left: atLeast(level === POWER ? WHOLE : level, written.left),
      right: isSigned ? written.right : atLeast(level === POWER ? POWER : level + 1, written.right),
      returnsBool: isComparison && (written.wantsBool || kind === 'scalars'),
      matching: kind === 'vectors' ? matchingOf(written.matching, level) : null,
      ...nowhere,
    };
  });
}

/** Set operators have only `on` and `ignoring`. */
function matchingOf(matching: VectorMatching | null, level: number): VectorMatching | null {
  if (matching === null || level > 2) return matching;
  if (matching.by === 'ignoring' && matching.labels.length === 0) return null;
  return { ...matching, group: null, fillLeft: null, fillRight: null };
}

type Tie = <Type extends ValueType>(type: Type) => Arbitrary<Expression>;

function aggregation(tie: Tie): Arbitrary<Expression> {
  const written = { grouping: fc.constantFrom('by' as const, 'without' as const), labels, body: tie('vector') };
  const kinds: readonly [Arbitrary<Aggregation['operator']>, Arbitrary<Expression | null>][] = [
    [fc.constantFrom('avg', 'count', 'group', 'max', 'min', 'stddev', 'stdvar', 'sum'), fc.constant(null)],
    [fc.constantFrom('topk', 'bottomk', 'quantile', 'limitk', 'limit_ratio'), tie('scalar')],
    [fc.constant('count_values'), string],
  ];
  return fc.oneof(
    ...kinds.map(([operator, parameter]) =>
      fc
        .record({ operator, parameter, ...written })
        .map((all) => ({ kind: 'aggregation', ...all, ...nowhere }) as const),
    ),
  );
}

/** Random calls of all functions with this result type. */
function calls(tie: Tie, type: ValueType): Arbitrary<Expression>[] {
  // The second argument of `info` is not an ordinary expression.
  const functions = [...FUNCTIONS].filter(([name, { returns }]) => returns === type && name !== 'info');
  return functions.map(([name, { args, minArgs, maxArgs }]) =>
    fc
      .integer({ min: minArgs, max: Math.min(maxArgs, args.length + 2) })
      .chain((count) =>
        fc
          .tuple(...Array.from({ length: count }, (_, place) => tie(args[place] ?? args.at(-1) ?? 'scalar')))
          .map((given) => ({ kind: 'call', name, args: given, ...nowhere }) as const),
      ),
  );
}
