/** A range of the text, in UTF-16 units; `end` is exclusive. */
export interface SourceRange {
  readonly start: number;
  readonly end: number;
}

/** The type of an expression's result. `vector` is an instant vector, `matrix` a range vector. */
export type ValueType = 'scalar' | 'vector' | 'matrix' | 'string';

/** A node of the syntax tree. Parentheses are kept for printing. */
export type Expression =
  | Aggregation
  | BinaryOperation
  | Call
  | MatrixSelector
  | NumberLiteral
  | Parentheses
  | StringLiteral
  | Subquery
  | UnaryOperation
  | VectorSelector;

export interface NumberLiteral extends SourceRange {
  readonly kind: 'number';
  /** In seconds, if a duration was written. */
  readonly value: number;
  /** Whether the number was written as a duration. It is then printed as one. */
  readonly isDuration: boolean;
}

export interface StringLiteral extends SourceRange {
  readonly kind: 'string';
  /** Bytes that are not valid UTF-8 are lone surrogates, U+DC80 to U+DCFF (see `@tocsin/go/text/strings`). */
  readonly value: string;
}

interface Parentheses extends SourceRange {
  readonly kind: 'parentheses';
  readonly inner: Expression;
}

interface UnaryOperation extends SourceRange {
  readonly kind: 'unary';
  readonly operator: '+' | '-';
  readonly operand: Expression;
}

/** A binary operator that computes a number from two numbers. */
export type ArithmeticOperator = '+' | '-' | '*' | '/' | '%' | '^' | 'atan2';
/** A binary operator that filters series, or returns 0 or 1 with the `bool` modifier. */
export type ComparisonOperator = '==' | '!=' | '<=' | '<' | '>=' | '>';
export type SetOperator = 'and' | 'or' | 'unless';
/** `</` and `>/` trim native histograms. */
export type BinaryOperator = ArithmeticOperator | ComparisonOperator | SetOperator | '</' | '>/';

/** An expression with two operands, such as `a / on (job) b`. */
export interface BinaryOperation extends SourceRange {
  readonly kind: 'binary';
  readonly operator: BinaryOperator;
  readonly left: Expression;
  readonly right: Expression;
  /** With `bool`: the result is 0 or 1 instead of a filtered vector. */
  readonly returnsBool: boolean;
  /** The `on`, `ignoring`, `group_*`, and `fill` modifiers. Null if there are none, so series match on all labels. */
  readonly matching: VectorMatching | null;
}

export interface VectorMatching {
  readonly by: 'on' | 'ignoring';
  readonly labels: readonly string[];
  /**
   * The `group_left` or `group_right` modifier: which side is the "many" side, and which labels to copy from the other.
   */
  readonly group: { readonly many: 'left' | 'right'; readonly include: readonly string[] } | null;
  /** The value of series that are missing on the left side. */
  readonly fillLeft: number | null;
  /** The value of series that are missing on the right side. */
  readonly fillRight: number | null;
}

export const AGGREGATION_OPERATORS = [
  'avg',
  'bottomk',
  'count',
  'count_values',
  'group',
  'limit_ratio',
  'limitk',
  'max',
  'min',
  'quantile',
  'stddev',
  'stdvar',
  'sum',
  'topk',
] as const;

/** The name of an aggregation, such as `sum` or `topk`. */
export type AggregationOperator = (typeof AGGREGATION_OPERATORS)[number];

/** An aggregation such as `topk by (job) (3, x)`. `parameter` is the `3`, or null if the operator takes none. */
export interface Aggregation extends SourceRange {
  readonly kind: 'aggregation';
  readonly operator: AggregationOperator;
  readonly parameter: Expression | null;
  readonly body: Expression;
  readonly grouping: 'by' | 'without';
  readonly labels: readonly string[];
}

/** A function call, such as `rate(x[5m])`. */
export interface Call extends SourceRange {
  readonly kind: 'call';
  /** A key of `FUNCTIONS`. */
  readonly name: string;
  readonly args: readonly Expression[];
}

export type MatchOperator = '=' | '!=' | '=~' | '!~';

/** One condition of a selector, such as `job=~"api.*"`. `value` has no quotes or escapes. */
export interface LabelMatcher {
  readonly name: string;
  readonly operator: MatchOperator;
  readonly value: string;
}

/** The evaluation time of a selector: the query's (null), a fixed time, or the start or end of a range query. */
export type EvaluationTime = null | { readonly timestampMs: number } | 'start' | 'end';

/** A length of time: ms, possibly with a fraction, or an expression that depends on the query. */
export type TimeSpan = number | DurationExpression;

export type Edges = 'anchored' | 'smoothed';

export interface TimeModifiers {
  readonly at: EvaluationTime;
  /** 0 without an offset. */
  readonly offset: TimeSpan;
}

/** An instant vector selector, such as `up{job="api"} offset 5m`. */
export interface VectorSelector extends SourceRange, TimeModifiers {
  readonly kind: 'vectorSelector';
  /** The metric name before the braces, '' if there is none. */
  readonly name: string;
  /** The matchers in written order. If `name` is set, a `__name__` matcher for it is appended at the end. */
  readonly matchers: readonly LabelMatcher[];
  /** The modifier that controls how values at the boundaries of a range are computed. Null if there is none. */
  readonly edges: Edges | null;
}

/** A range vector selector, such as `up[5m]`. */
export interface MatrixSelector extends SourceRange {
  readonly kind: 'matrixSelector';
  /** Has the modifiers written after the range: `@`, `offset`, `anchored`, `smoothed`. */
  readonly selector: VectorSelector;
  readonly range: TimeSpan;
}

/** A subquery, such as `rate(x[5m])[1h:1m]`. */
export interface Subquery extends SourceRange, TimeModifiers {
  readonly kind: 'subquery';
  readonly inner: Expression;
  readonly range: TimeSpan;
  /** Null for the default evaluation interval. */
  readonly step: TimeSpan | null;
}

/** Arithmetic with durations, in brackets or after `offset`. */
export type DurationExpression =
  | DurationArithmetic
  | DurationExtreme
  | DurationNegation
  | DurationParentheses
  | QueryDuration;

/** An operand in a duration expression such as `5m * 2`. Plain numbers are in seconds. */
export type DurationOperand = NumberLiteral | DurationExpression;

export interface DurationArithmetic extends SourceRange {
  readonly kind: 'durationArithmetic';
  readonly operator: '+' | '-' | '*' | '/' | '%' | '^';
  readonly left: DurationOperand;
  readonly right: DurationOperand;
}

/** `max_of(a, b)` or `min_of(a, b)` in a duration expression. */
interface DurationExtreme extends SourceRange {
  readonly kind: 'durationExtreme';
  readonly name: 'max_of' | 'min_of';
  readonly left: DurationOperand;
  readonly right: DurationOperand;
}

interface DurationNegation extends SourceRange {
  readonly kind: 'durationNegation';
  readonly operand: DurationExpression;
}

interface DurationParentheses extends SourceRange {
  readonly kind: 'durationParentheses';
  readonly inner: DurationOperand;
}

/** The query's step or the length of its time range. */
interface QueryDuration extends SourceRange {
  readonly kind: 'queryDuration';
  readonly name: 'range' | 'step';
}
