import type { Expression, LabelMatcher } from './ast';
import { checkTypes } from './check-types';
import { type Features, NO_FEATURES } from './features';
import { formatParseError, type ParseError, ParseFailure } from './parse-error';
import { parseSelector } from './parse-selector';
import { Parser } from './parser';
import { TokenStream } from './token-stream';
import { isMetricName } from './tokens';

/** `error` is the first error, formatted like Prometheus: `1:5: parse error: …`. */
type Failed = { ok: false; error: string; errors: readonly ParseError[] };

/** The result of parsing a PromQL expression: its syntax tree, or why it is invalid. */
export type ParsedExpression = { ok: true; expression: Expression } | Failed;
type ParsedSelector = { ok: true; matchers: readonly LabelMatcher[] } | Failed;

/** Parses and checks a PromQL expression. Returns one syntax error or all type errors. */
export function parseExpression(text: string, features: Partial<Features> = {}): ParsedExpression {
  return catchFailure(text, () => {
    const expression = new Parser(new TokenStream(text, { ...NO_FEATURES, ...features })).parse();
    const errors = checkTypes(text, expression);
    return errors.length === 0 ? { ok: true, expression } : failed(text, errors);
  });
}

/**
 * Parses a selector without modifiers, such as the parameter `match[]`. It may select all series. Source: Prometheus
 * `ParseMetricSelector`.
 */
export function parseMetricSelector(text: string): ParsedSelector {
  return catchFailure(text, () => {
    // Always allow unquoted UTF-8 names: there is no feature flag for bare selectors, and such names are unambiguous
    // here.
    const tokens = new TokenStream(text, { ...NO_FEATURES, unquotedNames: true });
    const { matchers } = parseSelector(tokens, isMetricName(tokens.peek().kind) ? tokens.take() : null);
    tokens.expect('eof');
    return { ok: true, matchers };
  });
}

function catchFailure<T>(text: string, parse: () => T): T | Failed {
  try {
    return parse();
  } catch (error) {
    if (error instanceof ParseFailure) return failed(text, [error]);
    throw error;
  }
}

function failed(text: string, errors: readonly ParseError[]): Failed {
  const [first] = errors;
  return { ok: false, error: first === undefined ? '' : formatParseError(text, first), errors };
}
