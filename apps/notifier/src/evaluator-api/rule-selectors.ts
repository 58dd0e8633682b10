import type { AlertingRule } from '@tocsin/api/rules';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { createMatcher } from '@tocsin/labels/matchers/matcher';
import { type ExpressionInput, listInputs } from '@tocsin/promql/expression-inputs';
import { ALL_FEATURES } from '@tocsin/promql/features';
import { parseExpression } from '@tocsin/promql/parse-expression';

/** Returns false if the text around a label's template rules out its value, as `{{ … }}-page` does for `db-ticket`. */
export function canExpandTo(rule: AlertingRule, labels: Labels): boolean {
  return Object.entries(rule.labels).every(([name, template]) => {
    const wanted = labelValue(labels, name)?.trim();
    if (wanted === undefined || !template.includes('{{')) return true;
    const before = template.slice(0, template.indexOf('{{'));
    const after = template.slice(template.lastIndexOf('}}') + '}}'.length);
    return wanted.startsWith(before.trim()) && wanted.endsWith(after.trim());
  });
}

/** Returns false if the rule's selectors rule out an alert with these labels, as `up{job="a"}` does for `job="b"`. */
export function canSelect(rule: AlertingRule, labels: Labels): boolean {
  const parsed = parseExpression(rule.query, ALL_FEATURES);
  if (!parsed.ok) return true;
  const accepts = ({ selector, shares }: ExpressionInput): boolean =>
    selector.matchers.every(({ name, operator, value }) => {
      const wanted = labelValue(labels, name);
      if (wanted === undefined || !shares(name) || Object.hasOwn(rule.labels, name)) return true;
      const created = createMatcher(name, operator, value);
      return !created.ok || created.matcher.matches(wanted);
    });
  return listInputs(parsed.expression).every((input) => input.isOptional || accepts(input));
}
