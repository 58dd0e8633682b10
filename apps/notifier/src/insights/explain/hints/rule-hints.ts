import type { Expression } from '@tocsin/promql/ast';
import { withoutParentheses } from '@tocsin/promql/expressions';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';
import type { EvaluatedRule } from '../../../evaluator-api/rule-lookup';
import type { StoredAlert } from '../../../storage/alerts/alert-store';
import { parseGraphExpression } from '../../../storage/alerts/why-resolved';
import type { Hint } from './hint';

/** Anyone who can send alerts can choose their `generatorURL`, so longer expressions are not parsed. */
const MAX_EXPRESSION_LENGTH = 4_096;

/**
 * Parses the expression of an alert's rule. Without a rule, it reads the alert's `generatorURL`, which also works for
 * alerts from Prometheus. Null if the expression is unknown or isn't PromQL.
 */
export function parseRuleExpression(
  alert: Pick<StoredAlert, 'generatorURL'> | null,
  rule?: EvaluatedRule,
): Expression | null {
  const text = rule?.query ?? parseGraphExpression(alert?.generatorURL ?? '');
  if (text === null || text.length > MAX_EXPRESSION_LENGTH) return null;
  const parsed = parseExpression(text, ALL_FEATURES);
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
