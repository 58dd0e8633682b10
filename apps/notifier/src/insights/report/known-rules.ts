import type { Rules } from '@tocsin/api/rules';
import { appendTo } from '@tocsin/common/collections';
import type { KnownRule } from './build-report';

/** The request for the evaluator's alerting rules. */
export const RULES_PATH = 'api/v1/rules?type=alert&exclude_alerts=true';

/** Returns the alerting rules in a response to `RULES_PATH`, by name. The map is empty if the request failed. */
export function readKnownRules(data: Rules | null): Map<string, KnownRule[]> {
  const rulesByName = new Map<string, KnownRule[]>();
  for (const { file, rules } of data?.groups ?? []) {
    for (const rule of rules) {
      if (rule.type !== 'alerting') continue;
      // Prometheus leaves out `keepFiringFor` before version 2.42.
      const known = { file, forMs: rule.duration * 1000, keepFiringForMs: rule.keepFiringFor * 1000 || 0 };
      appendTo(rulesByName, rule.name, known);
    }
  }
  return rulesByName;
}
