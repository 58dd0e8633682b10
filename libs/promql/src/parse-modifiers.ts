import { formatFloat } from '@tocsin/go/number/format-float';
import type {
  Edges,
  EvaluationTime,
  Expression,
  MatrixSelector,
  SourceRange,
  Subquery,
  TimeModifiers,
  VectorSelector,
} from './ast';
import { roundHalfAway, signedNumber } from './literals';
import { parseOffset, parseRange } from './parse-duration';
import type { ErrorContext, TokenStream } from './token-stream';

/** Parses the modifiers after an operand in any order: ranges, subqueries, `@`, `offset`, `anchored`, `smoothed`. */
export function parseModifiers(tokens: TokenStream, operand: Expression): Expression {
  let modified = operand;
  for (;;) {
    const { kind } = tokens.peek();
    if (kind === '[') modified = parseBrackets(tokens, modified);
    else if (kind === 'offset') modified = parseShift(tokens, modified);
    else if (kind === '@') modified = parseAt(tokens, modified);
    else if (kind === 'anchored' || kind === 'smoothed') modified = parseEdges(tokens, modified, kind);
    else return modified;
  }
}

const expectedRange: ErrorContext = ' in subquery or range selector, expected number, duration, step(), or range()';
const expectedColon: ErrorContext = ' in subquery or range, expected ":" or "]"';
const expectedStep: ErrorContext = ' in subquery selector, expected number, duration, step(), range(), or "]"';
const expectedBracket: ErrorContext = ' in subquery selector, expected "]"';

function parseBrackets(tokens: TokenStream, operand: Expression): MatrixSelector | Subquery {
  const open = tokens.take();
  const range = tokens.within(expectedRange, () => parseRange(tokens));
  const { start } = operand;
  if (tokens.takeIf(']') !== null) {
    const selector = requireSelector(tokens, operand, { start: open.start, end: tokens.end });
    return { kind: 'matrixSelector', selector, range, start, end: tokens.end };
  }
  tokens.expect(':', expectedColon);
  // A subquery contains the operand, so the tree gets deeper.
  tokens.descend(1);
  const step = tokens.peek().kind === ']' ? null : tokens.within(expectedStep, () => parseRange(tokens));
  tokens.expect(']', expectedBracket);
  return { kind: 'subquery', inner: operand, range, step, at: null, offset: 0, start, end: tokens.end };
}

/** Checks that the operand of a range is a selector without modifiers. */
function requireSelector(tokens: TokenStream, operand: Expression, brackets: SourceRange): VectorSelector {
  if (operand.kind !== 'vectorSelector') return tokens.fail(brackets, 'ranges only allowed for vector selectors');
  if (operand.offset !== 0) return tokens.fail(brackets, 'no offset modifiers allowed before range');
  if (operand.at !== null) return tokens.fail(brackets, 'no @ modifiers allowed before range');
  return operand;
}

const expectedOffset: ErrorContext = ' in offset, expected number, duration, step(), or range()';

function parseShift(tokens: TokenStream, operand: Expression): Expression {
  tokens.take();
  const offset = tokens.within(expectedOffset, () => parseOffset(tokens));
  const selecting = requireSelecting(tokens, operand, 'offset');
  if (getTimeModifiers(selecting).offset !== 0) return tokens.fail(operand, 'offset may not be set multiple times');
  return withTimes(selecting, { offset }, tokens.end);
}

const expectedTime: ErrorContext = ' in @, expected timestamp';

function parseAt(tokens: TokenStream, operand: Expression): Expression {
  tokens.take();
  const at = tokens.within(expectedTime, () => parseTime(tokens, operand));
  const selecting = requireSelecting(tokens, operand, '@');
  if (getTimeModifiers(selecting).at !== null)
    return tokens.fail(operand, '@ <timestamp> may not be set multiple times');
  return withTimes(selecting, { at }, tokens.end);
}

function parseTime(tokens: TokenStream, operand: Expression): EvaluationTime {
  const { kind } = tokens.peek();
  if (kind === 'start' || kind === 'end') {
    tokens.take();
    tokens.expect('(');
    tokens.expect(')');
    return kind;
  }
  const seconds = signedNumber(tokens);
  if (!(Math.abs(seconds) < 2 ** 63)) {
    const written = formatFloat(seconds, 'f', 6);
    tokens.fail(operand, `timestamp out of bounds for @ modifier: ${written}`);
  }
  return { timestampMs: roundHalfAway(seconds * 1000) };
}

type Selecting = VectorSelector | MatrixSelector | Subquery;

function requireSelecting(tokens: TokenStream, operand: Expression, modifier: string): Selecting {
  const { kind } = operand;
  if (kind === 'vectorSelector' || kind === 'matrixSelector' || kind === 'subquery') return operand;
  const allowed = 'an instant vector selector or range vector selector or a subquery';
  return tokens.fail(operand, `${modifier} modifier must be preceded by ${allowed}`);
}

function getTimeModifiers(selecting: Selecting): TimeModifiers {
  return selecting.kind === 'matrixSelector' ? selecting.selector : selecting;
}

function withTimes(selecting: Selecting, change: Partial<TimeModifiers>, end: number): Selecting {
  if (selecting.kind !== 'matrixSelector') return { ...selecting, ...change, end };
  return { ...selecting, selector: { ...selecting.selector, ...change }, end };
}

function parseEdges(tokens: TokenStream, operand: Expression, edges: Edges): Expression {
  tokens.take();
  if (operand.kind === 'vectorSelector') return withEdges(tokens, operand, edges);
  if (operand.kind === 'matrixSelector') return { ...operand, selector: withEdges(tokens, operand.selector, edges) };
  const isSubquery = operand.kind === 'subquery';
  return tokens.fail(
    operand,
    `${edges} modifier ${isSubquery ? 'is not supported for subqueries' : 'not implemented'}`,
  );
}

function withEdges(tokens: TokenStream, selector: VectorSelector, edges: Edges): VectorSelector {
  if (selector.edges !== null && selector.edges !== edges)
    return tokens.fail(selector, 'anchored and smoothed modifiers cannot be used together');
  return { ...selector, edges };
}
