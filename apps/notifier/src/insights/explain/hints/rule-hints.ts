import type { Expression } from '@tocsin/promql/ast';
import { withoutParentheses } from '@tocsin/promql/expressions';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';
import type { EvaluatedRule } from '../../../evaluator-api/rule-lookup';
import type { Hint } from './hint';

/**
 * Parses the expression of one of the evaluator's rules. Null if it isn't PromQL.
 *
 * Never parse the expression in an alert's `generatorURL` instead. Any sender can choose it, and the parser compiles
 * regular expressions, which can take seconds even for a short one.
 */
export function parseRuleExpression({ query }: EvaluatedRule): Expression | null {
  const parsed = parseExpression(query, ALL_FEATURES);
  return parsed.ok ? parsed.expression : null;
}

/** Matches a template action that prints the value, but not one that only tests it or stores it. */
const PRINTS_VALUE = /\{\{-?\s*(?![\s-]|if\b|else\b|\$\w+\s*:=)[^{}]*(?:\$value|\.Value)\b/;

/** Returns hints about a rule that fires all the time, or that creates a new alert in every evaluation. */
export function listRuleHints(expression: Expression | null, rule?: EvaluatedRule): Hint[] {
  const clauses: string[] = [];
  const outermost = expression && withoutParentheses(expression);
  if (outermost?.kind === 'binary' && outermost.returnsBool) {
    const why = `"${outermost.operator} bool" returns 0 instead of dropping the series`;
    clauses.push(`its rule fires even if the comparison is false, because ${why}`);
  }
  const templates = Object.entries(rule?.labels ?? {});
  const [name] = templates.find(([, template]) => PRINTS_VALUE.test(template)) ?? [];
  if (name !== undefined) {
    const effect = rule?.duration ? 'restarts the "for" duration' : 'is a new alert';
    clauses.push(`its rule puts $value into the label ${name}, so each new value ${effect}`);
  }
  return clauses.map((clause) => ({ kind: 'rule', clause: [clause] }));
}
