import { quote } from '@tocsin/go/text/quote';
import { byteLength, firstRunes } from '@tocsin/go/text/strings';
import { AGGREGATION_OPERATORS, type AggregationOperator, type BinaryOperator, type SourceRange } from './ast';

const MODIFIERS = [
  'anchored',
  'bool',
  'by',
  'fill',
  'fill_left',
  'fill_right',
  'group_left',
  'group_right',
  'ignoring',
  'offset',
  'on',
  'smoothed',
  'without',
] as const;

/** Functions that are also used after `@` or in durations. */
const TIME_WORDS = ['end', 'max_of', 'min_of', 'range', 'start', 'step'] as const;
const OPERATOR_WORDS = ['and', 'atan2', 'or', 'unless'] as const;

type Modifier = (typeof MODIFIERS)[number];
type Keyword = AggregationOperator | Modifier | (typeof TIME_WORDS)[number] | (typeof OPERATOR_WORDS)[number];
type Punctuation = '(' | ')' | '{' | '}' | '[' | ']' | ',' | ':' | '=' | '=~' | '!~' | '@';
type Literal = 'identifier' | 'metricIdentifier' | 'number' | 'duration' | 'string' | 'eof';

/** The type of a token. For a keyword, an operator, or punctuation, it is the token's own text in lower case. */
export type TokenKind = Keyword | BinaryOperator | Punctuation | Literal;

export interface Token extends SourceRange {
  readonly kind: TokenKind;
}

/** Keywords by their lower-case spelling. In lists of labels they are ordinary names. */
export const KEYWORDS: ReadonlyMap<string, TokenKind> = new Map<string, TokenKind>([
  ...[...AGGREGATION_OPERATORS, ...MODIFIERS, ...TIME_WORDS, ...OPERATOR_WORDS].map((word) => [word, word] as const),
  ['inf', 'number'],
  ['nan', 'number'],
]);

const aggregations: ReadonlySet<string> = new Set(AGGREGATION_OPERATORS);
const modifiers: ReadonlySet<string> = new Set(MODIFIERS);

export function isAggregationOperator(kind: TokenKind): kind is AggregationOperator {
  return aggregations.has(kind);
}

/** Whether a token can be a metric name. */
export function isMetricName(kind: TokenKind): boolean {
  return metricNames.has(kind);
}

const neverMetrics: ReadonlySet<string> = new Set(['atan2', 'bool', 'group_left', 'group_right', 'ignoring', 'on']);
const metricNames: ReadonlySet<TokenKind> = new Set([
  'identifier',
  'metricIdentifier',
  ...[...KEYWORDS.values()].filter((kind) => kind !== 'number' && !neverMetrics.has(kind)),
]);

/** Whether a token before a parenthesis can be a function name. */
export function isFunctionName(kind: TokenKind): boolean {
  return kind === 'identifier' || timeWords.has(kind);
}

const timeWords: ReadonlySet<string> = new Set(TIME_WORDS);

/** Whether an expression can start with a token. */
export function startsExpression(kind: TokenKind): boolean {
  return metricNames.has(kind) || otherStarts.has(kind);
}

const otherStarts: ReadonlySet<TokenKind> = new Set(['number', 'duration', 'string', '{', '(', '+', '-']);

/** Whether a token can be a label name in a list of labels. */
export function isLabelName(kind: TokenKind): boolean {
  return kind !== 'without' && (metricNames.has(kind) || neverMetrics.has(kind));
}

/** Formats a token for an error. Source: Prometheus `promql/parser/lex.go`, `Item.desc`. */
export function describeToken(kind: TokenKind, text: string): string {
  switch (kind) {
    case 'eof':
      return 'end of input';
    case 'identifier':
      return `identifier ${quote(text)}`;
    case 'metricIdentifier':
      return `metric identifier ${quote(text)}`;
    case 'number':
    case 'duration':
    case 'string':
      return `${kind} ${shortened(text)}`;
  }
  if (modifiers.has(kind)) return `<${text}>`;
  if (aggregations.has(kind)) return `<aggr:${text}>`;
  return operators.has(kind) ? `<op:${text}>` : shortened(text);
}

const operators: ReadonlySet<string> = new Set([
  ...OPERATOR_WORDS,
  ...['+', '-', '*', '/', '%', '^', '==', '!=', '<=', '<', '>=', '>', '</', '>/', '=~', '!~', '@'],
]);

function shortened(text: string): string {
  return byteLength(text) > 10 ? `${quote(firstRunes(text, 10))}...` : quote(text);
}
